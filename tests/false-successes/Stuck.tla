---- MODULE Stuck ----
EXTENDS Integers
VARIABLE n
Init == n = 0
Next == n < 2 /\ n' = n + 1
Spec == Init /\ [][Next]_n
IsLow == n <= 2
====

The model deadlocks, and its configuration does not allow that.
run: model-check Stuck.tla
exit: 1
says: VIOLATED: deadlock
run: model-check Stuck.tla --deadlock allow
exit: 0
run: Stuck.tla
exit: 1
says: VIOLATED: deadlock after 2 steps; 1 of 1 theorem proved
run: Stuck.tla --allow deadlock
exit: 0
