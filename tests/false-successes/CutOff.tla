---- MODULE CutOff ----
EXTENDS Integers
VARIABLE n
Init == n = 0
Next == n' = n + 1
Spec == Init /\ [][Next]_n /\ WF_n(Next)
Falls == <>(n < 0)
IsLow == n < 3
====

Every fair behavior leaves the constraint, so no behavior is checked.
run: model-check CutOff.tla
exit: 7
says: VACUOUS: the model has no fair behavior; within `IsLow`
