---- MODULE Imports ----
\* 3,600 states. The standard modules that it extends have changed since the releases that wrote its checkpoints.
EXTENDS Naturals, TLC, Apalache, FiniteSetTheorems, TLAPS
VARIABLES x, y
Init == x = 0 /\ y = {}
Next == \/ x' = (x + 1) % 900 /\ y' = y
        \/ \E v \in {"a", "b"} : y' = y \cup {v} /\ x' = x
Inv == \A i \in 1..100, j \in 1..100 : i * j + x # 0
====
