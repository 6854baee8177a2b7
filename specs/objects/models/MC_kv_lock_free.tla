--------------------------- MODULE MC_kv_lock_free --------------------------
(***************************************************************************)
(* Two clients, one key, and two values of different sizes. The key is set *)
(* at most twice.                                                          *)
(*                                                                         *)
(* The goals: one client reads a value and its size, and the other reads   *)
(* those that replaced them; and a lookup returns a value that was         *)
(* replaced while it ran.                                                  *)
(***************************************************************************)
EXTENDS kv_lock_free, TLC

CONSTANTS v1, v2

MCSize == (v1 :> 1) @@ (v2 :> 2)

Symmetry == Permutations(Clients)

Refines == Store!Spec

TwoSets == data \in {<<>>, <<v1>>, <<v1, v2>>}

OverwriteObserved ==
  \E c, d \in Clients : value[c] = v1 /\ meta[c] = 1 /\ value[d] = v2 /\ meta[d] = 2

LookupOverlapsSet ==
  \E c \in Clients, k \in Keys : ReadValue(c) /\ value'[c] = v1 /\ ValueAt(index[k].at) = v2
=============================================================================
