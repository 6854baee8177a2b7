---- MODULE SortOfAssumptionPart ----
EXTENDS Integers
CONSTANT Z, S, K
VARIABLE v
ASSUME Z \in Int
ASSUME \A a : a \in S \/ Z = 3
ASSUME K \in S => Z = 3
Spec == v = 0 /\ [][v' = v + Z - 3]_v
Inv == v = 0
THEOREM T == Spec => []Inv
====
