---- MODULE OtherSpec ----
EXTENDS Integers
VARIABLE n
Init == n = 0
Next == n' = n + 1
Spec == Init /\ [][FALSE]_n
Limit == 3
OVERRIDE_Floor == 1
Floor == 0
IsLow == n <= Limit
IsHigh == n >= Floor
====

Apalache checks `Init` and `Next`, not `Spec`, and obeys `OVERRIDE_`.
run: OtherSpec.tla --inv IsLow
exit: 1
run: OtherSpec.tla --inv IsHigh
exit: 1
says: `OVERRIDE_Floor` replaces `Floor`
