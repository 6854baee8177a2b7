----------------------- MODULE MC_kv_lock_free_on_ado ------------------------
(***************************************************************************)
(* One key and one value. Client c1 sets it, while c2 reads its value or   *)
(* its size. Only the append is invoked twice.                             *)
(*                                                                         *)
(* The goals: c2 reads the value, or its size, after the append was        *)
(* committed twice and executed once.                                      *)
(***************************************************************************)
EXTENDS kv_lock_free_on_ado

CONSTANTS c1, c2

MCSize == [v \in Values |-> 1]
MCNat == 0..3

Scenario ==
  /\ \A c \in Clients : call[c].n = 0 => call[c].to = "data" /\ call[c].method.op = "append"
  /\ call[c1].n =< 2 /\ call[c2].n =< 2
  /\ pc[c1] \notin {"lookup", "getmeta"} /\ pc[c2] # "append"
  /\ pc[c1] = "append" => call[c1].n =< 1
  /\ pc[c2] \in {"lookup", "getmeta"} => call[c2].n = IF c2 \in waiting THEN 1 ELSE 0
  /\ \A o \in Objects : \A l \in tree[o] : \A i, j \in 1..Len(l) :
       i < j /\ l[i] = l[j] => l[i].method.op = "append" /\ j = 2

\* A client pulls only the log, when it needs a branch, and an object executes its log at once.
Prompt ==
  /\ \A o \in Objects, c \in Clients : branch'[o][c] # branch[o][c] =>
       c \in waiting /\ call[c].to = o /\ (c \in invoked' \/ branch'[o][c] = log[o])
  /\ (\E o \in Objects : executed[o] < Len(log[o])) => executed' # executed

Refines == F!Spec /\ F!Store!Spec

Retried == executed["data"] >= 2 /\ log["data"][1] = log["data"][2] /\ Len(data) = 1

ReadsValue == Retried /\ value[c2] \in Values

ReadsSize == Retried /\ meta[c2] = 1
=============================================================================
