----------------------- MODULE MC_bank_account_on_ado ------------------------
(***************************************************************************)
(* Client c1 deposits 2 and reads, and c2 withdraws 1. No log has more     *)
(* than three methods.                                                     *)
(*                                                                         *)
(* The goals: c1 reads what the withdrawal has left; the withdrawal is     *)
(* refused; and a deposit that was committed twice takes effect once.      *)
(***************************************************************************)
EXTENDS bank_account_on_ado

CONSTANTS c1, c2

MCNat == 0..3

Scenario ==
  /\ call[c1].n =< 2 /\ call[c2].n =< 1
  /\ call[c1].method = IF call[c1].n = 1 THEN [op |-> "deposit", n |-> 2] ELSE [op |-> "read"]
  /\ call[c2].n = 1 => call[c2].method = [op |-> "withdraw", n |-> 1]
  /\ \A l \in tree["account"] : Len(l) =< 3

\* A client pulls only the log, when it needs a branch, and an object executes its log at once.
Prompt ==
  /\ \A o \in Objects, c \in Clients : branch'[o][c] # branch[o][c] =>
       c \in waiting /\ call[c].to = o /\ (c \in invoked' \/ branch'[o][c] = log[o])
  /\ (\E o \in Objects : executed[o] < Len(log[o])) => executed' # executed

Refines == Account!Spec

ReadsRest == D!Succeeded(c1) /\ D!Reply(c1) = 1

Refused == D!Succeeded(c2) /\ D!Reply(c2) = 0

DepositedOnce == executed["account"] = 2 /\ log["account"][1] = log["account"][2] /\ state["account"] = 2
=============================================================================
