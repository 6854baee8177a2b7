--------------------------- MODULE MC_bank_account --------------------------
(***************************************************************************)
(* Amounts up to 2, and logs of at most three.                             *)
(*                                                                         *)
(* The goals: a withdrawal takes part of a deposit; and one that exceeds   *)
(* the balance is refused.                                                 *)
(***************************************************************************)
EXTENDS bank_account

MCNat == 0..2

Short == Len(log) =< 3

Balance == BalanceAfter(log, Len(log))

NotOverdrawn == Balance >= 0

WithdrawalSucceeds == 0 < Balance' /\ Balance' < Balance

WithdrawalRefused == Balance = 1 /\ log' = Append(log, [op |-> "withdraw", n |-> 2]) /\ Balance' = 1
=============================================================================
