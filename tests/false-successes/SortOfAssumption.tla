---- MODULE SortOfAssumption ----
EXTENDS Integers
VARIABLE x
I == INSTANCE SortOfAssumptionPart WITH Z <- 5, S <- Int \X Int, K <- <<1, 2, 3>>, v <- x
THEOREM F == I!Spec => []I!Inv
====
The assumption of the part is true at the sorts that the instance gives it, and false in TLA+.
run: SortOfAssumption.tla --search 1
exit: 1
