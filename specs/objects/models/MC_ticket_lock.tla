--------------------------- MODULE MC_ticket_lock ---------------------------
(***************************************************************************)
(* Two replicas and three tickets.                                         *)
(*                                                                         *)
(* The goals: one replica is inside while the other waits; and the lock    *)
(* has passed to the second after the first has released it.               *)
(***************************************************************************)
EXTENDS ticket_lock

ThreeTickets == next =< 3

Contended == inside # {} /\ waiting = Replicas

LockPassed == \E q, r \in Replicas : q # r /\ tkts[q] = 1 /\ tkts[r] = 2 /\ inside = {r}
=============================================================================
