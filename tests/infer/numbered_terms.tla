---- MODULE numbered_terms ----
\* Elections whose votes and leaders are kept in functions on all natural numbers.
EXTENDS Integers
CONSTANTS Node, Quorum
ASSUME Quorum \subseteq SUBSET Node /\ \A P, Q \in Quorum : P \cap Q # {}
VARIABLES term, votes, leader
vars == <<term, votes, leader>>
Init == /\ term = [n \in Node |-> 0] /\ votes = [t \in Nat |-> [n \in Node |-> {}]]
        /\ leader = [t \in Nat |-> {}]
Vote(n, c, t) == /\ t > term[n] /\ term' = [term EXCEPT ![n] = t]
                 /\ votes' = [votes EXCEPT ![t][c] = @ \cup {n}] /\ UNCHANGED <<leader>>
Win(c, t) == /\ \E Q \in Quorum : Q \subseteq votes[t][c]
             /\ leader' = [leader EXCEPT ![t] = @ \cup {c}] /\ UNCHANGED <<term, votes>>
Next == \E c \in Node, t \in Nat : Win(c, t) \/ \E n \in Node : Vote(n, c, t)
Spec == Init /\ [][Next]_vars
OneLeader == \A t \in Nat : \A a, b \in leader[t] : a = b
THEOREM Spec => []OneLeader
====
