---- MODULE HiddenFairness ----
EXTENDS Integers
VARIABLE x
Next == x' = 1 - x
Reset == x' = 7
Spec == x = 0 /\ [][Next]_x
THEOREM T == Spec => (~WF_x(Reset) \/ <>(x = 42))
====

No behavior satisfies the fairness condition inside the conclusion.
run: HiddenFairness.tla --search 1
exit: 0
says: caveat: the check `fairness` was not run
