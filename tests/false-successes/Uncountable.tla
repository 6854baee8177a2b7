---- MODULE Uncountable ----
EXTENDS Integers, Sequences, FiniteSets, TLC
CONSTANT S
Inj == \E f \in [S -> Int] : \A a, b \in S : f[a] = f[b] => a = b
THEOREM A == S \subseteq Int => Inj
<1> HAVE S \subseteq Int
<1> DEFINE id == [a \in S |-> a]
<1>1. id \in [S -> Int] OBVIOUS
<1>2. \A a, b \in S : id[a] = id[b] => a = b OBVIOUS
<1> HIDE DEF id
<1> QED BY <1>1, <1>2 DEF Inj
THEOREM T == Inj
====

There is no injection from `SUBSET Nat` into the integers.
run: Uncountable.tla --search 1
exit: 0
says: added `ASSUME S \subseteq Int`
