--------------------------- MODULE MC_method_calls --------------------------
(***************************************************************************)
(* One client with two attempts.                                           *)
(*                                                                         *)
(* The goals: a call that is tried once fails, and takes effect later; a   *)
(* call that is retried with a new request takes effect twice; and one     *)
(* that is retried with the same request is committed twice, but takes     *)
(* effect once.                                                            *)
(***************************************************************************)
EXTENDS method_calls

TwoAttempts == \A c \in Clients : try[c] =< 2

FailedCallTakesEffect == \E x \in invoked : x.mode = "?" /\ mode[x.by] = "idle" /\ Commit(x)

RetriedCallTakesEffectTwice ==
  /\ \A x \in log : x.mode = "+"
  /\ Len(effects) = 2 /\ returned = {effects[2]} /\ effects[2][2] = 2
  /\ \A c \in Clients : mode[c] = "idle"

RepeatedRequestTakesEffectOnce ==
  /\ \E x, y \in log : x # y /\ x.mode = "!" /\ x.request = y.request
  /\ Len(effects) = 1 /\ returned = {effects[1]}
=============================================================================
