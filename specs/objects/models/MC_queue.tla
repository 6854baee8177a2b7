------------------------------ MODULE MC_queue ------------------------------
(***************************************************************************)
(* Two clients, two values, and at most two elements.                      *)
(*                                                                         *)
(* The goal: a client pushes the queue back after it has dequeued two      *)
(* different values that the other one pushed.                             *)
(***************************************************************************)
EXTENDS queue

Short == \A c \in Clients : Len(copy[c].entered) =< 2

HistoryGrows == [][Extends(shared', shared)]_vars

PassedBetweenClients ==
  /\ Len(shared.left) = 2 /\ shared.left[1] # shared.left[2]
  /\ \E c \in Clients : copy[c].data = shared.left
=============================================================================
