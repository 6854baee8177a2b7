--------------------------- MODULE MC_simple_paxos --------------------------
(***************************************************************************)
(* Three acceptors, two values, a learner, and a proposer that tries       *)
(* twice. With a finite Nat, the assumption Numbers allows only one        *)
(* proposer.                                                               *)
(*                                                                         *)
(* The goals: a value is learned after a rival was accepted under an       *)
(* earlier number; and one is learned after the first attempt ended with a *)
(* rejection.                                                              *)
(***************************************************************************)
EXTENDS simple_paxos, TLC

MCNat == 0..2
MCNumber(p, i) == i

Symmetry == Permutations(Acceptor) \cup Permutations(Value)

TwoAttempts == \A p \in Proposer : round[p] =< 1

Consistency == \A v, w \in Value : Chosen(v) /\ Chosen(w) => v = w

LearnsChosen == \A l \in Learner : learned[l] # none => Chosen(learned[l])

LearnedAfterRival ==
  \E l \in Learner, a \in Acceptor, v, w \in Value : v # w /\ Accepted(a, 0, w) /\ learned[l] = v

LearnedAfterRejection ==
  /\ \E m \in msgs : m.type = "nack" /\ m.no = 0
  /\ ~ \E m \in msgs : m.type = "accept" /\ m.no = 0
  /\ \E l \in Learner : learned[l] # none
=============================================================================
