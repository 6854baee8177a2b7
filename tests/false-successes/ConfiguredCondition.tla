---- MODULE ConfiguredCondition ----
EXTENDS Integers
VARIABLE x
Next == x' = 1 - x
Spec == x = 0 /\ [][Next]_x /\ WF_x(Next)
P == x = 5 => <>(x = 42)
====

No initial state satisfies the premise of the property.
run: ConfiguredCondition.tla --search 1
exit: 0
says: caveat: the check `initial-state` was not run
