---- MODULE MultiPaxos ----
\* The constants of `multipaxos_replicas` as the running system has them, for `paxprove conform`.
EXTENDS multipaxos_replicas, FiniteSets, TLC
CONSTANT LastSlot
UsedSlots == 0..LastSlot
Texts == STRING
Majorities == {Q \in SUBSET Replica : 2 * Cardinality(Q) > Cardinality(Replica)}
InTurn(b) == <<"n0", "n1", "n2">>[(b % 3) + 1]
====
