---- MODULE DomainInUnion ----
EXTENDS Integers, Sequences, FiniteSets, TLC
CONSTANT c
THEOREM T == [c EXCEPT !.a = 1] \in [a : Int] \cup [b : Int] \cup {1} \/ DOMAIN c \subseteq STRING
====

The constant need not be a record.
run: DomainInUnion.tla --search 1 --strict
exit: 3
