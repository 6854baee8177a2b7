---- MODULE SmallNat ----
EXTENDS Integers
CONSTANT N
VARIABLE x
Init == x = 0
Next == x' = 1 - x
Spec == Init /\ [][Next]_x
Small == 0..3
Inv == N = 1
====

The assumption is true with the override, but the kernel reads it without.
run: confirm SmallNat.tla --certificate SmallNat.certificate
exit: 2
says: which is false there
