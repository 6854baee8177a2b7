---- MODULE EarlierSpec ----
EXTENDS Integers
VARIABLE n
Init == n = 0
Down == Init /\ [][n' = -1]_n
Up == Init /\ [][n' = 1]_n
THEOREM Wrong == Down => [](n >= 0)
THEOREM Right == Up => [](n >= 0)
====

The search is of the last specification, and the theorem about the other one is false.
run: model-check EarlierSpec.tla
exit: 3
says: `Wrong` was not checked
run: model-check EarlierSpec.tla --check Wrong
exit: 1
run: model-check EarlierSpec.tla --check Right
exit: 0
run: model-check EarlierSpec.tla --check Wrong --check Right
exit: 3
