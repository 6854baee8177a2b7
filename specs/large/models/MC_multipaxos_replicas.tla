----------------------- MODULE MC_multipaxos_replicas -----------------------
(***************************************************************************)
(* Three replicas. Replica r1 runs ballot 0 with r2, for one slot; r3 runs *)
(* ballot 1 with r2, for two slots. Only r3 learns from votes, and it      *)
(* tells r1.                                                               *)
(*                                                                         *)
(* The goals: r1 learns a value other than the one that it voted for; and  *)
(* it learns a log of two different values, the first of which was chosen  *)
(* before the leader changed.                                              *)
(***************************************************************************)
EXTENDS multipaxos_replicas

CONSTANTS r1, r2, r3

MCBallot == 0..1
MCSlot == 0..3
MCOwner(b) == IF b = 0 THEN r1 ELSE r3

Scenario ==
  /\ next[r1] =< 2 /\ next[r3] =< 3
  /\ log[r2] = <<>>
  /\ \A m \in msgs :
       /\ m.type = "prepare" => m.base = 0
       /\ m.type \in {"promise", "voted"} => m.from \in {Owner(m.bal), r2}
       /\ m.type = "accept" /\ m.bal = 0 => m.val # noop
       /\ m.type = "chosen" => m.to = r1
  /\ \A s \in 1..Len(log[r1]) : \E m \in msgs : m.type = "chosen" /\ m.slot = s
  /\ log[r3] # <<>> => next[r3] = 3

LearnedAfterRival == log[r1] # <<>> /\ \E v \in Value : VotedFor(r1, v, 0, 1) /\ log[r1][1] # v

LearnedAcrossLeaders ==
  /\ Len(log[r1]) = 2 /\ log[r1][1] # log[r1][2]
  /\ ChosenIn(log[r1][1], 0, 1) /\ ChosenIn(log[r1][2], 1, 2)
=============================================================================
