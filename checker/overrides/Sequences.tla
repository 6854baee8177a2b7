---- MODULE Sequences ----
\* The items of a sequence that lie in a set. The checker has code for the way in which `SelectSeq` uses it.
LOCAL Keep(s, S) ==
  LET F[i \in 0..Len(s)] ==
        IF i = 0 THEN << >> ELSE IF s[i] \in S THEN Append(F[i - 1], s[i]) ELSE F[i - 1]
  IN  F[Len(s)]

SelectSeq(s, Test(_)) == Keep(s, {item \in {s[i] : i \in 1..Len(s)} : Test(item)})
====
