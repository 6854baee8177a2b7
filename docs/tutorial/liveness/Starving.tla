---- MODULE Starving ----
CONSTANT Proc
VARIABLES pc, free
vars == <<pc, free>>

Goto(p, from, to) == pc[p] = from /\ pc' = [pc EXCEPT ![p] = to]

Init     == pc = [p \in Proc |-> "idle"] /\ free = TRUE
Ask(p)   == Goto(p, "idle", "waiting") /\ UNCHANGED free
Enter(p) == Goto(p, "waiting", "critical") /\ free /\ free' = FALSE
Leave(p) == Goto(p, "critical", "idle") /\ free' = TRUE
Next     == \E p \in Proc : Ask(p) \/ Enter(p) \/ Leave(p)

Spec   == Init /\ [][Next]_vars
Weak   == Spec /\ \A p \in Proc : WF_vars(Enter(p)) /\ WF_vars(Leave(p))
Strong == Spec /\ \A p \in Proc : SF_vars(Enter(p)) /\ WF_vars(Leave(p))

Served == \A p \in Proc : pc[p] = "waiting" ~> pc[p] = "critical"
====
