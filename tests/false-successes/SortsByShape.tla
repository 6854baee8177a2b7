---- MODULE SortsByShape ----
EXTENDS Integers
CONSTANTS c
THEOREM T == DOMAIN c = DOMAIN c /\ (c \in [a : Int, b : Int] \cup [a : STRING, e : Int] \/ c # [a |-> c.a, b |-> c.b])
====

The theorem is false of `[a |-> "s", b |-> 1]`, so the added assumption must exclude that.
run: SortsByShape.tla --search 1
exit: 0
says: (c = [a |-> c.a, b |-> c.b] => (c.a \in Int /\ c.b \in Int))
