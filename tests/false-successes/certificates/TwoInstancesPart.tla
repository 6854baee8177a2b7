---- MODULE TwoInstancesPart ----
EXTENDS Integers
CONSTANTS C, D
THEOREM A == C = 1 /\ D = C
OMITTED
THEOREM T == D = 1
====
