---- MODULE TypedByMembership ----
EXTENDS Integers, Sequences, FiniteSets, TLC
CONSTANT S
f == [i \in {1} |-> 1]
ASSUME f[5] \in S
THEOREM T == f[5] \in Int
====

The set may be `{f[5]}`, and `f[5]` is unspecified.
run: TypedByMembership.tla --search 1
exit: 0
says: added `ASSUME S \subseteq Int`
