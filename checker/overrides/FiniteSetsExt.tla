---- MODULE FiniteSetsExt ----
\* TLC folds from the least element.
FoldSet(Op(_, _), base, S) == FoldFunctionOnSet(Op, base, [x \in S |-> x], S)
====
