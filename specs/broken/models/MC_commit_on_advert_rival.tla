---------------------- MODULE MC_commit_on_advert_rival ---------------------
\* One resource manager, two times and one election.
EXTENDS commit_on_advert_rival

MCInt == 0..2
MCId == 0..1
=============================================================================
---------------------- CONFIG MC_commit_on_advert_rival ---------------------
SPECIFICATION Spec
CONSTANTS
  Nid = {n1, n2}
  Quorums = {{n1, n2}}
  founder = n1
  founders = {n1, n2}
  Id <- MCId
  root = 0
  Int <- MCInt
  tm = n1
  RM = {r1}
CHECK_DEADLOCK FALSE
=============================================================================
