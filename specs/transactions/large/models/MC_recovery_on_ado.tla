------------------------- MODULE MC_recovery_on_ado --------------------------
(***************************************************************************)
(* Two resource managers, r1 and r2, and one transaction, during which the *)
(* coordinator crashes once. No request is invoked twice on one branch.    *)
(*                                                                         *)
(* The goals: the new coordinator finishes a commit, or discards an        *)
(* undecided transaction; and a decision that the old one has invoked is   *)
(* committed after the new one has read the other manager, or is lost.     *)
(***************************************************************************)
EXTENDS recovery_on_ado

CONSTANTS r1, r2

MCNat == 0..9
MCFits(u, t) == TRUE

IsNew == \A c \in C!Clients : call[c].n = 0

Scenario ==
  /\ IsNew => \A c \in C!Clients : call[c].to = r1 /\ call[c].method = C!P!Method("read", C!P!noTx)
  /\ r2 \in sent => r1 \in sent
  /\ \A r \in RM : \A l \in tree[r] : \A i, j \in 1..Len(l) : i < j => l[i] # l[j]

OneCrash ==
  /\ tx'.ts > tx.ts => IsNew
  /\ ~ up' => IF up THEN pc \in {"prepare", "decide"} ELSE sent \subseteq sent'

\* The coordinator pulls only when it calls, and a manager executes its log at once.
Prompt ==
  /\ \A r \in RM : branch'[r] # branch[r] =>
       C!Client(r) \in waiting /\ \A c \in C!Clients : c.of # r => branch'[r][c] = branch[r][c]
  /\ (\E r \in RM : executed[r] < Len(log[r])) => executed' # executed

Refines == C!P!R!Spec /\ C!P!R!T!Spec

Logged(r) == [i \in 1..Len(log[r]) |-> log[r][i].method.op]

RecoveryCommits ==
  /\ pc = "idle" /\ \A r \in RM : state[r].applied = {tx}
  /\ Logged(r2) = <<"prepare", "read", "COMMIT", "remove">>

RecoveryDiscards ==
  /\ pc = "idle" /\ \A r \in RM : state[r].txs = {}
  /\ Logged(r2) = <<"prepare", "read", "ABORT", "remove">>

CommittedLate == ~ up /\ copy[r1] # {} /\ state[r2].applied = {} /\ state'[r2].applied # {}

DecisionLost ==
  /\ \E l \in tree[r2] : Len(l) = 2 /\ l[2].method.op = "COMMIT"
  /\ Len(log'[r2]) = 2 /\ log'[r2][2].method.op = "read"
=============================================================================
