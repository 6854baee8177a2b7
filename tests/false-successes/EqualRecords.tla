---- MODULE EqualRecords ----
EXTENDS Integers
CONSTANT R, K, Node
ASSUME A == R = K
ASSUME B == K \in [n : 1..2]
VARIABLE y, w
Spec == w \in Node /\ y \in 1..R.n /\ [][y' \in 1..R.n /\ w' \in Node]_<<y, w>>
THEOREM T == Spec => [](y < 3)
====

The theorem holds only because the field is bounded.
run: EqualRecords.tla --search 1
exit: 0
says: only for bounded `R`
