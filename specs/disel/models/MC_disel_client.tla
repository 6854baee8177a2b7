--------------------------- MODULE MC_disel_client --------------------------
(***************************************************************************)
(* Two acceptors, and two proposers with different values; p2 has the      *)
(* higher number.                                                          *)
(*                                                                         *)
(* The goals: both programs end, and the wrapper announces the value of p2 *)
(* after p1 was refused; or it announces the value of p1, which p2 has     *)
(* adopted.                                                                *)
(***************************************************************************)
EXTENDS disel_client, TLC

CONSTANTS p1, p2, v1, v2

MCNat == 0..2
MCNumber == (p1 :> 1) @@ (p2 :> 2)
MCWish == (p1 :> v1) @@ (p2 :> v2)

Symmetry == Permutations(Acceptors)

Agreement == P!Agreement

BothEnded == \A p \in Proposers : pc[p] = "done"

AnnouncedAfterRefusal == BothEnded /\ announced = {v2} /\ \E m \in net : IsVoid(m) /\ m.from = p1

AdoptedValueAnnounced == BothEnded /\ announced = {v1} /\ \A a \in Acceptors : held[a] = 2
=============================================================================
