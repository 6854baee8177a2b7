-------------------- MODULE MC_kv_on_chain_executes_early --------------------
\* Two replicas.
EXTENDS kv_on_chain_executes_early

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
==============================================================================
-------------------- CONFIG MC_kv_on_chain_executes_early --------------------
SPECIFICATION Spec
CONSTANTS
  c1 = c1
  c2 = c2
  Clients = {c1, c2}
  None = None
  Keys = {k1}
  Values = {v1}
  size <- MCSize
  N = 2
  Nat <- MCNat
  Batches <- MCBatches
CONSTRAINT Scenario
CHECK_DEADLOCK FALSE
==============================================================================
