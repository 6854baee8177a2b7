---- MODULE UndefinedInAssumptionPart ----
EXTENDS Integers
CONSTANT Z
VARIABLE v
ASSUME Z \in Int
ASSUME A == (<<>>[1] \in Int \X Int /\ <<>>[1] \in Int \X Int \X Int) \/ Z = 3
LEMMA L == Z = 3 BY A
Spec == v = 0 /\ [][v' = v + Z - 3]_v
Inv == v = 0
THEOREM T == Spec => []Inv
====
