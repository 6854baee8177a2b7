--------------------------- MODULE MC_queue_on_ado ---------------------------
(***************************************************************************)
(* Client c1 enqueues two values, and c2 dequeues once. No log has more    *)
(* than three methods.                                                     *)
(*                                                                         *)
(* The goals: c2 gets the first of two different values; it finds the      *)
(* queue empty; and an enqueue that was committed twice takes effect once. *)
(***************************************************************************)
EXTENDS queue_on_ado

CONSTANTS c1, c2

Scenario ==
  /\ call[c1].n =< 2 /\ call[c2].n =< 1
  /\ \A c \in Clients : call[c].method.op = IF c = c1 /\ call[c].n > 0 THEN "enqueue" ELSE "dequeue"
  /\ \A l \in tree["queue"] : Len(l) =< 3

\* A client pulls only the log, when it needs a branch, and an object executes its log at once.
Prompt ==
  /\ \A o \in Objects, c \in Clients : branch'[o][c] # branch[o][c] =>
       c \in waiting /\ call[c].to = o /\ (c \in invoked' \/ branch'[o][c] = log[o])
  /\ (\E o \in Objects : executed[o] < Len(log[o])) =>
       executed' # executed \/ <<owner, applied>>' # <<owner, applied>>

Refines == Queue!Spec

GetsFirst == D!Succeeded(c2) /\ Len(shared.data) = 1 /\ Len(D!Reply(c2)) = 1 /\ D!Reply(c2) # shared.data

FindsEmpty == D!Succeeded(c2) /\ D!Reply(c2) = <<>>

EnqueuedOnce == executed["queue"] = 2 /\ log["queue"][1] = log["queue"][2] /\ Len(shared.entered) = 1
=============================================================================
