---- MODULE lock_server ----
\* A lock service: clients send requests, and one grant is in transit at a time.
CONSTANT Client
VARIABLES held, msgs, holds
vars == <<held, msgs, holds>>
Init == held = FALSE /\ msgs = {} /\ holds = [c \in Client |-> FALSE]
SendLock(c) == msgs' = msgs \cup {[t |-> "lock", c |-> c]} /\ UNCHANGED <<held, holds>>
RecvLock(c) == /\ [t |-> "lock", c |-> c] \in msgs /\ ~held
               /\ held' = TRUE
               /\ msgs' = (msgs \ {[t |-> "lock", c |-> c]}) \cup {[t |-> "grant", c |-> c]}
               /\ UNCHANGED holds
RecvGrant(c) == /\ [t |-> "grant", c |-> c] \in msgs
                /\ msgs' = msgs \ {[t |-> "grant", c |-> c]}
                /\ holds' = [holds EXCEPT ![c] = TRUE]
                /\ UNCHANGED held
Unlock(c) == /\ holds[c]
             /\ holds' = [holds EXCEPT ![c] = FALSE]
             /\ msgs' = msgs \cup {[t |-> "unlock", c |-> c]}
             /\ UNCHANGED held
RecvUnlock(c) == /\ [t |-> "unlock", c |-> c] \in msgs
                 /\ msgs' = msgs \ {[t |-> "unlock", c |-> c]}
                 /\ held' = FALSE
                 /\ UNCHANGED holds
Next == \E c \in Client : SendLock(c) \/ RecvLock(c) \/ RecvGrant(c) \/ Unlock(c) \/ RecvUnlock(c)
Spec == Init /\ [][Next]_vars
Mutex == \A a, b \in Client : holds[a] /\ holds[b] => a = b
THEOREM Safe == Spec => []Mutex
====
