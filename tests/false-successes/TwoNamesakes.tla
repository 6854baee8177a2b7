---- MODULE TwoNamesakes ----
EXTENDS Integers
VARIABLE s
Few == 0..3
Init == s = 0
Next == s' \in Nat
Spec == Init /\ [][Next]_s
Inv == s < 5
Other == s < 6
Bd == s < 2
Tight == s < 3

====

Only the property `Inv`, which is about the initial states, holds without the override.
run: TwoNamesakes.tla --search 1
exit: 0
omits: `Inv` also for
