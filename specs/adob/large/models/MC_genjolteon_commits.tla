------------------------ MODULE MC_genjolteon_commits ------------------------
(***************************************************************************)
(* Four replicas and three rounds. The byzantine n4 leads round 1, and     *)
(* sends at most a request for election. The non-faulty n3 leads round 2,  *)
(* which precedes GST, and round 3.                                        *)
(*                                                                         *)
(* The goals show that the assumptions can hold together. Each is a state  *)
(* that satisfies Synchronous, and in which no fair action of these rounds *)
(* is enabled, so a behavior may stay there. In one, round 2 has timed     *)
(* out after a vote without a quorum; in the other it has committed.       *)
(***************************************************************************)
EXTENDS genjolteon_commits, FiniteSets

CONSTANTS n1, n2, n3, n4, v1

MCNat == 0..3
MCInt == 0..5
MCLeaderAt == [t \in MCInt |-> IF t \in {2, 3, 4} THEN n3 ELSE n4]
MCSQuorums == {Q \in SUBSET Nid : 3 * Cardinality(Q) > 2 * Cardinality(Nid)}
MCMQuorums(l) == MCSQuorums
MCRoot == [id |-> v1, kind |-> "C", nid |-> n1, time |-> 0, voters |-> Nid, supp |-> Nid]

\* No finite set of rounds satisfies Rotation. Here the later round may be round 4.
MCRotates == \A t \in MCNat : \E u \in MCInt : u > t /\ leaderAt[u] \in Working

\* Next reads Message only for what a byzantine replica may send. TypeOK does not hold with this.
MCMessage == {[type |-> "elect", by |-> {n4}, time |-> 1, log |-> <<>>]}

Scenario ==
  /\ \A m \in msgs : m.time > 0 =>
       /\ m.time \in MCNat
       /\ m.type \in Votes => m.by = Working \/ (m.by = {n1} /\ m.type = "elected" /\ m.time > 1)
  /\ \A x \in tree : x.kind = "T" => x.supp = x.voters

LastRoundCommits == []Synchronous => <>CommitsAfter(2)

Idle(t) ==
  /\ leaderAt[t] \in Working => ~ENABLED <<SendElect(t) \/ SendInvoke(t) \/ SendCommit(t)>>_protocol
  /\ IsGood(t) => ~ENABLED <<AnswerElect(t) \/ AnswerInvoke(t) \/ AnswerCommit(t)>>_protocol
  /\ ~IsGood(t) => ~ENABLED <<Expire(t)>>_protocol

Settled == Decided(3) /\ Synchronous /\ \A t \in MCNat : Idle(t)

SettledAfterSplitVote == (\E m \in msgs : m.by = {n1}) /\ ~Decided(2) /\ Settled

SettledAfterCommit == Decided(2) /\ Settled
=============================================================================
