//! Tests of the side checks: successes that would be false, vacuous or wider than their proof, each with a twin that
//! must keep its result. Every command runs twice, with the cache on.

use std::path::{Path, PathBuf};

use serde_json::{Value, json};

use crate::program::{command, has_caveat, project};

const CHECK: &str = "INIT Init NEXT Next CHECK_DEADLOCK FALSE INVARIANT Inv";
const THEOREM: &str = r"THEOREM Init /\ [][Next]_x => []Inv";

/// Collects members of `Node`.
const COLLECTOR: &str = r"VARIABLE x
Init == x = {}
Next == \E n \in Node : x' = x \cup {n}
Inv == x \subseteq Node";

/// Each node votes once. `Inv` holds only if quorums intersect.
const VOTES: &str = r"VARIABLES yes, no
Init == yes = {} /\ no = {}
Next == \E n \in Node \ (yes \cup no) : (yes' = yes \cup {n} /\ no' = no) \/ (no' = no \cup {n} /\ yes' = yes)
TypeOK == yes \subseteq Node /\ no \subseteq Node /\ yes \cap no = {}
Inv == TypeOK /\ ~(yes \in Quorums /\ no \in Quorums)";

const PAIRS: &str = r"CONSTANT Node
Quorums == {Q \in SUBSET Node : Cardinality(Q) >= 2}
Overlap == \A A, B \in Quorums : \E n \in A : n \in B";

/// Writes the module `M` from its parts, and its configuration unless that is empty.
fn model(name: &str, parts: &[&str], config: &str) -> PathBuf {
    let text = format!("---- MODULE M ----\nEXTENDS Integers, FiniteSets, TLC\n{}\n====\n", parts.join("\n"));
    let files = [("M.tla", &*text), ("M.cfg", config)];
    project(name, &files[..if config.is_empty() { 1 } else { 2 }])
}

fn run_twice(folder: &Path, args: &[&str]) -> (i32, String) {
    let [first, second] = [(); 2].map(|()| {
        let mut command = command(args);
        command.env("PAXPROVE_CACHE", "rw").env("PAXPROVE_CACHE_DIR", folder.join(".cache"));
        let output = command.current_dir(folder).output().expect("the program runs");
        (output.status.code().expect("an exit code"), String::from_utf8(output.stdout).expect("text"))
    });

    assert_eq!((first.0, conclusion(&first.1)), (second.0, conclusion(&second.1)), "{}", first.1);
    second
}

/// The caveats of a report, and its last line.
fn conclusion(report: &str) -> Vec<&str> {
    report.lines().filter(|line| line.starts_with("caveat: ")).chain(report.lines().last()).collect()
}

/// Asserts the exit code of a command and a part of its last line. Returns its output.
#[track_caller]
fn assert_ends(folder: &Path, args: &[&str], code: i32, part: &str) -> String {
    let (actual, text) = run_twice(folder, args);
    assert!(
        actual == code && text.lines().last().is_some_and(|line| line.contains(part)),
        "{actual}\n{text}"
    );
    text
}

#[track_caller]
fn assert_verdict(folder: &Path, code: i32, part: &str) -> String {
    assert_ends(folder, &["M.tla", "--no-kernel"], code, part)
}

/// Asserts a success with a caveat. Returns the report.
#[track_caller]
fn assert_caveat(folder: &Path, words: &str) -> String {
    let text = assert_verdict(folder, 0, "PROVED");
    assert!(has_caveat(&text, words), "{text}");
    text
}

fn json_report(folder: &Path) -> Value {
    let (_, text) = run_twice(folder, &["M.tla", "--no-kernel", "--format", "json"]);
    serde_json::from_str::<Value>(&text).expect("JSON")["modules"][0].clone()
}

#[test]
fn no_part_of_a_property_is_assumed() {
    let cases = [
        (r"[](x \subseteq Node => K < N)", "K < N"),
        (r"[][K < N /\ x \subseteq x']_x", "K < N"),
        (r"[](x = {} \/ K < N)", "K < N"),
        (r"[](Node # {} /\ Inv)", "Node # {}"),
    ];
    let config = format!("{CHECK} PROPERTY Goal CONSTANTS Node = {{a, b}} K = 2 N = 3");

    for (property, part) in cases {
        let goal = format!("Goal == {property}");
        let parts = ["CONSTANTS Node, K, N", COLLECTOR, &goal, &format!("ASSUME {part}")];
        assert_verdict(&model("part", &parts[..3], &config), 3, "NOT PROVED");
        assert_verdict(&model("assumed-part", &parts, &config), 0, "PROVED: 2 theorems");
    }
}

#[test]
fn an_invariant_about_constants_is_not_assumed() {
    let folder = model("overlap", &[PAIRS, VOTES], &format!("{CHECK} Overlap CONSTANT Node = {{a, b, c}}"));
    let text = assert_verdict(&folder, 3, "0 of 2 theorems proved");
    assert!(text.contains(r"it is proved if `\A A \in Quorums"), "{text}");
}

#[test]
fn a_relation_that_is_read_off_the_model_does_not_prove_itself() {
    let config = format!("{CHECK} Member CONSTANTS Node = {{a, b}} Boss = a");
    let parts = ["CONSTANTS Node, Boss", COLLECTOR, r"Member == Boss \in Node", "ASSUME Member"];

    let text = assert_verdict(&model("member", &parts[..3], &config), 3, "1 of 2 theorems proved");
    assert!(text.contains("error[assumed-goal]") && text.contains(r"proved if `Boss \in Node`"), "{text}");
    assert_verdict(&model("member", &parts, &config), 0, "2 theorems for all sizes");
}

#[test]
fn a_conjunct_of_try_adds_no_assumption() {
    let body = "CONSTANT N\nVARIABLE x\nInit == x = 0\nNext == x' \\in 0..N\nInv == x < 10";
    let folder = model("try", &[body], &format!("{CHECK} CONSTANT N = 3"));
    assert_ends(&folder, &["try", "M.tla", "N < 10"], 1, "FALSE");

    for conjunct in ["x >= 0 ASSUME N < 10", "x >= 0\nOther == 1", "x >= 0\n====\n/\\ FALSE"] {
        let text = assert_ends(&folder, &["try", "M.tla", conjunct], 2, "error");
        assert!(text.contains("error[invalid-conjunct]"), "{text}");
    }
}

#[test]
fn cached_results_for_some_names_do_not_prove_any_names() {
    let lemma = "ASSUME Node # {} /\\ IsFiniteSet(Node)\nLEMMA Start == Init => TypeOK BY DEF Init, TypeOK";
    let folder =
        model("names", &[PAIRS, VOTES, lemma], &format!(r#"{CHECK} CONSTANT Node = {{"a", "b", "c"}}"#));
    assert_verdict(&folder, 0, "for this model");
}

#[test]
fn a_slow_assumption_hides_no_false_one() {
    let slow = r"CONSTANTS Node, Limit
ASSUME Slow == \A a, b, c \in 1..1000 : a + b + c + Limit > 0
ASSUME Small == Limit \in 0..20";
    let with =
        |limit| model("slow", &[slow, COLLECTOR], &format!("{CHECK} CONSTANTS Node = {{a}} Limit = {limit}"));

    let text = assert_verdict(&with(25), 3, "the model was not checked");
    assert!(text.contains("`Small` is false"), "{text}");
    let text = assert_caveat(&with(20), "the check `assumptions` was not run");
    assert!(text.contains("`Slow` could not be tested"), "{text}");
}

#[test]
fn a_model_without_a_state_is_vacuous() {
    let body = COLLECTOR.replace("x = {}", r#"(Mode = "cold" /\ x = {}) \/ (Mode = "warm" /\ x = Node)"#);
    let with = |mode| {
        model(
            "start",
            &["CONSTANTS Node, Mode", &body],
            &format!("{CHECK} CONSTANTS Node = {{a}} Mode = {mode:?}"),
        )
    };

    assert_verdict(&with("Cold"), 7, "the configured model has no initial state");
    assert_ends(&with("Cold"), &["try", "M.tla", "TRUE"], 7, "no initial state");
    assert_verdict(&with("cold"), 0, "all sizes");
}

#[test]
fn only_a_configured_value_excuses_a_dead_action() {
    let with = |guard: &str| {
        let body = format!(
            r"CONSTANTS Node, Lossy
VARIABLE x
Init == x = [n \in Node |-> 0]
Ask(n) == x' = [x EXCEPT ![n] = IF Lossy THEN 2 ELSE 1]
Drop(n) == x[n] > 0 /\ x' = [x EXCEPT ![n] = 0] /\ {guard}
Next == \E n \in Node : Ask(n) \/ Drop(n)
Inv == x \in [Node -> 0..2] /\ \A n \in Node : x[n] # 2"
        );
        model("dead", &[&body], &format!(r#"{CHECK} CONSTANTS Node = {{"a", "b"}} Lossy = FALSE"#))
    };

    for guard in ["UNCHANGED x", "x[n] = 3", r"Lossy /\ x[n] = 0"] {
        assert_verdict(&with(guard), 7, "`Drop` is never enabled");
    }
    for guard in ["Lossy", "x[n] = 2"] {
        assert_caveat(&with(guard), "the model check never took `Drop`");
    }
    assert_eq!(json_report(&with("Lossy"))["model"]["never_taken"], json!(["Drop"]));
}

#[test]
fn a_conjunct_around_all_actions_hides_none() {
    let body = r"VARIABLES x, history
Init == x = 0 /\ history = 0
Ask == x' = 1
Drop == x = 2 /\ x' = 0
Step == Ask \/ Drop
Next == Step /\ history' = x
Inv == x \in 0..2";
    assert_caveat(&model("conjoined", &[body], CHECK), "the model check never took `Drop`");
}

#[test]
fn fairness_is_checked_for_each_form_of_a_theorem() {
    let with = |next: &str, theorem: &str| {
        let body = format!(
            r"CONSTANT P
VARIABLE x
Finish(p) == p \notin x /\ x' = x \cup {{p}}
Spec == x = {{}} /\ [][{next}]_x /\ \A p \in P : WF_x(Finish(p))
Each == \A p \in P : (Spec => <>(p \in x))
THEOREM {theorem}"
        );
        model("forms", &[&body], "")
    };

    for theorem in ["Each", r"ASSUME NEW p \in P PROVE Spec => <>(p \in x)"] {
        assert_verdict(&with("x' = x", theorem), 7, "no fair behavior");
        let text = assert_verdict(&with(r"\E p \in P : Finish(p)", theorem), 0, "all sizes");
        assert!(!text.contains("not run"), "{text}");
    }
}

#[test]
fn fairness_is_checked_with_the_overrides_or_reported_as_not_run() {
    let body = r"VARIABLES job, done
Few == 0..2
Size == Nat
Finish == ~done /\ done' = TRUE /\ UNCHANGED job
Edit == ~done /\ job' \in Size /\ UNCHANGED done
Spec == job \in Size /\ done = FALSE /\ [][Edit]_<<job, done>> /\ WF_<<job, done>>(Finish)
Live == <>done";
    let config = "SPECIFICATION Spec PROPERTY Live";

    assert_verdict(&model("fair", &[body], &format!("{config} CONSTANT Size <- Few")), 7, "no fair behavior");
    assert_caveat(&model("fair", &[body], config), "the check `fairness` was not run");
}

#[test]
fn an_override_stays_if_the_assumptions_may_need_it() {
    let with = |assumption: &str| {
        let parts = ["CONSTANT Top\nNode == Nat\nFew == 1..2", assumption, COLLECTOR];
        model("override", &parts, &format!("{CHECK} CONSTANTS Top = 2 Node <- Few"))
    };
    assert_verdict(&with(r"ASSUME \A n \in Node : n * n =< Top * Top"), 0, "with `Node <- Few`");
    assert_verdict(&with(r"ASSUME Top \in Node"), 0, "without `Node <- Few`");
}

#[test]
fn an_assumption_that_larger_sets_falsify_bounds_the_scope() {
    let parts = [PAIRS, "ASSUME Overlap", COLLECTOR, THEOREM];
    let folder = model("pairs", &parts[..3], &format!("{CHECK} CONSTANT Node = {{a, b}}"));
    assert_verdict(&folder, 0, "only for bounded `Node`");
    assert_ends(&folder, &["try", "M.tla", "TRUE"], 0, "only for bounded `Node`");
    assert_ends(&folder, &["infer", "M.tla"], 0, "only for bounded `Node`");

    let check = json!({
        "kind": "larger-sizes", "theorems": ["Inv"], "constants": ["Node"], "result": "failed",
        "reason": "with `Node` of size 5, `ASSUME@1` is false"
    });
    assert_eq!(json_report(&folder)["checks"].as_array().and_then(|it| it.last()), Some(&check));

    let unconfigured = model("pairs", &parts, "");
    assert_verdict(&unconfigured, 0, "only for bounded `Node`");
    assert_eq!(json_report(&unconfigured)["theorems"][0]["scope"], "bounded");
}

#[test]
fn an_initial_predicate_can_bound_the_scope() {
    let with = |top: &str| {
        let body = format!(
            "CONSTANT N\nVARIABLE x\nInit == x \\in 0..{top} /\\ x >= N\nNext == x' \\in 0..N\nInv == x \\in Int"
        );
        model("initial", &[&body], &format!("{CHECK} CONSTANT N = 2"))
    };
    for top in ["2", "4", "100"] {
        let text = assert_verdict(&with(top), 0, "only for bounded `N`");
        assert!(text.contains("there is no initial state"), "{text}");
    }
    assert_verdict(&with("(N + 100)"), 0, "for all sizes of `N`");
}

#[test]
fn an_initial_predicate_that_is_too_large_to_evaluate_is_no_witness() {
    let body = r"CONSTANT Node
VARIABLE x
Init == x \in [Node -> 1..10] /\ Condition
Next == \E n \in Node : x' = [x EXCEPT ![n] = 1]
Inv == x \in [Node -> 1..10]";

    for (theorem, config) in [("", &*format!("{CHECK} CONSTANT Node = {{a, b}}")), (THEOREM, "")] {
        let with = |condition| model("injection", &[&body.replace("Condition", condition), theorem], config);

        let text = assert_caveat(
            &with(r"\A m, n \in Node : x[m] = x[n] => m = n"),
            "the check `larger-sizes` was not run",
        );
        assert!(!text.contains("for all sizes"), "{text}");

        // In TLC's order, billions of functions come before the first such state.
        assert_verdict(&with(r"\A n \in Node : x[n] > 1"), 0, "for all sizes of `Node`");
    }
}

const INJECTIVE: &str = r"\A m, n \in Node : x[m] = x[n] => m = n";

#[test]
fn an_initial_condition_needs_a_witness_beyond_its_numbers() {
    assert!(!has_all_sizes("small", "", 6, INJECTIVE));
    assert!(has_all_sizes("small", "", 6, r"\A n \in Node : x[n] < 6"));
}

#[test]
#[ignore = "ci: repeats the test before it with searches that use up their budget"]
fn a_costly_initial_condition_needs_a_witness_too() {
    let costly = r"ASSUME \A S \in SUBSET Node : \A n \in S : n \in Node";
    for (assumption, last) in [("", 200), (costly, 20)] {
        assert!(!has_all_sizes("costly", assumption, last, INJECTIVE), "{assumption}");
        assert!(has_all_sizes("costly", assumption, last, "TRUE"), "{assumption}");
    }
}

/// Whether a function into `1..last` with an initial condition is proved for all sizes. It must be proved, with
/// the same scope for a configured property as for a theorem.
fn has_all_sizes(name: &str, assumption: &str, last: u32, condition: &str) -> bool {
    let body = format!(
        r"CONSTANT Node
{assumption}
VARIABLE x
Inv == x \in [Node -> 1..{last}]
Init == Inv /\ {condition}
Next == \E n \in Node : x' = [x EXCEPT ![n] = 1]"
    );
    let config = format!("{CHECK} CONSTANT Node = {{a, b}}");
    let [of_property, of_theorem] = [("", config.as_str()), (THEOREM, "")].map(|(theorem, config)| {
        let text =
            assert_verdict(&model(&format!("conditions-{name}"), &[&body, theorem], config), 0, "PROVED");
        let is_unbounded = text.contains("for all sizes");
        let is_explained = if is_unbounded {
            text.lines().last().is_some_and(|line| line.contains("for all sizes of `Node`"))
        } else {
            has_caveat(&text, "the check `larger-sizes` was not run")
        };
        assert!(is_explained, "{body}\n{text}");
        is_unbounded
    });
    assert_eq!(of_property, of_theorem, "{body}");
    of_theorem
}

#[test]
fn an_initial_value_that_cannot_be_evaluated_hides_no_bound() {
    let quorums = PAIRS.replace(">= 2", ">= 4");
    let body = r"ASSUME IsFiniteSet(Node) /\ Overlap
VARIABLES x, y
Init == x = {} /\ y = <<1, 1, 1, 1>>[Cardinality(Node)]
Next == \E n \in Node : x' = x \cup {n} /\ y' = y
Inv == x \subseteq Node";

    let folder = model("initial-value", &[&quorums, body], &format!("{CHECK} CONSTANT Node = {{a, b, c}}"));
    assert_verdict(&folder, 0, "for the sizes that the module allows for `Node`");
}

#[test]
fn related_constants_grow_together() {
    let cases = [
        (r"C \in Nat /\ Cardinality(Node) = 3 * C + 1", "1"),
        (r"C \in Nat /\ 2 * C > Cardinality(Node) /\ C =< Cardinality(Node)", "3"),
        (r"C \in Nat /\ Cardinality(Node) % 2 = 0", "1"),
        (r"C \subseteq Node /\ 3 * Cardinality(C) < Cardinality(Node)", "{a}"),
        (r"C \subseteq SUBSET Node /\ \A P, Q \in C : P \cap Q # {}", "{{a, b}, {b, c}, {a, c}}"),
        (
            r"C \in [Node -> Nat] /\ \A m, n \in Node : C[m] = C[n] => m = n",
            "a :> 1 @@ b :> 2 @@ c :> 3 @@ d :> 4",
        ),
        (r"C \in [Node \X Node -> Nat]", r"[m, n \in {a, b, c, d} |-> 1]"),
        (r"C \subseteq Node \X Node /\ \A e \in C : <<e[2], e[1]>> \in C", "{<<a, b>>, <<b, a>>}"),
    ];
    for (assumption, value) in cases {
        let constants = format!("CONSTANTS Node, C, a, b, c, d\nASSUME {assumption}\nValue == {value}");
        let config = format!("{CHECK} CONSTANTS a = a b = b c = c d = d Node = {{a, b, c, d}} C <- Value");
        let folder = model("related", &[&constants, COLLECTOR, r" /\ C = C"], &config);

        let text = assert_verdict(&folder, 0, "for all sizes of `Node`");
        assert!(!text.contains("bounded") && !text.contains("not run"), "{assumption}\n{text}");
    }
}

#[test]
fn a_number_that_is_no_size_does_not_make_all_sizes() {
    let body = "CONSTANT Top\nVARIABLE x\nInit == x = 0\nNext == x < Top /\\ x' = x + 1\nInv == x >= 0";
    let config = format!("{CHECK} CONSTANT Top = 3");

    let free = model("number", &[body], &config);
    assert_verdict(&free, 0, "for any `Top`");
    assert_eq!(json_report(&free)["theorems"][0]["scope"], "bounded");
    assert_verdict(&model("number", &[body, r"ASSUME Top \in 1..400"], &config), 0, "only for bounded `Top`");
}

#[test]
fn a_baseline_notices_a_narrower_scope_and_a_lost_proof() {
    let folder = model("baseline", &["CONSTANT Node", r"ASSUME Node \subseteq Nat", COLLECTOR, THEOREM], "");
    let edit = |from: &str, to: &str| {
        let text = std::fs::read_to_string(folder.join("M.tla")).expect("the module");
        std::fs::write(folder.join("M.tla"), text.replace(from, to)).expect("a writable folder");
    };
    let (write, check) = (["baseline", "write", "M.tla"], ["baseline", "check", "M.tla"]);

    assert_ends(&folder, &write, 0, "WRITTEN");
    edit("Nat", "1..3");
    let text = assert_ends(&folder, &check, 6, "REGRESSED");
    assert!(text.contains("for all sizes of `Node` before; now only for bounded `Node`"), "{text}");

    assert_ends(&folder, &write, 0, "WRITTEN");
    edit("1..3", "Nat");
    let text = assert_ends(&folder, &check, 6, "REGRESSED");
    assert!(text.contains("error: the assumptions") && text.contains("note: scope of"), "{text}");

    edit("{n}", "{n + 1}");
    assert_ends(&folder, &check, 1, "NOT PROVED");
}
