---- MODULE compare_and_swap ----
\* Processes draw distinct numbers from a counter. Their local variables start as a model value.
EXTENDS Integers
CONSTANTS Proc, defaultInitValue
ASSUME defaultInitValue \notin Int
VARIABLES x, pc, old, mine, given
vars == <<x, pc, old, mine, given>>
Init == x = 0 /\ pc = [self \in Proc |-> "read"] /\ old = [self \in Proc |-> defaultInitValue] /\ mine = [self \in Proc |-> defaultInitValue] /\ given = {}
read(self) == pc[self] = "read" /\ old' = [old EXCEPT ![self] = x] /\ pc' = [pc EXCEPT ![self] = "cas"] /\ UNCHANGED <<x, mine, given>>
cas(self) ==
  /\ pc[self] = "cas"
  /\ IF x = old[self] THEN x' = old[self] + 1 /\ mine' = [mine EXCEPT ![self] = old[self]] /\ pc' = [pc EXCEPT ![self] = "use"]
     ELSE pc' = [pc EXCEPT ![self] = "read"] /\ UNCHANGED <<x, mine>>
  /\ UNCHANGED <<old, given>>
use(self) == pc[self] = "use" /\ given' = given \cup {mine[self]} /\ pc' = [pc EXCEPT ![self] = "read"] /\ UNCHANGED <<x, old, mine>>
Next == \E self \in Proc : read(self) \/ cas(self) \/ use(self)
Spec == Init /\ [][Next]_vars
Correct == \A p \in Proc : pc[p] = "use" => mine[p] \notin given
THEOREM Safety == Spec => []Correct
====
