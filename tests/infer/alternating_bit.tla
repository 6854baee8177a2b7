---- MODULE alternating_bit ----
\* Alternating bit protocol, with at most one message and one acknowledgment in transit.
EXTENDS Integers
CONSTANTS Data
VARIABLES sbit, rbit, chan, ack, sent, got
vars == <<sbit, rbit, chan, ack, sent, got>>
Init == sbit = 0 /\ rbit = 1 /\ chan = {} /\ ack = {} /\ sent = 0 /\ got = 0
Send == chan' = {sbit} /\ UNCHANGED <<sbit, rbit, ack, sent, got>>
Receive == \E b \in chan : /\ b # rbit /\ rbit' = b /\ got' = got + 1 /\ ack' = {b} /\ UNCHANGED <<sbit, chan, sent>>
Again == ack' = {rbit} /\ got > 0 /\ UNCHANGED <<sbit, rbit, chan, sent, got>>
Acked == \E b \in ack : /\ b = sbit /\ sbit' = 1 - sbit /\ sent' = sent + 1 /\ ack' = {} /\ chan' = {} /\ UNCHANGED <<rbit, got>>
Lose == (chan' = {} /\ UNCHANGED ack) \/ (ack' = {} /\ UNCHANGED chan)
Next == Send \/ Receive \/ Again \/ Acked \/ (Lose /\ UNCHANGED <<sbit, rbit, sent, got>>)
Spec == Init /\ [][Next]_vars
InStep == got = sent \/ got = sent + 1
THEOREM Spec => []InStep
====
