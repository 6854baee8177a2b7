----------------------- MODULE MC_timeout_lock_on_ado ------------------------
(***************************************************************************)
(* A timeout of one tick. Client c1 acquires the lock and checks in, and   *)
(* c2 calls tick twice. No log repeats a request.                          *)
(*                                                                         *)
(* The goals: c1 gets a lease after a tick; its checkin succeeds too late  *)
(* for a lease; and the lock expires.                                      *)
(***************************************************************************)
EXTENDS timeout_lock_on_ado

CONSTANTS c1, c2

Scenario ==
  /\ \A c \in Clients : call[c].n =< 2
  /\ call[c1].method = <<"tick", "tryAcquire", "checkin">>[call[c1].n + 1] /\ call[c2].method = "tick"
  /\ \A l \in tree["lock"] : \A i, j \in 1..Len(l) : l[i] = l[j] => i = j

\* A client pulls only the log, when it needs a branch, and an object executes its log at once.
\* No clock is fast.
Prompt ==
  /\ \A o \in Objects, c \in Clients : branch'[o][c] # branch[o][c] =>
       c \in waiting /\ call[c].to = o /\ (c \in invoked' \/ branch'[o][c] = log[o])
  /\ (\E o \in Objects : executed[o] < Len(log[o])) => executed' # executed \/ due' # due
  /\ \A c \in Clients : timer'[c] < timer[c] => executed' # executed

Refines == Lock!Spec

Leased == c1 \in holders /\ executed["lock"] = 3 /\ log["lock"][2].method = "tick"

TooLate == D!Succeeded(c1) /\ IsRenewed(c1) /\ lock.owner = None

Expired == due /\ lock'.owner = None
=============================================================================
