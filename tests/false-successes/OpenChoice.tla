---- MODULE OpenChoice ----
EXTENDS Integers
VARIABLE x
Spec == x = (CHOOSE n \in {1, 2} : TRUE) /\ [][UNCHANGED x]_x
Least == x = 1
THEOREM Wrong == Spec => [](x = 3)
====

The model checker takes the least number, but TLA+ does not say so. Like TLC, it leaves the theorem alone.
run: OpenChoice.tla --search 1 --only Least
exit: 3
says: another value of a `CHOOSE`
omits: other constants
run: model-check OpenChoice.tla
exit: 0
says: the configuration was checked, not the theorems
