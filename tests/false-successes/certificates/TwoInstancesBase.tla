---- MODULE TwoInstancesBase ----
EXTENDS Integers
LOCAL I(p) == INSTANCE TwoInstancesPart WITH C <- p, D <- 2
====
