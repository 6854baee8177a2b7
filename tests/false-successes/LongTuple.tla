---- MODULE LongTuple ----
EXTENDS Integers
VARIABLE box
Init == box = {<<1, 2, 3>>}
Next == UNCHANGED box
HasPair == \E <<a, b>> \in box : a < b
====

A triple is no pair, so the invariant is false.
run: model-check LongTuple.tla
exit: 3
says: is not a tuple of 2
run: LongTuple.tla --search 1
exit: 2
omits: PROVED: 1
