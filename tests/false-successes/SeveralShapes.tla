---- MODULE SeveralShapes ----
EXTENDS Integers
CONSTANT c
THEOREM T == (\E v : c = [a |-> v]) => c \in [a : Int] \cup [b : Int]
====

The field of the constant need not be a number.
run: SeveralShapes.tla --search 1 --strict
exit: 3
