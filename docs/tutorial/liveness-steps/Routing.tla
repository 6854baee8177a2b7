------------------------------ MODULE Routing -------------------------------
(* Each node may send one request, which is forwarded until it reaches the *)
(* server. `<<m, n>> \in Link` says that `n` may forward to `m`.           *)
EXTENDS WellFoundedInduction
CONSTANTS Node, Server, Link
ASSUME Typed     == Server \in Node /\ Link \subseteq Node \X Node
ASSUME Acyclic   == IsWellFoundedOn(Link, Node)
ASSUME Connected == \A n \in Node \ {Server} : \E m \in Node : <<m, n>> \in Link
VARIABLES sent, at
vars == <<sent, at>>

Init       == sent = {} /\ at = [p \in Node |-> p]
Send(p)    == sent' = sent \cup {p} /\ UNCHANGED at
Forward(p) == /\ p \in sent /\ at[p] # Server
              /\ \E m \in Node : <<m, at[p]>> \in Link /\ at' = [at EXCEPT ![p] = m]
              /\ UNCHANGED sent
Next       == \E p \in Node : Send(p) \/ Forward(p)
Spec       == Init /\ [][Next]_vars /\ \A p \in Node : WF_vars(Forward(p))

Delivered == \A p \in Node : p \in sent ~> at[p] = Server

THEOREM Delivery == Spec => Delivered
=============================================================================
