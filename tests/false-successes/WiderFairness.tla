---- MODULE WiderFairness ----
EXTENDS Integers
VARIABLE n
Few == 0..2
Next == n < 2 /\ n' = n + 1
A == \E k \in Nat : k = n + 1 /\ n' = k
Spec == n = 0 /\ [][Next]_n /\ WF_n(A) /\ WF_n(Next)
Live == <>(n = 2)
====

The specification has a fair behavior only with the override that the proof does without.
run: WiderFairness.tla --search 1
exit: 0
says: caveat: the check `fairness` was not run
