---- MODULE UndefinedInAssumption ----
EXTENDS Integers
VARIABLE x
I == INSTANCE UndefinedInAssumptionPart WITH Z <- 5, v <- x
THEOREM F == I!Spec => []I!Inv
====
A written proof of the part reads its assumption without sorts, and the instance satisfies that only with them.
run: UndefinedInAssumption.tla --search 1
exit: 1
