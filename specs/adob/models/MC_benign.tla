------------------------------ MODULE MC_benign -----------------------------
(***************************************************************************)
(* Three replicas and two rounds. Replica n1 leads round 1, and n3 leads   *)
(* round 2. Each round has one quorum, and a leader invokes alone.         *)
(*                                                                         *)
(* The goals: both leaders commit; and round 1 times out after an          *)
(* invocation, which the commit of round 2 abandons, or else includes.     *)
(***************************************************************************)
EXTENDS benign

CONSTANTS n1, n2, n3

MCInt == 0..3
MCLeaderAt == [t \in MCInt |-> IF t = 2 THEN n3 ELSE n1]

Voters(kind, t) == IF kind = "M" THEN {leaderAt[t]} ELSE {leaderAt[t], n2}

\* Of the caches that an action may add, one for each kind and round.
MCCaches ==
  {root} \cup
  {[id |-> id0, kind |-> k, nid |-> leaderAt[t], time |-> t, voters |-> Voters(k, t), supp |-> Voters(k, t)] :
     k \in {"E", "M", "C", "T"}, t \in 1..2}

ASSUME A!Nodes /\ A!Root /\ A!SOverlap /\ A!MOverlap /\ A!Sets

Spec == A!Spec
Inv == A!Inv
Safety == A!Safety

Is(x, kind, t) == x.kind = kind /\ x.time = t

BothLeadersCommit == \E c, d \in tree : Is(c, "C", 1) /\ Is(d, "C", 2) /\ A!Anc(c, d)

MethodAbandonedAfterTimeout ==
  \E m, t, c \in tree : Is(m, "M", 1) /\ Is(t, "T", 1) /\ Is(c, "C", 2) /\ A!Anc(t, c) /\ ~ A!Anc(m, c)

MethodCommittedAfterTimeout ==
  \E m, t, c \in tree : Is(m, "M", 1) /\ Is(t, "T", 1) /\ Is(c, "C", 2) /\ A!Anc(m, t) /\ A!Anc(t, c)
=============================================================================
