------------------------ MODULE MC_kv_on_multipaxos -------------------------
(***************************************************************************)
(* Two slots and two ballots. Replica r2 alone is a quorum. Client c1 sets *)
(* a value, and c2 looks it up.                                            *)
(*                                                                         *)
(* The goals: c2 reads the value; and a set that the old leader had        *)
(* proposed takes effect after a lookup that the new one has proposed.     *)
(***************************************************************************)
EXTENDS kv_on_multipaxos

CONSTANTS c1, c2, r1, r2

MCSize == [v \in Values |-> 1]
MCNat == 0..3
MCOwner(b) == IF b = 0 THEN r1 ELSE r2

Ballots == \A p \in Replica : ballot[p] =< 1 /\ next[p] =< 3

set == CHOOSE m \in [op : {"set"}, k : Keys, v : Values] : TRUE
lookup == CHOOSE m \in [op : {"lookup"}, k : Keys] : TRUE

First(c, m) == [by |-> c, n |-> 1, to |-> "store", method |-> m]

MCBatches == {<<First(c1, set)>>, <<First(c2, lookup)>>}

Calls == requests \subseteq {First(c1, set), First(c2, lookup)}

\* Only r2 promises, votes and decides, and it tells nobody.
Scenario ==
  /\ Calls /\ Ballots /\ log[r1] = <<>>
  /\ \A m \in msgs : m.type # "chosen" /\ (m.type \in {"promise", "voted"} => m.from = r2)

Refines == KV!K!Store!Spec

Read == value[c2] \in Values

GapFilled ==
  /\ copy[r2].seen[c1] = 1 /\ log[r2] = <<<<First(c2, lookup)>>, <<First(c1, set)>>>>
  /\ P!R!ChosenIn(log[r2][2], 0, 2) /\ ~ P!R!ChosenIn(log[r2][1], 0, 1)
=============================================================================
