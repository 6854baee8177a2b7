------------------------------ MODULE MC_adore ------------------------------
(***************************************************************************)
(* Replica n3 joins n1 and n2, and quorums are majorities. The first       *)
(* leader is n1. Caches are created in the order of Script, and no pull or *)
(* push fails.                                                             *)
(*                                                                         *)
(* The goal: the reconfiguration commits; then n3 is elected, and commits  *)
(* a method with voters that are no quorum of the old configuration.       *)
(***************************************************************************)
EXTENDS adore, FiniteSets, Sequences

CONSTANTS n1, n2, n3

MCInt == 0..4

MCConf0 == {n1, n2}
conf1 == {n1, n2, n3}

MCConfig == {MCConf0, conf1}
MCMembers(c) == c
MCQuorums(c) == {Q \in SUBSET c : 2 * Cardinality(Q) > Cardinality(c)}
MCR1(c, d) == c \subseteq d
MCFirst == [kind |-> "C", nid |-> n1, time |-> 0, vrsn |-> 0, voters |-> MCConf0, conf |-> MCConf0]

\* The kind, time and configuration of each cache, in order of creation.
Script ==
  <<<<"E", 1, conf0>>, <<"M", 1, conf0>>, <<"C", 1, conf0>>,
    <<"R", 1, conf1>>, <<"C", 1, conf1>>,
    <<"E", 2, conf1>>, <<"M", 2, conf1>>, <<"C", 2, conf1>>>>

MCId == 0..Len(Script)

Scenario ==
  \A x \in tree \ {root} :
    /\ x - 1 \in tree
    /\ <<cache[x].kind, cache[x].time, cache[x].conf>> = Script[x]
    /\ cache[x].time = 1 => cache[x].nid = n1

AddsCache == tree' # tree

CommittedInNewConfiguration ==
  \E r, c, d \in tree :
    /\ cache[r].kind = "R" /\ cache[r].conf = conf1
    /\ IsCommit(c) /\ Anc(r, c) /\ cache[c].time = 1
    /\ IsCommit(d) /\ Anc(c, d) /\ cache[d].time = 2
    /\ cache[d].nid = n3 /\ cache[d].voters \notin Quorums(conf0)
=============================================================================
