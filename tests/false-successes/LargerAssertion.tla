---- MODULE LargerAssertion ----
EXTENDS Integers, TLC
CONSTANT N
ASSUME N \in Nat
VARIABLE done
Init == done = {}
Next == \E p \in 1..N : Assert(p <= 3, "too many") /\ done' = done \cup {p}
IsTyped == done \subseteq 1..N
====

The assertion fails for N = 4.
run: LargerAssertion.tla
exit: 0
omits: all sizes
says: but not its assertions
