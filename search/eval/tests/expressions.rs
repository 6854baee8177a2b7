//! Table-driven tests of the evaluator in a small state.
//!
//! Each case is an expression with its value as TLA+ text, or with the reason why it is stuck (cannot be
//! evaluated).

use std::collections::BTreeMap;

use eval::evaluate::{Bounds, Evaluator, Moment, Stuck, StuckReason};
use eval::instance::Choices;
use eval::show::Names;
use eval::value::Value;

use crate::support::{EvalFixture, build_fixture};

/// The value of an expression, or the reason why it is stuck.
fn shown(fixture: &EvalFixture, bounds: Bounds, position: usize) -> String {
    let evaluator = Evaluator::new(&fixture.module, &fixture.instance, bounds);
    let moment = Moment { now: Some(&fixture.states[0]), next: Some(&fixture.states[1]) };
    match evaluator.value(&fixture.body(position), moment) {
        Ok(value) => Names::new(&fixture.module, &fixture.instance).value(&value),
        Err(Stuck { reason: why, .. }) => match why {
            StuckReason::Infinite => "infinite",
            StuckReason::Unspecified => "unspecified",
            StuckReason::TooLarge => "too large",
            StuckReason::NoState => "no state",
            StuckReason::Temporal => "temporal",
        }
        .to_owned(),
    }
}

fn check_with(bounds: Bounds, choices: Choices, table: &[(&str, &str)]) {
    let expressions: Vec<&str> = table.iter().map(|(expression, _)| *expression).collect();
    let fixture = build_fixture(&expressions, choices);
    let mut wrong = Vec::new();
    for (position, (expression, expected)) in table.iter().enumerate() {
        let found = shown(&fixture, bounds, position);
        if found != *expected {
            wrong.push(format!("{expression}\n  is {found}\n  not {expected}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

fn check(table: &[(&str, &str)]) {
    check_with(Bounds::Strict, Choices::default(), table);
}

#[test]
fn the_body_narrows_an_infinite_domain() {
    check(&[
        (r"\E l \in Seq(Nat) : {<<>>, <<9, 9, 9, 9>>} = {<<>>} \cup {l}", "TRUE"),
        (r"\E l \in Seq(Nat) : {<<1>>, <<2, 3>>} = {<<>>} \cup {l}", "FALSE"),
        (r"\E l \in Seq(Nat) : l = <<-1>>", "FALSE"),
        (r"\A l \in Seq(Nat) : (\E k \in {<<1>>, <<2, 3>>} : k = l) => Len(l) < 3", "TRUE"),
        (r"\A l \in Seq(Nat) : l = <<1>> \/ l \in {<<9, 9, 9, 9>>} => Len(l) < 3", "FALSE"),
        (r"\A l \in Seq(Nat) : l = <<1>> \/ Len(l) = 9 => Len(l) < 3", "infinite"),
        (r"\A l \in Seq(Nat) : l # <<1>> => Len(l) < 9", "infinite"),
        (r"\E l \in Seq(Nat) : l = SubSeq(l, 1, Len(l)) /\ Len(l) = 9", "infinite"),
        (r"\E l, k \in Seq({1}) : l = k /\ Len(k) = 9", "infinite"),
    ]);
}

#[test]
fn logic() {
    check(&[
        ("TRUE", "TRUE"),
        ("~TRUE", "FALSE"),
        ("x = 1 /\\ n = 7", "TRUE"),
        ("x = 1 /\\ n = 8", "FALSE"),
        ("x = 2 \\/ n = 7", "TRUE"),
        ("x = 2 => 1 = 2", "TRUE"),
        ("x = 1 => 1 = 2", "FALSE"),
        ("(x = 1) <=> (n = 7)", "TRUE"),
        ("(x = 1) = (n = 8)", "FALSE"),
        ("IF x = 1 THEN 5 ELSE 6", "5"),
        ("IF x = 1 THEN n = 7 ELSE TRUE", "TRUE"),
        ("CASE x = 0 -> 10 [] x = 1 -> 11 [] OTHER -> 12", "11"),
        ("CASE x = 0 -> 10 [] x = 3 -> 11", "unspecified"),
        ("LET y == x + 1 IN y * y", "4"),
    ]);
}

#[test]
fn stuck_operands_propagate_only_if_needed() {
    check(&[
        ("FALSE /\\ seq[9] = 1", "FALSE"),
        ("seq[9] = 1 /\\ FALSE", "FALSE"),
        ("seq[9] = 1 /\\ TRUE", "unspecified"),
        ("TRUE \\/ seq[9] = 1", "TRUE"),
        ("seq[9] = 1 \\/ TRUE", "TRUE"),
        ("seq[9] = 1 \\/ FALSE", "unspecified"),
        ("FALSE => seq[9] = 1", "TRUE"),
        ("seq[9] = 1 => TRUE", "TRUE"),
        ("seq[9] = 1 => FALSE", "unspecified"),
        ("~(seq[9] = 1)", "unspecified"),
        ("(seq[9] = 1) <=> TRUE", "unspecified"),
        ("IF seq[9] = 1 THEN x = 1 ELSE n = 7", "TRUE"),
        ("IF seq[9] = 1 THEN x = 1 ELSE n = 8", "unspecified"),
        ("\\A i \\in 3..5 : seq[i] = 4", "FALSE"),
        ("\\A i \\in 3..5 : seq[i] = 3", "unspecified"),
        ("\\E i \\in 3..5 : seq[i] = 3", "TRUE"),
        ("\\E i \\in 3..5 : seq[i] = 4", "unspecified"),
        ("\\A i \\in 1..seq[9], j \\in {} : i = j", "TRUE"),
        ("seq[9] \\in {}", "FALSE"),
        ("seq[9] \\in 2..1", "FALSE"),
        ("seq[9] \\in {1}", "unspecified"),
        ("1 \\in {seq[9], 1}", "TRUE"),
        ("2 \\in {seq[9], 1}", "unspecified"),
        ("1 \\in {seq[9]} \\cup {1}", "TRUE"),
        ("1 \\in {seq[9]} \\cap {2}", "FALSE"),
        ("1 \\in {2} \\ {seq[9]}", "FALSE"),
        ("{} \\subseteq {seq[9]}", "TRUE"),
        ("3 \\in {i \\in 1..9 : seq[i] = 3}", "TRUE"),
        ("2 \\in {i \\in 1..9 : seq[i] = 3}", "FALSE"),
        ("8 \\in {i \\in 1..9 : seq[i] = 3}", "unspecified"),
        ("\\E i \\in {j \\in 1..9 : seq[j] = 3} : i = 3", "TRUE"),
        ("\\E i \\in {j \\in 1..9 : seq[j] = 3} : i = 9", "unspecified"),
        ("\\A i \\in {j \\in 1..9 : seq[j] = 3} : i < 10", "TRUE"),
        ("Second(seq[9], 4)", "4"),
        ("Second(4, seq[9])", "unspecified"),
        ("[f EXCEPT ![A1] = seq[9]][A1] = 1", "unspecified"),
        ("[a |-> 1, b |-> {seq[9]}].a", "1"),
        ("<<1, seq[9]>>[1]", "1"),
        ("[i \\in 1..9 |-> seq[i]][2]", "1"),
    ]);
}

#[test]
fn sets() {
    check(&[
        ("{3, 1, 2, 1}", "{1, 2, 3}"),
        ("{1, 2} \\cup {2, 3}", "{1, 2, 3}"),
        ("{1, 2} \\cap {2, 3}", "{2}"),
        ("{1, 2} \\ {2, 3}", "{1}"),
        ("1..3", "{1, 2, 3}"),
        ("3..1", "{}"),
        ("SUBSET {1, 2}", "{{}, {1}, {1, 2}, {2}}"),
        ("UNION {{1, 2}, {3}, {}}", "{1, 2, 3}"),
        ("UNION SUBSET {1, 2}", "{1, 2}"),
        ("{i \\in 1..5 : i % 2 = 1}", "{1, 3, 5}"),
        ("{i * i : i \\in {-1, 1, 2}}", "{1, 4}"),
        ("{i + j : i \\in 0..1, j \\in {0, 10}}", "{0, 1, 10, 11}"),
        ("{<<i, j>> \\in {1, 2} \\X {1, 2} : i < j}", "{<<1, 2>>}"),
        ("{1, 2} \\X {TRUE}", "{<<1, TRUE>>, <<2, TRUE>>}"),
        ("[{1, 2} -> {0}]", "{<<0, 0>>}"),
        ("[A -> {0}]", "{(a1 :> 0 @@ a2 :> 0 @@ a3 :> 0)}"),
        ("[{} -> Nat]", "{<<>>}"),
        ("[A -> {}]", "{}"),
        ("[a : {1}, b : {{}, {2}}]", "{[a |-> 1, b |-> {}], [a |-> 1, b |-> {2}]}"),
        ("A", "{a1, a2, a3}"),
        ("V", "{v1, v2}"),
        ("None", "None"),
        ("{None}", "{None}"),
        ("BOOLEAN", "{FALSE, TRUE}"),
        ("Nat", "Nat"),
        ("{1, 2} \\subseteq {1, 2, 3}", "TRUE"),
        ("{1, 4} \\subseteq {1, 2, 3}", "FALSE"),
        ("2 \\in {1, 2}", "TRUE"),
        ("2 \\notin {1, 2}", "FALSE"),
        ("{1} \\in SUBSET {1, 2}", "TRUE"),
        ("{1, 2} = {2, 1, 1}", "TRUE"),
        ("SUBSET {1} = {{}, {1}}", "TRUE"),
        ("{{}} = {}", "FALSE"),
        ("Cardinality({1, 1, 2})", "2"),
        ("Cardinality(SUBSET (1..20))", "1048576"),
        ("Cardinality([1..3 -> 1..4])", "64"),
        ("Cardinality(1..1000000000)", "1000000000"),
        ("Cardinality(Nat)", "unspecified"),
        ("IsFiniteSet(SUBSET A)", "TRUE"),
        ("SUBSET (1..20) = {}", "too large"),
    ]);
}

#[test]
fn lazy_sets() {
    check(&[
        ("{1, 2} \\in SUBSET Nat", "TRUE"),
        ("{1, -2} \\in SUBSET Nat", "FALSE"),
        ("f \\in [A -> Nat]", "FALSE"),
        ("f \\in [A -> Nat \\cup {-1}]", "TRUE"),
        ("f \\in [{A1} -> Int]", "FALSE"),
        ("msgs \\subseteq [type : {\"1a\"}, bal : Nat]", "FALSE"),
        ("Typing", "TRUE"),
        ("Typing'", "TRUE"),
        ("[a |-> 1, b |-> {-1}] \\in [a : Nat, b : SUBSET Nat]", "FALSE"),
        ("<<1, 2>> \\in Nat \\X Int", "TRUE"),
        ("-1 \\in Nat \\cup {-1}", "TRUE"),
        ("-2 \\in Nat \\cup {-1}", "FALSE"),
        ("0 \\in Nat \\ {0}", "FALSE"),
        ("5 \\in Nat \\ {0}", "TRUE"),
        ("-5 \\in Int \\cap Nat", "FALSE"),
        ("4 \\in {i \\in Nat : i % 2 = 0}", "TRUE"),
        ("5 \\in {i \\in Nat : i % 2 = 0}", "FALSE"),
        ("4 \\in {2 * i : i \\in Nat}", "TRUE"),
        ("5 \\in {2 * i : i \\in Nat}", "infinite"),
        ("seq \\in Seq(Nat)", "TRUE"),
        ("seq \\in Seq(1..3)", "FALSE"),
        ("f \\in UNION {[S -> Int] : S \\in SUBSET A}", "infinite"),
        ("Nat \\subseteq Int", "TRUE"),
        ("Int \\subseteq Nat", "FALSE"),
        ("Nat = Int", "FALSE"),
        ("Nat = {1}", "FALSE"),
        ("SUBSET Nat = {}", "FALSE"),
        ("SUBSET Nat \\subseteq SUBSET Int", "TRUE"),
        ("[A -> Nat] \\subseteq [A -> Int]", "TRUE"),
        ("IsFiniteSet(Nat)", "FALSE"),
        ("IsFiniteSet(SUBSET Nat)", "FALSE"),
        ("IsFiniteSet([A -> Nat])", "FALSE"),
        ("IsFiniteSet([{} -> Nat])", "TRUE"),
        ("IsFiniteSet(Nat \\ {3})", "FALSE"),
        ("Nat \\cup {-1}", "infinite"),
        ("{1, 2, -1} \\cap Nat", "{1, 2}"),
        ("{1, 2, -1} \\ Nat", "{-1}"),
        ("UNION {Nat, {-1}} = {}", "FALSE"),
        ("-1 \\in UNION {Nat, {-1}}", "TRUE"),
        ("[k \\in Nat |-> k + 1][41]", "42"),
        ("[k \\in Nat |-> k + 1][-1]", "unspecified"),
        ("DOMAIN [k \\in Nat |-> k + 1]", "Nat"),
        ("5 \\in 0..1000000000", "TRUE"),
        ("\\E S \\in SUBSET Nat : ~IsFiniteSet(S)", "TRUE"),
        ("\\A S \\in SUBSET Nat : S # {}", "FALSE"),
        ("\\A S \\in SUBSET Nat : S \\subseteq Nat", "infinite"),
        ("\\E g \\in [A -> Nat] : g[A1] = 2", "TRUE"),
        ("\\E q \\in Seq({1, 2}) : Len(q) = 2", "TRUE"),
        ("\\A q \\in Seq({}) : q = <<>>", "TRUE"),
    ]);
}

#[test]
fn functions_records_sequences() {
    check(&[
        ("f", "(a1 :> -1 @@ a2 :> 2 @@ a3 :> 2)"),
        ("f[A1]", "-1"),
        ("f'[A1]", "3"),
        ("[f EXCEPT ![A1] = @ - 1]", "(a1 :> -2 @@ a2 :> 2 @@ a3 :> 2)"),
        ("[seq EXCEPT ![9] = 1] = seq", "TRUE"),
        ("\\A k \\in 1..2 : [rec EXCEPT !.a = k, !.a = @ + @, !.a = @ * @].a = 4 * k * k", "TRUE"),
        ("DOMAIN f = A", "TRUE"),
        ("DOMAIN seq", "{1, 2, 3}"),
        ("[a \\in A |-> 0] = [a \\in {A1} |-> 0]", "FALSE"),
        ("rec", "[a |-> 1, b |-> {2, 3}]"),
        ("rec.b", "{2, 3}"),
        ("rec'.a", "9"),
        ("[rec EXCEPT !.a = @ + 1]", "[a |-> 2, b |-> {2, 3}]"),
        ("rec = [a |-> 1, b |-> 2..3]", "TRUE"),
        ("DOMAIN rec", "{\"a\", \"b\"}"),
        ("msgs", "{[type |-> \"1a\", bal |-> 0], [type |-> \"2b\", bal |-> 2, acc |-> a1, val |-> v1]}"),
        ("{m.type : m \\in msgs}", "{\"1a\", \"2b\"}"),
        ("\\E m \\in msgs : m.acc = A1 /\\ m.type = \"2b\"", "TRUE"),
        ("\\A m \\in msgs : m.acc = A1", "unspecified"),
        ("\\A m \\in msgs : m.type = \"2b\" => m.acc = A1", "TRUE"),
        ("[type |-> \"1a\", bal |-> 0] \\in msgs", "TRUE"),
        ("<<1, TRUE>>[2]", "TRUE"),
        ("<<1, 2, 3>>", "<<1, 2, 3>>"),
        ("Len(seq)", "3"),
        ("Len([i \\in 2..3 |-> 0])", "unspecified"),
        ("Len(seq')", "0"),
        ("seq[2]", "1"),
        ("seq[0] = 1", "unspecified"),
        ("Append(seq, 9)", "<<5, 1, 3, 9>>"),
        ("Tail(seq)", "<<1, 3>>"),
        ("Head(seq)", "5"),
        ("Head(seq') = 1", "unspecified"),
        ("seq \\o seq", "<<5, 1, 3, 5, 1, 3>>"),
        ("SubSeq(seq, 2, 3)", "<<1, 3>>"),
        ("SelectSeq(seq, LAMBDA i : i > 2)", "<<5, 3>>"),
        ("(1 :> 2) @@ (3 :> 4)", "(1 :> 2 @@ 3 :> 4)"),
        ("SortSeq(seq, LAMBDA i, j : i < j)", "<<1, 3, 5>>"),
        ("SetToBag({1}) (+) SetToBag({1, 2})", "<<2, 1>>"),
        ("BagCardinality(SetToBag({4, 5}) (+) SetToBag({4}))", "3"),
    ]);
}

#[test]
fn arithmetic() {
    check(&[
        ("7 \\div 2", "3"),
        ("(-7) \\div 2", "-4"),
        ("(-7) % 2", "1"),
        ("7 % 0", "unspecified"),
        ("7 \\div -1", "unspecified"),
        ("2 ^ 10", "1024"),
        ("2 ^ 62", "4611686018427387904"),
        ("2 ^ 63", "too large"),
        ("2 ^ -1", "unspecified"),
        ("(-1) ^ 1000000000000", "1"),
        ("0 ^ 0", "unspecified"),
        ("9223372036854775807 + 1", "too large"),
        ("9223372036854775808", "too large"),
        ("-n", "-7"),
        ("3 - 5", "-2"),
        ("3 > 5 \\/ 3 >= 3", "TRUE"),
        ("Twice(n)", "14"),
        ("Twice(3)", "0"),
    ]);
}

#[test]
fn steps() {
    check(&[
        ("x' = x + 1", "TRUE"),
        ("UNCHANGED x", "FALSE"),
        ("UNCHANGED <<x, f>>", "FALSE"),
        ("UNCHANGED <<n, V>>", "TRUE"),
        ("[x' = 5]_f", "FALSE"),
        ("[x' = 2]_f", "TRUE"),
        ("[FALSE]_n", "TRUE"),
        ("Voted(A1, V1, x')", "TRUE"),
        ("Voted(A1, V1, x)", "FALSE"),
        ("Voted(A1, V1, x + 1)'", "FALSE"),
        ("[](x = 1)", "temporal"),
        ("FALSE /\\ [](x = 1)", "FALSE"),
    ]);
}

#[test]
fn recursion() {
    check(&[
        ("Sum(1..10)", "55"),
        ("fact[5]", "120"),
        ("fact[20]", "2432902008176640000"),
        ("fact[21]", "too large"),
        ("fact[-1]", "unspecified"),
        ("Loop(-1)", "0"),
        ("Loop(0)", "too large"),
        ("FALSE /\\ Loop(0) = 0", "FALSE"),
        ("LET fib[k \\in Nat] == IF k < 2 THEN k ELSE fib[k - 1] + fib[k - 2] IN fib[60]", "1548008755920"),
    ]);
}

#[test]
fn choices() {
    check(&[
        ("CHOOSE i \\in 3..5 : i > 3", "4"),
        ("CHOOSE i \\in 3..5 : i > 5", "unspecified"),
        ("(CHOOSE i \\in 3..5 : i > 3) = (CHOOSE i \\in {4, 5} : TRUE)", "TRUE"),
        ("(CHOOSE v : v \\notin V) = None", "TRUE"),
        ("Maximum({1, 5, 3})", "5"),
        ("Maximum({})", "unspecified"),
    ]);
    let table = Choices {
        table: BTreeMap::from([
            (vec![Value::Int(4), Value::Int(5)], Value::Int(5)),
            (vec![Value::Int(1), Value::Int(2)], Value::Int(7)),
        ]),
        ..Choices::default()
    };
    let cases = [
        ("CHOOSE i \\in 3..5 : i > 3", "5"),
        ("CHOOSE i \\in {4, 5} : TRUE", "5"),
        ("CHOOSE i \\in {4, 5, 6} : TRUE", "4"),
        ("CHOOSE i \\in 1..2 : TRUE", "1"),
    ];
    check_with(Bounds::Strict, table, &cases);
    for seed in 1..20 {
        let choices = Choices { seed, ..Choices::default() };
        let cases = [
            ("(CHOOSE i \\in 1..9 : i > 3) \\in 4..9", "TRUE"),
            ("(CHOOSE i \\in 1..9 : i > 3) = (CHOOSE i \\in 4..20 : i < 10)", "TRUE"),
            ("Maximum({1, 5, 3})", "5"),
        ];
        check_with(Bounds::Strict, choices, &cases);
    }
}

#[test]
fn quantified_integers() {
    check(&[
        // Decided by a witness.
        ("\\E k \\in Nat : k > x", "TRUE"),
        ("\\A k \\in Nat : k = x", "FALSE"),
        ("\\E k \\in Nat : k > 100 /\\ k = k", "TRUE"),
        ("\\E k \\in Int : k < -100", "TRUE"),
        ("\\E k \\in Nat : k = 1000 /\\ k # x", "TRUE"),
        // Exact, although only finitely many values are tried.
        ("\\A k \\in Nat : k >= 0", "TRUE"),
        ("\\A k \\in Int : k >= 0", "FALSE"),
        ("\\A k \\in Nat : k > 100 => k > 99", "TRUE"),
        ("\\A k \\in Nat : k > 100 => k > 101", "FALSE"),
        ("\\E k \\in Nat : k < 0", "FALSE"),
        ("\\A k, l \\in Int : k < l => k + 1 =< l", "TRUE"),
        ("\\A k, l \\in Int : k < l => k + 1 < l", "FALSE"),
        ("\\A k \\in Int : \\E l \\in Int : l < k", "TRUE"),
        ("\\A k \\in Nat : \\E l \\in Nat : l < k", "FALSE"),
        ("\\E k \\in Nat : \\A l \\in Nat : k =< l", "TRUE"),
        ("\\E k \\in Nat : \\A l \\in Nat : l =< k", "FALSE"),
        ("\\A k, l \\in Int : k < l => \\E m \\in Int : k < m /\\ m < l", "FALSE"),
        ("\\A k, l \\in Int : k + 1 < l => \\E m \\in Int : k < m /\\ m < l", "TRUE"),
        // Nested quantifiers need room for three numbers between `k` and `l`.
        (
            "\\A k, l \\in Int : k + 3 < l => \\E m \\in Int : k < m /\\ (\\E o \\in Int : m < o /\\ (\\E p \\in Int : o < p /\\ p < l))",
            "TRUE",
        ),
        (
            "\\A k, l \\in Int : k + 2 < l => \\E m \\in Int : k < m /\\ (\\E o \\in Int : m < o /\\ (\\E p \\in Int : o < p /\\ p < l))",
            "FALSE",
        ),
        ("\\E k \\in Nat : k > 50 /\\ \\E l \\in Nat : l > k + 50 /\\ \\E m \\in Nat : m > l + 50", "TRUE"),
        ("\\A k \\in Nat : \\A c \\in 0 .. k - 1 : c < k", "TRUE"),
        ("\\A k \\in Nat : \\E c \\in 0 .. k - 1 : c = k - 1", "FALSE"),
        ("\\A k \\in Nat \\ {0} : \\E c \\in 0 .. k - 1 : c = k - 1", "TRUE"),
        ("\\A k \\in Nat \\cup {-1} : k >= -1", "TRUE"),
        ("\\A k \\in {l \\in Nat : l > 5} : k > 4", "TRUE"),
        ("\\A k \\in {l \\in Nat : l > 5} : k > 6", "FALSE"),
        ("\\A k \\in Ballots, v \\in V : k > 2 => ~Voted(A1, v, k)", "TRUE"),
        ("\\A k \\in Ballots, v \\in V : k > 1 => ~Voted(A1, v, k)", "FALSE"),
        ("\\A v \\in V, k \\in Ballots : ~Voted(A1, v, k)", "FALSE"),
        ("\\A k \\in Nat : k \\in DOMAIN seq => seq[k] > 0", "TRUE"),
        ("\\A k \\in Nat : k \\in DOMAIN seq => seq[k] > 1", "FALSE"),
        ("\\A k \\in Nat : k \\in 1 .. Len(seq) => seq[k] > 0", "TRUE"),
        ("\\A k \\in Nat : [type |-> \"1a\", bal |-> k] \\in msgs => k = 0", "TRUE"),
        ("\\A k \\in Nat : {m \\in msgs : m.bal > k} = {} \\/ k < 2", "TRUE"),
        ("\\A k \\in Nat : {k, 1} = {1} <=> k = 1", "TRUE"),
        ("\\A k \\in Nat : k \\notin {i + 1 : i \\in 7 .. 9} => k # 9", "TRUE"),
        ("\\A k \\in Nat : k > n * n => k > 49", "TRUE"),
        ("\\A k \\in Nat : k > n * n => k > 50", "FALSE"),
        ("\\A k \\in Nat : k > Cardinality(A) => k > 3", "TRUE"),
        ("\\A k \\in Nat : k > Sum({3, 4}) => k >= 8", "TRUE"),
        ("\\E k \\in Nat : k + x > n /\\ k - x < n", "TRUE"),
        ("\\A k \\in Nat : k + n > 7", "FALSE"),
        ("\\A k \\in Nat : k + n > 6", "TRUE"),
        ("\\A k \\in Nat : LET l == k + 1 IN l > k", "TRUE"),
        ("\\A k \\in Nat : IF k > 3 THEN k >= 4 ELSE k =< 3", "TRUE"),
        ("\\A k \\in Nat : (CHOOSE i \\in {k, 3} : TRUE) =< 3", "TRUE"),
        ("\\A k \\in Nat : Maximum({k, 3}) >= 3", "TRUE"),
        ("\\A k \\in Nat : Maximum({k, 3}) = 3", "FALSE"),
        ("\\A k \\in Nat : {k} \\in SUBSET Nat", "TRUE"),
        ("\\A k \\in Int : {k} \\in SUBSET Nat", "FALSE"),
        ("\\A k \\in Int : [f EXCEPT ![A1] = k] \\in [A -> Int]", "TRUE"),
        ("\\A k \\in Int : [f EXCEPT ![A1] = k] \\in [A -> Nat]", "FALSE"),
        // Sets of integers.
        ("{k \\in Nat : k < 3} = 0 .. 2", "TRUE"),
        ("{k \\in Nat : k > 3} = Nat \\ (0 .. 3)", "TRUE"),
        ("{k \\in Nat : k > 3} = Nat \\ (0 .. 2)", "FALSE"),
        ("{k \\in Nat : k < 3}", "{0, 1, 2}"),
        ("IsFiniteSet({k \\in Nat : k < 3})", "TRUE"),
        ("IsFiniteSet({k \\in Int : k < 3})", "FALSE"),
        ("Cardinality({k \\in Nat : k < 3})", "3"),
        ("{k \\in Nat : k < 0} = {}", "TRUE"),
        ("Nat \\cap {k \\in Int : k < 0} = {}", "TRUE"),
        ("Nat \\subseteq {k \\in Int : k > -2}", "TRUE"),
        ("Nat \\subseteq {k \\in Int : k > 2}", "FALSE"),
        ("Nat \\cup {-1} = {k \\in Int : k >= -1}", "TRUE"),
        // Choices.
        ("Maximum(Nat)", "unspecified"),
        ("CHOOSE k \\in Nat : k > 5", "6"),
        ("CHOOSE k \\in Int : k < 5", "0"),
        ("CHOOSE k \\in Int : k < -5", "-6"),
        ("CHOOSE k \\in Nat : k < -5", "unspecified"),
        ("(CHOOSE k \\in Nat : k < 3) = (CHOOSE k \\in 0 .. 2 : TRUE)", "TRUE"),
        ("\\A S \\in SUBSET Nat : S # {} => \\E m \\in S : \\A k \\in S : k =< m", "FALSE"),
        ("\\E S \\in SUBSET Nat : \\A k \\in Nat : k \\in S", "TRUE"),
    ]);
}

#[test]
fn undecided_integer_quantifiers() {
    check(&[
        ("\\A k \\in Nat : k * k # 50", "infinite"),
        ("\\E k \\in Nat : k * k = 50", "infinite"),
        ("\\E k \\in Nat : k * k = 4", "TRUE"),
        ("\\A k \\in Nat : k % 7 < 7", "infinite"),
        ("\\A k \\in Nat : k + k # 51", "infinite"),
        ("\\A k, l \\in Nat : k + l >= k", "infinite"),
        ("\\A k, l \\in Nat : k - l =< k", "infinite"),
        ("\\A k \\in Nat : 5 - k < 6", "infinite"),
        ("\\A k \\in Nat : -k =< 0", "infinite"),
        ("\\A k \\in Nat : Cardinality(0 .. k) # 99", "infinite"),
        ("\\A k \\in Nat : Cardinality({k, 1}) < 3", "infinite"),
        ("\\A k \\in Nat : Sum({k}) >= 0", "infinite"),
        ("\\A k \\in Nat : Len([i \\in 1 .. k |-> 0]) < 99", "infinite"),
        ("\\A k \\in Nat : 0 .. k # 0 .. 99", "FALSE"),
        ("\\A k \\in Nat : Len(<<k>>) = 1", "infinite"),
        ("\\A k \\in Nat : 0 .. k \\in SUBSET Nat", "infinite"),
        ("\\A k \\in Nat : k # Cardinality(SUBSET (1..40)) * 100000", "infinite"),
        ("\\A k \\in Nat : k >= 0 \\/ seq[9] = 1", "TRUE"),
        ("\\A k \\in Nat : k > 0 \\/ seq[9] = 1", "unspecified"),
        ("\\A a : a \\in A", "infinite"),
        ("\\E a : a \\in A", "TRUE"),
        ("\\A a : a \\in V", "FALSE"),
        ("\\A p : p \\/ ~p", "infinite"),
        ("\\A p : p = TRUE \\/ p = FALSE", "infinite"),
        ("\\E p : p # TRUE /\\ p # FALSE", "infinite"),
        ("\\A p \\in BOOLEAN : p \\/ ~p", "TRUE"),
        ("\\E p : p /\\ x = 1", "TRUE"),
        ("\\A p : p = TRUE", "FALSE"),
        ("\\A k : k + 0 = k", "infinite"),
        ("\\A g \\in [A -> Nat] : g[A1] >= 0", "infinite"),
        ("\\A m \\in [type : {\"1a\"}, bal : Nat] : m.bal >= 0", "infinite"),
        ("\\A S \\in SUBSET Nat : \\A k \\in S : k >= 0", "infinite"),
        ("\\A s \\in STRING : s = s", "infinite"),
        ("\\A s \\in STRING : s = \"a\"", "FALSE"),
    ]);
    // The greatest tried candidate is not chosen by rank, but by a hash.
    let choices = Choices { seed: 5, ..Choices::default() };
    let cases = [("\\A k \\in Nat : (CHOOSE i \\in {k, 3} : TRUE) \\in {k, 3}", "infinite")];
    check_with(Bounds::Strict, choices, &cases);
}

#[test]
fn enabled() {
    check(&[
        // Some next state is found, and confirmed.
        ("ENABLED (x' = x + 1)", "TRUE"),
        ("ENABLED (x' = x + 1 /\\ x < 5)", "TRUE"),
        ("ENABLED (x' = 4 /\\ UNCHANGED <<f, msgs, seq, rec>>)", "TRUE"),
        ("ENABLED (x' \\in {3, 4} /\\ x' > 3)", "TRUE"),
        ("ENABLED (x' = 3 \\/ seq' = <<>>)", "TRUE"),
        ("ENABLED (\\E a \\in A : f' = [f EXCEPT ![a] = 9] /\\ f[a] = 2)", "TRUE"),
        ("ENABLED (\\E i \\in Nat : x' = i /\\ i > 1)", "TRUE"),
        ("ENABLED (x' \\in Nat /\\ x' = x + 1000)", "TRUE"),
        ("ENABLED (f' \\in [A -> Nat] /\\ f' = [a \\in A |-> 100])", "TRUE"),
        ("ENABLED (x' > 1)", "TRUE"),
        ("ENABLED (f'[A1] = -1)", "TRUE"),
        ("ENABLED (seq' # <<7>> /\\ x' = 1)", "TRUE"),
        ("ENABLED (x' = seq[9] \\/ x' = 2)", "TRUE"),
        ("ENABLED (x = 1)", "TRUE"),
        ("ENABLED TRUE", "TRUE"),
        ("ENABLED (UNCHANGED x)", "TRUE"),
        // The given next state is irrelevant.
        ("x' = 2 /\\ ENABLED (x' = 7)", "TRUE"),
        ("ENABLED (x' = 7 /\\ x' # 2) /\\ x' = 2", "TRUE"),
        // Every path through the action is false.
        ("ENABLED (x' = 3 /\\ x' = 4)", "FALSE"),
        ("ENABLED (x' = 3 /\\ x = 2)", "FALSE"),
        ("ENABLED (x = 2)", "FALSE"),
        ("ENABLED FALSE", "FALSE"),
        ("ENABLED (x' \\in {3, 4} /\\ x' > 4)", "FALSE"),
        ("ENABLED (x' > 9 /\\ x = 2)", "FALSE"),
        ("ENABLED (x' \\in {} /\\ seq' = <<seq[9]>>)", "FALSE"),
        ("ENABLED (\\E a \\in A : f[a] = 7 /\\ f' = [f EXCEPT ![a] = 9])", "FALSE"),
        ("ENABLED (x' \\in Nat /\\ x' = x - 1000)", "FALSE"),
        ("ENABLED (f' \\in [A -> Nat] /\\ f' = [a \\in A |-> -1])", "FALSE"),
        ("ENABLED (rec' \\in [a : Nat, b : SUBSET Nat] /\\ rec' = [a |-> 1, b |-> {-1}])", "FALSE"),
        ("ENABLED (UNCHANGED x /\\ x' # 1)", "FALSE"),
        ("ENABLED (\\A i \\in 1..2 : x' = i)", "FALSE"),
        ("ENABLED (x' = seq[9] /\\ x = 2)", "FALSE"),
        ("ENABLED (x = 2 /\\ x' = seq[9])", "FALSE"),
        // Undecided.
        ("ENABLED (x' > 9 /\\ x' < 5)", "infinite"),
        ("ENABLED (x' > 900)", "infinite"),
        ("ENABLED (x' \\in Nat /\\ x' < 0)", "infinite"),
        ("ENABLED (\\E i \\in Nat : x' = i /\\ i > 900)", "infinite"),
        ("ENABLED (\\E i \\in Nat : x' = i /\\ i < 0)", "infinite"),
        ("ENABLED (\\A i \\in Nat : x' >= i)", "infinite"),
        ("ENABLED (\\E a : f' = a /\\ a # a)", "infinite"),
        ("ENABLED (x' = seq[9])", "unspecified"),
        ("ENABLED (x' = 3 /\\ seq[9] = 1)", "unspecified"),
        ("ENABLED (x' = seq[9] \\/ (x' = 2 /\\ x = 2))", "unspecified"),
        ("ENABLED (f'[A1] = 99)", "infinite"),
        ("FALSE /\\ ENABLED (x' > 900)", "FALSE"),
    ]);
}

#[test]
fn enabled_of_named_actions() {
    check(&[
        ("LET Step(d) == x' = x + d IN ENABLED Step(1)", "TRUE"),
        ("LET Step(d) == x' = x + d /\\ d > 5 IN ENABLED Step(1)", "FALSE"),
        ("\\E d \\in 1..9 : ENABLED (x' = d /\\ d > 8)", "TRUE"),
        ("{d \\in 1..9 : ENABLED (x' = d /\\ d > 7)}", "{8, 9}"),
        ("\\A d \\in Nat : ENABLED (x' = d)", "infinite"),
        ("\\A d \\in Nat : ENABLED (x' = d /\\ d = 0)", "FALSE"),
        ("LET Op(S) == ENABLED (x' = 3 /\\ x' \\in S) IN Op({1, 3})", "TRUE"),
        ("LET Op(S) == ENABLED (x' = 3 /\\ x' \\in S) IN Op({i \\in Nat : i > 1})", "unspecified"),
        // `x` has its value in the state in which `ENABLED` is evaluated.
        ("LET P == ENABLED (x' = 1 /\\ x = 2) IN P", "FALSE"),
        ("LET P == ENABLED (x' = 1 /\\ x = 2) IN P'", "TRUE"),
        ("LET P == ENABLED (x' = 1 /\\ x = 5) IN P'", "FALSE"),
        // Nested `ENABLED`.
        ("LET P == ENABLED (x' = 1 /\\ x = 5) IN ENABLED (x' = 5 /\\ P')", "TRUE"),
        ("LET P == ENABLED (x' = 1 /\\ x = 5) IN ENABLED (x' = 6 /\\ P')", "FALSE"),
        ("LET P == ENABLED (x' = 1 /\\ x = 5) IN ENABLED (P' /\\ x' \\in 3..6 /\\ seq' = <<x'>>)", "TRUE"),
        ("ENABLED (x' = 3 /\\ ENABLED (x' = 4))", "TRUE"),
        ("ENABLED (x' = 3 /\\ ENABLED (x' = 4 /\\ x = 3))", "FALSE"),
        ("ENABLED (x' = 3 /\\ ~ENABLED (x' = 4 /\\ x = 3))", "TRUE"),
    ]);
}

#[test]
fn enabled_non_stuttering_steps() {
    check(&[
        ("<<x' = 2>>_x", "TRUE"),
        ("<<x' = 2>>_msgs", "TRUE"),
        ("<<x' = 3>>_x", "FALSE"),
        ("<<seq' = <<>>>>_seq /\\ x' = 3", "FALSE"),
        ("<<seq[9] = 1>>_<<x, x>>", "unspecified"),
        ("LET s == 3 IN <<seq[9] = 1>>_s", "FALSE"),
        ("ENABLED <<x' = 2>>_x", "TRUE"),
        ("ENABLED <<x' = x>>_x", "FALSE"),
        ("ENABLED <<x' = x>>_<<x, seq>>", "TRUE"),
        ("ENABLED <<x' = x /\\ seq' = seq>>_<<x, seq>>", "FALSE"),
        ("ENABLED <<x' = x>>_<<x, rec>>", "infinite"),
        ("ENABLED [x' = 2 /\\ x = 2]_x", "TRUE"),
        ("ENABLED ([x' = 2 /\\ x = 2]_x /\\ x' # x)", "FALSE"),
        ("ENABLED (~[x' = 2]_x /\\ x' = 3)", "TRUE"),
        ("ENABLED (~[x' = 2]_x /\\ x' = 1)", "FALSE"),
        ("ENABLED (x' = 3 /\\ ~[x' = 2]_seq /\\ seq' = seq)", "FALSE"),
    ]);
}

#[test]
fn enabled_without_states() {
    let fixture =
        build_fixture(&["ENABLED (UNCHANGED x)", "ENABLED (x' = 3)", "ENABLED (x' = x)"], Choices::default());
    let evaluator = Evaluator::new(&fixture.module, &fixture.instance, Bounds::Strict);
    let answers =
        [0, 1, 2].map(|n| evaluator.formula(&fixture.body(n), Moment::default()).map_err(|e| e.reason));
    assert_eq!(answers, [Err(StuckReason::NoState), Ok(true), Err(StuckReason::NoState)]);
}

#[test]
fn enabled_with_bounded_integers() {
    let fixture = build_fixture(&["ENABLED (\\E i \\in Nat : x' = i /\\ i < 0)"], Choices::default());
    let evaluator = Evaluator::new(&fixture.module, &fixture.instance, Bounds::Bounded);
    let moment = Moment { now: Some(&fixture.states[0]), next: None };
    assert_eq!(evaluator.formula(&fixture.body(0), moment), Ok(false));
    assert_eq!(evaluator.bounded_at().len(), 1);
}

#[test]
fn bounded() {
    let cases = [
        ("\\A k \\in Nat : k * k # 50", "TRUE"),
        ("\\A k \\in Nat : k * k # 4", "FALSE"),
        ("\\A g \\in [A -> Nat] : g[A1] >= 0", "TRUE"),
        ("\\A a : a \\in A", "TRUE"),
        ("\\A k \\in Nat : k >= 0", "TRUE"),
    ];
    check_with(Bounds::Bounded, Choices::default(), &cases);
    let fixture =
        build_fixture(&["\\A k \\in Nat : k * k # 50", "\\A k \\in Nat : k >= 0"], Choices::default());
    let evaluator = Evaluator::new(&fixture.module, &fixture.instance, Bounds::Bounded);
    assert_eq!(evaluator.formula(&fixture.body(1), Moment::default()), Ok(true));
    assert_eq!(evaluator.bounded_at(), []);
    assert_eq!(evaluator.formula(&fixture.body(0), Moment::default()), Ok(true));
    assert_eq!(evaluator.bounded_at(), [fixture.body(0).span]);
}

#[test]
fn functions_on_sets_of_which_little_is_known() {
    check(&[
        // One value gives one function, but the number of values is unknown.
        ("IsFiniteSet([Nat -> {k \\in Nat : k * k = 4}])", "infinite"),
        ("IsFiniteSet([Nat -> {4}])", "TRUE"),
        ("IsFiniteSet([Nat -> {4, 5}])", "FALSE"),
        ("IsFiniteSet([{k \\in Nat : k * k = 4} -> Nat])", "FALSE"),
        ("IsFiniteSet([{k \\in Nat : k * k = 4} -> {4, 5}])", "infinite"),
        // With an empty domain, there is a function to the empty set.
        ("\\E g \\in [{k \\in Nat : k * k = 2} -> {k \\in {1} : k = 2}] : TRUE", "infinite"),
        ("[{k \\in Nat : k * k = 2} -> {k \\in {1} : k = 2}] = {}", "infinite"),
        ("Cardinality([{k \\in Nat : k * k = 2} -> {k \\in {1} : k = 2}])", "infinite"),
        ("[{k \\in Nat : k * k = 4} -> {k \\in {1} : k = 2}] = {}", "TRUE"),
        ("[{k \\in Nat : k < 0} -> {k \\in {1} : k = 2}] = {}", "FALSE"),
        ("[Nat -> {}] = {}", "TRUE"),
        ("[{} -> Nat] = {<<>>}", "TRUE"),
    ]);
}

#[test]
fn sets_with_families() {
    check(&[
        // Printed values.
        ("{<<k, 1>> : k \\in Nat}", "{<<i, 1>> : i \\in Nat}"),
        ("{[type |-> \"1a\", bal |-> k] : k \\in Nat}", "{[type |-> \"1a\", bal |-> i] : i \\in Nat}"),
        ("{<<TRUE, <<k, x>>>> : k \\in Nat}", "{<<TRUE, <<i, 1>>>> : i \\in Nat}"),
        ("{<<k, 1>> : k \\in Nat \\ 0 .. 2}", "{<<i, 1>> : i \\in Nat \\ 0 .. 2}"),
        ("{<<k, 1>> : k \\in Nat \\cup -2 .. -1}", "{<<i, 1>> : i \\in Nat \\cup -2 .. -1}"),
        ("{<<k, 1>> : k \\in {l \\in Nat : l # 1}}", "{<<0, 1>>} \\cup {<<i, 1>> : i \\in Nat \\ 0 .. 1}"),
        ("{<<k, 1>> : k \\in Nat} \\cup {<<7, 2>>, <<7, 1>>}", "{<<7, 2>>} \\cup {<<i, 1>> : i \\in Nat}"),
        (
            "{<<k, 1>> : k \\in Nat} \\ {<<2, 1>>}",
            "{<<0, 1>>, <<1, 1>>} \\cup {<<i, 1>> : i \\in Nat \\ 0 .. 2}",
        ),
        (
            "{<<k, 1>> : k \\in Nat} \\cup {<<1, k>> : k \\in Nat}",
            "{<<i, 1>> : i \\in Nat} \\cup {<<1, i>> : i \\in Nat}",
        ),
        ("{<<k, 1>> : k \\in Int}", "infinite"),
        ("{<<k, k>> : k \\in Nat}", "infinite"),
        ("{<<k + 1, 1>> : k \\in Nat}", "infinite"),
        // Membership, equality, inclusion.
        ("<<7, 1>> \\in {<<k, 1>> : k \\in Nat}", "TRUE"),
        ("<<-1, 1>> \\in {<<k, 1>> : k \\in Nat}", "FALSE"),
        ("<<7, 2>> \\in {<<k, 1>> : k \\in Nat}", "FALSE"),
        ("{<<k, 1>> : k \\in Nat} = {<<k, 1>> : k \\in Nat \\ {0}} \\cup {<<0, 1>>}", "TRUE"),
        ("{<<k, 1>> : k \\in Nat} = {<<k, 1>> : k \\in Nat \\ {0}}", "FALSE"),
        ("{<<k, 1>> : k \\in Nat} = {<<0, 1>>}", "FALSE"),
        ("{<<k, 1>> : k \\in Nat} = {<<k, 1>> : k \\in {l \\in Int : l >= 0}}", "TRUE"),
        ("{<<k, 1>> : k \\in Nat} = {<<k, l>> : k \\in Nat, l \\in {1}}", "infinite"),
        ("{<<k, 1>> : k \\in Nat} \\subseteq {<<k, 1>> : k \\in Nat} \\cup {<<1, 2>>}", "TRUE"),
        ("{<<k, 1>> : k \\in Nat} \\cup {<<1, 2>>} \\subseteq {<<k, 1>> : k \\in Nat}", "FALSE"),
        ("{<<k, 1>> : k \\in Nat} \\subseteq Nat \\X Nat", "TRUE"),
        ("{<<k, 1>> : k \\in Nat} \\subseteq (Nat \\ {1000}) \\X Nat", "FALSE"),
        ("{<<k, 1>> : k \\in Nat} \\subseteq (0 .. 1000) \\X Nat", "FALSE"),
        ("{<<k, 1>> : k \\in Nat} \\subseteq ((0 .. 9) \\X Nat) \\cup ((Nat \\ 0 .. 8) \\X {1})", "TRUE"),
        ("{<<k, 1>> : k \\in Nat} \\subseteq ((0 .. 9) \\X Nat) \\cup ((Nat \\ 0 .. 10) \\X {1})", "FALSE"),
        ("{<<k, 1>> : k \\in Nat} \\in SUBSET (Nat \\X {1, 2})", "TRUE"),
        ("{<<k, 1>> : k \\in Nat} \\in SUBSET {<<k, l>> : k \\in Nat, l \\in Nat}", "infinite"),
        ("Nat \\X {1} \\subseteq {<<k, 1>> : k \\in Nat}", "infinite"),
        ("{<<1, 1>>, <<1, 2>>} \\cap {<<k, 1>> : k \\in Nat}", "{<<1, 1>>}"),
        ("{<<1, 1>>, <<1, 2>>} \\ {<<k, 1>> : k \\in Nat}", "{<<1, 2>>}"),
        ("{<<k, 1>> : k \\in Nat} = {}", "FALSE"),
        ("{<<k, 1>> : k \\in {}} = {}", "TRUE"),
        ("IsFiniteSet({<<k, 1>> : k \\in Nat})", "FALSE"),
        ("Cardinality({<<k, 1>> : k \\in Nat})", "unspecified"),
        // Subsets.
        ("{p \\in {<<k, 1>> : k \\in Nat} : p[1] < 3}", "{<<0, 1>>, <<1, 1>>, <<2, 1>>}"),
        ("{p \\in {<<k, 1>> : k \\in Nat} : p[1] > 3} = {}", "FALSE"),
        ("{p \\in {<<k, 1>> : k \\in Nat} : p[2] > 3} = {}", "TRUE"),
        ("IsFiniteSet({p \\in {<<k, 1>> : k \\in Nat} : p[1] < 9})", "TRUE"),
        ("IsFiniteSet({p \\in {<<k, 1>> : k \\in Nat} : p[1] > 9})", "FALSE"),
        ("{p \\in {<<k, 1>> : k \\in Nat} : p[1] > 9} = {<<k, 1>> : k \\in Nat \\ 0 .. 9}", "TRUE"),
        ("{p \\in {<<k, 1>> : k \\in Nat} : p[1] > 9} = {<<k, 1>> : k \\in Nat \\ 0 .. 8}", "FALSE"),
        ("{<<k, 1>> : k \\in Nat} \\ {<<k, 1>> : k \\in Nat \\ 0 .. 1}", "{<<0, 1>>, <<1, 1>>}"),
        ("{<<k, 1>> : k \\in Nat} \\cap {<<k, l>> \\in Nat \\X Nat : k < l} = {<<0, 1>>}", "TRUE"),
    ]);
}

#[test]
fn quantified_families() {
    check(&[
        ("\\A p \\in {<<k, 1>> : k \\in Nat} : p[1] >= 0", "TRUE"),
        ("\\A p \\in {<<k, 1>> : k \\in Nat} : p[1] < 1000", "FALSE"),
        ("\\A p \\in {<<k, 1>> : k \\in Nat} \\cup {<<-4, 9>>} : p[1] >= 0", "FALSE"),
        ("\\A p \\in {<<k, 1>> : k \\in Nat} \\cup {<<-4, 9>>} : p[2] = 1 => p[1] >= 0", "TRUE"),
        ("\\E p \\in {<<k, 1>> : k \\in Nat} : p[2] = 2", "FALSE"),
        ("\\E p \\in {<<k, 1>> : k \\in Nat \\ 0 .. 5} : p[1] < 6", "FALSE"),
        ("\\E p \\in {<<k, 1>> : k \\in Nat \\ 0 .. 5} : p[1] < 7", "TRUE"),
        ("\\A k \\in Nat : \\E p \\in {<<l, 1>> : l \\in Nat} : p[1] = k", "TRUE"),
        ("\\A k \\in Int : \\E p \\in {<<l, 1>> : l \\in Nat} : p[1] = k", "FALSE"),
        ("\\A k \\in Nat : \\E p \\in {<<l, 1>> : l \\in Nat \\ {7}} : p[1] = k", "FALSE"),
        ("\\A k \\in Nat \\ {7} : \\E p \\in {<<l, 1>> : l \\in Nat \\ {7}} : p[1] = k", "TRUE"),
        ("\\E k \\in Nat : ~ \\E p \\in {<<l, 1>> : l \\in Nat} : p[1] = k /\\ p[2] = 1", "FALSE"),
        ("\\E k \\in Nat : ~ \\E p \\in {<<l, 1>> : l \\in Nat} : p[1] = k + 1 /\\ p[2] = 1", "FALSE"),
        ("\\E k \\in Nat : ~ \\E p \\in {<<l, 1>> : l \\in Nat} : p[1] = k - 1 /\\ p[2] = 1", "TRUE"),
        ("\\A p \\in {<<k, 1>> : k \\in Nat} : \\E q \\in {<<k, 2>> : k \\in Nat} : q[1] > p[1]", "TRUE"),
        ("\\A p \\in {<<k, 1>> : k \\in Nat} : \\E q \\in {<<k, 2>> : k \\in Nat} : q[1] < p[1]", "FALSE"),
        ("\\E p \\in {<<k, 1>> : k \\in Nat} : \\A q \\in {<<k, 2>> : k \\in Nat} : q[1] >= p[1]", "TRUE"),
        ("\\E p \\in {<<k, 1>> : k \\in Nat} : \\A q \\in {<<k, 2>> : k \\in Nat} : q[1] =< p[1]", "FALSE"),
        ("\\A p \\in {q \\in {<<k, 1>> : k \\in Nat} : q[1] > 8} : p[1] > 7", "TRUE"),
        ("\\A p \\in {q \\in {<<k, 1>> : k \\in Nat} : q[1] > 8} : p[1] > 9", "FALSE"),
        ("\\A k \\in Nat : {p \\in {<<l, 1>> : l \\in Nat} : p[1] > k} # {}", "TRUE"),
        (
            "LET all == {[type |-> \"1a\", bal |-> k] : k \\in Nat} IN \\A m \\in all : m.type = \"1a\"",
            "TRUE",
        ),
        (
            "LET all == {[type |-> \"1a\", bal |-> k] : k \\in Nat} IN \\A m \\in all \\cup msgs : m.acc = A1",
            "unspecified",
        ),
        (
            "LET all == {[type |-> \"1a\", bal |-> k] : k \\in Nat} IN \\A m \\in all \\cup msgs : m.bal = 2 => m.type = \"1a\"",
            "FALSE",
        ),
        ("CHOOSE b \\in Nat : b > 2 /\\ ~ \\E p \\in {<<k, 1>> : k \\in Nat} : p[1] = b", "unspecified"),
        ("CHOOSE b \\in Nat : b > 2 /\\ ~ \\E p \\in {<<k, 1>> : k \\in Nat \\ 0 .. 4} : p[1] = b", "3"),
        ("CHOOSE b \\in Nat : b > 4 /\\ ~ \\E p \\in {<<k, 1>> : k \\in Nat \\ {6}} : p[1] = b", "6"),
        // A formula that order and small differences do not decide is stuck.
        ("\\A p \\in {<<k, 1>> : k \\in Nat} : p[1] * p[1] # 50", "infinite"),
        ("\\E p \\in {<<k, 1>> : k \\in Nat} : p[1] * p[1] = 50", "infinite"),
        ("\\A p, q \\in {<<k, 1>> : k \\in Nat} : p[1] + q[1] >= p[1]", "infinite"),
        ("\\A p \\in {<<k, k>> : k \\in Nat} : p[1] = p[2]", "infinite"),
        ("\\A p \\in {<<2 * k, 1>> : k \\in Nat} : p[1] # 51", "infinite"),
        ("\\A p \\in {<<k, 1>> : k \\in Nat} : p[1] % 7 < 7", "infinite"),
        ("\\A p \\in {<<k, Nat>> : k \\in Nat} : p[1] >= 0", "infinite"),
        ("\\A S \\in {{<<k, 1>> : k \\in Nat}} : \\A p \\in S : p[1] >= 0", "TRUE"),
        ("CHOOSE p \\in {<<k, 1>> : k \\in Nat} : p[1] > 3", "infinite"),
        ("\\A S \\in SUBSET {<<k, 1>> : k \\in Nat} : \\A p \\in S : p[1] >= 0", "infinite"),
        ("\\E S \\in SUBSET {<<k, 1>> : k \\in Nat} : ~ IsFiniteSet(S)", "TRUE"),
    ]);
}
