---- MODULE Pick ----
EXTENDS Integers, Apalache
VARIABLES left, right
Init == left = 1 /\ right = 1
Next == left' = Guess(1..3) /\ right' = Guess(1..3)
Same == left = right
====

Two guesses may differ.
run: Pick.tla --search 1
exit: 1
