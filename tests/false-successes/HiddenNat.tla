---- MODULE HiddenNat ----
EXTENDS Integers, FiniteSets
VARIABLE n
Init == n = 0
Next == UNCHANGED n
Axes == <<{1}, Nat>>
IsSmall == IsFiniteSet([{1} -> Axes[n + 2]])
====

The set of functions is infinite.
run: model-check HiddenNat.tla
exit: 3
