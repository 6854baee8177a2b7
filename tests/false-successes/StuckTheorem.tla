---- MODULE StuckTheorem ----
EXTENDS Integers
VARIABLE n
Init == n = 0
Next == n < 2 /\ n' = n + 1
Spec == Init /\ [][Next]_n
THEOREM IsLow == Spec => [](n <= 2)
====

Without a configuration, a deadlock fails `model-check`, but no proof.
run: model-check StuckTheorem.tla
exit: 1
says: VIOLATED: deadlock
run: model-check StuckTheorem.tla --deadlock allow
exit: 0
run: StuckTheorem.tla
exit: 0
