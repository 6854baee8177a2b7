------------------------------ MODULE MC_advert -----------------------------
(***************************************************************************)
(* Three replicas and two times. Replica n1 leads at time 1, and n2 at     *)
(* time 2; each invokes at most one method. Caches are numbered in order   *)
(* of creation, and no pull or push fails.                                 *)
(*                                                                         *)
(* The goals: the second leader commits after a commit of the first; and   *)
(* it commits on a branch that abandons the method of the first.           *)
(***************************************************************************)
EXTENDS advert

CONSTANTS n1, n2

MCInt == 0..2
MCId == 0..6
MCFirst == [kind |-> "C", nid |-> n1, time |-> 0, voters |-> {n1, n2}]

Scenario ==
  /\ \A x \in tree \ {root} :
       /\ x - 1 \in tree
       /\ <<cache[x].nid, cache[x].time>> \in {<<n1, 1>>, <<n2, 2>>}
  /\ \A x, y \in tree : cache[x].kind = cache[y].kind /\ cache[x].time = cache[y].time => x = y

AddsCache == tree' # tree

Is(x, kind, t) == cache[x].kind = kind /\ cache[x].time = t

BothLeadersCommit == \E c, d \in tree : Is(c, "C", 1) /\ Is(d, "C", 2) /\ Anc(c, d)

CommittedAfterRival == \E m, c \in tree : Is(m, "M", 1) /\ Is(c, "C", 2) /\ ~ Anc(m, c)
=============================================================================
