---- MODULE VariableForConstant ----
EXTENDS Integers
VARIABLE x
I == INSTANCE PrimedConstant WITH c <- x
Spec == x = 0 /\ [][x' = x + 1]_x
THEOREM T == Spec => [](x = 0)
====

The imported theorem holds only because a prime on a constant has no effect.
run: VariableForConstant.tla --search 1
exit: 1
