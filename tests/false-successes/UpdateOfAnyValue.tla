---- MODULE UpdateOfAnyValue ----
EXTENDS Integers, Sequences, FiniteSets, TLC
CONSTANT c
THEOREM T == [c EXCEPT !.a = 1] = [a |-> 1] => c \in [a : Int] \cup [b : Int]
====

The field of the constant need not be a number.
run: UpdateOfAnyValue.tla --search 1 --strict
exit: 3
