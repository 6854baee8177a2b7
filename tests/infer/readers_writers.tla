---- MODULE readers_writers ----
\* A readers-writer lock whose counter is the number of readers.
EXTENDS Integers, FiniteSets
CONSTANTS Proc
ASSUME IsFiniteSet(Proc)
VARIABLES readers, writer, pc
vars == <<readers, writer, pc>>
Init == readers = 0 /\ writer = FALSE /\ pc = [p \in Proc |-> "idle"]
StartRead(p) == pc[p] = "idle" /\ ~writer /\ readers' = readers + 1 /\ pc' = [pc EXCEPT ![p] = "read"] /\ UNCHANGED writer
EndRead(p) == pc[p] = "read" /\ readers' = readers - 1 /\ pc' = [pc EXCEPT ![p] = "idle"] /\ UNCHANGED writer
StartWrite(p) == pc[p] = "idle" /\ ~writer /\ readers = 0 /\ writer' = TRUE /\ pc' = [pc EXCEPT ![p] = "write"] /\ UNCHANGED readers
EndWrite(p) == pc[p] = "write" /\ writer' = FALSE /\ pc' = [pc EXCEPT ![p] = "idle"] /\ UNCHANGED readers
Next == \E p \in Proc : StartRead(p) \/ EndRead(p) \/ StartWrite(p) \/ EndWrite(p)
Spec == Init /\ [][Next]_vars
Safe == \A p, q \in Proc : pc[p] = "write" /\ p # q => pc[q] = "idle"
THEOREM Safety == Spec => []Safe
====
