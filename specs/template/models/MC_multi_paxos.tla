--------------------------- MODULE MC_multi_paxos ---------------------------
(***************************************************************************)
(* Three replicas and two values. Replica n1 leads at time 1, and n2 at    *)
(* time 2; each invokes one method.                                        *)
(*                                                                         *)
(* The goals: the second leader commits an extension of what the first has *)
(* committed; and it commits a rival of what a replica has accepted from   *)
(* the first.                                                              *)
(***************************************************************************)
EXTENDS multi_paxos

CONSTANTS n1, n2, v1, v2

MCNat == 0..2

First == Update(v1, 1, empty)
Rival == Update(v2, 2, empty)
Both == Update(v2, 2, First)

MCData == {empty, First, Rival, Both}

Scenario ==
  /\ \A v \in votes : <<v.for, v.time>> \in {<<n1, 1>>, <<n2, 2>>}
  /\ \A t \in Nat : draft[t] \in Data

Spec == P!Spec
Safety == P!Safety

\* A state just outside the scenario may hold data that MCData omits.
Inv == Scenario => P!Inv

ExtendedByNextLeader == P!Committed(First) /\ P!Committed(Both)

CommittedAfterRival == (\E s \in Nid : data[s] = First) /\ P!Committed(Rival)
=============================================================================
