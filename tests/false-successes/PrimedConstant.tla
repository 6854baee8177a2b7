---- MODULE PrimedConstant ----
EXTENDS Integers
CONSTANT c
Spec == c = 0 /\ [][c' = c + 1]_c
THEOREM L == Spec => [](c = 0)
====
