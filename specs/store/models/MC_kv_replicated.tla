-------------------------- MODULE MC_kv_replicated --------------------------
(***************************************************************************)
(* One key, one value and two replicas. Client c1 sets the value, and c2   *)
(* looks it up. No branch has more than two batches.                       *)
(*                                                                         *)
(* The goal: c2 reads the value.                                           *)
(***************************************************************************)
EXTENDS kv_replicated

CONSTANTS c1, c2

MCSize == [v \in Values |-> 1]

set == CHOOSE m \in [op : {"set"}, k : Keys, v : Values] : TRUE
lookup == CHOOSE m \in [op : {"lookup"}, k : Keys] : TRUE

First(c, m) == [by |-> c, n |-> 1, to |-> "store", method |-> m]

MCBatches == {<<First(c1, set)>>, <<First(c2, lookup)>>}

Calls == requests \subseteq {First(c1, set), First(c2, lookup)}

MCSeq(T) == UNION {[1..n -> T] : n \in 0..2}

Refines == K!Store!Spec

Read == value[c2] \in Values
=============================================================================
