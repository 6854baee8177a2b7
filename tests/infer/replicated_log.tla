---- MODULE replicated_log ----
\* A primary sends each log entry to its backups, and commits those that all have acknowledged.
EXTENDS Naturals, Sequences
CONSTANTS Backup, Val
VARIABLES plog, blog, msgs, acked, commit
vars == <<plog, blog, msgs, acked, commit>>
Init == plog = <<>> /\ blog = [b \in Backup |-> <<>>] /\ msgs = {} /\ acked = [b \in Backup |-> 0] /\ commit = 0
Write(v) ==
  /\ plog' = Append(plog, v) /\ msgs' = msgs \cup {[type |-> "append", to |-> b, idx |-> Len(plog) + 1, val |-> v] : b \in Backup}
  /\ UNCHANGED <<blog, acked, commit>>
Recv(m) ==
  /\ m.type = "append" /\ m.idx = Len(blog[m.to]) + 1 /\ blog' = [blog EXCEPT ![m.to] = Append(@, m.val)]
  /\ msgs' = (msgs \ {m}) \cup {[type |-> "ack", from |-> m.to, idx |-> m.idx]} /\ UNCHANGED <<plog, acked, commit>>
Ack(m) == m.type = "ack" /\ acked' = [acked EXCEPT ![m.from] = IF m.idx > @ THEN m.idx ELSE @] /\ msgs' = msgs \ {m} /\ UNCHANGED <<plog, blog, commit>>
Advance == commit < Len(plog) /\ (\A b \in Backup : acked[b] > commit) /\ commit' = commit + 1 /\ UNCHANGED <<plog, blog, msgs, acked>>
Next == (\E v \in Val : Write(v)) \/ Advance \/ \E m \in msgs : Recv(m) \/ Ack(m)
Spec == Init /\ [][Next]_vars
Durable == \A b \in Backup, i \in 1..commit : i <= Len(blog[b]) /\ blog[b][i] = plog[i]
THEOREM Safety == Spec => []Durable
====
