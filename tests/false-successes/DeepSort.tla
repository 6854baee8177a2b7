---- MODULE DeepSort ----
EXTENDS Integers
CONSTANT S
THEOREM T == S \subseteq SUBSET SUBSET SUBSET SUBSET SUBSET SUBSET Int
====

The constant is arbitrary, however deep the sort is.
run: DeepSort.tla --search 1 --strict
exit: 3
