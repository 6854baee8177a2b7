------------------------------ MODULE MC_voting -----------------------------
(***************************************************************************)
(* Three acceptors, two values and two ballots.                            *)
(*                                                                         *)
(* The goals: a value is chosen after a vote for a rival in an earlier     *)
(* ballot, and a chosen value is chosen again in a later ballot.           *)
(***************************************************************************)
EXTENDS voting, TLC

MCNat == 0..1

Symmetry == Permutations(Acceptor) \cup Permutations(Value)

Refines == C!Spec

ChosenAfterRival ==
  \E v, w \in Value, a \in Acceptor : v # w /\ VotedFor(a, 0, w) /\ ChosenAt(1, v)

ChosenAgain == \E v \in Value : ChosenAt(0, v) /\ ChosenAt(1, v)
=============================================================================
