---- MODULE SecondCondition ----
EXTENDS Integers
VARIABLE x
Next == x' = 1 - x
Spec == x = 0 /\ [][Next]_x /\ WF_x(Next)
THEOREM T == Spec => (x = 5 => <>(x = 42))
====

No initial state satisfies the second premise.
run: SecondCondition.tla --search 1
exit: 0
says: caveat: the check `initial-state` was not run
