---- MODULE Quiet ----
CONSTANT P
THEOREM T == TRUE
====

Even the shortest report names what the certificate assumes.
run: confirm Quiet.tla --certificate Quiet.certificate -q
exit: 0
says: assuming `ASSUME P`
