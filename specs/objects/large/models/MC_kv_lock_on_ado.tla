-------------------------- MODULE MC_kv_lock_on_ado --------------------------
(***************************************************************************)
(* One key and one value. Client c1 sets it, and c2 reads its value or its *)
(* size. Only the first request of c1 is invoked twice.                    *)
(*                                                                         *)
(* The goals: c2 reads the value, or its size, although c1's request for   *)
(* the lock was committed twice; and c2 is refused the lock.               *)
(***************************************************************************)
EXTENDS kv_lock_on_ado

CONSTANTS c1, c2

MCSize == [v \in Values |-> 1]
MCNat == 0..5

Scenario ==
  /\ \A c \in Clients : call[c].n = 0 => call[c].to = "lock" /\ call[c].method.op = "release"
  /\ call[c1].n =< 4 /\ call[c2].n =< 3
  /\ pc[c1] \notin {"lookup", "getmeta"} /\ pc[c2] # "set size"
  /\ c1 \in acquiring => call[c1].n =< 1 /\ pc[c2] = "idle"
  /\ c2 \in acquiring => call[c2].n =< 1 /\ call[c1].n > 0
  /\ \A o \in Objects : \A l \in tree[o] : \A i, j \in 1..Len(l) : i < j /\ l[i] = l[j] => o = "lock" /\ j = 2

\* A client pulls only the log, when it needs a branch, and an object executes its log at once.
Prompt ==
  /\ \A o \in Objects, c \in Clients : branch'[o][c] # branch[o][c] =>
       c \in waiting /\ call[c].to = o /\ (c \in invoked' \/ branch'[o][c] = log[o])
  /\ (\E o \in Objects : executed[o] < Len(log[o])) => executed' # executed

Refines == L!Spec /\ L!Store!Spec

Retried == executed["lock"] = 5 /\ log["lock"][1] = log["lock"][2]

ReadsValue == Retried /\ value[c2] \in Values /\ pc[c2] = "idle"

ReadsSize == Retried /\ meta[c2] = 1 /\ pc[c2] = "idle"

Refused == Refuse(c2)
=============================================================================
