----------------------- MODULE MC_kv_primitive_on_ado ------------------------
(***************************************************************************)
(* One key and one value. Client c1 sets it, and c2 reads the value and    *)
(* then its size. No log has more than four methods.                       *)
(*                                                                         *)
(* The goals: c2 reads both after the set was committed twice; and a set   *)
(* that was given up takes effect.                                         *)
(***************************************************************************)
EXTENDS kv_primitive_on_ado

CONSTANTS c1, c2

MCSize == [v \in Values |-> 1]

Scenario ==
  /\ call[c1].n =< 1 /\ call[c2].n =< 2
  /\ call[c1].method.op = "set"
  /\ call[c2].n > 0 => call[c2].method.op = <<"lookup", "getmeta">>[call[c2].n]
  /\ \A l \in tree["store"] : Len(l) =< 4 /\ \A i, j \in 1..Len(l) : i # j /\ l[i] = l[j] => l[i].by = c1

\* A client pulls only the log, when it needs a branch, and an object executes its log at once.
Prompt ==
  /\ \A o \in K!Objects, c \in Clients : branch'[o][c] # branch[o][c] =>
       c \in waiting /\ call[c].to = o /\ (c \in invoked' \/ branch'[o][c] = log[o])
  /\ (\E o \in K!Objects : executed[o] < Len(log[o])) => executed' # executed

Refines == K!Spec /\ K!Store!Spec

ReadAfterRetry == value[c2] \in Values /\ meta[c2] = 1 /\ executed["store"] = 4

SetLate == c1 \notin waiting /\ state' # state
=============================================================================
