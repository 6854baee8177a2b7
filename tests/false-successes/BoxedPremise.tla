---- MODULE BoxedPremise ----
EXTENDS Integers
VARIABLES x, y
Spec == x = 0 /\ y = 0 /\ [][x' = x + 1 /\ y' = y + x]_<<x, y>> /\ [](x < 5)
THEOREM Positive == Spec => [](y >= 0)
====

A premise `[]P` limits the behaviors, also for the conjuncts of `try`.
run: try BoxedPremise.tla x>=0 x<7
exit: 0
run: try BoxedPremise.tla x>=0 x<3
exit: 3
says: not inductive
