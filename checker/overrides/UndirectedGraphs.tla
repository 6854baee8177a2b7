---- MODULE UndirectedGraphs ----
\* Reachability by a fixed point, in place of a quantifier over all paths.
AreConnectedIn(m, n, G) ==
  LET RECURSIVE Closure(_)
      Closure(S) == LET T == S \cup {v \in G.node : \E u \in S : {u, v} \in G.edge} IN IF T = S THEN S ELSE Closure(T)
  IN  n \in Closure({m} \cap G.node)

SimplePath(G) ==
  LET Longer(p) == {Append(p, n) : n \in {n \in G.node \ {p[i] : i \in 1..Len(p)} : {p[Len(p)], n} \in G.edge}}
      RECURSIVE From(_)
      From(P) == IF P = {} THEN {} ELSE P \cup From(UNION {Longer(p) : p \in P})
  IN  From({<<n>> : n \in G.node})

ConnectedComponents(G) == {{n \in G.node : AreConnectedIn(m, n, G)} : m \in G.node}
====
