---- MODULE Tickets ----
EXTENDS Naturals
CONSTANT Client
VARIABLES pc, ticket, next, serving

Goto(c, from, to) == pc[c] = from /\ pc' = [pc EXCEPT ![c] = to]

Init == pc = [c \in Client |-> "idle"] /\ ticket = [c \in Client |-> 0] /\ next = 0 /\ serving = 0

Take(c) ==
  /\ Goto(c, "idle", "waiting")
  /\ ticket' = [ticket EXCEPT ![c] = next]
  /\ next' = next + 1
  /\ UNCHANGED serving
Enter(c) == Goto(c, "waiting", "critical") /\ ticket[c] = serving /\ UNCHANGED <<ticket, next, serving>>
Leave(c) == Goto(c, "critical", "idle") /\ serving' = serving + 1 /\ UNCHANGED <<ticket, next>>

Next == \E c \in Client : Take(c) \/ Enter(c) \/ Leave(c)
Spec == Init /\ [][Next]_<<pc, ticket, next, serving>>
Small == next < 5

Exclusive == \A c, d \in Client : pc[c] = "critical" /\ pc[d] = "critical" => c = d
====
