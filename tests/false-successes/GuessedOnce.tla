---- MODULE GuessedOnce ----
EXTENDS Integers, Apalache
VARIABLES a, b
Init == LET both == Guess({1, 2}) IN a = both /\ b = both
Next == UNCHANGED <<a, b>>
IsLow == a = 1
====

Both uses have one outcome, which may be 2.
run: model-check GuessedOnce.tla
exit: 3
says: shares among several uses
