---- MODULE one_term ----
\* Voting in a single term; a node with a quorum becomes the leader.
CONSTANTS Server, Quorum
ASSUME Q == \A P, R \in Quorum : P \cap R # {}
ASSUME S == Quorum \subseteq SUBSET Server
VARIABLES voted, votes, leader
vars == <<voted, votes, leader>>
Init == voted = {} /\ votes = {} /\ leader = {}
Vote(s, c) == s \notin voted /\ voted' = voted \cup {s} /\ votes' = votes \cup {<<s, c>>} /\ UNCHANGED leader
Lead(c, P) == (\A s \in P : <<s, c>> \in votes) /\ leader' = leader \cup {c} /\ UNCHANGED <<voted, votes>>
Next == \/ \E s, c \in Server : Vote(s, c)
        \/ \E c \in Server, P \in Quorum : Lead(c, P)
Spec == Init /\ [][Next]_vars
OneLeader == \A a, b \in leader : a = b
THEOREM Spec => []OneLeader
====
