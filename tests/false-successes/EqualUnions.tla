---- MODULE EqualUnions ----
EXTENDS Integers
CONSTANT N, K, Node
ASSUME A == N = K
ASSUME B == K = 2 \/ K = "none"
VARIABLE y, w
Spec == N # "none" /\ w \in Node /\ y \in 1..N /\ [][y' \in 1..N /\ w' \in Node]_<<y, w>>
THEOREM T == Spec => [](y < 3)
====

The theorem holds only because the number is bounded.
run: EqualUnions.tla --search 1
exit: 0
says: only for bounded
