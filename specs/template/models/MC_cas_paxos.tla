---------------------------- MODULE MC_cas_paxos ----------------------------
(***************************************************************************)
(* Three replicas, and a register that holds 0, 1 or 2. Replica n1 leads   *)
(* at time 1, and n2 at time 2; each invokes one method. The first swaps 0 *)
(* for 1, and the second 1 for 2.                                          *)
(*                                                                         *)
(* The goals: both swaps are committed, and change 0 to 2; and the second  *)
(* is committed alone, and leaves 0, after a replica has accepted the      *)
(* first.                                                                  *)
(***************************************************************************)
EXTENDS cas_paxos

CONSTANTS n1, n2

MCNat == 0..2
MCInt == 0..2

Swap(old, new) == [x \in MCInt |-> IF x = old THEN new ELSE x]

MCMethod == {Swap(0, 1), Swap(1, 2)}

First == Update(Swap(0, 1), 1, empty)
Rival == Update(Swap(1, 2), 2, empty)
Both == Update(Swap(1, 2), 2, First)

MCData == {empty, First, Rival, Both}

Scenario ==
  /\ \A v \in votes : <<v.for, v.time>> \in {<<n1, 1>>, <<n2, 2>>}
  /\ \A t \in Nat : draft[t] \in Data

Spec == P!Spec
Safety == P!Safety

\* A state just outside the scenario may hold data that MCData omits.
Inv == Scenario => P!Inv

BothSwapsCommitted == P!Committed(First) /\ P!Committed(Both) /\ Both.change[0] = 2

CommittedAfterRival == (\E s \in Nid : data[s] = First) /\ P!Committed(Rival) /\ Rival.change[0] = 0
=============================================================================
