------------------------ MODULE MC_ticket_lock_on_ado ------------------------
(***************************************************************************)
(* Client c1 requests a ticket and releases the lock, and c2 requests one  *)
(* and tries to acquire it. No log repeats a request.                      *)
(*                                                                         *)
(* The goals: the lock passes from c1 to c2; and c2 is refused, because c1 *)
(* has the earlier ticket.                                                 *)
(***************************************************************************)
EXTENDS ticket_lock_on_ado

CONSTANTS c1, c2

Scenario ==
  /\ \A c \in Clients : call[c].n =< 2 /\ (call[c].n =< 1 => call[c].method = "requestTkt")
  /\ \A c \in Clients : call[c].n = 2 => call[c].method = IF c = c1 THEN "release" ELSE "tryAcquire"
  /\ \A l \in tree["lock"] : \A i, j \in 1..Len(l) : l[i] = l[j] => i = j

\* A client pulls only the log, when it needs a branch, and an object executes its log at once.
Prompt ==
  /\ \A o \in Objects, c \in Clients : branch'[o][c] # branch[o][c] =>
       c \in waiting /\ call[c].to = o /\ (c \in invoked' \/ branch'[o][c] = log[o])
  /\ (\E o \in Objects : executed[o] < Len(log[o])) => executed' # executed

Refines == Lock!Spec

Passes == c2 \in holders /\ lock.tkts[c2] = 2

Refused == D!Succeeded(c2) /\ call[c2].n = 2 /\ D!Reply(c2) = [ok |-> FALSE, ticket |-> 2]
=============================================================================
