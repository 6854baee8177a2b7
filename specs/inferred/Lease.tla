------------------------------- MODULE Lease -------------------------------
(* A server grants a lease to one client at a time, over a network that    *)
(* delays messages. The module is written for TLC: it has no theorem and   *)
(* no inductive invariant. Lease.baseline holds the inferred one.          *)
CONSTANT Client
VARIABLES isFree, requests, grants, holders, releases

vars == <<isFree, requests, grants, holders, releases>>

Init == isFree = TRUE /\ requests = {} /\ grants = {} /\ holders = {} /\ releases = {}

Request(c) ==
  /\ requests' = requests \cup {c}
  /\ UNCHANGED <<isFree, grants, holders, releases>>

Grant(c) ==
  /\ isFree /\ c \in requests
  /\ isFree' = FALSE
  /\ requests' = requests \ {c}
  /\ grants' = grants \cup {c}
  /\ UNCHANGED <<holders, releases>>

Acquire(c) ==
  /\ c \in grants
  /\ grants' = grants \ {c}
  /\ holders' = holders \cup {c}
  /\ UNCHANGED <<isFree, requests, releases>>

Release(c) ==
  /\ c \in holders
  /\ holders' = holders \ {c}
  /\ releases' = releases \cup {c}
  /\ UNCHANGED <<isFree, requests, grants>>

Reclaim(c) ==
  /\ c \in releases
  /\ isFree' = TRUE
  /\ releases' = releases \ {c}
  /\ UNCHANGED <<requests, grants, holders>>

Next == \E c \in Client : Request(c) \/ Grant(c) \/ Acquire(c) \/ Release(c) \/ Reclaim(c)

Spec == Init /\ [][Next]_vars

OneHolder == \A c, d \in holders : c = d
=============================================================================
