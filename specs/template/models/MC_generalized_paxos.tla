------------------------ MODULE MC_generalized_paxos ------------------------
(***************************************************************************)
(* Three replicas with majorities as quorums. Replica n1 leads at time 1,  *)
(* and n2 at time 2. The data is the set of the times at which a method    *)
(* was applied.                                                            *)
(*                                                                         *)
(* The goals: the second leader commits an extension of what the first has *)
(* committed; and it commits a rival of what a replica has accepted from   *)
(* the first.                                                              *)
(***************************************************************************)
EXTENDS generalized_paxos, FiniteSets

CONSTANTS n1, n2

MCNat == 0..2

MCData == SUBSET {1, 2}
MCTime(d) == IF 2 \in d THEN 2 ELSE IF 1 \in d THEN 1 ELSE 0
MCUpdate(m, t, d) == IF t = 0 THEN d ELSE d \cup {t}
MCExtends(c, d) == c \subseteq d /\ \A t \in d \ c : t > MCTime(c)
Majorities(t) == {Q \in SUBSET Nid : 2 * Cardinality(Q) > Cardinality(Nid)}

Scenario == \A v \in votes : <<v.for, v.time>> \in {<<n1, 1>>, <<n2, 2>>}

ExtendedByNextLeader == Committed({1}) /\ Committed({1, 2})

CommittedAfterRival == (\E s \in Nid : data[s] = {1}) /\ Committed({2})
=============================================================================
