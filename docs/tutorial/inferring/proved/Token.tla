------------------------------- MODULE Token -------------------------------
\* Mutual exclusion: nodes pass a single token in messages.
CONSTANT Node

VARIABLES
  holders, \* the nodes that hold the token
  msgs     \* the tokens in transit, each with its recipient

vars == <<holders, msgs>>

Init == holders \in {{n} : n \in Node} /\ msgs = {}

Send(n, to) ==
  /\ n \in holders
  /\ holders' = holders \ {n}
  /\ msgs' = msgs \cup {[type |-> "token", to |-> to]}

Receive(n) ==
  /\ [type |-> "token", to |-> n] \in msgs
  /\ holders' = holders \cup {n}
  /\ msgs' = msgs \ {[type |-> "token", to |-> n]}

Next == \E n \in Node : Receive(n) \/ \E to \in Node : Send(n, to)

Spec == Init /\ [][Next]_vars

OneHolder == \A m, n \in holders : m = n

IndInv ==
  /\ holders \subseteq Node
  /\ msgs \subseteq [to : Node, type : {"token"}]
  /\ OneHolder
  /\ holders # {} => msgs = {}
  /\ \A m, m2 \in msgs : m = m2

THEOREM Inductive == Spec => []IndInv
=============================================================================
