------------------------- MODULE MC_cas_lock_on_ado --------------------------
(***************************************************************************)
(* Two clients, which make three calls together. No log has more than      *)
(* three methods.                                                          *)
(*                                                                         *)
(* The goals: the lock passes from one client to the other; a client is    *)
(* refused; and a client that has given up acquires the lock without       *)
(* knowing it.                                                             *)
(***************************************************************************)
EXTENDS cas_lock_on_ado

CONSTANTS c1, c2

Scenario ==
  /\ call[c1].n =< 2 /\ call[c2].n =< 1
  /\ \A c \in Clients : call[c].method = IF call[c].n = 1 THEN "tryAcquire" ELSE "release"
  /\ \A l \in tree["lock"] : Len(l) =< 3

\* A client pulls only the log, when it needs a branch, and an object executes its log at once.
Prompt ==
  /\ \A o \in Objects, c \in Clients : branch'[o][c] # branch[o][c] =>
       c \in waiting /\ call[c].to = o /\ (c \in invoked' \/ branch'[o][c] = log[o])
  /\ (\E o \in Objects : executed[o] < Len(log[o])) => executed' # executed

Refines == Lock!Spec

Passes ==
  c2 \in holders /\ executed["lock"] = 3 /\ log["lock"][1].by = c1 /\ log["lock"][2].method = "release"

Refused == c1 \in holders /\ D!Succeeded(c2) /\ ~ D!Reply(c2)

AcquiredUnknowingly == c1 \notin waiting /\ state["lock"] = None /\ state'["lock"] = c1
=============================================================================
