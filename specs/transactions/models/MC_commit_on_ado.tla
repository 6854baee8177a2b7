-------------------------- MODULE MC_commit_on_ado ---------------------------
(***************************************************************************)
(* Two resource managers, r1 and r2, and one operation, which conflicts    *)
(* with itself. There are two transactions, and only the first prepare at  *)
(* r1 is invoked twice.                                                    *)
(*                                                                         *)
(* The goals: a transaction commits after a retry; the second aborts       *)
(* because it conflicts with the first; a prepare that was given up is     *)
(* committed later, or is lost; and the second commits after the first has *)
(* aborted.                                                                *)
(***************************************************************************)
EXTENDS commit_on_ado

CONSTANTS r1, r2

MCNat == 0..9
MCFits(u, t) == u.ops # t.ops

Scenario ==
  /\ call["TM"].n = 0 => callee = r1 /\ call["TM"].method = [op |-> "ABORT", tx |-> [tx EXCEPT !.ts = 0]]
  /\ tx.ts =< 2
  /\ "TM" \in waiting /\ callee = r2 => r1 \in done
  /\ \A r \in RM : \A l \in tree[r] : \A i, j \in 1..Len(l) :
       i < j /\ l[i] = l[j] => r = r1 /\ j = 2 /\ l[i].n = 1

\* The coordinator pulls only the log, when it calls, and a manager executes its log at once.
Prompt ==
  /\ \A r \in RM : branch'[r] # branch[r] => Calling(r) /\ (invoked' # {} \/ branch'[r]["TM"] = log[r])
  /\ (\E r \in RM : executed[r] < Len(log[r])) => executed' # executed

Refines == R!Spec /\ R!T!Spec

Ended(ts, d) == pc = "idle" /\ \A r \in RM : \E t \in state[r].txs : t.ts = ts /\ t.decision = d

CommitAfterRetry == Ended(1, "COMMIT") /\ log[r1][1] = log[r1][2]

ConflictAborts == decision = "ABORT" /\ \E t \in state[r1].txs : t.decision = "NO"

PreparedLate == pc = "decide" /\ tx \in failed[r2] /\ state[r2].txs = {} /\ state'[r2].txs # {}

PrepareLost == pc = "idle" /\ failed[r2] # {} /\ state[r2].txs = {}

CommitAfterAbort == Ended(1, "ABORT") /\ Ended(2, "COMMIT")
=============================================================================
