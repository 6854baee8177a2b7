---- MODULE ChosenLeader ----
EXTENDS Integers, TLC
CONSTANT Node
VARIABLES awake, score
First == CHOOSE p \in Node : TRUE
Init == awake = {} /\ score = 0
Wake == awake = {} /\ \E p \in Node : awake' = {p} /\ UNCHANGED score
Score == awake # {} /\ score' = (IF First \in awake THEN 1 ELSE 2) /\ UNCHANGED awake
Next == Wake \/ Score
IsLow == score < 2
Swaps == Permutations(Node)
====

The symmetry hides the nodes for which the invariant fails.
run: model-check ChosenLeader.tla
exit: 3
says: `Score` breaks the `SYMMETRY`
run: model-check ChosenLeader.tla --size Node=6
exit: 3
says: `Score` breaks the `SYMMETRY`
run: model-check ChosenLeader.tla --no-symmetry
exit: 1
