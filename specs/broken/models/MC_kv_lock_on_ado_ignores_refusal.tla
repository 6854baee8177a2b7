------------------ MODULE MC_kv_lock_on_ado_ignores_refusal ------------------
\* One key and one value. Client c1 sets it, and c2 reads its size. No request
\* is invoked twice.
EXTENDS kv_lock_on_ado_ignores_refusal

CONSTANTS c1, c2

MCSize == [v \in Values |-> 1]
MCNat == 0..3

Scenario ==
  /\ \A c \in Clients : call[c].n = 0 => call[c].to = "lock" /\ call[c].method.op = "release"
  /\ \A c \in Clients : call[c].n =< 2
  /\ pc[c1] \notin {"lookup", "getmeta"} /\ pc[c2] \notin {"lookup", "set size"}
  /\ \A o \in Objects : \A l \in tree[o] : \A i, j \in 1..Len(l) : i < j => l[i] # l[j]
==============================================================================
------------------ CONFIG MC_kv_lock_on_ado_ignores_refusal ------------------
SPECIFICATION Spec
CONSTANTS
  c1 = c1
  c2 = c2
  Clients = {c1, c2}
  None = None
  Keys = {k1}
  Values = {v1}
  size <- MCSize
  Nat <- MCNat
CONSTRAINT Scenario
==============================================================================
