---------------------------- MODULE MC_raft_nodes ---------------------------
(***************************************************************************)
(* Replica n3 joins n1 and n2, and quorums are majorities. Replica n1      *)
(* leads at time 1, and n3 at time 2. Logs are prefixes of Script, and a   *)
(* leader sends only what the recipient lacks.                             *)
(*                                                                         *)
(* The goal: the reconfiguration commits; then n3 is elected, and commits  *)
(* a method after it without n1.                                           *)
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

Scenario ==
  /\ \A m \in msgs : m.type = "ask" => m.key \in {KeyOf(n1, 1, 0), KeyOf(n3, 2, 0)}
  /\ time[n1] =< 1
  /\ time[n3] = 2 => Len(log[n3]) >= 2
  /\ \A s \in Nid : \A i \in 1..Len(log[s]) :
       /\ i =< Len(Script) /\ <<log[s][i].kind, log[s][i].time>> = Script[i]
       /\ log[s][i].kind = "R" => log[s][i].conf = conf1

SendsWhatIsLacking ==
  \A m \in msgs' \ msgs : m.type = "append" =>
    m.to \in Members(m.conf) \ {m.key.nid} /\ m.base = Len(log[m.to])

CommittedEntriesAgree ==
  \A s, q \in Nid : \A i \in 1..done[s] : i =< done[q] => log[s][i] = log[q][i]

CommittedInNewConfiguration ==
  /\ done[n1] = 2 /\ log[n1][2].kind = "R"
  /\ role[n3] = "leads" /\ done[n3] = 3 /\ time[n1] < time[n3]
=============================================================================
