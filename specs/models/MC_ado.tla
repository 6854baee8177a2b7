------------------------------- MODULE MC_ado -------------------------------
(***************************************************************************)
(* Two methods, and branches of at most two.                               *)
(*                                                                         *)
(* The goal: a push commits two different methods, and prunes a rival      *)
(* branch.                                                                 *)
(***************************************************************************)
EXTENDS ado

MCSeq(S) == UNION {[1..n -> S] : n \in 0..2}

LogGrows == [][Prefix(log, log')]_<<log, tree>>

PushPrunesRival ==
  /\ Len(log') = 2 /\ log'[1] # log'[2]
  /\ \E l \in tree \ tree' : ~ Prefix(l, log')
=============================================================================
