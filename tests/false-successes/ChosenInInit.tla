---- MODULE ChosenInInit ----
EXTENDS Integers
CONSTANTS c
VARIABLES x
Init == c = (CHOOSE v \in Int : FALSE) /\ x = c
Spec == Init /\ [][x' = x]_x
THEOREM T == Spec => [](x \in Int)
====

The value of a `CHOOSE` without a witness need not be a number.
run: ChosenInInit.tla --search 1
exit: 0
says: 1 assumption added
