//! Tests of `paxprove eval`.

use std::path::{Path, PathBuf};

use serde_json::{Value, json};

use crate::program::{command, project, run_in};

const COUNTER: &str = "---- MODULE M ----
EXTENDS Integers
CONSTANT Step
VARIABLE x
Twice(n) == 2 * n
Init == x = 0
Next == x' = x + Step
Small == x < 5
====
";

/// Writes the counter, and its trace 0, 3, 6 to `trace.json`.
fn counter(name: &str) -> PathBuf {
    let config = "INIT Init NEXT Next CONSTANT Step = 3 INVARIANT Small";
    let folder = project(name, &[("M.tla", COUNTER), ("M.cfg", config)]);
    assert_eq!(run_in(&folder, &["model-check", "M.tla", "--itf", "trace.json"]).0, 1);
    folder
}

fn evaluate(folder: &Path, args: &[&str]) -> (i32, String) {
    run_in(folder, &[&["eval", "M.tla"], args].concat())
}

#[track_caller]
fn assert_prints(folder: &Path, args: &[&str], expected: &str) {
    assert_eq!(evaluate(folder, args), (0, expected.to_owned()));
}

#[test]
fn constants_come_from_the_configuration_or_the_command_line() {
    let folder = counter("constants");
    assert_prints(&folder, &["Twice(Step)"], "6\n");
    assert_prints(&folder, &["Twice(Step)", "--constant", "Step=4"], "8\n");
    assert_prints(&folder, &["1..Step", "Step > 3"], "1..Step\n  {1, 2, 3}\nStep > 3\n  FALSE\n");
}

#[test]
fn a_predicate_is_evaluated_in_each_state_of_a_trace() {
    let folder = counter("states");
    assert_eq!(run_in(&folder, &["tlc", "-dumpTrace", "json", "tlc.json", "M"]).0, 12);
    for trace in ["trace.json", "tlc.json"] {
        assert_prints(&folder, &["Small", "--trace", trace], "0: TRUE\n1: TRUE\n2: FALSE\n");
    }
}

#[test]
fn an_action_is_evaluated_in_each_step() {
    let folder = counter("steps");
    assert_prints(&folder, &["x' - x", "--trace", "trace.json"], "0 -> 1: 3\n1 -> 2: 3\n");
    assert_prints(&folder, &["x' = 3", "--trace", "trace.json"], "0 -> 1: TRUE\n1 -> 2: FALSE\n");
}

#[test]
fn an_undefined_value_leaves_the_other_states_their_values() {
    let (code, text) = evaluate(&counter("undefined"), &[r"6 \div x", "--trace", "trace.json"]);
    let start = "0: no value\n1: 2\n2: 1\nerror[not-evaluated]: division by zero";
    assert!(code == 3 && text.starts_with(start), "{code}\n{text}");
}

#[test]
fn an_invalid_expression_is_a_usage_error() {
    let folder = counter("invalid");
    let cases: [(&[&str], &str); 4] = [
        (&["Step", "Unknown"], "error[unknown-name]"),
        (&["1 +"], "error[unexpected-end]"),
        (&["x"], "error[wrong-level]: this expression reads variables"),
        (&["[]Small", "--trace", "trace.json"], "error[wrong-level]: a temporal formula"),
    ];
    for (args, error) in cases {
        let (code, text) = evaluate(&folder, args);
        assert!(code == 2 && text.starts_with(error), "{args:?}: {code}\n{text}");
    }
}

#[test]
fn an_invalid_trace_is_a_usage_error() {
    let folder = counter("invalid-trace");
    let cases = [
        (r#"{"vars": ["y"], "states": [{"y": 1}]}"#, "state 0: the variable `x` has no value"),
        ("x = 0", "it is not JSON"),
    ];
    for (trace, error) in cases {
        std::fs::write(folder.join("trace.json"), trace).unwrap();
        let output =
            command(&["eval", "M.tla", "x", "--trace", "trace.json"]).current_dir(&folder).output().unwrap();
        let has_error = String::from_utf8_lossy(&output.stderr).contains(error);
        assert!(output.status.code() == Some(2) && output.stdout.is_empty() && has_error, "{output:?}");
    }
}

#[test]
fn json_has_each_value_in_itf_or_its_error() {
    let args = [r"6 \div x", "Step", "--trace", "trace.json", "--format", "json"];
    let (code, text) = evaluate(&counter("json"), &args);
    let expected = json!({
        "schema": 1,
        "expressions": [
            {
                "expression": r"6 \div x",
                "values": [
                    {"state": 0, "error": "division by zero: the operands are 6 and 0"},
                    {"state": 1, "text": "2", "value": {"#bigint": "2"}},
                    {"state": 2, "text": "1", "value": {"#bigint": "1"}},
                ],
            },
            {"expression": "Step", "values": [{"state": null, "text": "3", "value": {"#bigint": "3"}}]},
        ],
    });
    assert_eq!((code, serde_json::from_str::<Value>(&text).unwrap()), (3, expected));
}
