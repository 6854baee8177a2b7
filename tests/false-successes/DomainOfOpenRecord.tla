---- MODULE DomainOfOpenRecord ----
EXTENDS Integers
CONSTANT c
ASSUME {"a"} \subseteq DOMAIN c /\ c.a \in Int
THEOREM T == c.a = 1 => DOMAIN c \subseteq STRING
====

The assumption allows a function with a number in its domain.
run: DomainOfOpenRecord.tla --search 1 --strict
exit: 3
