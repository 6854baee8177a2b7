---- MODULE VariableAsParameter ----
EXTENDS Integers
VARIABLE x
I(a) == INSTANCE Unchanging WITH v <- a
THEOREM T == 1 = 1 OBVIOUS
====

The theorem of the instance is false for a variable.
run: VariableAsParameter.tla --search 1 --require-steps
exit: 3
says: invalid-step
