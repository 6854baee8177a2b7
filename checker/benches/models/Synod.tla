---- MODULE Synod ----
(* Single-decree Paxos in which a node accepts only the ballot that it has promised.
   Exercises symmetry reduction and quantifiers over a growing set of records. *)
EXTENDS Integers, FiniteSets, TLC
CONSTANTS Node, Value, None, MaxBallot
VARIABLES promised, accepted, sent
vars == <<promised, accepted, sent>>

Ballot == 0..MaxBallot
Majority == {Q \in SUBSET Node : 2 * Cardinality(Q) > Cardinality(Node)}

Init == /\ promised = [n \in Node |-> -1]
        /\ accepted = [n \in Node |-> [ballot |-> -1, value |-> None]]
        /\ sent = {}

Sent(kind, b) == {m \in sent : m.kind = kind /\ m.ballot = b}

Promise(n, b) == /\ promised[n] < b
                 /\ promised' = [promised EXCEPT ![n] = b]
                 /\ sent' = sent \cup {[kind |-> "promise", ballot |-> b, from |-> n, last |-> accepted[n]]}
                 /\ UNCHANGED accepted

Propose(b, v) == /\ Sent("propose", b) = {}
                 /\ \E Q \in Majority :
                      LET replies == {m \in Sent("promise", b) : m.from \in Q}
                      IN /\ {m.from : m \in replies} = Q
                         /\ \E m \in replies : /\ m.last.value \in {None, v}
                                               /\ \A o \in replies : o.last.ballot <= m.last.ballot
                 /\ sent' = sent \cup {[kind |-> "propose", ballot |-> b, value |-> v]}
                 /\ UNCHANGED <<promised, accepted>>

Accept(n, b) == /\ promised[n] = b
                /\ accepted[n].ballot < b
                /\ \E m \in Sent("propose", b) :
                     /\ accepted' = [accepted EXCEPT ![n] = [ballot |-> b, value |-> m.value]]
                     /\ sent' = sent \cup {[kind |-> "accept", ballot |-> b, from |-> n, value |-> m.value]}
                /\ UNCHANGED promised

Next == \E b \in Ballot : \/ \E n \in Node : Promise(n, b) \/ Accept(n, b)
                          \/ \E v \in Value : Propose(b, v)

Spec == Init /\ [][Next]_vars

Chosen == {v \in Value : \E b \in Ballot : {m.from : m \in {o \in Sent("accept", b) : o.value = v}} \in Majority}
Agreement == Cardinality(Chosen) <= 1

Symmetry == Permutations(Node) \cup Permutations(Value)
====
