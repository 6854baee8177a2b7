---- MODULE Squares ----
\* Square tiles that are scaled and copied. The proof needs a witness that the solver does not guess.
EXTENDS Integers
CONSTANT Tile
VARIABLE area

IsSquare(n) == \E k \in Nat : n = k * k

Init == \E k \in Nat : area = [p \in Tile |-> k * k]
Scale(p, f) == area' = [area EXCEPT ![p] = @ * f * f]
Copy(p, q) == area' = [area EXCEPT ![p] = area[q]]
Next == \E p \in Tile : (\E f \in Nat : Scale(p, f)) \/ (\E q \in Tile : Copy(p, q))
Spec == Init /\ [][Next]_area

TypeOK == area \in [Tile -> Nat]
AllSquare == \A t \in Tile : IsSquare(area[t])

THEOREM Safe == Spec => [](TypeOK /\ AllSquare)
====
