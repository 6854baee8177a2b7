---- MODULE SomeWitness ----
EXTENDS Integers, TLAPS
VARIABLE x
Spec == x \in {0,1} /\ [][x' = x]_x
THEOREM T == Spec /\ (\E i \in {0,1} : x = i /\ [](x # i)) => [](x = 42)
<1>1. \A i \in {0,1} : [](x # i) => x # i
  <2> TAKE i \in {0,1}
  <2> QED BY PTL
<1> QED BY <1>1
====

The second premise is contradictory, but its normal form is not.
run: SomeWitness.tla --search 1
exit: 0
says: caveat: the check `initial-state` was not run
