---- MODULE OnlyInheritsBase ----
THEOREM False == FALSE
====
