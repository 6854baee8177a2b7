---- MODULE Passed ----
EXTENDS Integers, TLAPS
VARIABLE x
Init == x = 0 /\ x = 1
Spec == Init /\ [][x' = x]_x
Satisfies(S, P) == ~S \/ P
THEOREM T == Satisfies(Spec, [](x = 42))
<1>1. ~Init BY DEF Init
<1> QED BY <1>1, PTL DEF Spec, Satisfies
====

The specification is the argument of an operator, and its initial predicate is contradictory.
run: Passed.tla --search 1
exit: 0
says: caveat: the check `initial-state` was not run
says: `initial-state`
says: `dead-actions`
