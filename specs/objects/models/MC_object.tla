------------------------------ MODULE MC_object -----------------------------
(***************************************************************************)
(* A counter modulo 5 with two methods that do not commute, and logs of at *)
(* most three.                                                             *)
(*                                                                         *)
(* The goal: both methods take effect, in the order of the log.            *)
(***************************************************************************)
EXTENDS object

MCStates == 0..4
MCApply(m, x) == IF m = "increment" THEN (x + 1) % 5 ELSE (2 * x) % 5

Short == Len(log) =< 3

BothMethodsTakeEffect == log = <<"increment", "increment", "double">> /\ state = 4
=============================================================================
