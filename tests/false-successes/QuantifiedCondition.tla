---- MODULE QuantifiedCondition ----
EXTENDS Integers
VARIABLE x
Spec == x = 0 /\ [][x' = x + 1]_x
THEOREM Hollow == Spec => \A n \in {1} : (x = 5 => <>(x = -1))
====

The condition does not mention the bound variable, so it is a premise, and it contradicts the initial predicate.
run: QuantifiedCondition.tla --search 1
exit: 0
says: caveat: the check `initial-state` was not run
