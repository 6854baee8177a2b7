---- MODULE Chain ----
\* The constants of `chain_nodes` as the running system has them, for `paxprove conform`.
EXTENDS chain_nodes, FiniteSets, TLC
Texts == STRING
====
