---- MODULE Functions ----
\* The sequence of the elements from the least, and their number. The checker has code for both.
LOCAL InOrder(S) == {}
LOCAL Size(S) == {}

\* TLC folds from the least element. Halving the indices keeps the recursion shallow, and builds no sets.
FoldFunctionOnSet(Op(_, _), base, f, S) ==
  LET RECURSIVE Fold(_, _, _, _)
      Fold(result, keys, first, last) ==
        IF first > last THEN result
        ELSE IF first = last THEN Op(f[keys[first]], result)
        ELSE LET middle == (first + last) \div 2
             IN  Fold(Fold(result, keys, first, middle), keys, middle + 1, last)
  IN  Fold(base, InOrder(S), 1, Size(S))
====
