---- MODULE EarlyEnd ----
EXTENDS Integers
CONSTANT N
THEOREM T == N = 1
====

The text after the end of the module would be shown, but not assumed.
run: confirm EarlyEnd.tla --certificate EarlyEnd.certificate
exit: 2
says: is not one formula
