---- MODULE Commit ----
(* Two-phase commit with a coordinator that may abort at any time. Exercises functions and a set of messages. *)
CONSTANT Worker
VARIABLES phase, decision, votes, network
vars == <<phase, decision, votes, network>>

Message == [kind : {"vote"}, from : Worker] \cup [kind : {"committed", "aborted"}]

Init == /\ phase = [w \in Worker |-> "working"]
        /\ decision = "open"
        /\ votes = {}
        /\ network = {}

Vote(w) == /\ phase[w] = "working"
           /\ phase' = [phase EXCEPT ![w] = "prepared"]
           /\ network' = network \cup {[kind |-> "vote", from |-> w]}
           /\ UNCHANGED <<decision, votes>>

GiveUp(w) == /\ phase[w] = "working"
             /\ phase' = [phase EXCEPT ![w] = "aborted"]
             /\ UNCHANGED <<decision, votes, network>>

Count(w) == /\ decision = "open"
            /\ w \notin votes
            /\ [kind |-> "vote", from |-> w] \in network
            /\ votes' = votes \cup {w}
            /\ UNCHANGED <<phase, decision, network>>

Decide(outcome) == /\ decision = "open"
                   /\ outcome = "committed" => votes = Worker
                   /\ decision' = outcome
                   /\ network' = network \cup {[kind |-> outcome]}
                   /\ UNCHANGED <<phase, votes>>

Learn(w, outcome) == /\ phase[w] \in {"working", "prepared"}
                     /\ [kind |-> outcome] \in network
                     /\ phase' = [phase EXCEPT ![w] = outcome]
                     /\ UNCHANGED <<decision, votes, network>>

Next == \/ \E w \in Worker : Vote(w) \/ GiveUp(w) \/ Count(w)
        \/ \E outcome \in {"committed", "aborted"} : Decide(outcome) \/ \E w \in Worker : Learn(w, outcome)

Spec == Init /\ [][Next]_vars

TypeOK == /\ phase \in [Worker -> {"working", "prepared", "committed", "aborted"}]
          /\ decision \in {"open", "committed", "aborted"}
          /\ votes \subseteq Worker
          /\ network \subseteq Message

Atomicity == \A v, w \in Worker : ~(phase[v] = "committed" /\ phase[w] = "aborted")
====
