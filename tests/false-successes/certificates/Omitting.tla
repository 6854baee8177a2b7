---- MODULE Omitting ----
EXTENDS Integers
THEOREM False == FALSE OMITTED
THEOREM T == 1 = 2
====

The second theorem follows from the first, which has no proof.
run: confirm Omitting.tla --certificate Omitting.certificate
exit: 3
says: its proof is omitted
