---- MODULE Disel ----
\* The constants of `disel_client` as the running system has them, for `paxprove conform`.
EXTENDS disel_client, FiniteSets, TLC
Pairs == {M \in SUBSET Acceptors : Cardinality(M) >= 2}
InOrder == "n3" :> 1 @@ "n4" :> 2
Fruit == "n3" :> "apples" @@ "n4" :> "pears"
====
