---- MODULE BoundedField ----
EXTENDS Integers
CONSTANT R, Node
ASSUME A == R \in [size : 1..2, weight : Nat]
VARIABLE y, w
Spec == w \in Node /\ y \in 1..R.size /\ [][y' \in 1..R.size /\ w' \in Node]_<<y, w>>
THEOREM T == Spec => [](y < 3)
====

The theorem holds only because one field is bounded; that another is not does not help.
run: BoundedField.tla --search 1
exit: 0
says: only for bounded `R`
