--------------------------- MODULE MC_disel_paxos ---------------------------
(***************************************************************************)
(* Two acceptors, and two proposers with different values; p2 has the      *)
(* higher number.                                                          *)
(*                                                                         *)
(* The goals: all acceptors accept the value of p2 after p1 was refused;   *)
(* and they accept the value of p1 under the number of p2, which has       *)
(* adopted it.                                                             *)
(***************************************************************************)
EXTENDS disel_paxos, TLC

CONSTANTS p1, p2, v1, v2

MCNat == 0..2
MCNumber == (p1 :> 1) @@ (p2 :> 2)
MCWish == (p1 :> v1) @@ (p2 :> v2)

Symmetry == Permutations(Acceptors)

AcceptedAfterRefusal ==
  /\ \E m \in msgs : m.type = "nack" /\ m.to = p1
  /\ pstate[p1] = "abort"
  /\ \A a \in Acceptors : Accepted(a, 2, v2)

AdoptedValueAccepted == \A a \in Acceptors : Accepted(a, 2, v1)
=============================================================================
