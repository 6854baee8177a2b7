---- MODULE SizeAsPremise ----
EXTENDS Integers, FiniteSets
CONSTANTS D, N
VARIABLES x
Spec == x = N /\ [][x' = x]_x
THEOREM T == N = Cardinality(D) => (Spec => [](x \in Int))
====

The size of an infinite set is unspecified, and need not be a number.
run: SizeAsPremise.tla --search 1
exit: 0
says: 1 assumption added
