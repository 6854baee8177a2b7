---- MODULE DomainOfAnyValue ----
EXTENDS Integers
CONSTANT c, k
ASSUME k \in [a : Int] \cup [b : Int]
THEOREM T == c = k \/ DOMAIN c \subseteq STRING
====

The constant need not be a record.
run: DomainOfAnyValue.tla --search 1 --strict
exit: 3
