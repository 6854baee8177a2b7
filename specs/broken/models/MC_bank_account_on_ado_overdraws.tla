------------------ MODULE MC_bank_account_on_ado_overdraws -------------------
\* One client, and amounts up to 1.
EXTENDS bank_account_on_ado_overdraws

MCNat == 0..1
==============================================================================
------------------ CONFIG MC_bank_account_on_ado_overdraws -------------------
SPECIFICATION Spec
CONSTANTS
  Clients = {c1}
  Nat <- MCNat
INVARIANT NeverNegative
==============================================================================
