---- MODULE NoActions ----
EXTENDS Integers, TLAPS
VARIABLES x, y
Next == x' = x + 1 /\ y' = y
Spec == x = 0 /\ <>(x = 1) /\ [](x = 0)
THEOREM Spec => <>(x = 7)
<1>1. x = 0 => ~(x = 1) OBVIOUS
<1> QED BY <1>1, PTL DEF Spec
====

No behavior satisfies the specification.
run: NoActions.tla --search 1
exit: 0
says: caveat: the check `fairness` was not run
