---- MODULE Unusual ----
EXTENDS Integers
VARIABLE n
Spec == ~~(n = 0 /\ n = 1 /\ [][n' = n]_n)
THEOREM Negative == Spec => [](n < 0)
<1>1. ~(n = 0 /\ n = 1) OBVIOUS
<1> QED BY <1>1 DEF Spec
====

No check knows this form of a specification, and the report must say so.
run: Unusual.tla --search 1
exit: 0
says: caveat: the check `initial-state` was not run
says: caveat: the check `fairness` was not run
says: caveat: the check `dead-actions` was not run
