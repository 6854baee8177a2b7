---- MODULE FalseBase ----
THEOREM False == FALSE
====
