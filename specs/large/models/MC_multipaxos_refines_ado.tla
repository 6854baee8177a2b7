--------------------- MODULE MC_multipaxos_refines_ado ----------------------
(***************************************************************************)
(* Two slots and two ballots. Replica r2 alone is a quorum.                *)
(*                                                                         *)
(* The goal: r2 commits a value of the old leader in the second slot,      *)
(* after a value of its own in the first.                                  *)
(***************************************************************************)
EXTENDS multipaxos_refines_ado

CONSTANTS r1, r2

MCNat == 0..3
MCSeq(T) == UNION {[1..n -> T] : n \in 0..2}
MCOwner(b) == IF b = 0 THEN r1 ELSE r2

Ballots == \A p \in Replica : ballot[p] =< 1 /\ next[p] =< 3

\* Only r2 promises, votes and decides, and it tells nobody.
Scenario ==
  /\ Ballots /\ log[r1] = <<>>
  /\ \A m \in msgs : m.type # "chosen" /\ (m.type \in {"promise", "voted"} => m.from = r2)

Refines == O!Spec

GapFilled == Len(committed) = 2 /\ R!ChosenIn(committed[2], 0, 2) /\ ~ R!ChosenIn(committed[1], 0, 1)
=============================================================================
