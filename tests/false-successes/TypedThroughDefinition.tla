---- MODULE TypedThroughDefinition ----
EXTENDS Integers
CONSTANT C
Nbr(v) == {v, 0}
ASSUME \A x \in C : x \in Nbr(x)
THEOREM T == C \subseteq Int
====

The assumption is a tautology, so it gives `C` no type.
run: TypedThroughDefinition.tla --search 1 --strict
exit: 3
