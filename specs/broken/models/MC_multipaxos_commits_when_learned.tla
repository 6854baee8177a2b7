----------------- MODULE MC_multipaxos_commits_when_learned ------------------
\* Two replicas, of which one is a quorum.
EXTENDS multipaxos_commits_when_learned

CONSTANTS r1, r2

MCNat == 0..3
MCSeq(T) == UNION {[1..n -> T] : n \in 0..2}
MCOwner(b) == IF b = 0 THEN r1 ELSE r2

Ballots == \A p \in Replica : ballot[p] =< 1 /\ next[p] =< 3

\* Only r2 promises, votes and decides, and it tells nobody.
Scenario ==
  /\ Ballots /\ log[r1] = <<>>
  /\ \A m \in msgs : m.type # "chosen" /\ (m.type \in {"promise", "voted"} => m.from = r2)
==============================================================================
----------------- CONFIG MC_multipaxos_commits_when_learned ------------------
SPECIFICATION Spec
CONSTANTS
  r1 = r1
  r2 = r2
  Replica = {r1, r2}
  Quorums = {{r2}}
  Owner <- MCOwner
  Nat <- MCNat
  Seq <- MCSeq
  noop = noop
  Value = {noop, v1}
CONSTRAINT Scenario
CHECK_DEADLOCK FALSE
==============================================================================
