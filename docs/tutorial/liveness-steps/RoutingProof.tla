---------------------------- MODULE RoutingProof ----------------------------
EXTENDS Routing
INSTANCE LivenessRules

TypeOK == sent \subseteq Node /\ at \in [Node -> Node]

LEMMA Invariance == Spec => []TypeOK
<1>1. Init => TypeOK
<1>2. TypeOK /\ [Next]_vars => TypeOK'
<1> QED

THEOREM Live == Spec => Delivered
<1> SUFFICES ASSUME NEW p \in Node, []TypeOK, [][Next]_vars, WF_vars(Forward(p))
             PROVE  p \in sent ~> at[p] = Server
  BY Invariance DEF Spec, Delivered
<1> DEFINE P(n) == p \in sent /\ at[p] = n
           Q(n) == at[p] = Server \/ (p \in sent /\ <<at[p], n>> \in Link)
<1>1. ASSUME NEW n \in Node PROVE P(n) ~> Q(n)
  <2>1. TypeOK /\ P(n) /\ [Next]_vars => P(n)' \/ Q(n)'
  <2>2. TypeOK /\ P(n) /\ <<Next /\ Forward(p)>>_vars => Q(n)'
  <2>3. TypeOK /\ P(n) /\ ~Q(n) => ENABLED <<Forward(p)>>_vars
    BY Acyclic, Connected, WellFoundedIsIrreflexive DEF TypeOK, Forward, vars
  <2> QED BY <2>1, <2>2, <2>3, WF1
<1>2. [](p \in sent => at[p] \in Node)
  BY DEF TypeOK
<1> QED BY <1>1, <1>2, Acyclic, LeadsToWellFounded
=============================================================================
