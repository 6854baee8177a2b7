--------------------- MODULE MC_commit_on_ado_withdraws ----------------------
\* One resource manager, and one operation without conflicts.
EXTENDS commit_on_ado_withdraws

MCFits(u, t) == TRUE
MCNat == 0..3
==============================================================================
--------------------- CONFIG MC_commit_on_ado_withdraws ----------------------
SPECIFICATION Spec
CONSTANTS
  RM = {r1}
  Ops = {o1}
  Fits <- MCFits
  Nat <- MCNat
==============================================================================
