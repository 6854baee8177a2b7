---------------------- MODULE MC_queue_on_ado_prepends -----------------------
\* One client and two values.
EXTENDS queue_on_ado_prepends
==============================================================================
---------------------- CONFIG MC_queue_on_ado_prepends -----------------------
SPECIFICATION Spec
CONSTANTS
  Clients = {c1}
  Values = {v1, v2}
  None = None
==============================================================================
