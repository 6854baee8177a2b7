--------------------- MODULE MC_chain_nodes_invoked_late ---------------------
\* Two replicas and two commands.
EXTENDS chain_nodes_invoked_late

MCNat == 0..2
MCSeq(T) == UNION {[1..n -> T] : n \in 0..2}

Scenario == \A i \in 1..N : Len(log[i]) =< 1
==============================================================================
--------------------- CONFIG MC_chain_nodes_invoked_late ---------------------
SPECIFICATION Spec
CONSTANTS
  Command = {c1, c2}
  N = 2
  Nat <- MCNat
  Seq <- MCSeq
CONSTRAINT Scenario
CHECK_DEADLOCK FALSE
==============================================================================
