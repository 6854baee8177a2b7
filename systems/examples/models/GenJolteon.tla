---- MODULE GenJolteon ----
\* The constants of `genjolteon_nodes` as the running system has them, for `paxprove conform`.
EXTENDS genjolteon_nodes, FiniteSets, TLC
Texts == STRING
Triples == {Q \in SUBSET Nid : Cardinality(Q) >= 3}
InTurn(t) == <<"n0", "n1", "n2", "n3">>[(t % 4) + 1]
\* TLA+ cannot compute SHA-256, so a digest is compared, but not checked.
Trusted(b) == TRUE
Unread(a, b) == Assert(FALSE, "no action reads IsPrefix")
====
