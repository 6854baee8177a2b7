//! Logs as programs write them: the options for their keys and lines, plain JSON values, TLC's traces, and
//! sizes.

use super::{WHEEL, assert_accepted, assert_fails, validate};
use crate::program;

const JOBS: &str = r#"---- MODULE Example ----
EXTENDS Integers, Sequences
CONSTANTS Nodes, Words
VARIABLES pool, busy, history, load, links
Init == /\ pool = {} /\ history = <<>> /\ busy = [node \in Nodes |-> "none"]
        /\ load = [k \in {0, 2} |-> {}] /\ links = [l \in Nodes \X {"up"} |-> FALSE]
Submit(id) == pool' = pool \cup {id} /\ UNCHANGED <<busy, history, load, links>>
Take(node, ids) == /\ pool' = pool \ ids
                   /\ busy' = [busy EXCEPT ![node] = "some"]
                   /\ history' = Append(history, [by |-> node, ids |-> ids, span |-> <<0, 1>>])
                   /\ load' = [load EXCEPT ![2] = @ \cup {ids}]
                   /\ links' = [links EXCEPT ![<<node, "up">>] = TRUE]
Next == (\E id \in 1..3 : Submit(id)) \/ \E node \in Nodes, ids \in SUBSET pool : Take(node, ids)
====
"#;

const SUBMIT: &str = "{'action': 'Submit', 'args': {'id': 1}}";

/// Each log is invalid without its options, and the help names the first of them. With them it is accepted,
/// and its twin with a job that does not exist is rejected.
#[test]
fn options_describe_the_lines() {
    let cases: [(&str, &[&str]); 12] = [
        ("{'event': 'Submit', 'args': [?]}", &["--action-key", "event"]),
        ("{'action': 'Submit', 'id': ?, 'node': 'a'}", &["--args-key", "."]),
        ("{'action': 'Submit', 'with': {'id': ?}}", &["--args-key", "with"]),
        ("{'action': 'Submit', 'pool': [?]}", &["--state-key", "."]),
        ("{'f': {'event': 'Submit', 'id': ?}}", &["--action-key", "f.event", "--args-key", "f"]),
        ("{'time': 1.5, 'level': 'INFO', 'action': 'Submit', 'args': [?]}", &["--skip-key", "level,time"]),
        ("{'action': 'Submit', 'args': {'id': ?, 'span': 7}}", &["--skip-key", "args.span"]),
        ("{'action': 'Submit', 'args': [?], 'clock': 'noon'}", &["--skip-key", "clock"]),
        ("{'action': 'submitted', 'args': [?]}", &["--action-name", "submitted=Submit"]),
        ("2026-03-01 10:00:00,123 INFO {'action': 'Submit', 'args': [?]}", &["--skip-prefix", "[^{]*"]),
        ("listening on port 8080\n{'action': 'Submit', 'args': [?]}", &["--only-lines", "[{]"]),
        ("{'state': {'pool': [?], 'busy': {'a': null, 'b': null}}}", &["--null", "none"]),
    ];
    for (log, options) in cases {
        let report = validate(JOBS, &[&log.replace('?', "1")], &[]);
        let has_option = report["help"].as_str().is_some_and(|help| help.contains(options[0]));
        assert!(report["exit_code"] == 2 && has_option, "{log}: {report:#}");

        assert_accepted(&validate(JOBS, &[&log.replace('?', "1")], options));
        assert_eq!(validate(JOBS, &[&log.replace('?', "4")], options)["verdict"], "rejected", "{log}");
    }
}

#[test]
fn a_key_of_the_line_is_an_argument_if_the_action_has_it() {
    let log = "{'action': 'Take', 'node': ?, 'ids': []}";
    assert_accepted(&validate(JOBS, &[&log.replace('?', "'a'")], &["--args-key", "."]));
    assert_fails(
        &validate(JOBS, &[&log.replace('?', "'c'")], &["--args-key", "."]),
        1,
        1,
        "`node` is not in",
    );
}

#[test]
fn skipped_lines_are_counted() {
    let log = format!("# started\n{SUBMIT}\n\n{{'msg': 'idle'}}\n# stopped");
    let report = validate(JOBS, &[&log], &["--skip-lines", "^#", "--skip-lines", "idle"]);
    assert!(report["exit_code"] == 0 && report["skipped_lines"] == 3 && report["steps"] == 1, "{report:#}");
    assert_fails(&validate(JOBS, &[&log], &["--skip-lines", "^#"]), 2, 4, "--only-lines");

    let report = validate(JOBS, &[&log], &["--only-lines", "Take"]);
    assert!(report["exit_code"] == 4 && report["skipped_lines"] == 4, "{report:#}");
}

#[test]
fn logs_are_merged_by_timestamps_and_fractions() {
    let ordered = [
        ("'2026-03-01T11:00:00+02:00'", "'2026-03-01T10:00:00Z'"),
        ("'2026-03-01 10:00:00,9'", "'2026-03-01 10:00:01'"),
        ("1772359200.25", "1772359200.5"),
        ("'9'", "10"),
    ];
    let at = |time: &str| format!("{{'ts': {time}, 'action': 'At', 'args': [1]}}");
    let turn = |time: &str| format!("{{'ts': {time}, 'action': 'Turn'}}");
    for (early, late) in ordered {
        assert_accepted(&validate(WHEEL, &[&at(late), &turn(early)], &["--clock-key", "ts"]));
        assert_fails(&validate(WHEEL, &[&turn(late), &at(early)], &["--clock-key", "ts"]), 1, 1, "x = k");
    }
}

#[test]
fn plain_values_are_read_as_the_specification_has_them() {
    let cases = [
        ("'args': {'ids': ?}", "[1]", "[2]"),
        ("'state': {'busy': {'a': ?, 'b': 'none'}}", "'some'", "'other'"),
        ("'state': {'history': [{'by': 'a', 'ids': [1], 'span': ?}]}", "[0, 1]", "[1, 0]"),
        ("'state': {'load': {'0': [], '2': ?}}", "[[1]]", "[[2]]"),
        (r"'state': {'links': {'<<a, \'up\'>>': true, '<<b, \'up\'>>': ?}}", "false", "true"),
        ("'updates': [{'var': 'load', 'path': [2], 'op': 'add', 'value': ?}]", "[1]", "[2]"),
    ];
    for (facts, fitting, misfitting) in cases {
        let log = format!("{SUBMIT}\n{{'action': 'Take', {facts}}}");
        assert_accepted(&validate(JOBS, &[&log.replace('?', fitting)], &[]));
        assert_fails(&validate(JOBS, &[&log.replace('?', misfitting)], &[]), 1, 2, "is not a step");
    }
    assert_fails(&validate(JOBS, &["{'state': {'links': {'(a, up)': true}}}"], &[]), 2, 1, "#map");
}

#[test]
fn a_value_with_two_readings_is_never_rejected() {
    let module = WHEEL.replace("Bump == y' = y + 1", "Bump == (y' = {1} \\/ y' = <<2>>)");
    let check = |value: &str| validate(&module, &[&format!("{{'state': {{'x': 0, 'y': {value}}}}}")], &[]);

    assert_fails(&check("[1]"), 3, 1, "<<1>> may be a set too");
    assert_accepted(&check("{'#set': [1]}"));
    assert_accepted(&check("[2]"));
}

#[test]
fn traces_of_tlc_are_read() {
    let module = JOBS.replace("====", "Short == Len(history) < 2 \\/ history[1].ids = {}\n====");
    let configuration = "INIT Init NEXT Next INVARIANT Short CONSTANTS Nodes = {a, b} Words = {}";
    let folder = program::project("conform-tlc", &[("Example.tla", &module), ("Example.cfg", configuration)]);
    program::run_in(&folder, &["tlc", "-dumpTrace", "json", "trace.json", "Example"]);
    let trace = std::fs::read_to_string(folder.join("trace.json")).expect("a trace");
    let check = |text: &str, options: &[&str]| {
        std::fs::write(folder.join("copy.json"), text).expect("a trace");
        program::run_in(&folder, &[&["conform", "Example", "copy.json"], options].concat())
    };

    let (code, output) = check(&trace, &[]);
    assert!(code == 1 && output.contains("violates `Short` at state 3 of"), "{output}");
    let parsed: serde_json::Value = serde_json::from_str(&trace).expect("JSON");
    for text in [trace.clone(), format!("{parsed:#}"), parsed["counterexample"].to_string()] {
        let (code, output) = check(&text, &["--no-invariants"]);
        assert!(code == 0 && output.contains("the log of 3 steps"), "{output}");
    }

    let (code, output) = check(&trace.replace("\"pool\":[1]", "\"pool\":[1,2]"), &["--no-invariants"]);
    assert!(code == 1 && output.contains("state 1 of copy.json does not fit"), "{output}");
    let (code, output) = check(&trace.replace("[2,{", "[7,{"), &[]);
    assert!(code == 2 && output.contains("expected the state as `[2, {...}]`"), "{output}");
}

#[test]
fn large_inputs_are_refused() {
    let padded = |n_bytes: usize| format!("{{'action': 'Turn', 'meta': '{}'}}", "x".repeat(n_bytes));
    let trace = |state: &str, n: usize| format!("{{'states': [{}]}}", vec![state; n].join(", "));
    let (state, memory) = ("{'x': 0, 'y': 0}", ["--memory", "4"]);

    assert_accepted(&validate(WHEEL, &[&padded(8000)], &memory));
    assert_fails(&validate(WHEEL, &[&padded(9000)], &memory), 2, 1, "the line is longer than 8 KB");
    assert_accepted(&validate(WHEEL, &[&trace(state, 1000)], &memory));
    assert_fails(
        &validate(WHEEL, &[&trace(state, 20_000)], &memory),
        2,
        1,
        "the trace is longer than 256 KB",
    );
    let report = validate(WHEEL, &[&trace(&format!("{{'#meta': '{}'}}", "x".repeat(9000)), 1)], &memory);
    assert_eq!(report["problem"], "the state is longer than 8 KB");

    let configuration = format!("INIT Init NEXT Next{}", " ".repeat(256 << 10));
    let folder =
        program::project("conform-large", &[("Example.tla", WHEEL), ("Example.cfg", &configuration)]);
    let (code, output) = program::run_in(&folder, &["conform", "Example", "-"]);
    assert!(code == 2 && output.contains("at most 256 KB"), "{output}");
}
