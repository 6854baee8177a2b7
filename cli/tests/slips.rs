//! Tests that common mistakes in a TLC model are named at once, or in a caveat.

use std::process::Command;

use crate::program::{has_caveat, project, run_in};

const CONFIG: &str = "INIT Init NEXT Next CONSTANT Item = 1..3 INVARIANT Inv\n";
const SHOP: &str = r#"---- MODULE Shop ----
EXTENDS Naturals
CONSTANT Item
VARIABLES state, n
vars == <<state, n>>
Init == state = [i \in Item |-> "new"] /\ n = 0
Sell(i) == state[i] = "new" /\ state' = [state EXCEPT ![i] = "sold"] /\ n' = 1
Return(i) == state[i] = "sold" /\ state' = [state EXCEPT ![i] = "new"] /\ UNCHANGED n
Next == \E i \in Item : Sell(i) \/ Return(i)
Spec == Init /\ [][Next]_vars /\ WF_vars(Next)
Inv == \A i \in Item : state[i] = "sold" => n = 1
Sells == <>(n = 1)
====
"#;

fn prove(name: &str, module: &str, config: &str, options: &[&str]) -> (i32, String) {
    let folder = project(name, &[("Shop.tla", module), ("Shop.cfg", config)]);
    run_in(&folder, &[&["Shop"], options].concat())
}

fn last_line(text: &str) -> &str {
    text.lines().last().expect("a verdict")
}

#[test]
fn a_correct_model_has_no_warning() {
    let (code, text) = prove("correct", SHOP, CONFIG, &["--deny", "warnings"]);
    assert!(code == 0 && text.contains("Item = {1, 2, 3}") && !text.contains("warning"), "{text}");
}

#[test]
fn an_undefined_term_or_a_forgotten_variable_comes_first() {
    let undefined = SHOP.replace("Return(i) == state[i]", "Return(i) == state[i + 1]");
    let forgotten = SHOP.replace(" /\\ UNCHANGED n", "");
    for (name, module, error) in
        [("undefined", undefined, "not-evaluated"), ("forgotten", forgotten, "not-assigned")]
    {
        let (code, text) = prove(name, &module, CONFIG, &[]);
        let first = text.lines().find(|line| line.starts_with("error[")).unwrap_or_default();
        assert!(code == 3 && first.contains(error), "{text}");
    }
}

#[test]
fn a_caveat_names_a_warning_that_deny_makes_fail() {
    let cases = [
        ("deadlock", SHOP.replace(" \\/ Return(i)", ""), CONFIG.to_owned(), "deadlock"),
        ("impossible-string", SHOP.replace("= \"sold\" =>", "= \"sodl\" =>"), CONFIG.to_owned(), "sodl"),
        ("initial-claim", SHOP.to_owned(), CONFIG.replace("INVARIANT", "PROPERTY"), "initial"),
    ];
    for (warning, module, config, word) in cases {
        let (code, text) =
            prove(warning, &module, &config, &["--allow", "deadlock", "--deny", "stale-translation"]);
        assert!(code == 0 && has_caveat(&text, word), "{text}");

        let (code, text) = prove(warning, &module, &config, &["--allow", "deadlock", "--deny", warning]);
        assert!(code == 3 && last_line(&text).starts_with("DENIED"), "{text}");
    }
    assert_eq!(prove("unknown", SHOP, CONFIG, &["--deny", "dedlock"]).0, 2);
}

#[test]
fn a_violation_names_the_failing_member() {
    let (code, text) = prove("member", &SHOP.replace("n' = 1", "n' = IF i = 2 THEN 0 ELSE 1"), CONFIG, &[]);
    assert!(code == 1 && text.contains("for i = 2"), "{text}");
}

#[test]
fn unused_fairness_is_pointed_out() {
    let (code, text) = prove("fairness", SHOP, &format!("{CONFIG}PROPERTY Sells\n"), &[]);
    assert!(code == 1 && text.contains("SPECIFICATION Spec"), "{text}");
}

#[test]
fn a_model_that_is_not_proved_gets_a_short_report() {
    let hard =
        SHOP.replace("=> n = 1", "=> n = 1 /\\ \\A a, b, c \\in 1..i : a * a * a + b * b * b # c * c * c");
    let (code, text) = prove("short", &hard, CONFIG, &["--search", "1"]);
    assert!(code == 3 && text.lines().count() <= 30 && text.contains("next: `paxprove try"), "{text}");
}

#[test]
fn a_proof_runs_under_a_data_limit_of_one_gigabyte() {
    let folder = project("limit", &[("Shop.tla", SHOP), ("Shop.cfg", CONFIG)]);
    let script = "ulimit -d 1048576 && exec \"$0\" Shop --cache off -j 2";
    let mut shell = Command::new("sh");
    let output =
        shell.args(["-c", script, env!("CARGO_BIN_EXE_paxprove")]).current_dir(folder).output().unwrap();
    assert!(output.status.success(), "{output:?}");
}
