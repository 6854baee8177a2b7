---- MODULE Ledger ----
(* Transfers between accounts, in two steps each. Exercises arithmetic, nested records and a recursive operator. *)
EXTENDS Naturals
CONSTANTS Account, Teller, Idle, Opening, MaxAmount
VARIABLES balance, pending
vars == <<balance, pending>>

RECURSIVE Sum(_, _)
Sum(f, S) == IF S = {} THEN 0 ELSE LET x == CHOOSE x \in S : TRUE IN f[x] + Sum(f, S \ {x})

Init == /\ balance = [a \in Account |-> Opening]
        /\ pending = [t \in Teller |-> Idle]

Debit(t) == /\ pending[t] = Idle
            /\ \E from \in Account, amount \in 1..MaxAmount : \E to \in Account \ {from} :
                 /\ balance[from] >= amount
                 /\ balance' = [balance EXCEPT ![from] = @ - amount]
                 /\ pending' = [pending EXCEPT ![t] = [from |-> from, to |-> to, amount |-> amount]]

Settle(t, account) == /\ balance' = [balance EXCEPT ![account] = @ + pending[t].amount]
                      /\ pending' = [pending EXCEPT ![t] = Idle]

Credit(t) == pending[t] /= Idle /\ Settle(t, pending[t].to)
Refund(t) == pending[t] /= Idle /\ Settle(t, pending[t].from)

Next == \E t \in Teller : Debit(t) \/ Credit(t) \/ Refund(t)

Spec == Init /\ [][Next]_vars

TypeOK == /\ balance \in [Account -> Nat]
          /\ \A t \in Teller : pending[t] /= Idle => pending[t] \in [from : Account, to : Account, amount : Nat]

InFlight == [t \in Teller |-> IF pending[t] = Idle THEN 0 ELSE pending[t].amount]
Conservation == Sum(balance, Account) + Sum(InFlight, Teller) = Sum([a \in Account |-> Opening], Account)
====
