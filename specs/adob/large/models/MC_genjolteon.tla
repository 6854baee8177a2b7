---------------------------- MODULE MC_genjolteon ---------------------------
(***************************************************************************)
(* Four replicas and two rounds. The byzantine n4 leads round 1, in which  *)
(* it may request two different methods; n3 leads round 2. Each round has  *)
(* one quorum, which includes n4.                                          *)
(*                                                                         *)
(* The goals: both leaders commit; and n4 equivocates, its round times out *)
(* after a pre-commit, and n3 commits a rival log.                         *)
(***************************************************************************)
EXTENDS genjolteon, FiniteSets

CONSTANTS n1, n2, n3, n4, v1, v2

MCInt == 0..4
MCLeaderAt == [t \in MCInt |-> IF t = 1 THEN n4 ELSE n3]
MCSQuorums == {Q \in SUBSET Nid : 3 * Cardinality(Q) > 2 * Cardinality(Nid)}
MCMQuorums(l) == MCSQuorums
MCRoot == [id |-> v1, kind |-> "C", nid |-> n1, time |-> 0, voters |-> Nid, supp |-> Nid]

e1 == [time |-> 1, method |-> v1]
e2 == [time |-> 2, method |-> v2]
other == [time |-> 1, method |-> v2]

FromByzantine(type, l) == [type |-> type, by |-> {n4}, time |-> 1, log |-> l]

\* Next reads Message only for what a byzantine replica may send. TypeOK does not hold with this.
MCMessage ==
  {FromByzantine("elect", <<>>), FromByzantine("invoke", <<e1>>),
   FromByzantine("invoke", <<other>>), FromByzantine("commit", <<e1>>)}

Voters(t) == IF t = 1 THEN {n1, n2, n4} ELSE {n2, n3, n4}

Scenario ==
  /\ \A m \in msgs \ MCMessage : m.time > 0 =>
       /\ m.time =< 2
       /\ m.log \in {<<>>, <<e1>>, <<e2>>, <<e1, e2>>}
       /\ m.type \in Votes => m.by = Voters(m.time)
       /\ m.type = "timedout" => m.time = 1
  /\ \A x \in tree : x.kind = "T" => x.supp = x.voters

\* Messages are sent in the order of their rounds and phases.
Stage(m) ==
  LET Types == <<"elect", "elected", "invoke", "invoked", "commit", "committed", "timedout">>
  IN  7 * m.time + CHOOSE i \in 1..7 : Types[i] = m.type

SentInOrder == \A m \in msgs' \ msgs, k \in msgs : Stage(k) =< Stage(m)

HasCommit(t, l) == \E c \in msgs : IsCommit(c) /\ c.time = t /\ c.log = l

BothLeadersCommit == HasCommit(1, <<e1>>) /\ HasCommit(2, <<e1, e2>>)

CommittedAfterEquivocation ==
  /\ {FromByzantine("invoke", <<e1>>), FromByzantine("invoke", <<other>>)} \subseteq msgs
  /\ \E c \in msgs : IsPrecommit(c) /\ c.log = <<e1>>
  /\ end[1].kind = "T"
  /\ HasCommit(2, <<e2>>)
=============================================================================
