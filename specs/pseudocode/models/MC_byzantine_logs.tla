-------------------------- MODULE MC_byzantine_logs -------------------------
(***************************************************************************)
(* Four replicas, one of them byzantine, and two rounds.                   *)
(*                                                                         *)
(* The goals: round 2 commits an extension of the log that round 1 has     *)
(* committed; and it commits a rival of a log that round 1 has             *)
(* pre-committed. In both, an honest replica has no part in round 2, so    *)
(* its quorums include the byzantine one.                                  *)
(***************************************************************************)
EXTENDS byzantine_logs, TLC

CONSTANTS c1, c2

MCNat == 0..2

e1 == [cmd |-> c1, time |-> 1]
e2 == [cmd |-> c2, time |-> 2]

MCEntry == {e1, e2}
MCSeq(S) == UNION {[1..n -> S] : n \in 0..2}

ASSUME B!Overlap /\ B!Order

Spec == B!Spec
Inv == B!Inv
Safety == B!Safety

Symmetry == Permutations(Honest)

OneStaysBehind == \E s \in Honest : time[s] < 2

ExtendedInNextRound == OneStaysBehind /\ B!Committed(1, <<e1>>) /\ B!Committed(2, <<e1, e2>>)

CommittedAfterRival == OneStaysBehind /\ B!Valid("precommit", 1, <<e1>>) /\ B!Committed(2, <<e2>>)
=============================================================================
