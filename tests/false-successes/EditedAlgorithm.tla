---- MODULE EditedAlgorithm ----
EXTENDS Integers
(* --algorithm Count { variable n = 0; { a: n := 7 } } *)
\* BEGIN TRANSLATION
VARIABLES pc, n
vars == <<pc, n>>
Init == n = 0 /\ pc = "a"
a == pc = "a" /\ n' = 1 /\ pc' = "Done"
Terminating == pc = "Done" /\ UNCHANGED vars
Next == a \/ Terminating
Spec == Init /\ [][Next]_vars
\* END TRANSLATION
IsLow == n <= 1
====

The algorithm violates the invariant; only its old translation keeps it.
run: EditedAlgorithm.tla
exit: 3
says: NOT PROVED: the PlusCal algorithm `Count` was changed after its translation
run: model-check EditedAlgorithm.tla
exit: 3
says: but the PlusCal algorithm `Count` was changed
run: try EditedAlgorithm.tla TRUE
exit: 3
run: tlc EditedAlgorithm.tla
exit: 0
