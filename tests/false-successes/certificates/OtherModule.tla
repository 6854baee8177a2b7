---- MODULE OtherModule ----
THEOREM T == FALSE
====
---- MODULE Helper ----
THEOREM T == TRUE
====

The certificate must not choose which module of the file is checked.
run: confirm OtherModule.tla --certificate OtherModule.certificate
exit: 3
says: the certificate is for module `Helper`
