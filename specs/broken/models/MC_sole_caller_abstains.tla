----------------------- MODULE MC_sole_caller_abstains ----------------------
\* Three replicas, one time and one election.
EXTENDS sole_caller_abstains

MCInt == 0..1
MCId == 0..1
=============================================================================
----------------------- CONFIG MC_sole_caller_abstains ----------------------
SPECIFICATION Spec
CONSTANTS
  Nid = {n1, n2, n3}
  Quorums = {{n1, n2}, {n1, n3}, {n2, n3}}
  founder = n1
  founders = {n1, n2}
  Id <- MCId
  root = 0
  Int <- MCInt
  tm = n1
CHECK_DEADLOCK FALSE
=============================================================================
