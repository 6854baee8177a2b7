---- MODULE TwoInstances ----
EXTENDS Integers, TwoInstancesBase
I == INSTANCE TwoInstancesPart WITH C <- 1, D <- 1
THEOREM R == 2 = 1
====

The premise of this instance must not stand in for that of the local one.
run: confirm TwoInstances.tla --certificate TwoInstances.certificate
exit: 3
