--------------------------- MODULE MC_benign_logs ---------------------------
(***************************************************************************)
(* Three replicas and two rounds. Replica r1 is the candidate of round 1,  *)
(* and r2 that of round 2.                                                 *)
(*                                                                         *)
(* The goals: the second leader commits an extension of the log that the   *)
(* first has committed; and it commits a rival of a log that the first has *)
(* tried to commit.                                                        *)
(***************************************************************************)
EXTENDS benign_logs

CONSTANTS r1, r2, c1, c2

\* Round 3 may begin, but the search stops there.
MCNat == 0..3

e1 == [cmd |-> c1, time |-> 1]
e2 == [cmd |-> c2, time |-> 2]

MCEntry == {e1, e2}
MCSeq(S) == UNION {[1..n -> S] : n \in 0..2}

ASSUME B!Overlap /\ B!Order

Spec == B!Spec
Inv == B!Inv
Safety == B!Safety

Scenario == \A m \in requests : <<m.ldr, m.time>> \in {<<r1, 1>>, <<r2, 2>>}

ExtendedByNextLeader == B!Committed(1, <<e1>>) /\ B!Committed(2, <<e1, e2>>)

CommittedAfterRival ==
  /\ \E v \in votes : v.for = "commit" /\ v.log = <<e1>>
  /\ B!Committed(2, <<e2>>)
=============================================================================
