---- MODULE OwnType ----
EXTENDS Integers, FiniteSets
CONSTANTS size, Items
THEOREM IsNumber == size \in Int
THEOREM IsFinite == IsFiniteSet(Items) /\ Cardinality(Items) >= 0
====

Nothing says what the constants are. A proof would assume the theorem.
run: OwnType.tla --only IsNumber
exit: 3
says: assumed-goal
run: OwnType.tla --only IsFinite
exit: 3
