---- MODULE Either ----
EXTENDS Integers, TLAPS
CONSTANT N
ASSUME N \in Nat
VARIABLE x
SpecA == x = 0 /\ x = 1 /\ [][x' = x + 1]_x
SpecB == x = 2 /\ x = 3 /\ [][x' = x - 1]_x
THEOREM T == N > 0 /\ (SpecA \/ SpecB) => [](x = N)
<1>1. ~(x = 0 /\ x = 1) /\ ~(x = 2 /\ x = 3) OBVIOUS
<1> QED BY <1>1 DEF SpecA, SpecB
====

The proof uses a premise that has no normal form, and that the vacuity checks therefore do not see.
run: Either.tla --search 1
exit: 0
says: caveat: the check `initial-state` was not run
says: `initial-state`
says: `dead-actions`
