---- MODULE raft_logs ----
\* Raft's elections and log replication, with each exchange of messages as one
\* step. An entry of a log is the term in which it was created.
EXTENDS Integers, Sequences
CONSTANTS Server, Quorum
ASSUME Quorum \subseteq SUBSET Server /\ \A P, Q \in Quorum : P \cap Q # {}
VARIABLES term, role, log, committed
vars == <<term, role, log, committed>>
LastTerm(l) == IF Len(l) = 0 THEN 0 ELSE l[Len(l)]
InLog(i, t, s) == i \in DOMAIN log[s] /\ log[s][i] = t
UpToDate(s, r) ==
  \/ LastTerm(log[s]) > LastTerm(log[r])
  \/ LastTerm(log[s]) = LastTerm(log[r]) /\ Len(log[s]) >= Len(log[r])
Init ==
  /\ term = [s \in Server |-> 0]
  /\ role = [s \in Server |-> "follower"]
  /\ log = [s \in Server |-> <<>>]
  /\ committed = {}
BecomeLeader(s, Q) ==
  /\ s \in Q
  /\ \A r \in Q : term[r] =< term[s] /\ UpToDate(s, r)
  /\ term' = [r \in Server |-> IF r \in Q THEN term[s] + 1 ELSE term[r]]
  /\ role' = [r \in Server |-> IF r = s THEN "leader" ELSE IF r \in Q THEN "follower" ELSE role[r]]
  /\ UNCHANGED <<log, committed>>
UpdateTerm(s, r) ==
  /\ term[s] > term[r]
  /\ term' = [term EXCEPT ![r] = term[s]]
  /\ role' = [role EXCEPT ![r] = "follower"]
  /\ UNCHANGED <<log, committed>>
ClientRequest(s) ==
  /\ role[s] = "leader"
  /\ log' = [log EXCEPT ![s] = Append(@, term[s])]
  /\ UNCHANGED <<term, role, committed>>
AppendEntry(s, r) ==
  /\ role[s] = "leader" /\ term[r] = term[s]
  /\ Len(log[r]) < Len(log[s])
  /\ Len(log[r]) > 0 => log[s][Len(log[r])] = log[r][Len(log[r])]
  /\ log' = [log EXCEPT ![r] = Append(@, log[s][Len(@) + 1])]
  /\ UNCHANGED <<term, role, committed>>
Truncate(s, r) ==
  /\ role[s] = "leader" /\ term[r] = term[s]
  /\ Len(log[r]) > 0
  /\ ~InLog(Len(log[r]), log[r][Len(log[r])], s)
  /\ log' = [log EXCEPT ![r] = SubSeq(@, 1, Len(@) - 1)]
  /\ UNCHANGED <<term, role, committed>>
Commit(s, i, Q) ==
  /\ role[s] = "leader"
  /\ \A r \in Q : InLog(i, term[s], r) /\ term[r] = term[s]
  /\ committed' = committed \cup {[index |-> i, term |-> term[s]]}
  /\ UNCHANGED <<term, role, log>>
Next ==
  \E s \in Server :
    \/ ClientRequest(s)
    \/ \E r \in Server : UpdateTerm(s, r) \/ AppendEntry(s, r) \/ Truncate(s, r)
    \/ \E Q \in Quorum : BecomeLeader(s, Q) \/ \E i \in DOMAIN log[s] : Commit(s, i, Q)
Spec == Init /\ [][Next]_vars
TypeOK ==
  /\ term \in [Server -> Nat]
  /\ role \in [Server -> {"follower", "leader"}]
  /\ log \in [Server -> Seq(Nat)]
  /\ committed \subseteq [index : Nat, term : Nat]
LeaderCompleteness ==
  \A s \in Server, c \in committed : role[s] = "leader" /\ c.term =< term[s] => InLog(c.index, c.term, s)
StateMachineSafety == \A c, d \in committed : c.index = d.index => c.term = d.term
THEOREM Safety == Spec => [](TypeOK /\ LeaderCompleteness /\ StateMachineSafety)
====
