------------------------- MODULE MC_multipaxos_steps ------------------------
(***************************************************************************)
(* Three acceptors, two values and two slots. Proposer p1 runs ballot 0,   *)
(* and p2 runs ballot 1. Each ballot reaches one quorum.                   *)
(*                                                                         *)
(* The goals: a value is chosen after a vote for a rival in an earlier     *)
(* ballot; and the second ballot chooses again what the first chose in one *)
(* slot, together with another value in a slot that was free.              *)
(***************************************************************************)
EXTENDS multipaxos_steps, TLC

CONSTANTS p1, p2, a1, a2, a3

MCBallots == 0..1

Symmetry == Permutations(Values) \cup Permutations(Slots)

Reached(b) == IF b = 0 THEN {a1, a2} ELSE {a2, a3}

Scenario ==
  /\ proBallot[p1] = 0 /\ proBallot[p2] = 1
  /\ \A m \in msgs : m.type \in {"1b", "2b"} => m.from \in Reached(m.bal)

ChosenAfterRival ==
  \E v, w \in Values, a \in Acceptors, s \in Slots :
    v # w /\ VotedForIn(a, w, 0, s) /\ ChosenIn(v, 1, s)

KeptAndExtended ==
  \E v, w \in Values, s, t \in Slots :
    /\ v # w
    /\ ChosenIn(v, 0, s) /\ ChosenIn(v, 1, s)
    /\ ~ ChosenIn(w, 0, t) /\ ChosenIn(w, 1, t)
=============================================================================
