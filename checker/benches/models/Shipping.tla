---- MODULE Shipping ----
(* Log shipping over lossy FIFO channels. Exercises sequences, a state constraint and an action property. *)
EXTENDS Naturals, Sequences
CONSTANTS Backup, Command, MaxLog, MaxChannel
VARIABLES log, copy, channel, acked, committed
vars == <<log, copy, channel, acked, committed>>

IsPrefix(s, t) == Len(s) <= Len(t) /\ SubSeq(t, 1, Len(s)) = s

Init == /\ log = <<>>
        /\ copy = [b \in Backup |-> <<>>]
        /\ channel = [b \in Backup |-> <<>>]
        /\ acked = [b \in Backup |-> 0]
        /\ committed = <<>>

Submit(c) == /\ Len(log) < MaxLog
             /\ log' = Append(log, c)
             /\ UNCHANGED <<copy, channel, acked, committed>>

Ship(b) == \E i \in (acked[b] + 1)..Len(log) :
             /\ channel' = [channel EXCEPT ![b] = Append(@, [index |-> i, command |-> log[i]])]
             /\ UNCHANGED <<log, copy, acked, committed>>

Lose(b) == /\ channel[b] /= <<>>
           /\ channel' = [channel EXCEPT ![b] = Tail(@)]
           /\ UNCHANGED <<log, copy, acked, committed>>

Receive(b) == /\ channel[b] /= <<>>
              /\ LET m == Head(channel[b])
                 IN /\ m.index = Len(copy[b]) + 1
                    /\ copy' = [copy EXCEPT ![b] = Append(@, m.command)]
              /\ channel' = [channel EXCEPT ![b] = Tail(@)]
              /\ UNCHANGED <<log, acked, committed>>

Acknowledge(b) == /\ acked[b] < Len(copy[b])
                  /\ acked' = [acked EXCEPT ![b] = Len(copy[b])]
                  /\ UNCHANGED <<log, copy, channel, committed>>

Commit == /\ \A b \in Backup : acked[b] > Len(committed)
          /\ committed' = SubSeq(log, 1, Len(committed) + 1)
          /\ UNCHANGED <<log, copy, channel, acked>>

Next == \/ \E c \in Command : Submit(c)
        \/ \E b \in Backup : Ship(b) \/ Lose(b) \/ Receive(b) \/ Acknowledge(b)
        \/ Commit

Spec == Init /\ [][Next]_vars

ShortChannels == \A b \in Backup : Len(channel[b]) <= MaxChannel
Durable == \A b \in Backup : IsPrefix(committed, copy[b]) /\ IsPrefix(copy[b], log)
AppendOnly == [][IsPrefix(committed, committed')]_committed
====
