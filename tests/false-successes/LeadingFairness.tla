---- MODULE LeadingFairness ----
EXTENDS Integers
VARIABLE x
Next == x' = 1 - x
Spec == x = 0 /\ [][Next]_x
THEOREM T == Spec => (WF_x(x' = 7) ~> (x = 42))
====

No behavior satisfies the fairness condition on the left of `~>`.
run: LeadingFairness.tla --search 1
exit: 0
says: caveat: the check `fairness` was not run
