------------------------ MODULE MC_replicated_calls -------------------------
(***************************************************************************)
(* A counter on two replicas, with two calls of one client. No branch has  *)
(* more than two batches, each of one request.                             *)
(*                                                                         *)
(* The goals: a request that was given up is skipped, because a later one  *)
(* has overtaken it; and a replica that lags answers the first call.       *)
(***************************************************************************)
EXTENDS replicated_calls

MCInterface(o) == Methods
MCStates(o) == 0..3
MCInitial(o) == 0
MCApply(o, c, m, s) == (s + 1) % 4
MCResult(o, c, m, s) == s
MCSeq(S) == UNION {[1..n -> S] : n \in 0..2}
MCBatches == {<<[by |-> c, n |-> n, to |-> object, method |-> "count"]>> : c \in Clients, n \in 1..2}

Scenario == \A c \in Clients : call[c].n =< 2

Refines == Atomic!Spec

Overtaken == Len(log) = 2 /\ log[1][1].n = 2 /\ log[2][1].n = 1 /\ Len(history) = 5

AnsweredByLaggard ==
  /\ replies' # replies /\ \E r \in replies' \ replies : r.request.n = 1 /\ r.result = 0
  /\ latest.state = 2
=============================================================================
