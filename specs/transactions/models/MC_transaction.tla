--------------------------- MODULE MC_transaction ---------------------------
(***************************************************************************)
(* Two resource managers and two operations, each of which conflicts with  *)
(* itself.                                                                 *)
(*                                                                         *)
(* The goals: all managers apply two transactions; and after one, another  *)
(* is refused.                                                             *)
(***************************************************************************)
EXTENDS transaction

MCNat == 1..2
MCFits(u, t) == u.ops # t.ops

TwoApplied == \A r \in RM : \E t, u \in applied[r] : t.ts # u.ts

ConflictRefused == \E r \in RM : \E t \in applied[r] : ~ ENABLED Handle([t EXCEPT !.ts = @ + 1])
=============================================================================
