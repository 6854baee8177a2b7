-------------------------------- MODULE Commit --------------------------------
(* Sites agree on whether a transaction is committed: none commits before all  *)
(* are prepared, and none aborts once another one has committed.               *)
CONSTANT Site
VARIABLE state

Prepare(s) == state[s] = "working" /\ state' = [state EXCEPT ![s] = "prepared"]

Commit(s) ==
  /\ state[s] = "prepared"
  /\ \A r \in Site : state[r] \in {"prepared", "committed"}
  /\ state' = [state EXCEPT ![s] = "committed"]

Abort(s) ==
  /\ state[s] \in {"working", "prepared"}
  /\ \A r \in Site : state[r] # "committed"
  /\ state' = [state EXCEPT ![s] = "aborted"]

Init == state = [s \in Site |-> "working"]
Next == \E s \in Site : Prepare(s) \/ Commit(s) \/ Abort(s)
Spec == Init /\ [][Next]_state
===============================================================================
