----------------- MODULE MC_replicated_calls_executes_twice ------------------
\* A counter on two replicas.
EXTENDS replicated_calls_executes_twice

MCInterface(o) == Methods
MCStates(o) == 0..3
MCInitial(o) == 0
MCApply(o, c, m, s) == (s + 1) % 4
MCResult(o, c, m, s) == s
MCSeq(S) == UNION {[1..n -> S] : n \in 0..2}
MCBatches == {<<[by |-> c, n |-> n, to |-> object, method |-> "count"]>> : c \in Clients, n \in 1..2}

Scenario == \A c \in Clients : call[c].n =< 2
==============================================================================
----------------- CONFIG MC_replicated_calls_executes_twice ------------------
SPECIFICATION Spec
CONSTANTS
  Clients = {c1}
  Replica = {r1, r2}
  object = counter
  Methods = {"count"}
  Results = {0, 1, 2, 3}
  noResult = 0
  Interface <- MCInterface
  States <- MCStates
  Initial <- MCInitial
  Apply <- MCApply
  Result <- MCResult
  Seq <- MCSeq
  Batches <- MCBatches
CONSTRAINT Scenario
CHECK_DEADLOCK FALSE
==============================================================================
