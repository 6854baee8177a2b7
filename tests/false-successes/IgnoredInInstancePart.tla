---- MODULE IgnoredInInstancePart ----
EXTENDS Integers, Sequences
CONSTANT Z
VARIABLE v
ASSUME Z \in Int
ASSUME A == \E <<lo, hi>> \in {Append(<<0>>, 3)} : Z = hi
LEMMA L == Z = 3 BY A
Spec == v = 0 /\ [][v' = v + Z - 3]_v
Inv == v = 0
THEOREM T == Spec => []Inv

====
