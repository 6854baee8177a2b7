---- MODULE CutNat ----
EXTENDS Integers
VARIABLE n
Init == n = 0
Spec == Init /\ [][n' \in Nat]_n
THEOREM Spec => [](n < 9)
====

The theorem is false, and holds only of the small numbers.
run: model-check CutNat.tla -q
exit: 0
says: with `Nat` and `Int` cut to 0..2
