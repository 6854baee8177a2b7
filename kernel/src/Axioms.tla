------------------------------- MODULE Axioms -------------------------------
(* The kernel's axioms for finite sets, sequences and integers.            *)
(* Each `fact` holds for all values of the parameters. The terms after     *)
(* `on` are its trigger, where `S \subseteq S` matches any set.            *)
EXTENDS Integers, Sequences, FiniteSets

\* S \subseteq T as a predicate, so that all axioms share one witness against it.
LOCAL Part(S, T) == \A x \in S : x \in T

EmptySize == [on |-> <<>>, fact |-> IsFiniteSet({}) /\ Cardinality({}) = 0]

Size(S) ==
  [on |-> <<Cardinality(S)>>,
   fact |-> IsFiniteSet(S) => Cardinality(S) \in Nat /\ (Cardinality(S) = 0 <=> S = {})]

SingletonSize(x) == [on |-> <<{x}>>, fact |-> IsFiniteSet({x}) /\ Cardinality({x}) = 1]

AtMostOne(S) ==
  [on |-> <<Cardinality(S)>>,
   fact |-> (IsFiniteSet(S) /\ Cardinality(S) =< 1) <=> \A x, y \in S : x = y]

UnionFinite(S, T) ==
  [on |-> <<IsFiniteSet(S \cup T)>>, fact |-> IsFiniteSet(S \cup T) <=> IsFiniteSet(S) /\ IsFiniteSet(T)]

UnionSize(S, T) ==
  [on |-> <<Cardinality(S \cup T)>>,
   fact |-> IsFiniteSet(S) /\ IsFiniteSet(T) =>
              /\ IsFiniteSet(S \cap T)
              /\ Cardinality(S \cup T) + Cardinality(S \cap T) = Cardinality(S) + Cardinality(T)]

DifferenceSize(S, T) ==
  [on |-> <<Cardinality(S \ T)>>,
   fact |-> IsFiniteSet(S) =>
              /\ IsFiniteSet(S \ T) /\ IsFiniteSet(S \cap T)
              /\ Cardinality(S \ T) + Cardinality(S \cap T) = Cardinality(S)]

Removal(S, x) ==
  [on |-> <<Cardinality(S), x \in S>>,
   fact |-> IsFiniteSet(S) /\ x \in S => IsFiniteSet(S \ {x}) /\ Cardinality(S \ {x}) = Cardinality(S) - 1]

SubsetFinite(S, T) ==
  [on |-> <<IsFiniteSet(S), IsFiniteSet(T)>>, fact |-> IsFiniteSet(T) /\ Part(S, T) => IsFiniteSet(S)]

SubsetSize(S, T) ==
  [on |-> <<Cardinality(S), Cardinality(T)>>,
   fact |-> IsFiniteSet(T) /\ Part(S, T) =>
              /\ Cardinality(S) =< Cardinality(T)
              /\ Cardinality(S) = Cardinality(T) => Part(T, S)]

OneMore(S, T) ==
  [on |-> <<Cardinality(S), Cardinality(T)>>,
   fact |-> IsFiniteSet(S) /\ (\A x, y \in T \ S : x = y) =>
              /\ IsFiniteSet(T) /\ Cardinality(T) =< Cardinality(S) + 1
              /\ ~Part(S, T) => Cardinality(T) =< Cardinality(S)]

\* T has the indices that are left of S in the tail of a sequence.
TailSize(S, T) ==
  [on |-> <<Cardinality(S), Cardinality(T)>>,
   fact |-> /\ IsFiniteSet(S)
            /\ \A i \in T : i \in Int /\ i > 0 /\ i + 1 \in S
            /\ \A i \in S : i \in Int /\ (i = 1 \/ i - 1 \in T)
            => IsFiniteSet(T) /\ Cardinality(S) = Cardinality(T) + (IF 1 \in S THEN 1 ELSE 0)]

Pigeonhole(S, T, W) ==
  [on |-> <<Cardinality(S), Cardinality(T), Cardinality(W)>>,
   fact |-> /\ IsFiniteSet(W) /\ Cardinality(S) + Cardinality(T) > Cardinality(W)
            /\ Part(S, W) /\ Part(T, W)
            => \E x \in S : x \in T]

PigeonholeOutside(S, T, W, X) ==
  [on |-> <<Cardinality(S), Cardinality(T), Cardinality(W), Cardinality(X)>>,
   fact |-> /\ IsFiniteSet(W) /\ Cardinality(S) + Cardinality(T) > Cardinality(W) + Cardinality(X)
            /\ Part(S, W) /\ Part(T, W) /\ IsFiniteSet(X)
            => \E x \in S : x \in T /\ x \notin X]

RangeSize(a, b) ==
  [on |-> <<IsFiniteSet(a..b)>>,
   fact |-> a \in Int /\ b \in Int => IsFiniteSet(a..b) /\ Cardinality(a..b) = IF a =< b THEN b - a + 1 ELSE 0]

PowersetFinite(S) == [on |-> <<IsFiniteSet(SUBSET S)>>, fact |-> IsFiniteSet(SUBSET S) <=> IsFiniteSet(S)]

Listing(S) ==
  [on |-> <<1..Cardinality(S)>>,
   fact |-> IsFiniteSet(S) =>
              \E f \in [1..Cardinality(S) -> S] : \A i, j \in 1..Cardinality(S) : f[i] = f[j] => i = j]

CompleteListing(S, s) ==
  [on |-> <<1..Cardinality(S), DOMAIN s>>,
   fact |-> /\ IsFiniteSet(S) /\ s \in [1..Cardinality(S) -> S]
            /\ \A i, j \in 1..Cardinality(S) : s[i] = s[j] => i = j
            => \A x \in S : \E i \in 1..Cardinality(S) : s[i] = x]

Length(s, n) == [on |-> <<Len(s), 1..n>>, fact |-> n \in Int /\ DOMAIN s = 1..n => Len(s) = IF n > 0 THEN n ELSE 0]

EmptySequence(s) == [on |-> <<Len(s)>>, fact |-> s \in [1..0 -> {}] => s = <<>>]

ExceptLength(s, i, v) == [on |-> <<[s EXCEPT ![i] = v], Len(s)>>, fact |-> Len([s EXCEPT ![i] = v]) = Len(s)]

Greatest(S) ==
  [on |-> <<S \subseteq S>>,
   fact |-> /\ S # {} /\ S \subseteq Int
            /\ IsFiniteSet(S) \/ \E n \in Int : \A x \in S : x =< n
            => \E m \in S : \A x \in S : x =< m]

Least(S) ==
  [on |-> <<S \subseteq S>>,
   fact |-> /\ S # {} /\ S \subseteq Int
            /\ IsFiniteSet(S) \/ S \subseteq Nat \/ \E n \in Int : \A x \in S : n =< x
            => \E m \in S : \A x \in S : m =< x]

Remainder(i, d) ==
  [on |-> <<i % d>>,
   fact |-> i \in Int /\ d \in Nat /\ d > 0 =>
              /\ i % d \in 0..(d - 1)
              /\ -d =< i /\ i < 0 => i % d = i + d
              /\ 0 =< i /\ i < d => i % d = i
              /\ d =< i /\ i < d + d => i % d = i - d]

NearRemainders(i, j, d) ==
  [on |-> <<i % d, j % d>>,
   fact |-> i \in Int /\ j \in Int /\ d \in Nat /\ d > 0 /\ i =< j /\ j =< i + d =>
              (j % d) - (i % d) \in {j - i, j - i - d}]

FarRemainder(i, d) ==
  [on |-> <<i % d>>,
   fact |-> i \in Int /\ d \in Nat /\ d > 0 =>
              /\ d + d =< i => i % d = (i - d) % d
              /\ i < -d => i % d = (i + d) % d]

Power(a, n) ==
  [on |-> <<a ^ n>>,
   fact |-> a \in Nat /\ a > 0 /\ n \in Nat =>
              a ^ n \in Nat /\ a ^ n > 0 /\ a ^ n = IF n = 0 THEN 1 ELSE a * a ^ (n - 1)]

PositivePower(a, n) ==
  [on |-> <<a ^ n>>,
   fact |-> a \in Int /\ n \in Nat /\ n > 0 => a ^ n \in Int /\ a ^ n = IF n = 1 THEN a ELSE a * a ^ (n - 1)]
=============================================================================
