//! Tests that the kernel confirms the proofs that rest on a lemma or a witness which the source does not state, and that
//! their certificates confirm no false twin.

use tests::kernel::example;

use super::certificates::{certify, replay};

/// Asserts that a module is confirmed, and that `Claim` is not once the first text of a pair is replaced by the second.
fn assert_confirmed(text: &str, twins: &[[&str; 2]]) {
    let module = |text: &str| {
        example(&format!(
            "---- MODULE Example ----\nEXTENDS Integers, Sequences, FiniteSets, Functions\n{text}\n===="
        ))
    };
    let (problem, certificate) = certify(module(text));
    assert_eq!(replay(&problem, &certificate), Ok(Vec::new()));
    for [old, new] in twins {
        assert!(text.contains(old), "`{old}` is missing");
        let unconfirmed = replay(&module(&text.replace(old, new)).problem, &certificate);
        assert!(unconfirmed.expect("a report").contains(&"Claim".to_owned()), "with `{new}`");
    }
}

#[test]
fn a_set_as_a_witness() {
    assert_confirmed(
        r"LEMMA Claim == \A A, B \in SUBSET Nat : \E T \in SUBSET Nat : \A x \in Int : x \in T <=> x \in A /\ x \notin B",
        &[[r"x \in A /\", r"x \in A \/"]],
    );
}

#[test]
fn a_function_as_a_witness() {
    assert_confirmed(
        r"LEMMA Claim == \E g \in [Int -> Int] : \A x \in Int : g[x] = 3 * x",
        &[["[Int -> Int]", "[Int -> Nat]"], ["[Int -> Int]", "[Nat -> Int]"], ["g[x] =", "g[0] ="]],
    );
}

#[test]
fn a_number_beyond_a_finite_set_as_a_witness() {
    assert_confirmed(
        r"Fresh(S, b) == CHOOSE n \in Nat : n > b /\ \A m \in S : m.id # n
LEMMA Claim == \A S \in SUBSET [id : Nat], b \in Nat : IsFiniteSet(S) => Fresh(S, b) > b",
        &[["IsFiniteSet(S)", "S # {}"], [r"n > b /\", r"n > b /\ n < 9 /\"]],
    );
}

#[test]
fn a_set_that_lacks_one_member() {
    assert_confirmed(
        r"CONSTANTS S, D
ASSUME IsFiniteSet(S) /\ D \subseteq S /\ Cardinality(D) = Cardinality(S) - 1
THEOREM Claim == Cardinality({r \in S : {r} \cup D = S}) = 1",
        &[["- 1", "- 2"]],
    );
}

#[test]
fn a_counted_filter_of_pairs() {
    assert_confirmed(
        r"CONSTANTS Rack, Slots
ASSUME IsFiniteSet(Rack) /\ Slots \in Nat
Used(f) == {s \in Rack \X (1..Slots) : s[2] <= f[s[1]]}
LEMMA Claim == \A f \in [Rack -> 0..Slots], r \in Rack :
  f[r] < Slots => Cardinality(Used([f EXCEPT ![r] = @ + 1])) = Cardinality(Used(f)) + 1",
        &[["f[r] < Slots", "f[r] <= Slots"], ["@ + 1", "@ + 2"]],
    );
}

#[test]
fn sums_over_disjoint_parts() {
    assert_confirmed(
        r"CONSTANTS Node, stake
ASSUME IsFiniteSet(Node) /\ stake \in [Node -> Nat]
RECURSIVE Stake(_)
Stake(S) == IF S = {} THEN 0 ELSE LET s == CHOOSE s \in S : TRUE IN stake[s] + Stake(S \ {s})
LEMMA Claim == \A S, T \in SUBSET Node : S \cap T = {} => Stake(S) + Stake(T) =< Stake(Node)",
        &[[r"S \cap T = {}", "S # T"], ["[Node -> Nat]", "[Node -> Int]"]],
    );
}

#[test]
fn a_selection_of_a_queue() {
    assert_confirmed(
        r"CONSTANT Kind
VARIABLES queue, count
Init == queue = <<>> /\ count = [k \in Kind |-> 0]
Next == \/ \E k \in Kind : queue' = Append(queue, k) /\ count' = [count EXCEPT ![k] = @ + 1]
        \/ queue # <<>> /\ queue' = Tail(queue) /\ count' = [count EXCEPT ![Head(queue)] = @ - 1]
Inv == /\ queue \in Seq(Kind) /\ count \in [Kind -> Int]
       /\ \A k \in Kind : count[k] = Len(SelectSeq(queue, LAMBDA x : x = k))
THEOREM Claim == Init /\ [][Next]_<<queue, count>> => []Inv",
        &[["![Head(queue)]", "![queue[Len(queue)]]"]],
    );
}

#[test]
fn a_recursion_that_passes_below_zero() {
    assert_confirmed(
        r"RECURSIVE F(_), G(_)
F(n) == IF n <= 0 THEN 0 ELSE G(n - 1) + F(n - 2)
G(n) == IF n <= 0 THEN 0 ELSE F(n - 1) + G(n - 2)
THEOREM Claim == F(2) = 0",
        &[["F(2) = 0", "F(2) = 1"], ["G(n - 2)", "G(n + 2)"]],
    );
}

#[test]
fn the_postcondition_of_a_local_recursion() {
    assert_confirmed(
        r"Top(S) == LET H[T \in SUBSET S] == IF T = {} THEN 0
                                   ELSE LET x == CHOOSE x \in T : TRUE
                                        IN IF x > H[T \ {x}] THEN x ELSE H[T \ {x}]
          IN H[S]
THEOREM Claim == \A S \in SUBSET Nat : IsFiniteSet(S) => \A x \in S : x <= Top(S)",
        &[["IF x >", "IF x <"], ["IsFiniteSet(S)", "S # {}"]],
    );
}

#[test]
fn a_recursion_along_pointers() {
    assert_confirmed(
        r"CONSTANT N
ASSUME N \in Nat
VARIABLE up
RECURSIVE Above(_)
Above(n) == IF up[n] = 0 THEN {} ELSE {up[n]} \cup Above(up[n])
Init == up = [n \in 1..N |-> 0]
Next == \E n \in 1..N : \E p \in 0..(n - 1) : up' = [up EXCEPT ![n] = p]
THEOREM Typed == Init /\ [][Next]_up => [](up \in [1..N -> 0..N] /\ \A n \in 1..N : up[n] < n)
THEOREM Claim == Init /\ [][Next]_up => [](\A n \in 1..N : n \notin Above(n))",
        &[["0..(n - 1)", "0..n"]],
    );
}

#[test]
fn an_induction_along_a_fold() {
    assert_confirmed(
        r"LEMMA Claim ==
  ASSUME NEW op(_, _), NEW S, IsFiniteSet(S), NEW T, NEW z \in T, NEW f \in [S -> T], NEW part \in SUBSET S,
         \A x, y \in T : op(x, y) \in T
  PROVE FoldFunctionOnSet(op, z, f, part) \in T",
        &[[r"\A x, y \in T : op(x, y)", r"\A x \in T : op(x, x)"]],
    );
}

#[test]
fn a_recursive_predicate_that_stays_true() {
    assert_confirmed(
        r"VARIABLES links, seen
Reached(n) == LET R[i \in Nat] == i = 0 \/ \E j \in -1..(i - 1) : <<j, i>> \in links /\ (j # -1 => R[j]) IN R[n]
Init == links = {} /\ seen = {}
Next == \E m, n \in Nat : \/ links' = links \cup {<<m, n>>} /\ seen' = seen
                          \/ Reached(n) /\ seen' = seen \cup {n} /\ links' = links
Inv == links \subseteq Nat \X Nat /\ seen \subseteq Nat /\ \A n \in seen : Reached(n)
THEOREM Claim == Init /\ [][Next]_<<links, seen>> => []Inv",
        &[[r"links \cup {<<m, n>>}", "{<<m, n>>}"]],
    );
}

#[test]
fn a_refinement_that_needs_agreement() {
    assert_confirmed(
        r"CONSTANTS Node, Val, Quorum
ASSUME Quorum \subseteq SUBSET Node /\ \A P, Q \in Quorum : P \cap Q # {}
VARIABLE cast
won == {v \in Val : \E Q \in Quorum : \A n \in Q : v \in cast[n]}
Init == cast = [n \in Node |-> {}]
Next == \E n \in Node, v \in Val : cast[n] = {} /\ cast' = [cast EXCEPT ![n] = {v}]
Spec == Init /\ [][Next]_cast
THEOREM Once == Spec => [](cast \in [Node -> SUBSET Val] /\ \A n \in Node : \A v, w \in cast[n] : v = w)
THEOREM Claim == Spec => won = {} /\ [][won = {} /\ \E v \in Val : won' = {v}]_won",
        &[[r"cast[n] = {} /\ ", ""]],
    );
}

#[test]
fn an_induction_that_needs_the_sort_of_a_result() {
    assert_confirmed(
        r"fact[n \in Nat] == IF n = 0 THEN 1 ELSE n * fact[n - 1]
LEMMA Claim == \A n \in Nat : fact[n] >= 1",
        &[[">= 1", ">= 2"], ["n * fact", "(n - 1) * fact"]],
    );
}

#[test]
fn an_induction_from_an_assumption_about_successors() {
    assert_confirmed(
        r"CONSTANT f
ASSUME f \in [Nat -> Int] /\ f[0] = 0 /\ \A n \in Nat : f[n + 1] = f[n] + 2
LEMMA Claim == \A n \in Nat : f[n] = 2 * n",
        &[["f[0] = 0", "f[0] = 1"]],
    );
}

#[test]
fn the_equation_of_a_sum_outside_its_range() {
    assert_confirmed(
        r"RECURSIVE Count(_, _)
Count(i, n) == IF i > n THEN 0 ELSE 1 + Count(i + 1, n)
LEMMA Claim == \A i, n \in Int : i > n => Count(i, n) = 0",
        &[["i > n =>", "i >= n =>"]],
    );
}
