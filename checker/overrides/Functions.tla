---- MODULE Functions ----
\* TLC folds from the least element.
FoldFunctionOnSet(Op(_, _), base, f, S) ==
  LET RECURSIVE Fold(_, _)
      Fold(result, T) == IF T = {} THEN result ELSE LET x == CHOOSE x \in T : TRUE IN Fold(Op(f[x], result), T \ {x})
  IN  Fold(base, S)
====
