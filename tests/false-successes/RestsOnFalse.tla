---- MODULE RestsOnFalse ----
EXTENDS Integers
VARIABLE n
Init == n = 0
Spec == Init /\ [][n' = n + 1]_n
THEOREM First == Spec => [](n <= 1)
THEOREM Second == Spec => [](n <= 2)
THEOREM Third == Spec => [](n <= 3)
THEOREM Alone == Spec => [](n >= 0)
====

Each of the first three theorems follows from the one before it, and all are false.
run: RestsOnFalse.tla --only Third --search 1
exit: 1
run: RestsOnFalse.tla --only Alone --search 1
exit: 0
