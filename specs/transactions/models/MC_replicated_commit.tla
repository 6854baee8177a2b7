------------------------ MODULE MC_replicated_commit ------------------------
(***************************************************************************)
(* Two resource managers and two operations, each of which conflicts with  *)
(* itself. There are two transactions.                                     *)
(*                                                                         *)
(* The goals: both commit; the second aborts because it conflicts with the *)
(* first; and the second commits after the first has aborted because a     *)
(* request failed.                                                         *)
(***************************************************************************)
EXTENDS replicated_commit

\* A third transaction may begin, but the search stops there.
MCNat == 0..3
MCFits(u, t) == u.ops # t.ops

TwoTransactions == tx.ts =< 2

Refines == T!Spec

NoneAbortsWhatCommits ==
  \A q, r \in RM : \A t \in txs[q], u \in txs[r] :
    t.ts = u.ts => ~ (t.decision = "COMMIT" /\ u.decision = "ABORT")

Ended(r, ts, d) == \E t \in txs[r] : t.ts = ts /\ t.decision = d

BothCommit == pc = "idle" /\ \A r \in RM : Ended(r, 1, "COMMIT") /\ Ended(r, 2, "COMMIT")

ConflictAborts == \E r \in RM : \E t \in txs[r] : t.decision = "NO" /\ Ended(r, 2, "ABORT")'

CommitAfterAbort == pc = "idle" /\ \A r \in RM : Ended(r, 1, "ABORT") /\ Ended(r, 2, "COMMIT")
=============================================================================
