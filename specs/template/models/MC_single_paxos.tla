--------------------------- MODULE MC_single_paxos --------------------------
(***************************************************************************)
(* Three replicas and two values. Replica n1 leads at time 1, and n2 at    *)
(* time 2.                                                                 *)
(*                                                                         *)
(* The goals: the second leader commits again the value that the first has *)
(* committed; and it commits a rival of a value that a replica has         *)
(* accepted from the first.                                                *)
(***************************************************************************)
EXTENDS single_paxos, TLC

CONSTANTS n1, n2

MCNat == 0..2

Symmetry == Permutations(Value)

Scenario == \A v \in votes : <<v.for, v.time>> \in {<<n1, 1>>, <<n2, 2>>}

Spec == P!Spec
Inv == P!Inv
Safety == P!Safety

CommittedAgain == \E v \in Value : P!Committed(<<v, 1>>) /\ P!Committed(<<v, 2>>)

CommittedAfterRival ==
  \E v, w \in Value, s \in Nid : v # w /\ data[s] = <<w, 1>> /\ P!Committed(<<v, 2>>)
=============================================================================
