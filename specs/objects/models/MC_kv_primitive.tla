--------------------------- MODULE MC_kv_primitive --------------------------
(***************************************************************************)
(* Two clients, one key, and two values of different sizes.                *)
(*                                                                         *)
(* The goal: one client reads a value and its size, and the other reads    *)
(* those that replaced them.                                               *)
(***************************************************************************)
EXTENDS kv_primitive, TLC

CONSTANTS v1, v2

MCSize == (v1 :> 1) @@ (v2 :> 2)

OverwriteObserved ==
  \E c, d \in Clients : value[c] = v1 /\ meta[c] = 1 /\ value[d] = v2 /\ meta[d] = 2
=============================================================================
