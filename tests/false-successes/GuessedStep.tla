---- MODULE GuessedStep ----
EXTENDS Integers, Apalache
VARIABLE n
Init == n = 0
Add == n < 2 /\ n' = n + Guess({1, 7})
Next == Add \/ UNCHANGED n
Spec == Init /\ [][Next]_n /\ WF_n(Add)
IsLow == n < 7
Ends == <>(n >= 2)
IsLucky == n # Guess({3, 4})
====

`Guess` may yield any element. In an invariant it has no single value.
run: model-check GuessedStep.tla
exit: 1
says: VIOLATED: IsLow
run: model-check GuessedStep.tla --check Ends
exit: 0
run: model-check GuessedStep.tla --check IsLucky
exit: 3
says: no single value
