---- MODULE Extending ----
EXTENDS FalseBase
THEOREM T == TRUE
====

The theorem of the extended module counts, although the certificate has no step for it.
run: confirm Extending.tla --certificate Extending.certificate
exit: 3
says: not confirmed: False
