---------------------------- MODULE MC_raft_agree ---------------------------
(***************************************************************************)
(* Replica n3 joins n1 and n2, and quorums are majorities. Requests are    *)
(* sent in the order of Script, and at most two of them have not won.      *)
(* MC_raft covers the replay.                                              *)
(*                                                                         *)
(* The goals: two leaders commit, in different configurations; and a log   *)
(* that is not committed disagrees with one that is.                       *)
(***************************************************************************)
EXTENDS raft_agree, FiniteSets

CONSTANTS n1, n2, n3

MCInt == 0..4
MCId == 0..4

MCConf0 == {n1, n2}
conf1 == {n1, n2, n3}

MCConfig == {MCConf0, conf1}
MCMembers(c) == c
MCQuorums(c) == {Q \in SUBSET c : 2 * Cardinality(Q) > Cardinality(c)}
MCR1(c, d) == c \subseteq d
MCFirst == [kind |-> "C", nid |-> n1, time |-> 0, vrsn |-> 0, voters |-> MCConf0, conf |-> MCConf0]

\* The kind, sender, time, id and configuration of each request.
Script ==
  <<<<"E", n1, 1, root, conf0>>, <<"M", n1, 1, 1, conf0>>, <<"R", n1, 1, 2, conf1>>, <<"M", n1, 1, 3, conf1>>,
    <<"E", n3, 2, root, conf1>>, <<"M", n3, 2, 4, conf1>>>>

Scenario ==
  /\ {<<m.kind, m.nid, m.time, m.id, Conf(m.log)>> : m \in requests} =
       {Script[i] : i \in (1..Cardinality(requests)) \cap DOMAIN Script}
  /\ Cardinality(requests) =< Cardinality(won) + 2
  /\ told = {}

Rules == L!Rules

TwoLeadersCommit == \E m, n \in won : IsEntry(m) /\ IsEntry(n) /\ m.nid # n.nid /\ ConfOf(m) # ConfOf(n)

UncommittedDisagrees ==
  \E m \in won, r \in requests : IsEntry(m) /\ ~ S!Prefix(m.log, r.log) /\ ~ S!Prefix(r.log, m.log)
=============================================================================
