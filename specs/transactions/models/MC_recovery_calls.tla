-------------------------- MODULE MC_recovery_calls --------------------------
(***************************************************************************)
(* Two resource managers, r1 and r2, with at most five calls to each, and  *)
(* one timestamp. The coordinator may crash at any time.                   *)
(*                                                                         *)
(* The goals: a new coordinator finishes a commit; and the calls of three  *)
(* coordinators are pending at one manager.                                *)
(***************************************************************************)
EXTENDS recovery_calls

CONSTANTS r1, r2

MCNat == 0..6
MCFits(u, t) == TRUE

Scenario ==
  /\ \A c \in Clients : call[c].n = 0 => call[c].to = r1 /\ call[c].method = P!Method("read", P!noTx)
  /\ \A c \in Clients : call[c].n =< 5
  /\ r2 \in sent => r1 \in sent
  /\ tx.ts =< 1

Refines == P!Spec /\ P!R!Spec

RecoveryCommits == pc = "repair" /\ pc' = "idle" /\ \A r \in RM : state[r].applied = {tx}

ThreePending == \E x, y, z \in pending : x.to = y.to /\ y.to = z.to /\ x.n < y.n /\ y.n < z.n
=============================================================================
