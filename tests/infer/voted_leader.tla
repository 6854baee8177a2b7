---- MODULE voted_leader ----
\* A leader is elected and decides; after a protocol written in effectively propositional logic.
CONSTANTS Node, Quorum, Value
ASSUME \A P, R \in Quorum : \E n \in Node : n \in P /\ n \in R
ASSUME Quorum \subseteq SUBSET Node
VARIABLES requests, voted, votes, leader, decided
vars == <<requests, voted, votes, leader, decided>>
Init == requests = {} /\ voted = [n \in Node |-> FALSE] /\ votes = {} /\ leader = [n \in Node |-> FALSE]
        /\ decided = [n \in Node |-> {}]
Ask(n, m) == requests' = requests \cup {<<n, m>>} /\ UNCHANGED <<voted, votes, leader, decided>>
Vote(n, m) == ~voted[n] /\ <<m, n>> \in requests /\ votes' = votes \cup {<<n, m>>}
              /\ voted' = [voted EXCEPT ![n] = TRUE] /\ UNCHANGED <<requests, leader, decided>>
Lead(n, Q) == (\A m \in Q : <<m, n>> \in votes) /\ leader' = [leader EXCEPT ![n] = TRUE]
              /\ UNCHANGED <<requests, voted, votes, decided>>
Decide(n, v) == leader[n] /\ decided[n] = {} /\ decided' = [decided EXCEPT ![n] = {v}]
                /\ UNCHANGED <<requests, voted, votes, leader>>
Next == \/ \E n, m \in Node : Ask(n, m) \/ Vote(n, m)
        \/ \E n \in Node, Q \in Quorum : Lead(n, Q)
        \/ \E n \in Node, v \in Value : Decide(n, v)
Spec == Init /\ [][Next]_vars
Agreement == \A n, m \in Node, v, w \in Value : v \in decided[n] /\ w \in decided[m] => v = w
THEOREM Spec => []Agreement
====
