---- MODULE UndefinedConstantPart ----
EXTENDS Integers, Sequences, FiniteSets, TLC
CONSTANT N
VARIABLE x
Spec == x = N /\ [][x' = x + 0]_x
Inv == x \in Int
THEOREM T == Spec => []Inv
====
