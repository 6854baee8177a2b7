------------------------ MODULE MC_recovery_in_steps -------------------------
(***************************************************************************)
(* Two resource managers and one operation, which conflicts with itself.   *)
(* There are two transactions, and the coordinator may crash at any time.  *)
(*                                                                         *)
(* The goals: a new coordinator finishes a commit, or discards an          *)
(* undecided transaction; and a decision of the old one is executed after  *)
(* the new one has read another manager, or is lost.                       *)
(***************************************************************************)
EXTENDS recovery_in_steps

\* A third transaction may begin, but the search stops there.
MCNat == 0..3
MCFits(u, t) == u.ops # t.ops

TwoTransactions == tx.ts =< 2

Refines == R!Spec /\ R!T!Spec

RepairCommits == At("repair") /\ applied' # applied

RepairDiscards == At("repair") /\ \E r \in RM : txs[r] # {} /\ txs'[r] = {}

DecidedLate == ~ up /\ sent \ waiting # {} /\ applied' # applied

DecisionLost == \E r \in open : update[r].op = "COMMIT" /\ Lose(r)
=============================================================================
