------------------------ MODULE MC_kv_lock_on_advert ------------------------
(***************************************************************************)
(* Two replicas, which are also the clients, and two times. Caches are     *)
(* numbered in order of creation.                                          *)
(*                                                                         *)
(* The goals: a client sets a key, with one pull of each vector; and the   *)
(* other then looks it up, and has preempted the first.                    *)
(***************************************************************************)
EXTENDS kv_lock_on_advert

CONSTANTS n1, n2

MCInt == 0..2
MCId == 0..6

InOrder(tree) == \A x \in tree \ {root} : x - 1 \in tree

Scenario == InOrder(dataTree) /\ InOrder(metaTree)

HasCommitted(c, tree, cache) == \E x \in tree \ {root} : cache[x].kind = "C" /\ cache[x].nid = c

Sets ==
  /\ pc[n1] = "release" /\ n1 \in dataReady \cap metaReady
  /\ dataCache[dataActive[n1]].kind = "C" /\ metaCache[metaActive[n1]].kind = "C"

LooksUp ==
  /\ pc[n2] = "release" /\ n2 \in dataReady /\ ~ Data!Leads(n1)
  /\ HasCommitted(n1, metaTree, metaCache) /\ \A c \in Clients : HasCommitted(c, dataTree, dataCache)
=============================================================================
