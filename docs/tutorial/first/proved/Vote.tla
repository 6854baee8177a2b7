---- MODULE Vote ----
\* Nodes agree on a value: each votes once, and a value with a quorum of votes can be decided.
CONSTANTS Node, Value, Quorum, None

ASSUME Quorums == /\ Quorum \subseteq SUBSET Node
                     /\ \A Q, R \in Quorum : Q \cap R # {}
ASSUME NoValue == None \notin Value

VARIABLES vote, decided
vars == <<vote, decided>>

TypeOK ==
  /\ vote \in [Node -> Value \cup {None}]
  /\ decided \subseteq Value

Init ==
  /\ vote = [n \in Node |-> None]
  /\ decided = {}

Cast(n, v) ==
  /\ vote[n] = None
  /\ vote' = [vote EXCEPT ![n] = v]
  /\ UNCHANGED decided

Decide(v) ==
  /\ \E Q \in Quorum : \A n \in Q : vote[n] = v
  /\ decided' = decided \cup {v}
  /\ UNCHANGED vote

Next == \E v \in Value : Decide(v) \/ \E n \in Node : Cast(n, v)
Spec == Init /\ [][Next]_vars

Agreement == \A v, w \in decided : v = w

\* Every decided value has the votes of a quorum.
Voted == \A v \in decided : \E Q \in Quorum : \A n \in Q : vote[n] = v

Inv == TypeOK /\ Voted /\ Agreement

THEOREM Safe == Spec => []Inv
====
