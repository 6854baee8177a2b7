---------------- MODULE MC_kv_on_multipaxos_executes_proposal ----------------
\* Two replicas, of which one is a quorum.
EXTENDS kv_on_multipaxos_executes_proposal

CONSTANTS c1, c2, r1, r2

MCSize == [v \in Values |-> 1]
MCNat == 0..3
MCOwner(b) == IF b = 0 THEN r1 ELSE r2

Ballots == \A p \in Replica : ballot[p] =< 1 /\ next[p] =< 3

set == CHOOSE m \in [op : {"set"}, k : Keys, v : Values] : TRUE
lookup == CHOOSE m \in [op : {"lookup"}, k : Keys] : TRUE

First(c, m) == [by |-> c, n |-> 1, to |-> "store", method |-> m]

MCBatches == {<<First(c1, set)>>, <<First(c2, lookup)>>}

Calls == requests \subseteq {First(c1, set), First(c2, lookup)}

\* Only r2 promises, votes and decides, and it tells nobody.
Scenario ==
  /\ Calls /\ Ballots /\ log[r1] = <<>>
  /\ \A m \in msgs : m.type # "chosen" /\ (m.type \in {"promise", "voted"} => m.from = r2)
==============================================================================
---------------- CONFIG MC_kv_on_multipaxos_executes_proposal ----------------
SPECIFICATION Spec
CONSTANTS
  c1 = c1
  c2 = c2
  Clients = {c1, c2}
  None = None
  Keys = {k1}
  Values = {v1}
  size <- MCSize
  r1 = r1
  r2 = r2
  Replica = {r1, r2}
  Quorums = {{r2}}
  Owner <- MCOwner
  Nat <- MCNat
  Batches <- MCBatches
CONSTRAINT Scenario
CHECK_DEADLOCK FALSE
==============================================================================
