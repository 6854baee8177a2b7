------------------- MODULE MC_raft_nodes_recorded_by_time --------------------
\* One replica, which never accepts a suffix.
EXTENDS raft_nodes_recorded_by_time

MCMembers(c) == Nid
MCQuorums(c) == {Nid}
MCR1(c, d) == TRUE
MCRoot == CHOOSE id \in Id : id.key.time = 0 /\ id.key.vrsn = 0
MCNat == 0..2
MCSuffix == {}

Scenario == \A s \in Nid : Len(log[s]) =< 2
==============================================================================
------------------- CONFIG MC_raft_nodes_recorded_by_time --------------------
SPECIFICATION Recorded
CONSTANTS
  Nid = {n1}
  Command = {c1}
  Config = {k1}
  conf0 = k1
  first = first
  Members <- MCMembers
  Quorums <- MCQuorums
  R1 <- MCR1
  root <- MCRoot
  Nat <- MCNat
  Int <- MCNat
  Suffix <- [raft_nodes]MCSuffix
CONSTRAINT Scenario
==============================================================================
