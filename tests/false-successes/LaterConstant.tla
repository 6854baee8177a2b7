---- MODULE LaterConstant ----
EXTENDS Integers, Sequences, FiniteSets, TLC
CONSTANT P
VARIABLE x
ASSUME P \in Int
D == TRUE
ASSUME D
CONSTANT N
E == N \in Int => P > 0
Spec == x = P /\ [][x' = x]_x
Inv == x > 0
====

The override makes the assumption depend on the sort of a later constant.
run: LaterConstant.tla --search 1 --strict
exit: 3
