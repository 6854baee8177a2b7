//! Tests of the scope of a verdict, in JSON and in the last line, and of the assumptions that it lists.

use serde_json::{Value, json};

use crate::false_proofs::{CHECK_INV, write_model};
use crate::program::run;

const EXTENDS: &str = "EXTENDS Integers, FiniteSets, Sequences";

/// A specification that collects members of a set, after the given declarations.
fn collector(declarations: &str, set: &str) -> String {
    format!(
        "{EXTENDS}\n{declarations}\nVARIABLE x\nInit == x = {{}}\n\
         Next == \\E e \\in {set} : x' = x \\cup {{e}}\nInv == x \\subseteq {set}"
    )
}

/// Writes a module with the theorem that `Inv` is invariant, and no configuration.
fn with_theorem(name: &str, body: &str) -> String {
    write_model(name, &format!("{body}\nTHEOREM Init /\\ [][Next]_x => []Inv"), "")
}

/// The JSON report of a module, which must be proved.
fn report(file: &str) -> Value {
    let (code, text) = run(&[file, "--search", "0", "--no-kernel", "--format", "json"]);
    assert_eq!(code, 0, "{text}");
    serde_json::from_str::<Value>(&text).expect("JSON")["modules"][0].clone()
}

/// Asserts the scope of the only theorem, and what the last line says about it.
#[track_caller]
fn assert_scope(file: &str, scope: &str, phrase: &str) {
    assert_eq!(report(file)["theorems"][0]["scope"], scope);
    let (_, text) = run(&[file, "--search", "0", "--no-kernel"]);
    assert_eq!(
        text.lines().last(),
        Some(format!("PROVED: 1 theorem {phrase}; the kernel's check was skipped").as_str())
    );
}

/// Asserts the scope of a collector under each assumption.
#[track_caller]
fn assert_scopes(name: &str, [constants, set]: [&str; 2], scope: &str, assumptions: &[&str]) {
    let is_wrong = |assumption: &&str| {
        let file =
            with_theorem(name, &collector(&format!("CONSTANTS {constants}\nASSUME {assumption}"), set));
        report(&file)["theorems"][0]["scope"] != scope
    };
    let wrong: Vec<&str> = assumptions.iter().copied().filter(is_wrong).collect();
    assert!(wrong.is_empty(), "the scope is not `{scope}` under\n{}", wrong.join("\n"));
}

#[test]
fn the_last_line_names_what_is_fixed_and_what_is_free() {
    let cases = [
        ("CONSTANT Node", "Node", "all-sizes", "for all sizes of `Node`"),
        ("CONSTANT N\nASSUME N \\in Nat", "1..N", "all-sizes", "for all sizes of `N`"),
        ("CONSTANT N\nASSUME N = 2", "1..N", "model", "for this model"),
        ("", "1..3", "model", "for this model"),
        ("CONSTANT N\nASSUME N \\in 1..3\nNode == 1..N", "Node", "bounded", "only for bounded `N`"),
        (
            "CONSTANTS N, Key\nASSUME N = 2",
            r"(1..N) \X Key",
            "bounded",
            "for any `Key`, but only for fixed `N`",
        ),
        (
            "CONSTANTS Node, Key\nASSUME Node \\subseteq 1..3",
            r"Node \X Key",
            "bounded",
            "for any `Key`, but only for bounded `Node`",
        ),
    ];
    for (declarations, set, scope, phrase) in cases {
        assert_scope(&with_theorem("line", &collector(declarations, set)), scope, phrase);
    }
}

#[test]
fn each_theorem_has_its_own_scope() {
    let body = r"EXTENDS Integers
CONSTANT N
ASSUME N \in Nat
VARIABLE x
Spec(S) == x = {} /\ [][\E e \in S : x' = {e}]_x
THEOREM Free == Spec(1..N) => [](x \subseteq 1..N)
THEOREM Few == N < 4 /\ Spec(1..N) => [](x \subseteq 1..3)
THEOREM One == Spec(1..3) => [](x \subseteq 1..3)";
    let module = report(&write_model("own", body, ""));
    let scopes = [0, 1, 2].map(|idx| module["theorems"][idx]["scope"].clone());
    assert_eq!(scopes, ["all-sizes", "bounded", "model"]);
}

#[test]
fn a_lower_bound_or_a_relation_leaves_all_sizes() {
    let numbers = [
        r"N \in Nat \ {0}",
        r"N \in Nat /\ N % 2 = 1",
        r"\E k \in Nat : N = 2 * k + 1",
        r"N \in Nat /\ F \in Nat /\ N > 3 * F",
        r"N \in Nat /\ F \in Nat /\ N =< F",
    ];
    assert_scopes("free-number", ["N, F", "1..N"], "all-sizes", &numbers);
    let sets = [
        r"IsFiniteSet(Node) /\ Cardinality(Node) >= 3",
        r"Node \subseteq Nat \ {0}",
        r"\E a, b \in Node : a # b",
        r"Other \notin Node",
        r"Other \subseteq SUBSET Node /\ \A P, Q \in Other : P \cap Q # {}",
        r"Other \in Nat /\ Node = 1..Other",
        r"Other \in [Node -> Nat] /\ \A n \in Node : Other[n] > 0",
    ];
    assert_scopes("free-set", ["Node, Other", "Node"], "all-sizes", &sets);
}

#[test]
fn distinct_identifiers_and_symmetric_links_leave_all_sizes() {
    let assumptions = [
        r"F \in [Node -> Nat] /\ \A a, b \in Node : F[a] = F[b] => a = b",
        r"F \in [Node -> SUBSET Node] /\ \A a, b \in Node : a \in F[b] => b \in F[a]",
    ];
    assert_scopes("structure", ["Node, F", "Node"], "all-sizes", &assumptions);

    let few_identifiers = r"F \in [Node -> 1..3] /\ \A a, b \in Node : F[a] = F[b] => a = b";
    assert_scopes("identifiers", ["Node, F", "Node"], "bounded", &[few_identifiers]);
}

#[test]
fn an_upper_bound_on_a_number_is_noticed() {
    let assumptions = [
        r"N \in {1, 2}",
        r"N \in Nat /\ N =< Beans /\ Beans = 3",
        r"N \in Nat /\ ~(N > 3)",
        r"N \in Nat /\ N * N < 10",
        r"N \in Nat /\ N \div 4 = 0",
        r"N \in {k \in Nat : k < 4}",
        r"N \in Nat /\ \A i \in 1..N : i < 4",
        r"N \in Nat /\ 1..N \subseteq 1..3",
    ];
    assert_scopes("number", ["N, Beans", "1..N"], "bounded", &assumptions);
}

#[test]
fn an_upper_bound_on_a_set_is_noticed() {
    let assumptions = [
        r"IsFiniteSet(Node) /\ Cardinality(Node) = 3",
        r"IsFiniteSet(Node) /\ Cardinality(Node) =< N /\ N \in 1..3",
        r"N \in 1..3 /\ Node = 1..N",
        r"Node \in SUBSET (1..3)",
        r"\A a, b, c \in Node : a = b \/ b = c \/ a = c",
        r"\E a, b \in Node : Node = {a, b}",
        r"\E f \in [Node -> 1..3] : \A a, b \in Node : f[a] = f[b] => a = b",
    ];
    assert_scopes("set", ["Node, N", "Node"], "bounded", &assumptions);
}

#[test]
fn a_value_that_a_range_excludes_bounds_it() {
    let assumptions = [
        r"N \in Nat /\ 4 \notin 1..N",
        r"N \in Nat /\ \A i \in 1..N : i # 4",
        r"N \in Nat /\ (1..N) \cap {4} = {}",
        r"N \in Nat /\ ~(1..4 \subseteq 1..N)",
        r"N \in Nat /\ 3 - N \in Nat",
    ];
    assert_scopes("excluded", ["N", "1..N"], "bounded", &assumptions);
}

#[test]
fn a_bound_on_a_number_inside_a_set_or_a_tuple_is_noticed() {
    let assumptions = [r"{N, M} \subseteq 1..3", r"<<N, M>> \in (1..3) \X Nat"];
    assert_scopes("inside", ["N, M", "1..N"], "bounded", &assumptions);
}

#[test]
fn a_bound_on_a_field_that_is_a_size_is_noticed() {
    let assumptions = [r"C \in [size : 1..3]", "C = [size |-> 2]"];
    assert_scopes("field", ["C, Key", r"(1..C.size) \X Key"], "bounded", &assumptions);
}

#[test]
fn a_filter_bounds_the_parts_of_its_member_only_by_its_condition() {
    let constants = ["C, Key", r"(1..C.size) \X Key"];
    assert_scopes("filter", constants, "all-sizes", &[r"C \in {c \in [size : Nat] : c.size > 0}"]);
    let assumptions =
        [r"C \in {c \in [size : Nat] : c.size < 3}", r"C \in {c \in [size : 0..3] : c.size > 0}"];
    assert_scopes("filter", constants, "bounded", &assumptions);
}

#[test]
fn a_number_that_is_compared_with_the_last_item_of_a_queue_is_no_size() {
    for (measure, scope) in [("x[Len(x)]", "all-sizes"), ("x[Len(x)] + Len(x)", "bounded")] {
        let body = format!(
            r"{EXTENDS}
CONSTANTS Most, Client
ASSUME Most = 2
VARIABLE x
Init == x = <<>>
Measure == IF Len(x) = 0 THEN 0 ELSE {measure}
Next == Measure < Most /\ \E c \in Client, n \in 0..2 : x' = Append(x, n)
Inv == x \in Seq(0..2)"
        );
        assert_eq!(report(&with_theorem("last", &body))["theorems"][0]["scope"], scope);
    }
}

#[test]
fn a_range_of_fixed_length_is_bounded() {
    assert_scopes("window", ["Low, High", "Low..High"], "bounded", &[r"Low \in Nat /\ High = Low + 2"]);
}

#[test]
fn the_capacity_of_a_queue_is_a_size() {
    let body = r"EXTENDS Integers, Sequences
CONSTANTS Room, Message
ASSUME Room = 2
VARIABLE x
Init == x = <<>>
Next == Len(x) < Room /\ \E m \in Message : x' = Append(x, m)
Inv == x \in Seq(Message) /\ Len(x) =< 2";
    assert_eq!(report(&with_theorem("queue", body))["theorems"][0]["scope"], "bounded");
}

#[test]
fn a_binding_bounds_a_size_only_if_the_proof_keeps_it() {
    let configured = |declarations: &str, set: &str, claim: &str, bindings: &str| {
        let body = collector(&format!("{declarations}\nTwo == {{1, 2}}"), &format!("{set} \\X Key")) + claim;
        write_model("binding", &body, &format!("{CHECK_INV}CONSTANTS Key = {{k}} {bindings}"))
    };
    let small = r" /\ \A e \in x : e[1] \in {1, 2}";
    assert_scope(
        &configured("CONSTANTS Node, Key", "Node", "", "Node <- Two"),
        "all-sizes",
        "for all sizes of `Node`, `Key`",
    );
    assert_scope(
        &configured("CONSTANT Key", "Nat", small, "Nat <- Two"),
        "bounded",
        "for any `Key`, but only for fixed `Nat`, with `Nat <- Two`",
    );
    assert_scope(
        &configured("CONSTANT Key\nNode == Nat", "Node", small, "Node <- Two"),
        "bounded",
        "for any `Key`, but only for fixed `Node`, with `Node <- Two`",
    );
    assert_scope(
        &configured("CONSTANT Key\nN == 5", "(1..N)", "", "N = 2"),
        "bounded",
        "for any `Key`, but only for fixed `N`, with `N = 2`",
    );
}

#[test]
fn an_assumption_that_fixes_the_only_constant_leaves_one_model() {
    let body = collector("CONSTANT N\nASSUME N = 2", "1..N");
    assert_scope(
        &write_model("fixed", &body, &format!("{CHECK_INV}CONSTANT N = 2")),
        "model",
        "for this model",
    );
}

#[test]
fn implicit_assumptions_bound_a_size_together() {
    let body =
        collector("CONSTANTS N, Beans", "1..N") + r" /\ \A i \in x : i =< Beans /\ i + Beans * Beans = i + 9";
    let module = report(&write_model("beans", &body, &format!("{CHECK_INV}CONSTANTS N = 2 Beans = 3")));
    assert_eq!(module["theorems"][0]["scope"], "bounded", "{}", module["model"]);
}

/// Writes a model in which `Jobs` and `Slots` happen to be equal.
fn with_equal_constants(name: &str, body: &str) -> String {
    let body = format!("EXTENDS Integers\nCONSTANTS Jobs, Slots\n{body}");
    write_model(name, &body, &format!("{CHECK_INV}CONSTANTS Jobs = 3 Slots = 3"))
}

#[test]
fn a_coincidence_that_a_counterexample_needs_is_assumed_and_printed_once() {
    let body = "VARIABLE x\nInit == x = 0\nNext == x < Jobs /\\ x' = x + 1\nInv == x \\in 0..Slots";
    let file = with_equal_constants("needed", body);
    let expected = json!([r"Jobs \in Int", r"Slots \in Nat", "Jobs =< Slots"]);
    assert_eq!(report(&file)["model"]["assumptions"], expected);

    let (_, text) = run(&[&file, "--search", "0", "--no-kernel"]);
    assert_eq!(text.matches("Jobs =< Slots").count(), 1, "{text}");
    // `Slots \in Nat` implies it.
    assert!(!text.contains(r"Slots \in Int"), "{text}");
}

#[test]
fn a_coincidence_is_not_assumed_without_need() {
    let body = r"VARIABLES x, y
Init == x = 2 /\ y = 0
Next == (x < Jobs /\ x' = x + 1 /\ y' = y) \/ (y < Slots /\ y' = y + 1 /\ x' = x)
Inv == x \in 0..Jobs /\ y \in 0..Slots";
    let expected = json!([r"Jobs \in Int", r"Slots \in Nat", "Jobs >= 2"]);
    assert_eq!(report(&with_equal_constants("needless", body))["model"]["assumptions"], expected);
}

#[test]
fn a_coincidence_is_not_assumed_if_it_disables_an_action() {
    let body = r"VARIABLES x, lost
Init == x = 0 /\ lost = FALSE
Take == x < Jobs /\ x' = x + 1 /\ lost' = lost
Drop == x > Slots /\ lost' = TRUE /\ x' = x
Next == Take \/ Drop
Inv == x \in 0..Jobs /\ ~lost";
    let (code, text) = run(&[&with_equal_constants("disabling", body), "--search", "0", "--no-kernel"]);
    assert!(code == 3 && !text.contains("Jobs =< Slots"), "{text}");
}
