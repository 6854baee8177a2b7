---- MODULE RecursiveRecord ----
EXTENDS Integers
CONSTANT c
THEOREM False == c.n + 0 = c.n /\ \A d \in c.up : d = c \/ d.n + 0 = d.n
====

An assumption about `c` could state the sort of only finitely many levels.
run: RecursiveRecord.tla --search 1
exit: 2
says: infinite-sort
