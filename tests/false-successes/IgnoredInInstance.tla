---- MODULE IgnoredInInstance ----
EXTENDS Integers
VARIABLE x
I == INSTANCE IgnoredInInstancePart WITH Z <- 5, v <- x
THEOREM F == I!Spec => []I!Inv
====
A written proof of the part uses an assumption that sort inference ignores, and that the instance violates.
run: IgnoredInInstance.tla --search 1
exit: 3
