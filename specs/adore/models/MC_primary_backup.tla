-------------------------- MODULE MC_primary_backup -------------------------
(***************************************************************************)
(* The primary is n1, and n3 replaces n2 as its backup. The first leader   *)
(* is n1. Caches are created in the order of Script, and no pull or push   *)
(* fails.                                                                  *)
(*                                                                         *)
(* The goal: the reconfiguration commits; then, after another election, a  *)
(* method commits at the primary and the new backup.                       *)
(***************************************************************************)
EXTENDS primary_backup, Sequences

CONSTANTS n1, n2, n3

MCInt == 0..4

MCConf0 == <<n1, {n2}>>
conf1 == <<n1, {n3}>>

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

ASSUME A!Root /\ A!First /\ A!Configurations /\ A!Reflexive /\ A!Overlap

Spec == A!Spec
Inv == A!Inv
Safety == A!Safety

CommittedInNewConfiguration ==
  \E r, c, d \in tree :
    /\ cache[r].kind = "R" /\ cache[r].conf = conf1
    /\ A!IsCommit(c) /\ A!Anc(r, c) /\ cache[c].time = 1
    /\ A!IsCommit(d) /\ A!Anc(c, d) /\ cache[d].time = 2
    /\ cache[d].voters = {n1, n3}
=============================================================================
