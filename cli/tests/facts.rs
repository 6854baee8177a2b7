//! Tests of the facts that a proof uses against the configured model, and of fair actions that the next-state
//! action lacks.

use serde_json::{Value, json};

use crate::false_proofs::{CHECK_INV, write_model};
use crate::program::run;

/// Writes a counter that stays below `Top` if that is greater than 300.
fn counter(name: &str, facts: &str, top: u32) -> String {
    let body = format!(
        "EXTENDS Integers\nCONSTANT Top\n{facts}\nVARIABLE x\nInit == x = 0\nNext == x < 300 /\\ x' = x + 1\n\
         Inv == x < Top"
    );
    write_model(name, &body, &format!("{CHECK_INV}CONSTANT Top = {top}"))
}

/// The exit code, and the JSON report of the module.
fn report(file: &str) -> (i32, Value) {
    let (code, text) = run(&[file, "--search", "0", "--format", "json"]);
    let report: Value = serde_json::from_str(&text).expect("JSON");
    (code, report["modules"][0].clone())
}

/// An assumption that the model checker cannot evaluate, so that it checks nothing.
const ENDLESS: &str = r"ASSUME Endless == \A k \in Nat : k * 0 < Top";

#[test]
fn a_false_assumption_or_axiom_withholds_the_verdict() {
    for keyword in ["ASSUME", "AXIOM"] {
        let facts = format!("{ENDLESS}\n{keyword} Large == Top \\in Nat /\\ Top > 300");
        let file = counter("false", &facts, 7);
        let (code, text) = run(&[&file, "--search", "0"]);
        assert_eq!(code, 3, "{text}");
        assert!(text.contains("error[false-fact]: `Large` is false of the configured model"), "{text}");

        let (_, module) = report(&file);
        let theorem = &module["theorems"][0];
        assert_eq!(module["verified"], false);
        assert_eq!(theorem["verdict"], "blocked");
        assert_eq!(theorem["blocked_on"], json!(["Large"]));
        assert_eq!(theorem["confirmed"], false);
        assert_eq!(theorem["scope"], Value::Null);
    }
}

#[test]
fn a_conjunct_without_a_value_hides_no_false_one() {
    let facts = r"ASSUME Large == Top \in Nat /\ (\A k \in Nat : k * 0 < Top) /\ Top > 300";
    let (code, text) = run(&[&counter("conjunct", facts, 7), "--search", "0", "--format", "short"]);
    assert_eq!(code, 3, "{text}");
    assert!(text.contains("M.tla:4:64: error[false-fact]: `Large` is false"), "{text}");
}

#[test]
fn a_sampled_state_exposes_a_false_assumption_that_cannot_be_evaluated() {
    let facts = r"ASSUME Large == Top \in Nat /\ \A k \in Nat : k < 301 => k < Top";
    let (code, text) = run(&[&counter("sampled", facts, 7), "--search", "0"]);
    assert_eq!(code, 3, "{text}");
    assert!(text.contains("`Inv` was derived as an invariant, but a reachable state violates it"), "{text}");
    assert!(text.contains("after 7 steps") && text.contains("/\\ x = 7"), "{text}");
}

#[test]
fn only_a_fact_that_cannot_be_evaluated_is_named() {
    let large = r"ASSUME Large == Top \in Nat /\ Top > 300";
    let file = counter("untested", &format!("{ENDLESS}\n{large}"), 301);
    let (code, text) = run(&[&file, "--search", "0"]);
    assert!(
        code == 0 && text.contains("was not run: `Endless` could not be tested on the model\n"),
        "{text}"
    );
    assert_eq!(report(&file).1["model"]["untested"], json!(["Endless"]));

    let (code, module) = report(&counter("untested", large, 301));
    assert_eq!((code, &module["model"]["untested"]), (0, &json!([])));
}

/// Writes a module with a liveness theorem and a safety theorem, and no configuration.
fn with_next(name: &str, next: &str) -> String {
    let body = format!(
        r"EXTENDS Integers
VARIABLE s
Go == s = 0 /\ s' \in {{1, 2}}
Finish == s \in {{1, 2}} /\ s' = 3
Spec == s = 0 /\ [][{next}]_s /\ WF_s(Go) /\ WF_s(Finish)
THEOREM Ends == Spec => <>(s = 3)
THEOREM Safe == Spec => [](s \in 0..3)"
    );
    write_model(name, &body, "")
}

#[test]
fn a_fair_action_that_next_lacks_makes_only_liveness_vacuous() {
    let (code, text) = run(&[&with_next("missing", "Go"), "--search", "0", "--no-kernel"]);
    assert_eq!(code, 7, "{text}");
    assert!(
        text.contains("`Ends` is vacuous: the next-state action lacks the fair action `Finish`"),
        "{text}"
    );
    assert!(
        text.ends_with("VACUOUS: the specification has no fair behavior; 1 of 2 theorems proved\n"),
        "{text}"
    );
}

#[test]
fn a_missing_fair_action_that_leaves_some_behaviors_is_a_warning() {
    let file = with_next("partly-missing", r"Go \/ (s = 1 /\ Finish)");
    let (code, text) = run(&[&file, "--search", "0", "--no-kernel"]);
    assert_eq!(code, 0, "{text}");
    assert!(text.contains("warning[vacuous]: `Ends` may hold only vacuously"), "{text}");
}

#[test]
fn a_fair_action_that_next_allows_under_another_name_is_not_missing() {
    let file = with_next("implied", r"Go \/ (s > 0 /\ s' = 3)");
    let (code, text) = run(&[&file, "--search", "0", "--no-kernel"]);
    assert_eq!(code, 0, "{text}");
}
