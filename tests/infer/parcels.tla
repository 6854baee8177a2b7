---- MODULE parcels ----
\* A channel that wraps each message in a record: what has arrived is a prefix of what was sent.
EXTENDS Naturals, Sequences
CONSTANTS Content, Label
VARIABLES sent, channel, arrived
vars == <<sent, channel, arrived>>
Init == sent = <<>> /\ channel = <<>> /\ arrived = <<>>
Send(c, l) == /\ sent' = Append(sent, c)
              /\ channel' = Append(channel, [label |-> l, content |-> c])
              /\ UNCHANGED arrived
Receive == /\ channel # <<>>
           /\ arrived' = Append(arrived, Head(channel).content)
           /\ channel' = Tail(channel)
           /\ UNCHANGED sent
Next == Receive \/ \E c \in Content, l \in Label : Send(c, l)
Spec == Init /\ [][Next]_vars
InOrder == Len(arrived) <= Len(sent) /\ \A i \in 1..Len(arrived) : arrived[i] = sent[i]
THEOREM Spec => []InOrder
====
