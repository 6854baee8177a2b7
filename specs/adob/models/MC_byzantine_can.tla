-------------------------- MODULE MC_byzantine_can --------------------------
(***************************************************************************)
(* Four replicas and two rounds, with the voters of figure 6.11.           *)
(*                                                                         *)
(* The goals are the two trees of that figure: the byzantine leader        *)
(* continues the branch of the first method, or starts a new one.          *)
(***************************************************************************)
EXTENDS byzantine_can

MCInt == 0..3

Scenario ==
  \A x \in tree \ {B!root} :
    \/ x.time = 1 /\ x.kind \in {"E", "M"} /\ x.voters = {S1, S3, S4}
    \/ x.time = 1 /\ x.kind = "T" /\ x.voters = {S1, S2, S4} /\ x.supp = x.voters
    \/ x.time = 2 /\ x.kind \in {"E", "M"} /\ x.voters = {S1, S2, S4}

Safety == B!A!Safety
=============================================================================
