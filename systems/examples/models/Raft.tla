---- MODULE Raft ----
\* The constants of `raft_nodes` as the running system has them, for `paxprove conform`.
EXTENDS raft_nodes, FiniteSets, TLC
Texts == STRING
Names == <<"n0", "n1", "n2", "n3", "n4">>
\* A configuration is the names of its members, in order, separated by commas.
Text(S) ==
  LET Join[i \in 0..5] ==
        IF i = 0 THEN ""
        ELSE IF Names[i] \notin S THEN Join[i - 1]
        ELSE IF Join[i - 1] = "" THEN Names[i] ELSE Join[i - 1] \o "," \o Names[i]
  IN  Join[5]
Lists == {Text(S) : S \in SUBSET Nid}
Parsed == [c \in Lists |-> CHOOSE S \in SUBSET Nid : Text(S) = c]
Listed(c) == Parsed[c]
Majorities(c) == {Q \in SUBSET Nid : 2 * Cardinality(Q \cap Parsed[c]) > Cardinality(Parsed[c])}
OneChange(c, d) == Cardinality((Parsed[c] \ Parsed[d]) \cup (Parsed[d] \ Parsed[c])) =< 1
====
