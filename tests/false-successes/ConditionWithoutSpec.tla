---- MODULE ConditionWithoutSpec ----
EXTENDS Integers
VARIABLE x
Init == x = 0
Step == x = 0 /\ x' = 1
Bad == x = 0 /\ x' = 2
Next == Step
Safe == Init /\ [][Next]_x
Spec == Safe /\ WF_x(Step)
USpec == Safe /\ WF_x(Bad)
P == x = 5 => <>(x = 7)
====

No initial state satisfies the premise of the property.
run: ConditionWithoutSpec.tla --search 1
exit: 0
says: caveat: the check `initial-state` was not run
