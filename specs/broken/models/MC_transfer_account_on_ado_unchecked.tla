---------------- MODULE MC_transfer_account_on_ado_unchecked -----------------
\* One client, and empty accounts.
EXTENDS transfer_account_on_ado_unchecked

MCNat == 0..2

Conserved == Transfers!Conserved
==============================================================================
---------------- CONFIG MC_transfer_account_on_ado_unchecked -----------------
SPECIFICATION Spec
CONSTANTS
  Clients = {c1}
  opening1 = 0
  opening2 = 0
  Nat <- MCNat
INVARIANT Conserved
==============================================================================
