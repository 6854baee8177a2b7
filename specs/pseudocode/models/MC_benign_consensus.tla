------------------------- MODULE MC_benign_consensus ------------------------
(***************************************************************************)
(* Three replicas and two rounds. Replica r1 is the candidate of round 1,  *)
(* and r2 that of round 2.                                                 *)
(*                                                                         *)
(* The goals: the second leader commits an extension of the log that the   *)
(* first has committed; and it commits a rival of a log that the first has *)
(* tried to commit.                                                        *)
(***************************************************************************)
EXTENDS benign_consensus, Sequences

CONSTANTS r1, r2

\* Round 3 may begin, but the search stops there.
MCNat == 0..3

\* A log is the sequence of the rounds of its entries.
MCLogs == {<<>>, <<1>>, <<2>>, <<1, 2>>}
MCEmpty == <<>>
MCLast == [l \in MCLogs |-> IF l = <<>> THEN 0 ELSE l[Len(l)]]
MCExtends == {p \in MCLogs \X MCLogs : \E n \in 0..Len(p[2]) : p[1] = SubSeq(p[2], 1, n)}

Scenario == \A m \in requests : <<m.ldr, m.time>> \in {<<r1, 1>>, <<r2, 2>>}

ExtendedByNextLeader == Committed(1, <<1>>) /\ Committed(2, <<1, 2>>)

CommittedAfterRival ==
  /\ \E v \in votes : v.for = "commit" /\ v.log = <<1>>
  /\ Committed(2, <<2>>)
=============================================================================
