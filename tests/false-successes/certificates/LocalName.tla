---- MODULE LocalName ----
EXTENDS LocalNamePart, Integers
VARIABLE x
Init == x = 0
Next == x' = 1 - x
Spec == Init /\ [][Next]_x
Ok == N \in Nat
Inv == N = 1
====

The assumption is about the `Ok` of the other module.
run: confirm LocalName.tla --certificate LocalName.certificate
exit: 2
says: which has several definitions
