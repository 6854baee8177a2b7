---------------------------- MODULE MC_ado_calls -----------------------------
(***************************************************************************)
(* One counter, and two clients that each increment it once. No branch has *)
(* more than three methods.                                                *)
(*                                                                         *)
(* The goals: a request is committed twice and counted once; one push      *)
(* commits the methods of both clients; a client pulls again after a rival *)
(* has pruned its branch; and a call that was given up takes effect later. *)
(***************************************************************************)
EXTENDS ado_calls

MCInterface(o) == Methods
MCStates(o) == 0..9
MCResults == 0..9
MCInitial(o) == 0
MCApply(o, c, m, s) == (s + 1) % 10

Scenario ==
  /\ \A c \in Clients : call[c].n =< 1
  /\ \A o \in Objects : \A l \in tree[o] : Len(l) =< 3 /\ (Len(l) = 3 => l[1] = l[2] /\ l[2] # l[3])

PullsInCalls == \A o \in Objects, c \in Clients : branch'[o][c] # branch[o][c] => c \in waiting

Refines == Atomic!Spec

CountedOnce == \E o \in Objects : executed[o] = 3 /\ state[o] = 2 /\ \A c \in Clients : Succeeded(c)

CommitsBoth == \E o \in Objects : log[o] = <<>> /\ Len(log'[o]) = 2 /\ log'[o][1] # log'[o][2]

InvokesAgain ==
  \E c \in Clients, o \in Objects :
    /\ Len(branch[o][c]) = 1 /\ branch[o][c][1].by = c
    /\ Len(log[o]) = 1 /\ log[o][1].by # c
    /\ Pull(c, o, log[o])

TakesEffectLate == \E c \in Clients \ waiting, o \in Objects : Execute(c, o)
=============================================================================
