//! `paxprove conform`: each rule of the log format with a log that fits and one that does not, the limits of
//! the search, invalid logs, and the chapter of the book.

mod invariants;
mod large;
mod layout;

use std::fmt::Write as _;
use std::path::Path;
use std::process::Command;

use serde_json::Value;

use crate::program;

const MODULE: &str = r#"---- MODULE Example ----
EXTENDS Integers, Sequences
CONSTANTS Nodes, Words
ASSUME Nodes # {}
VARIABLES n, pc, msgs, queue
vars == <<n, pc, msgs, queue>>
Init == n \in {0, 10} /\ pc = [p \in Nodes |-> "idle"] /\ msgs = {} /\ queue = <<>>
Goto(p, to) == pc' = [pc EXCEPT ![p] = to]
Raise(b) == b > n /\ n' = b /\ UNCHANGED <<pc, msgs, queue>>
Tick == n' = n + 1 /\ UNCHANGED <<pc, msgs, queue>>
Send(p, w) == /\ pc[p] = "idle"
              /\ Goto(p, "sent")
              /\ msgs' = msgs \cup {[from |-> p, word |-> w]}
              /\ UNCHANGED <<n, queue>>
Receive == \E m \in msgs :
  msgs' = msgs \ {m} /\ queue' = Append(queue, m.word) /\ Goto(m.from, "idle") /\ UNCHANGED n
Drop == \/ \E S \in SUBSET {m \in msgs : m.word # "keep"} : msgs' = msgs \ S /\ UNCHANGED <<n, pc, queue>>
        \/ msgs = {} /\ n' = 0 /\ UNCHANGED <<pc, msgs, queue>>
Fill(k) == msgs' = [from : Nodes, word : 1..k] /\ UNCHANGED <<n, pc, queue>>
Push(k) == queue' = queue \o <<k, k + 1>> /\ UNCHANGED <<n, pc, msgs>>
Divide == n' = 10 \div n /\ UNCHANGED <<pc, msgs, queue>>
Idle == (\A p \in Nodes : pc[p] = "idle") /\ UNCHANGED vars
Each == (\A k \in {1} : n' \in {k, k + 1}) /\ UNCHANGED <<pc, msgs, queue>>
Next == \/ \E b \in Nat : Raise(b) \/ Fill(b)
        \/ \E p \in Nodes, w \in Words : Send(p, w)
        \/ Tick \/ Receive \/ Drop \/ Divide \/ Idle \/ Each
        \/ n < 100 /\ IF n = 10 THEN Push(n + 1) ELSE Tick
====
"#;

/// A module whose successors can all be enumerated.
const WHEEL: &str = r"---- MODULE Example ----
EXTENDS Integers
CONSTANTS Nodes, Words
VARIABLES x, y
Init == x = 0 /\ y \in 0..3
Turn == x' = (x + 1) % 4 /\ y' = y
Bump == y' = y + 1 /\ x' = x
At(k) == x = k /\ UNCHANGED <<x, y>>
Next == Turn \/ Bump \/ \E k \in 0..9 : At(k)
====
";

/// Runs the command on a module and logs, and returns the JSON report. In the logs, `'` stands for `"`.
fn validate(module: &str, logs: &[&str], options: &[&str]) -> Value {
    let folder = tempfile::tempdir().expect("a folder");
    let write = |name: &str, text: &str| std::fs::write(folder.path().join(name), text).expect("a file");
    write("Example.tla", module);
    let mut command = program::command(&["conform", "Example.tla", "--format", "json"]);
    command.args(["--constant", "Nodes={a, b}", "--constant", "Words=STRING"]).args(options);
    for (position, log) in logs.iter().enumerate() {
        write(&format!("log{position}"), &log.replace('\'', "\""));
        command.arg(format!("log{position}"));
    }
    let output = command.current_dir(folder.path()).output().expect("the program runs");
    let report: Value = serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"));
    assert_eq!(report["exit_code"].as_i64(), output.status.code().map(i64::from));
    report
}

#[track_caller]
fn assert_accepted(report: &Value) {
    assert!(report["verdict"] == "accepted" && report["exit_code"] == 0, "{report:#}");
}

/// Asserts the exit code, the line at fault, and that the report has a text.
#[track_caller]
fn assert_fails(report: &Value, code: u8, line: u64, text: &str) {
    let has_text = report.to_string().replace("\\\"", "\"").replace("\\\\", "\\").contains(text);
    assert!(report["exit_code"] == code && report["at"]["line"] == line && has_text, "{text}: {report:#}");
}

/// Checks that the log is accepted with the first replacement for `?`, and rejected at its last line with the
/// second.
#[track_caller]
fn check_twins(lines: &[&str], fitting: &str, misfitting: &str, text: &str) {
    let log = lines.join("\n");
    assert_accepted(&validate(MODULE, &[&log.replace('?', fitting)], &[]));
    assert_fails(&validate(MODULE, &[&log.replace('?', misfitting)], &[]), 1, lines.len() as u64, text);
}

const SEND: &str = "{'action': 'Send', 'args': {'p': 'a', 'w': 'hi'}}";
const ZERO: &str = "{'init': true, 'state': {'n': 0}}";

#[test]
fn arguments_bind_infinite_domains() {
    let raise = "{'action': 'Raise', 'args': [{'#bigint': '5000000000'}]}";
    check_twins(&[raise, "{'action': 'Raise', 'args': {'b': ?}}"], "5000000001", "7", "b > n");
    check_twins(&["{'action': 'Raise', 'args': [?]}"], "1", "-1", "the logged `b` is not in this set");
    check_twins(&["{'action': 'Send', 'args': ['a', ?]}"], "'any'", "1", "the logged `w` is not in this set");
    check_twins(&["{'action': 'Send', 'args': [?, 'b']}"], "'b'", "{'#string': 'b'}", "`p` is not in");
    check_twins(&[SEND, "{'action': 'Send', 'args': [?, 'hi']}"], "'b'", "'a'", r#""pc[p]":""sent"""#);
}

#[test]
fn arguments_name_bound_variables_and_expressions() {
    let receive = "{'action': 'Receive', 'args': {'m': {'from': ?, 'word': 'hi'}}}";
    check_twins(&[SEND, receive], "'a'", "'b'", "the logged `m` is not in this set");
    check_twins(&["{'action': 'Push', 'args': [?]}"], "11", "12", "`k` does not have the logged value");
    let nested = "{'action': 'Goto', 'args': {'to': ?, 'w': 'hi'}}";
    assert_accepted(&validate(MODULE, &[&nested.replace('?', "'sent'")], &[]));
    let drop = "{'action': 'Drop', ?'state': {'n': 0}}";
    let ten = "{'init': true, 'state': {'n': 10}}";
    check_twins(&[ten, drop], "", "'args': {'S': {'#set': []}}, ", "does not choose `S`");
    check_twins(&["{'init': true, 'state': {'n': ?}}", "{'action': 'Push'}"], "10", "0", "is not reached");
}

#[test]
fn actions_are_found_in_instances_and_cases() {
    let module = r"---- MODULE Example ----
EXTENDS Integers
CONSTANTS Nodes, Words
VARIABLE x
---- MODULE Inner ----
VARIABLE v
Add(k) == v' = v + k
====
I == INSTANCE Inner WITH v <- x
Halve == x' = x \div 2
Init == x = 0
Next == \/ LET Reset == x' = 0 IN CASE x > 9 -> Reset [] OTHER -> \E k : I!Add(k)
        \/ x = 3 /\ x' = 4
        \/ Halve
====
";
    let log = "{'action': 'Add', 'args': [3]}\n{'action': 'Next.2'}\n{'action': 'I!Add', 'args': [?]}\n{'action': 'Reset'}";
    assert_accepted(&validate(module, &[&log.replace('?', "6")], &[]));
    assert_fails(&validate(module, &[&log.replace('?', "5")], &[]), 1, 4, "x > 9");
}

#[test]
fn subsets_of_a_large_set_are_not_enumerated() {
    let drop = "{'action': 'Drop', 'args': {'S': {'#set': [{'from': 'a', 'word': ?}]}}}";
    let fill = "{'action': 'Fill', 'args': [2000]}";
    let module = MODULE.replace("m.word # \"keep\"", "m.word # 7");
    let check = |word: &str| validate(&module, &[&format!("{fill}\n{}", drop.replace('?', word))], &[]);
    assert_accepted(&check("2000"));
    assert_fails(&check("2001"), 1, 2, "the logged `S` is not in this set");
    assert_fails(&check("7"), 1, 2, "the logged `S` is not in this set");
}

#[test]
fn logged_values_are_checked() {
    let update = |action: &str, rest: &str| format!("{{'action': '{action}', 'updates': [{{{rest}}}]}}");
    let set = update("Receive", "'var': 'pc', 'path': [?], 'op': 'set', 'value': 'idle'");
    check_twins(&[SEND, &set], "'a'", "'c'", "logged key of pc'");
    let set = update("Tick", "'var': 'pc', 'path': ['a'], 'op': 'set', 'value': ?");
    check_twins(&[SEND, &set], "'sent'", "'idle'", r#""expected pc'[a]":""sent"""#);
    let member = update("Tick", "'var': 'msgs', 'op': ?, 'value': {'from': 'a', 'word': 'hi'}");
    check_twins(&[SEND, &member], "'add'", "'remove'", "logged as removed from msgs'");
    let member = member.replace("Tick", "Receive");
    check_twins(&[SEND, &member], "'remove'", "'add'", "logged as added to msgs'");
    let two = "'var': 'queue', 'op': 'append', 'value': ?}, {'var': 'queue', 'op': 'append', 'value': 12";
    check_twins(&[&update("Push", two)], "11", "12", "logged as appended to queue'");
    let whole = "{'action': 'Tick', 'state': {'pc': {'#map': [['b', 'idle'], ['a', ?]]}}}";
    check_twins(&[whole], "'idle'", "3", r#""logged pc'[a]":"3""#);
    check_twins(&["{'action': 'Each', 'state': {'n': ?}}"], "2", "3", "n' \\in {k, k + 1}");
    let each = update("Each", "'var': 'queue', 'op': 'set', 'value': ?");
    check_twins(&[&each], "{'#tup': []}", "[1]", "UNCHANGED");
    check_twins(&["{'init': true, 'state': {'n': ?}}"], "10", "1", "is not an initial state");
}

#[test]
fn a_false_universal_guard_is_explained_by_a_witness() {
    let report = validate(MODULE, &["{'action': 'Send', 'args': ['b', 'hi']}\n{'action': 'Idle'}"], &[]);
    assert_fails(&report, 1, 2, r#""p":"b""#);
    assert_eq!(report["conjunct"]["text"], "pc[p] = \"idle\"");
    let module = MODULE.replace(r#"\A p \in Nodes : pc[p] = "idle""#, r"~\E m \in msgs : m.from \in Nodes");
    let report = validate(&module, &[&format!("{SEND}\n{{'action': 'Idle'}}")], &[]);
    assert_fails(&report, 1, 2, r#""m":"[from |-> a"#);
}

#[test]
fn omitted_values_are_searched_for() {
    // Only the last line tells the initial state, and the order in which the messages were received.
    let (other, receive) = ("{'action': 'Send', 'args': ['b', 'ho']}", "{'action': 'Receive'}");
    let last = "{'action': 'Tick', 'state': {'n': 11, 'queue': ?}}";
    check_twins(
        &[SEND, other, receive, receive, last],
        "['ho', 'hi']",
        "['ho', 'ho']",
        "tried from 4 states",
    );
    assert_accepted(&validate(WHEEL, &["{'state': {'x': 1}}\n{'state': {'x': 1, 'y': 0}}"], &[]));
    assert_fails(&validate(WHEEL, &["{'state': {'x': 1}}\n{'state': {'x': 3}}"], &[]), 1, 2, "x'");
}

#[test]
fn an_incomplete_search_is_undecided() {
    assert_fails(&validate(MODULE, &["{'action': 'Raise'}"], &[]), 3, 1, "log the value of `b`");
    // The values in the line are tried, and a later failure may be due to the others.
    let guessed = "{'action': 'Raise', 'state': {'n': 50}}";
    assert_accepted(&validate(MODULE, &[guessed], &[]));
    let wrong = "{'action': 'Tick', 'state': {'n': 7}}";
    assert_fails(&validate(MODULE, &[&format!("{guessed}\n{wrong}")], &[]), 3, 2, "incomplete at log0:1");
    let complete = "{'action': 'Tick', 'state': {'n': 51, 'pc': {'#map': [['a', 'idle'], ['b', 'idle']]}, \
                    'msgs': {'#set': []}, 'queue': []}}";
    assert_fails(&validate(MODULE, &[&format!("{guessed}\n{complete}\n{wrong}")], &[]), 1, 3, "n + 1");
    let divide = "{'action': 'Divide'}";
    assert_accepted(&validate(MODULE, &[divide], &[]));
    assert_fails(&validate(MODULE, &[&format!("{ZERO}\n{divide}")], &[]), 3, 2, "division by zero");
    let forgetful = WHEEL.replace("/\\ x' = x\n", "\n");
    assert_fails(&validate(&forgetful, &["{'action': 'Bump'}"], &[]), 3, 1, "`x'` is given no value");
}

#[test]
fn the_bounds_of_the_search_are_never_a_verdict() {
    let log = "{'action': 'Turn'}\n".repeat(20) + "{'action': 'Turn', 'state': {'y': 3}}";
    assert_accepted(&validate(WHEEL, &[&log], &[]));
    assert_fails(&validate(WHEEL, &[&log], &["--max-states", "10"]), 3, 21, "were discarded");
    let report = validate(WHEEL, &[&log], &["--max-states", "3"]);
    assert!(report["verdict"] == "undecided" && report["steps"] == 0, "{report:#}");
}

#[test]
fn unlogged_steps_are_bounded() {
    let (three, five) = ("{'action': 'At', 'args': [3]}", "{'action': 'At', 'args': [5]}");
    assert_fails(&validate(WHEEL, &[three], &[]), 1, 1, "x = k");
    assert_accepted(&validate(WHEEL, &[three], &["--unlogged", "Turn"]));
    assert_accepted(&validate(WHEEL, &[three], &["--max-unlogged", "3"]));
    assert_fails(&validate(WHEEL, &[three], &["--max-unlogged", "2"]), 3, 1, "more than 2 unlogged steps");
    assert_fails(&validate(WHEEL, &[three], &["--unlogged", "Bump"]), 3, 1, "more than 8 unlogged steps");
    // Turning leads to no further state, so the bound hides nothing.
    assert_fails(&validate(WHEEL, &[five], &["--unlogged", "Turn"]), 1, 1, "x = k");
    // The second line needs an unlogged step before the first.
    let early = "{'action': 'Bump'}\n{'action': 'At', 'args': [2]}";
    assert_accepted(&validate(WHEEL, &[early], &["--unlogged", "Turn", "--max-unlogged", "1"]));
}

#[test]
fn logs_are_merged_by_clock_and_then_by_file() {
    let at = |clock: u8, k: u8| format!("{{'clock': {clock}, 'node': 1, 'action': 'At', 'args': [{k}]}}\n");
    let turns = "{'clock': 2, 'action': 'Turn'}\n{'action': 'Turn'}\n{'clock': 5, 'action': 'Turn'}";
    let looks =
        "{'init': true, 'state': {'y': 2}}\n".to_owned() + &at(1, 0) + &at(2, 2) + &at(6, 3) + &at(0, 3);
    let report = validate(WHEEL, &[turns, "", &looks], &[]);
    assert_accepted(&report);
    assert_eq!(report["steps"], 7);
    assert_fails(&validate(WHEEL, &[&looks, turns], &[]), 1, 3, "log0:3");
    let other = "{'init': true, 'state': {'y': 1}}";
    assert_fails(&validate(WHEEL, &[&looks, other], &[]), 1, 1, "is not an initial state");
}

#[test]
fn states_survive_garbage_collection() {
    // The queues take several times the memory at which garbage is collected, and the last line backtracks.
    let mut log = String::new();
    for _ in 0..1500 {
        let _ = writeln!(log, "{{'action': 'Push'}}");
    }
    let module = MODULE.replace("IF n = 10 THEN Push(n + 1) ELSE Tick", "Push(n)");
    let module =
        module.replace("queue \\o <<k, k + 1>>", "[i \\in 1..Len(queue) + 2 |-> i * Len(queue) + k]");
    let last = |n: u8| format!("{log}{{'action': 'Tick', 'state': {{'n': {n}}}}}");
    assert_accepted(&validate(&module, &[&last(11)], &[]));
    assert_fails(&validate(&module, &[&last(12)], &[]), 1, 1501, "tried from 2 states");
    assert_fails(&validate(&module, &[&last(11)], &["--memory", "32"]), 3, 1501, "were discarded");
}

#[test]
fn traces_of_the_model_checker_are_read() {
    let violated = program::COUNTER.replace("0 .. 10", "0 .. 3");
    let file = program::module("conform-itf", &violated);
    let (_, itf) = program::run(&["model-check", &file, "--format", "itf"]);
    let trace = program::folder("conform-itf").join("trace.json");
    let check = |text: &str| {
        std::fs::write(&trace, text).expect("a trace");
        program::run(&["conform", &file, &trace.to_string_lossy()])
    };
    for text in [itf.clone(), itf.replace('\n', "")] {
        let (code, output) = check(&text);
        assert!(code == 0 && output.contains("the log of 4 steps"), "{output}");
    }
    let (code, output) = check(&itf.replace("\"3\"", "\"7\""));
    assert!(code == 1 && output.contains("state 3 of"), "{output}");
    let (code, output) = check(&itf.lines().take(12).collect::<Vec<_>>().join("\n"));
    assert!(code == 2 && output.contains("trace.json:12: the trace is truncated"), "{output}");
}

#[test]
fn line_ends_and_byte_order_marks_are_accepted() {
    let log = "\u{feff}{'action': 'Turn', 'meta': {'time': 1.5}}\r\n\r\n{'action': 'At', 'args': [?]}\r\n";
    assert_accepted(&validate(WHEEL, &[&log.replace('?', "1")], &[]));
    assert_fails(&validate(WHEEL, &[&log.replace('?', "2")], &[]), 1, 3, "x = k");
}

#[test]
fn an_empty_log_is_no_success() {
    for log in ["", "\u{feff}", " \r\n\n", "{'states': []}"] {
        assert_eq!(validate(WHEEL, &[log], &[])["exit_code"], 4, "{log:?}");
    }
}

#[test]
fn an_invalid_line_is_an_error_at_its_number() {
    let deep = format!("{{'state': {{'x': {}", "[".repeat(500));
    let cases = [
        ("{'action': 'Tu", "the line is truncated"),
        ("{", "the line is truncated"),
        ("\0\0\0", "invalid JSON at column 1"),
        ("{'action': 'Turn'}{'action': 'Turn'}", "trailing characters"),
        (&deep, "recursion limit"),
        ("[1]", "a line must be a JSON object"),
        ("{}", "a line needs `action`"),
        ("{'action': 'Turn', 'stat': {}}", "did you mean `state`?"),
        ("{'action': 'turn'}", "did you mean `Turn`?"),
        ("{'action': 7}", "`action` must be a string"),
        ("{'action': 'At', 'args': {'node': 1}}", "unknown argument `node`; expected `k`"),
        ("{'action': 'At', 'args': [1, 2]}", "too many arguments"),
        ("{'args': [1], 'state': {}}", "needs an `action`"),
        ("{'action': 'Turn', 'clock': -1}", "`clock` must be a number that is not negative"),
        ("{'init': true, 'state': {}}", "must come before all steps"),
        ("{'state': {'z': 1}}", "unknown variable `z`"),
        ("{'state': {'x': 1.5}}", "`1.5` is not an integer"),
        ("{'state': {'x': null}}", "`null` is not a TLA+ value"),
        ("{'state': {'x': {'#bigint': '9223372036854775808'}}}", "not an integer of 64 bits"),
        ("{'state': {'x': {'#set': 1}}}", "`#set` takes an array"),
        ("{'state': {'x': {'#bag': []}}}", "`#bag` is not supported"),
        ("{'state': {'x': {'#map': [[1, 1], [1, 2]]}}}", "the key 1 occurs twice"),
        ("{'updates': [{'var': 'x', 'op': 'inc', 'value': 1}]}", "unknown `op` `inc`"),
        ("{'updates': [{'var': 'x', 'op': 'set'}]}", "an update needs"),
    ];
    for (line, message) in cases {
        assert_fails(&validate(WHEEL, &[&format!("{{'action': 'Turn'}}\n{line}")], &[]), 2, 2, message);
    }
}

#[test]
fn errors_before_the_search_are_usage_errors() {
    let report = validate(MODULE, &[SEND], &["--constant", "Nodes={}"]);
    assert!(report["exit_code"] == 2 && report.to_string().contains("an assumption is false"), "{report:#}");
    assert_eq!(
        validate(&WHEEL.replace("Next ==", "Step =="), &[SEND], &[])["verdict"],
        "invalid-specification"
    );
    let file = program::module("conform-usage", program::COUNTER);
    let binary = program::folder("conform-usage").join("binary");
    std::fs::write(&binary, b"\xff\xfe{\0").expect("a log");
    let (code, output) = program::run(&["conform", &file, &binary.to_string_lossy()]);
    assert!(code == 2 && output.contains("binary:1: the line is not UTF-8 text"), "{output}");
    for (args, message) in [
        (&["missing.ndjson"][..], "cannot read `missing.ndjson`"),
        (&["-", "-"], "only once"),
        (&["-", "--unlogged", "Nxt"], "did you mean `Next`?"),
    ] {
        let output = program::paxprove(&[&["conform", &file], args].concat());
        let is_reported = String::from_utf8_lossy(&output.stderr).contains(message);
        assert!(output.status.code() == Some(2) && is_reported, "{output:?}");
    }
}

/// Runs the indented commands of the chapter in a shell, and finds the fenced lines after each in its output.
#[test]
fn the_chapter_matches_the_output() {
    let (folder, root) =
        (tempfile::tempdir().expect("a folder"), Path::new(env!("CARGO_MANIFEST_DIR")).join(".."));
    for name in ["examples", "specs"] {
        std::os::unix::fs::symlink(root.join(name), folder.path().join(name)).expect("a link");
    }
    let (mut printed, mut fence, mut n_commands) = (String::new(), None, 0);
    for line in include_str!("../../docs/validating-traces.md").lines() {
        match (line.strip_prefix("```"), fence) {
            (Some(language), None) => fence = Some(language),
            (Some(_), Some(_)) => fence = None,
            (None, Some("python")) => {
                let programs = [
                    include_str!("../../examples/two_phase_commit.py"),
                    include_str!("../../examples/replay_two_phase_commit.py"),
                ];
                assert!(programs.iter().any(|program| program.contains(line)), "{line}");
            }
            (None, Some(_)) => assert!(printed.lines().any(|it| it == line), "missing: {line}\n\n{printed}"),
            (None, None) if line.starts_with("    ") => {
                let mut shell = Command::new("sh");
                shell.args(["-c", &line.replacen("paxprove", "\"$0\"", 1), env!("CARGO_BIN_EXE_paxprove")]);
                let output = shell
                    .env("PYTHONDONTWRITEBYTECODE", "1")
                    .current_dir(folder.path())
                    .output()
                    .expect("a shell");
                printed = String::from_utf8(output.stdout).expect("text");
                n_commands += 1;
            }
            (None, None) => {}
        }
    }
    assert!(n_commands > 4);
}
