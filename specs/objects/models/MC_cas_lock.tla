----------------------------- MODULE MC_cas_lock ----------------------------
(***************************************************************************)
(* Two clients.                                                            *)
(*                                                                         *)
(* The goals: one releases the lock, and the other acquires it. A release  *)
(* restores the initial state, so together they show that the lock passes  *)
(* between the two.                                                        *)
(***************************************************************************)
EXTENDS cas_lock

CONSTANTS c1, c2

TypeOK == owner \in Clients \cup {None}

HeldUntilReleased == [][\A c \in Clients : owner = c /\ owner' # c => Release(c)]_owner

FirstReleases == Release(c1)
SecondAcquires == TryAcquire(c2)
=============================================================================
