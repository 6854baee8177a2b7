------------------------------ MODULE MC_paxos ------------------------------
(***************************************************************************)
(* Three acceptors, two values and two ballots.                            *)
(*                                                                         *)
(* The goals: a value is chosen after a vote for a rival in an earlier     *)
(* ballot, and a chosen value is chosen again in a later ballot.           *)
(***************************************************************************)
EXTENDS paxos, TLC

MCBallots == 0..1

Symmetry == Permutations(Acceptors) \cup Permutations(Values)

ChosenAfterRival ==
  \E v, w \in Values, a \in Acceptors : v # w /\ VotedForIn(a, w, 0) /\ ChosenIn(v, 1)

ChosenAgain == \E v \in Values : ChosenIn(v, 0) /\ ChosenIn(v, 1)
=============================================================================
