------------------------ MODULE MC_chain_replication ------------------------
(***************************************************************************)
(* Three replicas, two commands, and logs of at most two.                  *)
(*                                                                         *)
(* The goals: a command commits through the whole chain; the head fails    *)
(* with an uncommitted command, and another commits in its place; and the  *)
(* log grows further after the tail has failed.                            *)
(***************************************************************************)
EXTENDS chain_replication, TLC

Symmetry == Permutations(Command)

Short == \A i \in Position : Len(log[i]) =< 2

Refines == Log!Spec

CommittedByWholeChain == live = Position /\ committed # <<>>

CommittedAfterHeadFailure ==
  /\ live = {2, 3}
  /\ Len(committed) = 2 /\ Len(log[1]) = 2 /\ committed[2] # log[1][2]

CommittedAfterTailFailure == live = {1, 2} /\ Len(log[3]) = 1 /\ Len(committed) = 2
=============================================================================
