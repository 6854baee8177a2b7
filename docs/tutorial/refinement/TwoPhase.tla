------------------------------- MODULE TwoPhase -------------------------------
(* Two-phase commit: a coordinator collects votes, decides, and tells the sites. *)
CONSTANT Site
VARIABLES state, votes, decision

Vote(s) ==
  /\ state[s] = "working"
  /\ state' = [state EXCEPT ![s] = "prepared"]
  /\ votes' = votes \cup {s}
  /\ UNCHANGED decision

Refuse(s) ==
  /\ state[s] = "working"
  /\ state' = [state EXCEPT ![s] = "aborted"]
  /\ UNCHANGED <<votes, decision>>

Decide ==
  /\ decision = "none"
  /\ decision' \in IF votes = Site THEN {"commit", "abort"} ELSE {"abort"}
  /\ UNCHANGED <<state, votes>>

Learn(s) ==
  /\ \/ decision = "commit" /\ state' = [state EXCEPT ![s] = "committed"]
     \/ decision = "abort" /\ state' = [state EXCEPT ![s] = "aborted"]
  /\ UNCHANGED <<votes, decision>>

Init == state = [s \in Site |-> "working"] /\ votes = {} /\ decision = "none"
Next == Decide \/ \E s \in Site : Vote(s) \/ Refuse(s) \/ Learn(s)
Spec == Init /\ [][Next]_<<state, votes, decision>>

C == INSTANCE Commit
THEOREM Commits == Spec => C!Spec
===============================================================================
