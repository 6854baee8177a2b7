----------------------------- MODULE MC_kv_lock -----------------------------
(***************************************************************************)
(* Two clients, one key, and two values of different sizes.                *)
(*                                                                         *)
(* The goal: the lock passes between the clients, so that one client reads *)
(* a value and its size, and the other reads those that replaced them.     *)
(***************************************************************************)
EXTENDS kv_lock, TLC

CONSTANTS v1, v2

MCSize == (v1 :> 1) @@ (v2 :> 2)

Symmetry == Permutations(Clients)

Refines == Store!Spec

OverwriteObserved ==
  \E c, d \in Clients : value[c] = v1 /\ meta[c] = 1 /\ value[d] = v2 /\ meta[d] = 2
=============================================================================
