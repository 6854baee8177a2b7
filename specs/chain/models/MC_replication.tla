--------------------------- MODULE MC_replication ---------------------------
(***************************************************************************)
(* Two commands, and logs of at most two.                                  *)
(*                                                                         *)
(* The goal: the log holds two different commands.                         *)
(***************************************************************************)
EXTENDS replication

Short == Len(log) =< 2

TwoCommandsLogged == Len(log) = 2 /\ log[1] # log[2]
=============================================================================
