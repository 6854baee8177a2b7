---- MODULE optimistic ----
\* Transactions validate the versions that they have read, which are a function with a varying domain.
EXTENDS Naturals, TLC
CONSTANTS Key, Tx, Val, None
ASSUME None \notin Val /\ None \notin Tx
VARIABLES store, reads, status, lock
vars == <<store, reads, status, lock>>
Init == store = [k \in Key |-> [val |-> None, ver |-> 0]] /\ reads = [t \in Tx |-> <<>>] /\ status = [t \in Tx |-> "run"] /\ lock = None
Read(t, k) == status[t] = "run" /\ k \notin DOMAIN reads[t] /\ reads' = [reads EXCEPT ![t] = @ @@ (k :> store[k])] /\ UNCHANGED <<store, status, lock>>
Validate(t) ==
  /\ status[t] = "run" /\ lock = None /\ \A k \in DOMAIN reads[t] : reads[t][k].ver = store[k].ver
  /\ lock' = t /\ status' = [status EXCEPT ![t] = "valid"] /\ UNCHANGED <<store, reads>>
Commit(t, k, v) ==
  /\ status[t] = "valid" /\ store' = [store EXCEPT ![k] = [val |-> v, ver |-> @.ver + 1]]
  /\ lock' = None /\ status' = [status EXCEPT ![t] = "run"] /\ reads' = [reads EXCEPT ![t] = <<>>]
Abort(t) == status[t] = "run" /\ reads' = [reads EXCEPT ![t] = <<>>] /\ UNCHANGED <<store, status, lock>>
Next == \E t \in Tx : Validate(t) \/ Abort(t) \/ \E k \in Key : Read(t, k) \/ \E v \in Val : Commit(t, k, v)
Spec == Init /\ [][Next]_vars
TypeOK == store \in [Key -> [val : Val \cup {None}, ver : Nat]] /\ lock \in Tx \cup {None}
Valid == \A t \in Tx : status[t] = "valid" => \A k \in DOMAIN reads[t] : reads[t][k].val = store[k].val
THEOREM Safety == Spec => [](TypeOK /\ Valid)
====
