---- MODULE Conjoined ----
EXTENDS Integers, TLAPS
VARIABLE x
Init == x = 0
Next == x' = 1 - x
Reset == x' = 7
Inv == x \in {0,1}
Spec == Init /\ [][Next]_x
THEOREM T == Spec => ((WF_x(Reset) => <>(x = 42)) /\ []Inv)
====

The second premise is out of reach of the check for fairness.
run: Conjoined.tla --search 1
exit: 0
says: caveat: the check `fairness` was not run
