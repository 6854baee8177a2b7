---- MODULE UndefinedConstant ----
EXTENDS Integers, Sequences, FiniteSets, TLC
CONSTANT N, f
ASSUME f \in [{1} -> Int] /\ N = f[2]
VARIABLE x
INSTANCE UndefinedConstantPart
THEOREM X == Spec => []Inv
====

`x` starts at `f[2]`, which is unspecified.
run: UndefinedConstant.tla --search 1
exit: 3
