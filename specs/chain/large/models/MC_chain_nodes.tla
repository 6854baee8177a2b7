--------------------------- MODULE MC_chain_nodes ---------------------------
(***************************************************************************)
(* Three replicas, two commands, and logs of at most one. The master       *)
(* removes at most one replica.                                            *)
(*                                                                         *)
(* The goals: the head learns that a command has committed through the     *)
(* whole chain; through a new head, in place of the command of a removed   *)
(* head; and through a new tail.                                           *)
(***************************************************************************)
EXTENDS chain_nodes, FiniteSets, TLC

MCNat == 0..3

Symmetry == Permutations(Command)

Scenario == Cardinality(live) >= 2 /\ \A i \in Replica : Len(log[i]) =< 1

Refines == C!Spec

CommittedByWholeChain == live = Replica /\ done[1] = 1

CommittedAfterHeadRemoval == live = {2, 3} /\ done[2] = 1 /\ log[1] # <<>> /\ committed # log[1]

CommittedAfterTailRemoval == live = {1, 2} /\ done[1] = 1 /\ log[3] = <<>>
=============================================================================
