------------------ MODULE MC_timeout_lock_on_ado_late_lease ------------------
\* Two clients, whose calls follow a script, and a timeout of one tick.
EXTENDS timeout_lock_on_ado_late_lease

CONSTANTS c1, c2

Script ==
  <<<<c1, "tryAcquire">>, <<c1, "checkin">>, <<c2, "tick">>, <<c2, "tick">>,
    <<c2, "tryAcquire">>, <<c2, "checkin">>>>

\* The clients make the calls of the script, and every branch has them in its order.
Scripted ==
  /\ \A c \in Clients : LET own == SelectSeq(Script, LAMBDA x : x[1] = c) IN
       call[c].n > 0 => call[c].n =< Len(own) /\ call[c].method = own[call[c].n][2]
  /\ \A l \in tree["lock"] :
       /\ Len(l) =< Len(Script)
       /\ \A i \in 1..Len(l) : <<l[i].by, l[i].method>> = Script[i] /\ \A j \in 1..(i - 1) : l[j] # l[i]

OneHolder == \A c, d \in holders : c = d
==============================================================================
------------------ CONFIG MC_timeout_lock_on_ado_late_lease ------------------
SPECIFICATION Spec
CONSTANTS
  c1 = c1
  c2 = c2
  Clients = {c1, c2}
  None = None
  Timeout = 1
CONSTRAINT Scripted
INVARIANT OneHolder
==============================================================================
