---- MODULE Lock ----
CONSTANTS Node, None
VARIABLES pc, owner

Goto(n, from, to) == pc[n] = from /\ pc' = [pc EXCEPT ![n] = to]

Init     == pc = [n \in Node |-> "idle"] /\ owner = None
Check(n) == Goto(n, "idle", "ready") /\ owner = None /\ UNCHANGED owner
Enter(n) == Goto(n, "ready", "critical") /\ owner' = n
Leave(n) == Goto(n, "critical", "idle") /\ owner' = None
Next     == \E n \in Node : Check(n) \/ Enter(n) \/ Leave(n)
Spec     == Init /\ [][Next]_<<pc, owner>>

Exclusive == \A n \in Node : pc[n] = "critical" => owner = n
====
