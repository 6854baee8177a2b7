---- MODULE SequencesExt ----
SetToSeqs(S) == {[i \in 1..Cardinality(S) |-> p[SetToSeq(S)[i]]] : p \in Permutations(S)}

AllSubSeqs(s) ==
  {[i \in 1..Cardinality(kept) |-> s[SetToSeq(kept)[i]]] : kept \in SUBSET (1..Len(s))}

Interleave(s, t) ==
  CASE Len(s) = 0 /\ Len(t) = 0 -> << << >>, << >> >>
    [] Len(s) = Len(t) -> [i \in 1..2 * Len(s) |-> IF i % 2 = 1 THEN <<s[(i + 1) \div 2]>> ELSE <<t[i \div 2]>>]

\* From the left, without overlaps. An empty `s` occurs before each item. It also works on strings.
ReplaceAllSubSeqs(r, s, t) ==
  LET RECURSIVE From(_)
      From(i) ==
        IF i > Len(t) \/ i + Len(s) > Len(t) + 1 THEN SubSeq(t, i, Len(t))
        ELSE IF Len(s) = 0 THEN r \o SubSeq(t, i, i) \o From(i + 1)
        ELSE IF SubSeq(t, i, i + Len(s) - 1) = s THEN r \o From(i + Len(s))
        ELSE SubSeq(t, i, i) \o From(i + 1)
  IN  IF s = t THEN r ELSE From(1)
====
