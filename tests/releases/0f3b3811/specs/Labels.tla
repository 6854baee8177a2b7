---- MODULE Labels ----
\* 3,600 states. A constant computes strings, which the release numbered after those of `TLC`. That module has more now.
EXTENDS Naturals, Sequences, TLC
VARIABLES x, y
Names == {"n" \o ToString(i) : i \in 1..2}
Init == x = 0 /\ y = {}
Next == \/ x' = (x + 1) % 900 /\ y' = y
        \/ \E v \in Names : y' = y \cup {v} /\ x' = x
Inv == \A i \in 1..100, j \in 1..100 : i * j + x # 0
====
