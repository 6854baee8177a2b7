------------------- MODULE MC_kv_lock_on_advert_pulls_once ------------------
\* Two clients, which only look up, and two times. Caches are numbered in order of creation.
EXTENDS kv_lock_on_advert_pulls_once

MCInt == 0..2
MCId == 0..6

Scenario == metaTree = {root} /\ \A x \in dataTree \ {root} : x - 1 \in dataTree
=============================================================================
------------------- CONFIG MC_kv_lock_on_advert_pulls_once ------------------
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
CONSTRAINT Scenario
CHECK_DEADLOCK FALSE
=============================================================================
