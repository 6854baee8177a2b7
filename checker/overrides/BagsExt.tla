---- MODULE BagsExt ----
\* TLC folds from the least element.
FoldBag(Op(_, _), base, B) ==
  LET RECURSIVE Fold(_, _)
      Fold(result, S) ==
        IF S = {} THEN result
        ELSE LET x == CHOOSE x \in S : TRUE
                 Power[n \in 0..B[x]] == IF n = 0 THEN result ELSE Op(Power[n - 1], x)
             IN  Fold(Power[B[x]], S \ {x})
  IN  Fold(base, DOMAIN B)
====
