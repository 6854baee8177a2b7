--------------------------- MODULE MC_kv_on_chain ---------------------------
(***************************************************************************)
(* Two replicas. Client c1 sets a value, and c2 looks it up.               *)
(*                                                                         *)
(* The goal: c2 reads the value that a removed head has stored.            *)
(***************************************************************************)
EXTENDS kv_on_chain

CONSTANTS c1, c2

MCSize == [v \in Values |-> 1]
MCNat == 0..2

set == CHOOSE m \in [op : {"set"}, k : Keys, v : Values] : TRUE
lookup == CHOOSE m \in [op : {"lookup"}, k : Keys] : TRUE

First(c, m) == [by |-> c, n |-> 1, to |-> "store", method |-> m]

MCBatches == {<<First(c1, set)>>, <<First(c2, lookup)>>}

Calls == requests \subseteq {First(c1, set), First(c2, lookup)}

\* No replica stores a batch twice.
Scenario == Calls /\ \A i \in Replica : \A m, n \in 1..Len(log[i]) : log[i][m] = log[i][n] => m = n

Refines == KV!K!Store!Spec

ReadAfterRemoval == value[c2] \in Values /\ live = {2} /\ log[1] = <<<<First(c1, set)>>>>
=============================================================================
