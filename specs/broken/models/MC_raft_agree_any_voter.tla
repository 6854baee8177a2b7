----------------------- MODULE MC_raft_agree_any_voter -----------------------
\* Three replicas with majorities, in the first phase of raft.
EXTENDS raft_agree_any_voter, FiniteSets

CONSTANTS n1, n2, n3

MCInt == 0..2
MCMembers(c) == Nid
MCQuorums(c) == {Q \in SUBSET Nid : Cardinality(Q) >= 2}
MCR1(c, d) == TRUE
MCFirst == [kind |-> "C", nid |-> n1, time |-> 0, vrsn |-> 0, voters |-> Nid, conf |-> conf0]

MCSpec == Init /\ [][Step /\ UNCHANGED <<S!vars, made, told, was>>]_vars

Scenario == \A m \in requests : m.vrsn =< 1 /\ <<m.nid, m.time>> \in {<<n1, 1>>, <<n3, 2>>}
==============================================================================
----------------------- CONFIG MC_raft_agree_any_voter -----------------------
SPECIFICATION MCSpec
CONSTANTS
  n1 = n1
  n2 = n2
  n3 = n3
  Nid = {n1, n2, n3}
  Id = {0, 1, 2}
  root = 0
  Config = {k1}
  conf0 = k1
  Int <- MCInt
  Members <- MCMembers
  Quorums <- MCQuorums
  R1 <- MCR1
  first <- MCFirst
  IsRelation = TRUE
CONSTRAINT Scenario
INVARIANT CommitsAgree
CHECK_DEADLOCK FALSE
==============================================================================
