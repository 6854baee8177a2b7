------------------------------- MODULE MC_cado ------------------------------
(***************************************************************************)
(* Three replicas with majorities as quorums. The first leader is n1.      *)
(* Caches are created in the order of Script, and no pull or push fails.   *)
(*                                                                         *)
(* The goal: n1 commits a method with n2, and then another leader commits  *)
(* one without n1.                                                         *)
(***************************************************************************)
EXTENDS cado, FiniteSets, Sequences

CONSTANTS n1, n2, n3

MCInt == 0..3

MCConf0 == {n1, n2, n3}

MCConfig == {MCConf0}
MCMembers(c) == c
MCQuorums(c) == {Q \in SUBSET c : 2 * Cardinality(Q) > Cardinality(c)}
MCR1(c, d) == c = d
MCFirst == [kind |-> "C", nid |-> n1, time |-> 0, vrsn |-> 0, voters |-> MCConf0, conf |-> MCConf0]

\* The kind and time of each cache, in order of creation.
Script == <<<<"E", 1>>, <<"M", 1>>, <<"C", 1>>, <<"E", 2>>, <<"M", 2>>, <<"C", 2>>>>

MCId == 0..Len(Script)

Scenario ==
  \A x \in tree \ {root} :
    /\ x - 1 \in tree
    /\ <<cache[x].kind, cache[x].time>> = Script[x]
    /\ cache[x].time = 1 => cache[x].nid = n1 /\ n3 \notin cache[x].voters

AddsCache == tree' # tree

Inv == A!Inv
Safety == A!Safety

BothLeadersCommit ==
  \E c, d \in tree \ {root} :
    /\ A!IsCommit(c) /\ A!IsCommit(d) /\ A!Anc(c, d)
    /\ cache[c].nid \notin cache[d].voters
=============================================================================
