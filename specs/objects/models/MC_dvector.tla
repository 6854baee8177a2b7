----------------------------- MODULE MC_dvector -----------------------------
(***************************************************************************)
(* Two elements, and logs of at most three methods.                        *)
(*                                                                         *)
(* The goals: an insert replaces an element of a vector of two; and a pop  *)
(* removes one of them.                                                    *)
(***************************************************************************)
EXTENDS dvector

MCNat == 0..1

Short == Len(log) =< 3

Spec == O!Spec
Replayed == O!Replayed

ElementReplaced == Len(state) = 2 /\ Len(state') = 2 /\ state'[1] # state[1] /\ state'[2] = state[2]

ElementRemoved == Len(state) = 2 /\ state' = <<state[1]>>
=============================================================================
