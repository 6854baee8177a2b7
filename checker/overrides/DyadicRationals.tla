---- MODULE DyadicRationals ----
\* Euclid's algorithm, in place of a search for the greatest common divisor.
LOCAL Reduced(n, d) ==
  LET RECURSIVE Divisor(_, _)
      Divisor(a, b) == IF b = 0 THEN a ELSE Divisor(b, a % b)
      k == Divisor(n, d)
  IN  [num |-> n \div k, den |-> d \div k]
====
