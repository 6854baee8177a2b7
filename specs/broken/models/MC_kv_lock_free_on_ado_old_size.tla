------------------- MODULE MC_kv_lock_free_on_ado_old_size -------------------
\* One client, one key and one value.
EXTENDS kv_lock_free_on_ado_old_size

MCSize == [v \in Values |-> 1]
MCNat == 0..3
==============================================================================
------------------- CONFIG MC_kv_lock_free_on_ado_old_size -------------------
SPECIFICATION Spec
CONSTANTS
  Clients = {c1}
  None = None
  Keys = {k1}
  Values = {v1}
  size <- MCSize
  Nat <- MCNat
==============================================================================
