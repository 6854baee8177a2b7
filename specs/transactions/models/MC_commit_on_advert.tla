------------------------- MODULE MC_commit_on_advert ------------------------
(***************************************************************************)
(* Two resource managers with two replicas each, and two times. Caches are *)
(* numbered in order of creation.                                          *)
(*                                                                         *)
(* The goals: a pull fails; a transaction commits; a prepare that was      *)
(* given up is committed with the decision, or without it; and a second    *)
(* transaction begins without a pull.                                      *)
(***************************************************************************)
EXTENDS commit_on_advert

CONSTANTS n1, n2

MCInt == 0..2
MCId == 0..6

InOrder == \A r \in RM : \A x \in tree[r] \ {root} : x - 1 \in tree[r]

Is(r, x, kind) == x \in tree[r] /\ cache[r][x].kind = kind

PullFailed == \E r \in RM \ ready : times[r][tm] > 0

Committed == pc = "idle" /\ decision = "COMMIT"

PreparedLate == \E r \in RM : Is(r, 3, "M") /\ Is(r, 4, "C") /\ <<3, 4>> \in anc[r]

PreparedAlone == \E r \in RM : Is(r, 3, "M") /\ Is(r, 4, "C") /\ <<4, 3>> \in anc[r]

SecondTransaction == pc = "prepare" /\ \E r \in calling : Is(r, 6, "M") /\ Is(r, 5, "C")
=============================================================================
