---- MODULE NoStart ----
EXTENDS Integers
VARIABLE n
Init == n \in 1..0
Next == n' = n
Never == FALSE
====

There is no initial state.
run: model-check NoStart.tla
exit: 7
says: VACUOUS: the model has no initial state
run: tlc NoStart.tla
exit: 0
