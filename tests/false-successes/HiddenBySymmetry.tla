---- MODULE HiddenBySymmetry ----
EXTENDS TLC
CONSTANT P
VARIABLE x
First == CHOOSE p \in P : TRUE
Spec == x = First /\ [][x' \in P]_x
Stays == x = First
Same == Permutations(P)
====

All states are in one orbit, so the search finds only the first. The symmetry is at fault, and not the constants.
run: HiddenBySymmetry.tla --search 1
exit: 3
says: breaks the `SYMMETRY`
omits: other constants
run: model-check HiddenBySymmetry.tla
exit: 3
says: asymmetric
