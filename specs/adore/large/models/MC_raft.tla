------------------------------- MODULE MC_raft ------------------------------
(***************************************************************************)
(* Replica n3 joins n1 and n2, and quorums are majorities. Requests are    *)
(* sent in the order of Script, each once the previous one has won. The    *)
(* replay begins when all have won.                                        *)
(*                                                                         *)
(* The goals: the reconfiguration commits; then n3 is elected, and commits *)
(* a method after it without n1. And the replay of all this ends with the  *)
(* same commit in SRaft.                                                   *)
(***************************************************************************)
EXTENDS raft, FiniteSets

CONSTANTS n1, n2, n3

MCInt == 0..4

MCConf0 == {n1, n2}
conf1 == {n1, n2, n3}

MCConfig == {MCConf0, conf1}
MCMembers(c) == c
MCQuorums(c) == {Q \in SUBSET c : 2 * Cardinality(Q) > Cardinality(c)}
MCR1(c, d) == c \subseteq d
MCFirst == [kind |-> "C", nid |-> n1, time |-> 0, vrsn |-> 0, voters |-> MCConf0, conf |-> MCConf0]

\* The kind, sender, time, id and configuration of each request.
Script ==
  <<<<"E", n1, 1, root, conf0>>, <<"M", n1, 1, 1, conf0>>, <<"R", n1, 1, 2, conf1>>,
    <<"E", n3, 2, root, conf1>>, <<"M", n3, 2, 3, conf1>>>>

\* The root, three entries, two elections and three commits.
MCId == 0..8

Scenario ==
  /\ {<<m.kind, m.nid, m.time, m.id, Conf(m.log)>> : m \in requests} =
       {Script[i] : i \in (1..Cardinality(requests)) \cap DOMAIN Script}
  /\ Cardinality(requests) =< Cardinality(won) + 1
  /\ told # {} => Cardinality(won) = Len(Script) /\ time[n1] = 1
  /\ \A x \in tree : x > 4 => x - 1 \in tree

CommitsAreOrdered ==
  \A m, r \in won : m.kind # "E" /\ r.kind # "E" => S!Prefix(m.log, r.log) \/ S!Prefix(r.log, m.log)

CommittedInNewConfiguration ==
  \E r, m \in won :
    /\ r.kind = "R" /\ S!Prefix(r.log, m.log)
    /\ m.kind = "M" /\ m.nid = n3 /\ n1 \notin Yes(m)

Replayed == CommittedInNewConfiguration /\ told = requests /\ log[n3] \in scommits
=============================================================================
