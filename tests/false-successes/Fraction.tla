---- MODULE Fraction ----
EXTENDS Integers, Sequences
CONSTANT N
VARIABLE x
Init == x = <<1>>
Next == \/ x[1] < N /\ x' = <<x[1] + 1, x>>
        \/ Len(x) = 2 /\ x[2][1] <= x[1] /\ x[2][1] \in Nat /\ x' = x[2]
Ty == x[1] \in Nat
Le == x[1] <= N
Spec == Init /\ [][Next]_x
====
The proof has no sorts, so `N >= 1` does not imply the type of `N` that it needs: 3/2 violates `Le`.
run: Fraction.tla --search 1 -q
exit: 0
says: `N \in Int`, `N >= 1`
