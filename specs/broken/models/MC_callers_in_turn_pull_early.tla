-------------------- MODULE MC_callers_in_turn_pull_early -------------------
\* Two clients, two times and one election.
EXTENDS callers_in_turn_pull_early

MCInt == 0..2
MCId == 0..1
=============================================================================
-------------------- CONFIG MC_callers_in_turn_pull_early -------------------
SPECIFICATION Spec
CONSTANTS
  Nid = {n1, n2}
  Quorums = {{n1, n2}}
  founder = n1
  founders = {n1, n2}
  Id <- MCId
  root = 0
  Int <- MCInt
  Clients = {n1, n2}
  None = None
CHECK_DEADLOCK FALSE
=============================================================================
