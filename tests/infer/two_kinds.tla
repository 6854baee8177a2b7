----------------------------- MODULE two_kinds ------------------------------
(* Processes of two kinds, numbered, as the PlusCal translator writes them. *)
EXTENDS Naturals
CONSTANT Readers
ASSUME Readers \subseteq Nat /\ 0 \notin Readers
VARIABLES pc, ready

ProcSet == {0} \cup Readers

Init == /\ ready = FALSE
        /\ pc = [self \in ProcSet |-> CASE self = 0 -> "write"
                                        [] self \in Readers -> "wait"]

Write == pc[0] = "write" /\ ready' = TRUE /\ pc' = [pc EXCEPT ![0] = "Done"]

Wait(self) == /\ pc[self] = "wait" /\ ready
              /\ pc' = [pc EXCEPT ![self] = "read"]
              /\ UNCHANGED ready

Next == Write \/ \E self \in Readers : Wait(self)
Spec == Init /\ [][Next]_<<pc, ready>>

Written == \A r \in Readers : pc[r] = "read" => pc[0] = "Done"
THEOREM Safe == Spec => []Written
=============================================================================
