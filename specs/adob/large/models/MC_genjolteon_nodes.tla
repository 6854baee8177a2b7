------------------------- MODULE MC_genjolteon_nodes ------------------------
(***************************************************************************)
(* Four replicas, of which n3 is silent, so that every quorum includes the *)
(* byzantine n4. Round 1 times out, as it must: no certificate ends round  *)
(* 0. Then n4 leads round 2, and n1 leads round 3.                         *)
(*                                                                         *)
(* The goals: both leaders commit, and n1 settles both blocks; and n4      *)
(* equivocates, its round times out after a certified invocation, and n1   *)
(* decides a rival log.                                                    *)
(***************************************************************************)
EXTENDS genjolteon_nodes

CONSTANTS n1, n2, n3, n4, v1, v2

MCNat == 0..3

\* The blocks of the logs <<v1>>, <<v2>> and <<v1, v2>>.
b1 == [height |-> 1, digest |-> 1, parent |-> origin, method |-> v1]
b2 == [height |-> 1, digest |-> 2, parent |-> origin, method |-> v2]
b12 == [height |-> 2, digest |-> 3, parent |-> 1, method |-> v2]

MCBlock == {genesis, b1, b2, b12}
MCSealed(b) == b \in MCBlock
MCIsPrefix(a, b) == a \in {genesis, b} \/ IsChild(b, a)

MCLeader(t) == IF t = 2 THEN n4 ELSE n1

Types == <<"elect", "elected", "invoke", "invoked", "commit", "committed", "timedout">>

\* Next reads Message only for what a byzantine replica may send: here, a rival request. TypeOK
\* does not hold with this.
MCMessage == {[type |-> "invoke", from |-> n4, time |-> 2, last |-> 0, log |-> b2]}

Scenario ==
  /\ \A m \in msgs \ MCMessage :
       /\ m.from # n3
       /\ IF m.type = "timedout" THEN m.time \in 1..2 ELSE m.time \in 2..3
       /\ m.time = 2 => m.log \in {genesis, b1}
  /\ \A s \in Nid \ {n1} : decided[s] = genesis

\* Messages are sent in the order of their rounds and phases, and a phase of voting is not left
\* before it has a quorum.
Stage(m) == 7 * m.time + CHOOSE i \in 1..7 : Types[i] = m.type

SentInOrder ==
  \A m \in msgs' \ msgs, k \in msgs :
    /\ Stage(k) =< Stage(m)
    /\ Stage(k) < Stage(m) /\ k.type \in {"elected", "invoked", "committed", "timedout"} =>
         V!Certified(k.type, k.time, k.log)

BothLeadersCommit == V!Certified("committed", 2, b1) /\ settled[n1] = {b1, b12}

DecidedAfterEquivocation ==
  /\ MCMessage \subseteq msgs /\ V!Certified("invoked", 2, b1)
  /\ V!TimedOut(2, 0)
  /\ decided[n1] = b2
=============================================================================
