---------------------------- MODULE MC_raft_nodes ---------------------------
(***************************************************************************)
(* Replica n3 joins n1 and n2, and quorums are majorities. Replica n1      *)
(* leads at time 1, and n3 at time 2. Logs are prefixes of Script, and a   *)
(* leader sends only what the recipient lacks, to n3 in pieces.            *)
(*                                                                         *)
(* The goals: n3 assembles its log. The reconfiguration commits; then n3   *)
(* is elected, and commits a method after it without n1.                   *)
(***************************************************************************)
EXTENDS raft_nodes, FiniteSets

CONSTANTS n1, n2, n3

MCNat == 0..4

MCConf0 == {n1, n2}
conf1 == {n1, n2, n3}

MCConfig == {MCConf0, conf1}
MCMembers(c) == c
MCQuorums(c) == {Q \in SUBSET c : 2 * Cardinality(Q) > Cardinality(c)}
MCR1(c, d) == c \subseteq d

\* The kind and time of each entry.
Script == <<<<"M", 1>>, <<"R", 1>>, <<"M", 2>>>>

\* The only suffix that is sent in pieces: the first two entries, for n3.
MCSuffix == {SubSeq(log[s], 1, 2) : s \in {s \in {n1} : Len(log[s]) >= 2}}

Scenario ==
  /\ \A m \in msgs : m.type = "ask" => m.key \in {KeyOf(n1, 1, 0), KeyOf(n3, 2, 0)}
  /\ time[n1] =< 1
  /\ time[n3] = 2 => Len(log[n3]) >= 2
  /\ \A s \in Nid : \A i \in 1..Len(log[s]) :
       /\ i =< Len(Script) /\ <<log[s][i].kind, log[s][i].time>> = Script[i]
       /\ log[s][i].kind = "R" => log[s][i].conf = conf1

SendsWhatIsLacking ==
  \A m \in msgs' \ msgs : m.type = "append" =>
    /\ m.to \in Members(m.conf) \ {m.key.nid}
    /\ m.key = log[m.key.nid][Len(log[m.key.nid])].id.key
    /\ IF m.to = n3 THEN Len(m.entries) = 1
       ELSE m.base = Len(log[m.to]) /\ m.base + Len(m.entries) = Len(log[m.key.nid])

CommittedEntriesAgree ==
  \A s, q \in Nid : \A i \in 1..done[s] : i =< done[q] => log[s][i] = log[q][i]

Assembled == Len(log[n3]) = 2

CommittedInNewConfiguration ==
  /\ done[n1] = 2 /\ log[n1][2].kind = "R"
  /\ role[n3] = "leads" /\ done[n3] = 3 /\ time[n1] < time[n3]
=============================================================================
