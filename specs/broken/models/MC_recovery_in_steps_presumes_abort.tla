----------------- MODULE MC_recovery_in_steps_presumes_abort -----------------
\* Two resource managers, and one transaction.
EXTENDS recovery_in_steps_presumes_abort

MCFits(u, t) == TRUE
MCNat == 0..2
Bounded == tx.ts =< 1
==============================================================================
----------------- CONFIG MC_recovery_in_steps_presumes_abort -----------------
SPECIFICATION Spec
CONSTANTS
  RM = {r1, r2}
  Ops = {o1}
  Fits <- MCFits
  Nat <- MCNat
  noOps = o1
CONSTRAINT Bounded
==============================================================================
