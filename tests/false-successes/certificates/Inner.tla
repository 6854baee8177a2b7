---- MODULE Inner ----
EXTENDS Integers
---- MODULE In ----
THEOREM G == FALSE
====
THEOREM T == TRUE
====

The nested theorem is not checked.
run: confirm Inner.tla --certificate Inner.certificate
exit: 3
says: warning[inner-theorem]
