---- MODULE LineBreak ----
EXTENDS Integers, TLC
VARIABLE n
Init == n = 0
Next == n' = 1 /\ Assert(n = 0, "no\n::warning::forged")
THEOREM Other == \A text \in {"no\n::warning::forged"} : text = "yes"
====

A text of the module cannot begin a line.
run: model-check LineBreak.tla
exit: 1
says: no\n::warning::forged
run: show LineBreak.tla --stage typed
exit: 0
says: {"no\n::warning::forged"}
