---- MODULE Filter ----
(* Peterson's filter lock, in the style of a PlusCal translation. Exercises program counters and arrays. *)
EXTENDS Naturals
CONSTANT N
VARIABLES pc, level, victim, other
vars == <<pc, level, victim, other>>

Proc == 1..N

Init == /\ pc = [self \in Proc |-> "idle"]
        /\ level = [self \in Proc |-> 0]
        /\ victim = [l \in 1..(N - 1) |-> 1]
        /\ other = [self \in Proc |-> 1]

idle(self) == /\ pc[self] = "idle"
              /\ pc' = [pc EXCEPT ![self] = "climb"]
              /\ UNCHANGED <<level, victim, other>>

climb(self) == /\ pc[self] = "climb"
               /\ IF level[self] < N - 1
                     THEN /\ level' = [level EXCEPT ![self] = level[self] + 1]
                          /\ pc' = [pc EXCEPT ![self] = "yield"]
                     ELSE /\ pc' = [pc EXCEPT ![self] = "critical"]
                          /\ level' = level
               /\ UNCHANGED <<victim, other>>

yield(self) == /\ pc[self] = "yield"
               /\ victim' = [victim EXCEPT ![level[self]] = self]
               /\ pc' = [pc EXCEPT ![self] = "scan"]
               /\ UNCHANGED <<level, other>>

scan(self) == /\ pc[self] = "scan"
              /\ IF other[self] <= N
                    THEN /\ \/ other[self] = self
                            \/ level[other[self]] < level[self]
                            \/ victim[level[self]] /= self
                         /\ other' = [other EXCEPT ![self] = other[self] + 1]
                         /\ pc' = [pc EXCEPT ![self] = "pause"]
                    ELSE /\ other' = [other EXCEPT ![self] = 1]
                         /\ pc' = [pc EXCEPT ![self] = "climb"]
              /\ UNCHANGED <<level, victim>>

pause(self) == /\ pc[self] = "pause"
               /\ pc' = [pc EXCEPT ![self] = "scan"]
               /\ UNCHANGED <<level, victim, other>>

critical(self) == /\ pc[self] = "critical"
                  /\ level' = [level EXCEPT ![self] = 0]
                  /\ pc' = [pc EXCEPT ![self] = "idle"]
                  /\ UNCHANGED <<victim, other>>

process(self) == idle(self) \/ climb(self) \/ yield(self) \/ scan(self) \/ pause(self) \/ critical(self)

Next == \E self \in Proc : process(self)

Spec == Init /\ [][Next]_vars

MutualExclusion == \A p, q \in Proc : p /= q => ~(pc[p] = "critical" /\ pc[q] = "critical")
====
