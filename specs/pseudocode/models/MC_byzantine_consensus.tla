----------------------- MODULE MC_byzantine_consensus -----------------------
(***************************************************************************)
(* Four replicas, one of them byzantine, and two rounds.                   *)
(*                                                                         *)
(* The goals: round 2 commits an extension of the log that round 1 has     *)
(* committed; and it commits a rival of a log that round 1 has             *)
(* pre-committed. In both, an honest replica has no part in round 2, so    *)
(* its quorums include the byzantine one.                                  *)
(***************************************************************************)
EXTENDS byzantine_consensus, Sequences, TLC

MCNat == 0..2

\* A log is the sequence of the rounds of its entries.
MCLogs == {<<>>, <<1>>, <<2>>, <<1, 2>>}
MCEmpty == <<>>
MCLast == [l \in MCLogs |-> IF l = <<>> THEN 0 ELSE l[Len(l)]]
MCExtends == {p \in MCLogs \X MCLogs : \E n \in 0..Len(p[2]) : p[1] = SubSeq(p[2], 1, n)}

Symmetry == Permutations(Honest)

OneStaysBehind == \E s \in Honest : time[s] < 2

ExtendedInNextRound == OneStaysBehind /\ Committed(1, <<1>>) /\ Committed(2, <<1, 2>>)

CommittedAfterRival == OneStaysBehind /\ Valid("precommit", 1, <<1>>) /\ Committed(2, <<2>>)
=============================================================================
