---- MODULE token_ring ----
\* A token ring: the node that holds the token may work.
EXTENDS Naturals
CONSTANT N
ASSUME N > 0
VARIABLES token, working
vars == <<token, working>>
Node == 0 .. N-1
Init == token = 0 /\ working = [i \in Node |-> FALSE]
Start(i) == token = i /\ working' = [working EXCEPT ![i] = TRUE] /\ UNCHANGED token
Finish(i) == working[i] /\ working' = [working EXCEPT ![i] = FALSE] /\ UNCHANGED token
Pass(i) == token = i /\ ~working[i] /\ token' = (i + 1) % N /\ UNCHANGED working
Next == \E i \in Node : Start(i) \/ Finish(i) \/ Pass(i)
Spec == Init /\ [][Next]_vars
Alone == \A i, j \in Node : working[i] /\ working[j] => i = j
THEOREM Spec => []Alone
====
