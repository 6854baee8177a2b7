---- MODULE TwoActions ----
EXTENDS Integers
VARIABLES x, y
Init == x = 0 /\ y = 0
A == x' = x + 1 /\ y' = y
B == y' = y + 1 /\ x' = x
Spec == Init /\ [][A]_<<x,y>> /\ [][B]_<<x,y>>
Inv == x = 0 /\ y = 0
====

No step satisfies both actions.
run: TwoActions.tla --search 1
exit: 0
says: caveat: the check `dead-actions` was not run
