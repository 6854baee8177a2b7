-------------------- MODULE MC_sole_caller_misses_commit --------------------
\* Three replicas, one time and four new caches.
EXTENDS sole_caller_misses_commit

MCInt == 0..1
MCId == 0..4
=============================================================================
-------------------- CONFIG MC_sole_caller_misses_commit --------------------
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
