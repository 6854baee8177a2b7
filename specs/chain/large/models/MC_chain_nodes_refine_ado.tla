--------------------- MODULE MC_chain_nodes_refine_ado ----------------------
(***************************************************************************)
(* Two replicas, two commands, and logs of at most one.                    *)
(*                                                                         *)
(* The goal: a new head commits a command, which prunes that of the        *)
(* removed head.                                                           *)
(***************************************************************************)
EXTENDS chain_nodes_refine_ado

MCNat == 0..2
MCSeq(T) == UNION {[1..n -> T] : n \in 0..2}

Scenario == \A i \in 1..N : Len(log[i]) =< 1

Refines == O!Spec

Pruned == Len(committed') = 1 /\ \E l \in tree \ tree' : Len(l) = 1
=============================================================================
