--------------------- MODULE MC_transfer_account_on_ado ----------------------
(***************************************************************************)
(* The accounts open with 1 and 0. Client c1 transfers 1 from the first to *)
(* the second, and c2 tries to withdraw it from there. No log has more     *)
(* than three methods.                                                     *)
(*                                                                         *)
(* The goals: the money reaches c2; c2 is refused while the money is in    *)
(* transit; and a deposit that was committed twice takes effect once.      *)
(***************************************************************************)
EXTENDS transfer_account_on_ado

CONSTANTS c1, c2

MCNat == 0..2

Scenario ==
  /\ call[c1].n =< 2 /\ call[c2].n =< 1
  /\ \A c \in Clients : Amount(c) = 1
  /\ call[c1].n =< 1 => call[c1].to = 1 /\ call[c1].method.op = "withdraw"
  /\ call[c2].n = 1 => call[c2].to = 2
  /\ \A o \in Objects : \A l \in tree[o] : Len(l) =< 3

\* A client pulls only the log, when it needs a branch, and an object executes its log at once.
Prompt ==
  /\ \A o \in Objects, c \in Clients : branch'[o][c] # branch[o][c] =>
       c \in waiting /\ call[c].to = o /\ (c \in invoked' \/ branch'[o][c] = log[o])
  /\ (\E o \in Objects : executed[o] < Len(log[o])) => executed' # executed

Refines == Transfers!Spec

Conserved == Transfers!Conserved

Arrives == c2 \in owing

Refused == c1 \in owing /\ D!Succeeded(c2) /\ ~ IsGranted(c2)

DepositedOnce == executed[2] = 2 /\ log[2][1] = log[2][2] /\ state[2] = 1
=============================================================================
