---- MODULE EquivalentConstant ----
EXTENDS Integers
CONSTANTS c
b == [i \in {1} |-> TRUE]
ASSUME c = b[5]
ASSUME c <=> FALSE
THEOREM T == c \in BOOLEAN
====

`b[5]` is unspecified, and `<=>` does not show that it is a Boolean.
run: EquivalentConstant.tla --search 1
exit: 3
says: by assuming `c \in BOOLEAN`
