------------------------- MODULE MC_transfer_account ------------------------
(***************************************************************************)
(* Two clients, and accounts that open with 2 and 1.                       *)
(*                                                                         *)
(* The goals: money is in transit in both directions at once; and all of   *)
(* it arrives in the second account.                                       *)
(***************************************************************************)
EXTENDS transfer_account

MCNat == 0..3
MCOpening == <<2, 1>>

TransfersCross == \A a \in Accounts : \E c \in Clients : to[c] = a /\ amount[c] > 0

AllTransferred == balance = <<0, 3>>
=============================================================================
