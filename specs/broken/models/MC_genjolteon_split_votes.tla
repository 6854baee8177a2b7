---------------------- MODULE MC_genjolteon_split_votes ----------------------
\* Three replicas, of which n3 has crashed. n1 leads every round, and round 1 is synchronous.
EXTENDS genjolteon_split_votes, FiniteSets

CONSTANTS n1, n2, n3, v1

MCNat == 0..2
MCInt == 0..3
MCLeaderAt == [t \in MCInt |-> n1]
MCSQuorums == {Q \in SUBSET Nid : 2 * Cardinality(Q) > Cardinality(Nid)}
MCMQuorums(l) == MCSQuorums
MCRoot == [id |-> v1, kind |-> "C", nid |-> n1, time |-> 0, voters |-> Nid, supp |-> Nid]
MCRotates == \A t \in MCNat : \E u \in MCInt : u > t /\ leaderAt[u] \in Working
MCMessage == {}

Scenario == \A m \in msgs : m.time > 0 => m.time = 1 /\ m.by # {} /\ m.by \subseteq Working

SomeRoundCommits == []Patient => <>CommitsAfter(0)
=============================================================================
---------------------- CONFIG MC_genjolteon_split_votes ----------------------
SPECIFICATION FairSpec
CONSTANTS
  n1 = n1
  n2 = n2
  n3 = n3
  Nid = {n1, n2, n3}
  Honest = {n1, n2, n3}
  Working = {n1, n2}
  GST = 1
  v1 = v1
  Method = {v1}
  leaderAt <- MCLeaderAt
  Nat <- MCNat
  Int <- MCInt
  SQuorums <- MCSQuorums
  MQuorums <- MCMQuorums
  root <- MCRoot
  Message <- MCMessage
  Rotates <- MCRotates
CONSTRAINT Scenario
PROPERTY SomeRoundCommits
CHECK_DEADLOCK FALSE
==============================================================================
