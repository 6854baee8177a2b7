---- MODULE ExcludedTrace ----
EXTENDS Integers
VARIABLE x
Spec == x = 0 /\ [][x < 2 /\ x' = x + 1]_x /\ <>[](x = 0)
THEOREM Small == Spec => [](x < 2)
====

The theorem is true, since no behavior of `Spec` takes a step. So the trace must not refute it.
run: ExcludedTrace.tla --search 1
exit: 3
says: liveness-premise
omits: REFUTED
