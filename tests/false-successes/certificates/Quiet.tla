---- MODULE Quiet ----
CONSTANT P
THEOREM T == TRUE
====

Even the shortest report names what the certificate assumes.
run: confirm Quiet.tla --certificate Quiet.certificate -q
exit: 3
says: assuming `ASSUME P`
