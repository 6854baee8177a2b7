-------------------------- MODULE MC_lamport_paxos --------------------------
(***************************************************************************)
(* Three acceptors, two values and two ballots.                            *)
(*                                                                         *)
(* The goals: a value is chosen after a vote for a rival in an earlier     *)
(* ballot, and a chosen value is chosen again in a later ballot.           *)
(***************************************************************************)
EXTENDS lamport_paxos, TLC

MCNat == 0..1

Symmetry == Permutations(Acceptor) \cup Permutations(Value)

OneValueChosen == V!C!Inv

Refines == V!Spec

ChosenAfterRival ==
  \E v, w \in Value, a \in Acceptor : v # w /\ V!VotedFor(a, 0, w) /\ V!ChosenAt(1, v)

ChosenAgain == \E v \in Value : V!ChosenAt(0, v) /\ V!ChosenAt(1, v)
=============================================================================
