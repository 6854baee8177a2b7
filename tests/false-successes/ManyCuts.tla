---- MODULE ManyCuts ----
EXTENDS Integers
VARIABLE n
Init == n = 0
Next == n' \in Nat
Few == 0..5
IsLow == n < 3
====

The last line names each cut.
run: model-check ManyCuts.tla -q
exit: 0
says: ; no property is configured; within `IsLow`; with `Nat <- Few`
