---- MODULE SequencesExt ----
SetToSeqs(S) == {[i \in 1..Cardinality(S) |-> p[SetToSeq(S)[i]]] : p \in Permutations(S)}

AllSubSeqs(s) ==
  {[i \in 1..Cardinality(kept) |-> s[SetToSeq(kept)[i]]] : kept \in SUBSET (1..Len(s))}
====
