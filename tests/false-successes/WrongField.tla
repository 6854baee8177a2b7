---- MODULE WrongField ----
VARIABLE r
Spec == r = [a |-> {1}, b |-> {2}] /\ [][UNCHANGED r]_r
Same(m) == m.a = m.b
Wrapped(x) == Same(r) /\ x = x
THEOREM T == Spec => []Wrapped(1)
====

The first use of `Same` is in an operator that serves any sort. It must still read the field `b`.
run: WrongField.tla --search 1
exit: 1
