------------------------- MODULE MC_callers_in_turn -------------------------
(***************************************************************************)
(* Three replicas, of which n1 and n2 are clients, and two times. Caches   *)
(* are numbered in order of creation.                                      *)
(*                                                                         *)
(* The goals: a holder invokes after the commit of an earlier one; a       *)
(* former holder commits after its release; and a holder is elected        *)
(* although a replica has seen a later time.                               *)
(***************************************************************************)
EXTENDS callers_in_turn

CONSTANTS n1, n2, n3

MCInt == 0..2
MCId == 0..5

Scenario ==
  /\ \A x \in tree \ {root} :
       /\ x - 1 \in tree
       /\ <<cache[x].nid, cache[x].time>> \in {<<n1, 1>>, <<n2, 2>>}
  /\ \A x, y \in tree : cache[x].kind = cache[y].kind /\ cache[x].time = cache[y].time => x = y

Is(x, kind, t) == cache[x].kind = kind /\ cache[x].time = t

InvokesAfterRival ==
  n2 \in ready /\ VotedForCommits(n2) /\ Is(active[n2], "M", 2) /\ \E c \in tree : Is(c, "C", 1)

CommitsLate == owner = n2 /\ \E c \in tree' \ tree : cache'[c].kind = "C" /\ cache'[c].nid = n1

LaterTimeSeen == \E c \in ready, s \in Nid : times[s] > times[c]
=============================================================================
