--------------------------- MODULE MC_sole_caller ---------------------------
(***************************************************************************)
(* Three replicas and two times. Caches are numbered in order of creation. *)
(*                                                                         *)
(* The goals: the caller is elected after a pull that failed; it commits   *)
(* twice after one pull; and it has a method for which Pushable says       *)
(* something, after a commit.                                              *)
(***************************************************************************)
EXTENDS sole_caller

CONSTANTS n1, n2, n3

MCInt == 0..2
MCId == 0..5

InOrder == \A x \in tree \ {root} : x - 1 \in tree

Kind(k) == {x \in tree \ {root} : cache[x].kind = k}

ElectedAfterFailure == ~ ready /\ times[tm] > 0 /\ ready'

CommitsTwice == \E c, d \in Kind("C") : A!Anc(c, d)

InvokesAfterCommit == Kind("C") # {} /\ VotedForCommits /\ active[tm] \in Kind("M")
=============================================================================
