---------------------- MODULE MC_multipaxos_preemption ----------------------
(***************************************************************************)
(* Three acceptors, two values and one slot. Proposer p1 begins with       *)
(* ballot 0, and p2 with ballot 1. Only p1 changes its ballot, and each    *)
(* ballot reaches one quorum.                                              *)
(*                                                                         *)
(* The goal: p1 is preempted, and a value is chosen in its new ballot      *)
(* after a vote for a rival in the ballot of p2.                           *)
(***************************************************************************)
EXTENDS multipaxos_preemption, TLC

CONSTANTS p1, p2, a1, a2, a3

\* Ballot 3 is never run, but NewBallot must have a value when p2 is preempted.
MCBallots == 0..3

Symmetry == Permutations(Values)

Reached(b) == IF b = 1 THEN {a2, a3} ELSE {a1, a2}

Preempted(p) == \E m \in msgs : m.type = "preempt" /\ m.to = p

Scenario ==
  /\ proBallot[p1] = 0 \/ (proBallot[p1] = 2 /\ Preempted(p1))
  /\ proBallot[p2] = 1
  /\ \A m \in msgs : m.type \in {"1b", "2b"} => m.from \in Reached(m.bal)
  /\ \A m \in msgs : m.type = "preempt" => m.to = p1 /\ m.bal = 1

Refines == \A s \in Slots : C(s)!Spec

ChosenAfterPreemption ==
  /\ Preempted(p1)
  /\ \E v, w \in Values, a \in Acceptors, s \in Slots :
       v # w /\ VotedForIn(a, w, 1, s) /\ ChosenIn(v, 2, s)
=============================================================================
