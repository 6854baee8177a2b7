---- MODULE Drain ----
EXTENDS Integers
CONSTANT Full
(* --algorithm Drain
variable level = Full;
process Pump = 1
begin
  Run: while level > 0 do
         level := level - 1;
       end while;
end process;
end algorithm; *)
\* BEGIN TRANSLATION
VARIABLES pc, level

vars == << pc, level >>

ProcSet == {1}

Init == (* Global variables *)
        /\ level = Full
        /\ pc = [self \in ProcSet |-> "Run"]

Run == /\ pc[1] = "Run"
       /\ IF level > 0
             THEN /\ level' = level - 1
                  /\ pc' = [pc EXCEPT ![1] = "Run"]
             ELSE /\ pc' = [pc EXCEPT ![1] = "Done"]
                  /\ level' = level

Pump == Run

(* Allow infinite stuttering to prevent deadlock on termination. *)
Terminating == /\ \A self \in ProcSet: pc[self] = "Done"
               /\ UNCHANGED vars

Next == Pump
           \/ Terminating

Spec == /\ Init /\ [][Next]_vars
        /\ WF_vars(Pump)

Termination == <>(\A self \in ProcSet: pc[self] = "Done")

\* END TRANSLATION
Level == level \in 0..Full
====

The process is no longer fair, and the old translation has no checksum.
run: Drain.tla --search 1
exit: 3
says: other fairness conditions
