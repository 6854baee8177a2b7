------------------ MODULE MC_recovery_on_ado_reads_locally -------------------
\* Two resource managers, and one transaction. The coordinator crashes once, never pulls, and invokes no
\* request twice.
EXTENDS recovery_on_ado_reads_locally

MCFits(u, t) == TRUE
MCNat == 0..9

IsNew == \A c \in C!Clients : call[c].n = 0

Scenario ==
  /\ IsNew => \A c \in C!Clients : call[c].method = C!P!Method("read", C!P!noTx)
  /\ \A r \in RM : \A l \in tree[r] : \A i, j \in 1..Len(l) : i < j => l[i] # l[j]

Steps ==
  /\ tx'.ts > tx.ts => IsNew
  /\ ~ up' => IF up THEN pc = "decide" ELSE sent \subseteq sent'
  /\ branch' # branch => invoked' # invoked
==============================================================================
------------------ CONFIG MC_recovery_on_ado_reads_locally -------------------
SPECIFICATION Spec
CONSTANTS
  RM = {r1, r2}
  Ops = {o1}
  Fits <- MCFits
  Nat <- MCNat
  noOps = o1
CONSTRAINT Scenario
ACTION_CONSTRAINT Steps
==============================================================================
