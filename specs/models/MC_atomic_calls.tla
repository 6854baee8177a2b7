--------------------------- MODULE MC_atomic_calls ---------------------------
(***************************************************************************)
(* One counter, and one client that increments it at most twice.           *)
(*                                                                         *)
(* The goals: a call that was given up takes effect later; and one is      *)
(* lost, since a later call overtakes it.                                  *)
(***************************************************************************)
EXTENDS atomic_calls

MCInterface(o) == Methods
MCStates(o) == 0..9
MCResults == 0..9
MCInitial(o) == 0
MCApply(o, c, m, s) == (s + 1) % 10

TwoCalls == \A c \in Clients : call[c].n =< 2

TakesEffectLate == \E x \in pending : x.by \notin waiting /\ TakeEffect(x)

Overtaken == \E c \in Clients, o \in Objects : call[c].n = 2 /\ pending = {} /\ state[o] = 1
=============================================================================
