-------------------------------- MODULE Laws --------------------------------
(* The prover's first-order laws of integers and finite sets.              *)
(* The kernel has its own, in a file that shares nothing with this one.    *)
(*                                                                         *)
(* Each assumption is a group of laws, which lowering states by its name.  *)
(* `Element` and `Other` stand for whole sorts.  Lowering gives values to  *)
(* the variables outside `On`; the solver instantiates the others.         *)
EXTENDS Integers, FiniteSets
CONSTANTS Element, Other

\* Marks a quantifier whose instances are triggered by terms of these forms.
\* It is `fact`, but the sort checker would drop an argument that is not used.
On(terms, fact) == fact \/ terms # terms

-----------------------------------------------------------------------------
ASSUME Remainder ==
  \A a, b \in Int :
    On(<<a % b>>, 0 < b => /\ 0 =< a % b /\ a % b < b
                           /\ 0 =< a /\ a < b => a % b = a)

\* These are nonlinear or have many instances, and few proofs need them.
ASSUME RemainderArithmetic ==
  /\ \A a, b \in Int : On(<<a % b>>, 0 < b => a = b * (a \div b) + (a % b))
  /\ \A a, c, b \in Int :
       On(<<a % b, c % b>>,
          0 < b => /\ a < c /\ c < a + b => a % b # c % b
                   /\ c = a + b => a % b = c % b
                   /\ c = a + 1 => c % b = IF (a % b) + 1 = b THEN 0 ELSE (a % b) + 1)

ASSUME Power ==
  \A b, n \in Int :
    On(<<b ^ n>>, /\ n = 0 /\ b # 0 => b ^ n = 1
                  /\ n = 1 => b ^ n = b
                  /\ 1 =< b /\ 0 =< n => 1 =< b ^ n)

ASSUME NextPower ==
  \A b, n \in Int : 0 =< n /\ (b # 0 \/ n # 0) => b ^ (n + 1) = b * b ^ n

-----------------------------------------------------------------------------
(* Laws of one set.                                                        *)

ASSUME OneMore ==
  \A S \in SUBSET Element, x \in Element :
    IsFiniteSet(S) => /\ IsFiniteSet(S \cup {x})
                      /\ Cardinality(S \cup {x}) = Cardinality(S) + IF x \in S THEN 0 ELSE 1

ASSUME OneLess ==
  \A S \in SUBSET Element, x \in Element :
    IsFiniteSet(S) => /\ IsFiniteSet(S \ {x})
                      /\ Cardinality(S \ {x}) = Cardinality(S) - IF x \in S THEN 1 ELSE 0

ASSUME TwoMembers ==
  \A S \in SUBSET Element :
    /\ \A x, y \in S : IsFiniteSet(S) => x = y \/ 2 =< Cardinality(S)
    /\ IsFiniteSet(S) /\ 2 =< Cardinality(S) => \E x, y \in S : x # y

ASSUME Powerset ==
  \A S \in SUBSET Element :
    /\ IsFiniteSet(SUBSET S) <=> IsFiniteSet(S)
    /\ IsFiniteSet(S) => Cardinality(SUBSET S) = 2 ^ Cardinality(S)

ASSUME Product ==
  \A S \in SUBSET Element, T \in SUBSET Other :
    IsFiniteSet(S) /\ IsFiniteSet(T) =>
      IsFiniteSet(S \X T) /\ Cardinality(S \X T) = Cardinality(S) * Cardinality(T)

ASSUME Functions ==
  \A S \in SUBSET Element, T \in SUBSET Other :
    IsFiniteSet(S) /\ IsFiniteSet(T) =>
      /\ IsFiniteSet([S -> T])
      /\ Cardinality([S -> T]) = IF Cardinality(S) = 0 THEN 1 ELSE Cardinality(T) ^ Cardinality(S)

-----------------------------------------------------------------------------
(* Laws of all sets, for those that depend on bound variables.  They make  *)
(* no new sets, and so cause no matching loop.                             *)

ASSUME Emptiness ==
  /\ \A S \in SUBSET Element :
       On(<<Cardinality(S)>>,
          IsFiniteSet(S) => 0 =< Cardinality(S) /\ (1 =< Cardinality(S) => \E x \in S : TRUE))
  /\ \A S \in SUBSET Element, x \in Element :
       On(<<Cardinality(S), x \in S>>, IsFiniteSet(S) /\ x \in S => 1 =< Cardinality(S))

ASSUME Plurality ==
  \A S \in SUBSET Element, x, y \in Element :
    On(<<Cardinality(S), x \in S, y \in S>>,
       IsFiniteSet(S) /\ x \in S /\ y \in S => x = y \/ 2 =< Cardinality(S))

ASSUME Subsets ==
  \A W \in SUBSET Element :
    /\ \A S \in SUBSET Element :
         On(<<IsFiniteSet(S)>>, IsFiniteSet(W) /\ (\A x \in S : x \in W) => IsFiniteSet(S))
    /\ \A S \in SUBSET Element :
         On(<<Cardinality(S)>>,
            IsFiniteSet(W) /\ (\A x \in S : x \in W) =>
              IsFiniteSet(S) /\ 0 =< Cardinality(S) /\ Cardinality(S) =< Cardinality(W))

ASSUME Supersets ==
  \A W \in SUBSET Element : \A S \in SUBSET Element :
    On(<<Cardinality(S)>>,
       IsFiniteSet(S) /\ (\A x \in W : x \in S) =>
         /\ Cardinality(W) =< Cardinality(S)
         /\ Cardinality(W) < Cardinality(S) \/ \A x \in S : x \in W)

ASSUME Pigeonhole ==
  \A W \in SUBSET Element :
    /\ \A S \in SUBSET Element :
         On(<<Cardinality(S)>>,
            IsFiniteSet(W) /\ (\A x \in S : x \in W) /\ Cardinality(S) < Cardinality(W)
              => \E x \in W : x \notin S)
    /\ \A S, T \in SUBSET Element :
         On(<<Cardinality(S), Cardinality(T)>>,
            /\ IsFiniteSet(W) /\ Cardinality(W) < Cardinality(S) + Cardinality(T)
            /\ (\A x \in S : x \in W) /\ (\A x \in T : x \in W)
            => \E x \in S : x \in T)
=============================================================================
