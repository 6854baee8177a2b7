---------------------------- MODULE MC_kv_calls -----------------------------
(***************************************************************************)
(* One key and one value. Client c1 sets it, and c2 reads the value and    *)
(* then its size.                                                          *)
(*                                                                         *)
(* The goals: c2 reads both; and a set that was given up takes effect.     *)
(***************************************************************************)
EXTENDS kv_calls

CONSTANTS c1, c2

MCSize == [v \in Values |-> 1]

Scenario == call[c1].n =< 1 /\ call[c2].n =< 2

Refines == Store!Spec

ReadBoth == value[c2] \in Values /\ meta[c2] = 1

SetLate == c1 \notin waiting /\ c2 \notin waiting /\ state' # state
=============================================================================
