---- MODULE LockService ----
\* A server lends a lock to one client at a time. Whoever receives a message removes it from the network.
CONSTANT Client
VARIABLES msgs, state, free

Init == msgs = {} /\ state = [c \in Client |-> "idle"] /\ free = TRUE

Request(c) ==
  /\ state[c] = "idle"
  /\ state' = [state EXCEPT ![c] = "waiting"]
  /\ msgs' = msgs \cup {[type |-> "request", client |-> c]}
  /\ UNCHANGED free

Grant(m) ==
  /\ m.type = "request" /\ free
  /\ free' = FALSE
  /\ msgs' = (msgs \ {m}) \cup {[type |-> "grant", client |-> m.client]}
  /\ UNCHANGED state

Enter(c, m) ==
  /\ m.type = "grant" /\ m.client = c
  /\ state' = [state EXCEPT ![c] = "holding"]
  /\ msgs' = msgs \ {m}
  /\ UNCHANGED free

Leave(c) ==
  /\ state[c] = "holding"
  /\ state' = [state EXCEPT ![c] = "idle"]
  /\ msgs' = msgs \cup {[type |-> "release", client |-> c]}
  /\ UNCHANGED free

Reclaim(m) ==
  /\ m.type = "release"
  /\ free' = TRUE
  /\ msgs' = msgs \ {m}
  /\ UNCHANGED state

Next ==
  \/ \E c \in Client : Request(c) \/ Leave(c) \/ \E m \in msgs : Enter(c, m)
  \/ \E m \in msgs : Grant(m) \/ Reclaim(m)

Exclusion == \A c, d \in Client : state[c] = "holding" /\ state[d] = "holding" => c = d
====
