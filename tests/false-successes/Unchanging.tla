---- MODULE Unchanging ----
EXTENDS Integers
VARIABLE v
THEOREM False == v' = v OBVIOUS
====
