---- MODULE Scoped ----
EXTENDS Integers
CONSTANT Lim, K
ASSUME Lim \in Nat /\ K \in Nat
VARIABLE x
I == INSTANCE ScopedPart
Big == 7
Spec == I!Spec
Inv == x = 0
====

The override changes the part, although this module has a constant of the same name.
run: Scoped.tla --search 1 --cache off
exit: 0
says: for this model
omits: any `K`
