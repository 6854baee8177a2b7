---- MODULE StarvedCheck ----
EXTENDS Integers, Sequences, FiniteSets, TLC, TLAPS
CONSTANT N
ASSUME N \in Nat
VARIABLES x,y
Init == x=0 /\ y=0 /\ N<0
Next == x'=x+1 /\ y'=y
Spec == Init /\ [][Next]_<<x,y>>
Inv == y=0 /\ x>=0
Conjunct1 == x \in Nat
THEOREM T == Spec => []Inv
====

No state satisfies the initial predicate, however small the budget is.
run: StarvedCheck.tla --search 1 --rlimit 100
exit: 7
