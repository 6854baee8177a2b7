---- MODULE UndirectedGraphs ----
\* Reachability by a fixed point, in place of a quantifier over all paths.
AreConnectedIn(m, n, G) ==
  LET RECURSIVE Closure(_)
      Closure(S) == LET T == S \cup {v \in G.node : \E u \in S : {u, v} \in G.edge} IN IF T = S THEN S ELSE Closure(T)
  IN  n \in Closure({m} \cap G.node)

ConnectedComponents(G) == {{n \in G.node : AreConnectedIn(m, n, G)} : m \in G.node}
====
