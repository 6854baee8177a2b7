---- MODULE TwiceNested ----
EXTENDS Integers
---- MODULE A ----
---- MODULE B ----
THEOREM L == 1 = 2
====
====
THEOREM T == 1 = 1
====

The theorem of the innermost module is not checked.
run: TwiceNested.tla --search 1
exit: 3
says: inner-theorem
