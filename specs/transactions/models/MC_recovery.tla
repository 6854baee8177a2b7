----------------------------- MODULE MC_recovery ----------------------------
(***************************************************************************)
(* Two resource managers and two operations, each of which conflicts with  *)
(* itself. There are two transactions, and the coordinator may crash at    *)
(* any time.                                                               *)
(*                                                                         *)
(* The goals: both commit; and a new coordinator finishes a commit,        *)
(* finishes an abort, or discards an undecided transaction.                *)
(***************************************************************************)
EXTENDS recovery, TLC

\* A third transaction may begin, but the search stops there.
MCNat == 0..3
MCFits(u, t) == u.ops # t.ops

TwoTransactions == tx.ts =< 2

Refines == T!Spec

Symmetry == Permutations(RM)

BothCommit == pc = "idle" /\ \A r \in RM : {t.ts : t \in applied[r]} = {1, 2}

RepairCommits == \E r \in RM : Repair(r) /\ tx \in applied'[r] \ applied[r]

RepairAborts == \E r \in RM : Repair(r) /\ Has(r, "YES") /\ Has(r, "ABORT")'

RepairDiscards == \E r \in RM : Repair(r) /\ Has(r, "YES") /\ \A t \in txs'[r] : t.ts < tx.ts
=============================================================================
