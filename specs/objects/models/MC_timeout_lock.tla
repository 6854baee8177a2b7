--------------------------- MODULE MC_timeout_lock --------------------------
(***************************************************************************)
(* Two clients and a timeout of two ticks.                                 *)
(*                                                                         *)
(* The goals: the lock expires; a client takes over an expired lock; and   *)
(* an owner renews the lock at the last moment.                            *)
(***************************************************************************)
EXTENDS timeout_lock

Bounded == time =< Timeout + 1

OneInside == \A c, d \in inside : c = d

Expires == owner # None /\ Tick /\ owner' = None

\* The other client has held the lock, since it has ticks left.
TakenOver == time > Timeout /\ \E c, d \in Clients : c # d /\ left[d] > 0 /\ TryAcquire(c)

Renewed == time = Timeout /\ \E c \in inside : CheckIn(c)
=============================================================================
