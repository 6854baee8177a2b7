---- MODULE MembersOfUndefined ----
EXTENDS Integers
CONSTANTS C
g == [i \in {1} |-> {1}]
ASSUME \A z : \A e \in C : e \in g[5]
THEOREM T == C \subseteq Int
====

`g[5]` is unspecified, and may be any set.
run: MembersOfUndefined.tla --search 1
exit: 3
