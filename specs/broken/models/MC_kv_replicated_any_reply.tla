--------------------- MODULE MC_kv_replicated_any_reply ----------------------
\* One client sets a value, and another looks it up.
EXTENDS kv_replicated_any_reply

CONSTANTS c1, c2

MCSize == [v \in Values |-> 1]

set == CHOOSE m \in [op : {"set"}, k : Keys, v : Values] : TRUE
lookup == CHOOSE m \in [op : {"lookup"}, k : Keys] : TRUE

First(c, m) == [by |-> c, n |-> 1, to |-> "store", method |-> m]

MCBatches == {<<First(c1, set)>>, <<First(c2, lookup)>>}

Calls == requests \subseteq {First(c1, set), First(c2, lookup)}

MCSeq(T) == UNION {[1..n -> T] : n \in 0..2}
==============================================================================
--------------------- CONFIG MC_kv_replicated_any_reply ----------------------
SPECIFICATION Spec
CONSTANTS
  c1 = c1
  c2 = c2
  Clients = {c1, c2}
  None = None
  Keys = {k1}
  Values = {v1}
  size <- MCSize
  Replica = {r1, r2}
  Seq <- MCSeq
  Batches <-[replicated_calls] MCBatches
CONSTRAINT Calls
CHECK_DEADLOCK FALSE
==============================================================================
