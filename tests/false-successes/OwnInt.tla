---- MODULE OwnInt ----
EXTENDS Naturals
CONSTANT N, Int
ASSUME N \in Int
THEOREM T == N + 0 = N
====

The assumption has the text of the one that the proof needs, but its `Int` is a constant.
run: OwnInt.tla --search 1 --no-kernel
exit: 0
says: ; 1 assumption added

run: OwnInt.tla --strict --search 1
exit: 3
