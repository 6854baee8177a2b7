//! Tests of what users of Apalache expect: its options, action invariants, and variants and maps in ITF.

use std::fs;
use std::path::{Path, PathBuf};

use serde_json::{Value, json};

use crate::program::{command, project, run_in};

const COUNTER: &str = r"---- MODULE M ----
EXTENDS Integers
CONSTANT N
VARIABLE x
Two == N = 2
Minus == N = -1
Positive == N \in Nat /\ N > 0
Any == N \in Int
Start == x = 0
Low == x = -1
Up == x < 6 /\ x' = x + N
Down == x > -6 /\ x' = x - N
Idle == Up \/ UNCHANGED x
Natural == x >= 0
Whole == x \in Int
Small == x < 3
Grows == x' > x
Shrinks == x' < x
====
";

/// Asserts the exit code and the start of the last line for each row, whose words are the values of `--init`,
/// `--next`, `--cinit` and `--inv`. All rows share one cache, and each runs twice.
#[track_caller]
fn assert_verdicts(name: &str, rows: &[(&str, i32, &str)]) {
    let folder = project(name, &[("M.tla", COUNTER)]);
    for (names, code, start) in rows {
        let mut args = vec!["M.tla", "--no-kernel", "--search", "1", "--cache", "rw", "--cache-dir", "cache"];
        for (option, value) in ["--init", "--next", "--cinit", "--inv"].into_iter().zip(names.split(' ')) {
            args.extend([option, value]);
        }
        for _ in 0..2 {
            let (actual, text) = run_in(&folder, &args);
            let last = text.lines().last().unwrap_or_default();
            assert!(actual == *code && last.starts_with(start), "{names}: {actual}\n{text}");
        }
    }
}

#[test]
fn each_option_changes_what_is_proved() {
    assert_verdicts(
        "options",
        &[
            ("Start Up Two Natural", 0, "PROVED: 1 theorem for this model"),
            ("Low Up Two Natural", 1, "VIOLATED: invariant `Natural` is violated in an initial state"),
            ("Start Down Two Natural", 1, "VIOLATED: invariant `Natural` is violated after 1 step"),
            ("Start Up Minus Natural", 1, "VIOLATED: invariant `Natural` is violated after 1 step"),
            ("Unknown Up Two Natural", 2, "NOT CHECKED"),
        ],
    );
}

#[test]
fn a_predicate_of_the_constants_need_not_fix_them() {
    assert_verdicts(
        "constants",
        &[
            ("Start Up Positive Natural", 0, "PROVED: 1 theorem for any `N`"),
            ("Start Up Any Natural", 1, "REFUTED"),
        ],
    );
}

#[test]
fn each_invariant_of_a_list_is_checked() {
    assert_verdicts(
        "list",
        &[
            ("Start Up Two Natural,Whole", 0, "PROVED: 2 theorems"),
            ("Start Up Two Natural,Small", 1, "VIOLATED: invariant `Small` is violated after 2 steps"),
        ],
    );
}

#[test]
fn an_action_invariant_holds_in_every_step_even_if_it_changes_nothing() {
    assert_verdicts(
        "actions",
        &[
            ("Start Up Two Grows", 0, "PROVED: 1 theorem for this model"),
            ("Start Up Positive Grows", 0, "PROVED: 1 theorem for any `N`"),
            ("Start Up Two Shrinks", 1, "VIOLATED: property `Shrinks in every step` is violated"),
            ("Start Idle Two Grows", 1, "VIOLATED: invariant `Grows in every step` is violated"),
            ("Start Idle Positive Grows", 3, "NOT PROVED"),
        ],
    );
}

#[test]
fn an_action_invariant_is_about_the_action_of_the_specification() {
    let with = |action: &str| {
        COUNTER.replace("====", &format!("Next == Up\nSpec == Start /\\ [][{action}]_x\n===="))
    };
    for (action, code) in [("Up", 0), ("Idle", 1), ("Up \\/ Down", 2)] {
        let config = "SPECIFICATION Spec CONSTANT N = 2 CHECK_DEADLOCK FALSE";
        let folder = project("specified", &[("M.tla", &with(action)), ("M.cfg", config)]);
        let (actual, text) = run_in(&folder, &["M.tla", "--no-kernel", "--inv", "Grows"]);
        assert_eq!(actual, code, "{action}: {text}");
    }
}

#[test]
fn an_action_invariant_is_about_the_specification_that_replaces_another() {
    let specifications = "Strict == Start /\\ [][Up]_x\nLax == Start /\\ [][Idle]_x\n====";
    let config = "SPECIFICATION Strict CONSTANTS N = 2 Strict <- Lax CHECK_DEADLOCK FALSE";
    let folder =
        project("replaced", &[("M.tla", &COUNTER.replace("====", specifications)), ("M.cfg", config)]);
    let (code, text) = run_in(&folder, &["M.tla", "--no-kernel", "--inv", "Grows"]);
    assert_eq!(code, 1, "{text}");
}

#[test]
fn a_theorem_may_use_the_predicate_of_the_constants_and_the_report_names_it() {
    let folder = project("theorem", &[("M.tla", &COUNTER.replace("====", "THEOREM Large == N >= 1\n===="))]);
    let (code, text) = run_in(&folder, &["M.tla", "-q", "--no-kernel", "--cinit", "Positive"]);
    assert!(code == 0 && text.contains("with `Positive`"), "{code}\n{text}");
    assert_eq!(run_in(&folder, &["M.tla", "--no-kernel", "--cinit", "Any"]).0, 1);

    let (code, text) = run_in(&folder, &["M.tla", "--init", "Start", "--next", "Up", "--cinit", "Two"]);
    assert!(code == 2 && text.contains("apply to invariants and properties, but none is named"), "{text}");
}

#[test]
fn a_predicate_of_the_constants_replaces_no_definition() {
    let base = "---- MODULE Base ----\nCONSTANT N\n====\n";
    let text = COUNTER
        .replace("CONSTANT N", "N == 3\nI == INSTANCE Base")
        .replace("====", "Even == x % 2 = 0\n====");
    let folder = project("defined", &[("M.tla", &text), ("Base.tla", base)]);
    let (code, text) =
        run_in(&folder, &["M.tla", "--init", "Start", "--next", "Up", "--cinit", "Two", "--inv", "Even"]);
    assert!(code != 0 && !text.contains("\nPROVED"), "{code}\n{text}");
}

#[test]
fn an_option_replaces_only_its_part_of_the_configuration() {
    let config = "INIT Start NEXT Up CONSTANT N = 2 INVARIANT Natural CHECK_DEADLOCK FALSE";
    let folder = project("configured", &[("M.tla", COUNTER), ("M.cfg", config)]);
    for (option, name, code) in [("--next", "Idle", 0), ("--next", "Down", 1), ("--init", "Low", 1)] {
        let (actual, text) = run_in(&folder, &["M.tla", "--no-kernel", option, name]);
        assert_eq!(actual, code, "{name}: {text}");
    }
}

#[test]
fn an_option_is_refused_where_it_would_be_lost() {
    let folder = project("refused", &[("M.tla", COUNTER)]);
    let rows = [
        (". --init Start", "need a module, not a folder"),
        ("M.tla --init Start --save run.json", "cannot be used with"),
        ("M.tla --init x=0", "expected the name of a definition"),
    ];
    for (line, error) in rows {
        let output = command(&line.split(' ').collect::<Vec<_>>()).current_dir(&folder).output().unwrap();
        let has_error = String::from_utf8_lossy(&output.stderr).contains(error);
        assert!(output.status.code() == Some(2) && has_error, "{line}: {output:?}");
    }
}

/// Each account receives at most `Limit` in a step, and only after the bank has opened.
const BANK: &str = r#"---- MODULE M ----
EXTENDS Integers
VARIABLES isOpen, balance
Accounts == {"a", "b"}
Init == isOpen = FALSE /\ balance = [a \in Accounts |-> 0]
Open == isOpen' = TRUE /\ UNCHANGED balance
Pay(a, amount) ==
  /\ isOpen /\ amount =< 70000000 /\ balance[a] + amount =< 200000000
  /\ balance' = [balance EXCEPT ![a] = @ + amount] /\ UNCHANGED isOpen
Next == Open \/ \E a \in Accounts, amount \in Nat : Pay(a, amount)
Unlucky == balance["b"] # 123456789
Capped == \A a \in Accounts : balance[a] \in Nat /\ balance[a] =< 200000000
====
"#;

#[test]
fn a_violation_that_needs_large_integers_is_found_and_replayed() {
    for (name, set) in [("naturals", "Nat :"), ("interval", "0..4000000000 :")] {
        let folder = project(name, &[("M.tla", &BANK.replace("Nat :", set))]);
        let options = ["M.tla", "--no-kernel", "--cache", "rw", "--cache-dir", "cache", "--inv"];
        for _ in 0..2 {
            let (code, text) = run_in(&folder, &[&options[..], &["Unlucky"]].concat());
            assert!(code == 1 && text.contains("`Unlucky` is violated after 3 steps"), "{code}\n{text}");
        }

        let (code, text) = run_in(&folder, &[&options[..], &["Capped"]].concat());
        assert_eq!(code, 0, "{text}");
    }
}

const TYPED: &str = r#"---- MODULE M ----
EXTENDS Integers, Variants
VARIABLES
  \* @type: Idle(Int) | Busy(Int);
  job,
  \* @type: Int -> Int;
  load,
  \* @type: Str -> Bool;
  seen,
  \* @type: Seq(Int);
  log
Init == job = Variant("Idle", 0) /\ load = [n \in {1} |-> 0] /\ seen = [s \in {"a"} |-> FALSE] /\ log = <<7>>
Next == job' = Variant("Busy", 2) /\ load' = [load EXCEPT ![1] = 5] /\ UNCHANGED <<seen, log>>
Idle == VariantTag(job) = "Idle"
====
"#;

/// Writes a module, and the trace of its first step to `trace.json`.
fn with_trace(name: &str, module: &str) -> PathBuf {
    let files = [
        ("M.tla", module),
        ("M.cfg", "INIT Init NEXT Next"),
        ("Idle.cfg", "INIT Init NEXT Next INVARIANT Idle"),
    ];
    let folder = project(name, &files);
    assert_eq!(
        run_in(&folder, &["model-check", "M.tla", "--config", "Idle.cfg", "--itf", "trace.json"]).0,
        1
    );
    folder
}

fn read_trace(folder: &Path) -> Value {
    serde_json::from_slice(&fs::read(folder.join("trace.json")).expect("a trace")).expect("JSON")
}

fn integer(value: i32) -> Value {
    json!({"#bigint": value.to_string()})
}

#[test]
fn an_annotation_tells_a_map_from_a_sequence_and_a_record() {
    let written = |name: &str, module: &str| {
        let trace = read_trace(&with_trace(name, module));
        ["job", "load", "seen", "log"].map(|variable| trace["states"][1][variable].clone())
    };
    let variant = json!({"tag": "Busy", "value": integer(2)});

    let load = json!({"#map": [[integer(1), integer(5)]]});
    let seen = json!({"#map": [["a", false]]});
    assert_eq!(written("annotated", TYPED), [variant.clone(), load, seen, json!([integer(7)])]);

    let plain = [variant, json!([integer(5)]), json!({"a": false}), json!([integer(7)])];
    assert_eq!(written("plain", &TYPED.replace("@type:", "")), plain);
}

#[test]
fn annotations_need_no_configuration() {
    let folder = project("unconfigured", &[("M.tla", TYPED)]);
    assert_eq!(run_in(&folder, &["model-check", "M.tla", "--check", "Idle", "--itf", "trace.json"]).0, 1);
    let state = &read_trace(&folder)["states"][1];
    assert_eq!(state["job"], json!({"tag": "Busy", "value": integer(2)}));
    assert_eq!(state["load"], json!({"#map": [[integer(1), integer(5)]]}));
}

#[test]
fn variants_and_maps_are_read_back() {
    let folder = with_trace("read", TYPED);
    let (code, text) =
        run_in(&folder, &["eval", "M.tla", "<<VariantTag(job), load[1]>>", "--trace", "trace.json"]);
    assert_eq!((code, text.as_str()), (0, "0: <<\"Idle\", 0>>\n1: <<\"Busy\", 5>>\n"));

    let changes = [
        ("/states/1/job/tag", json!("Busy"), 0, "\nACCEPTED"),
        ("/states/1/job/tag", json!("Idle"), 1, "\nREJECTED"),
        ("/states/1/job/value", integer(3), 1, "\nREJECTED"),
        ("/states/1/load/#map/0/1", integer(6), 1, "\nREJECTED"),
    ];
    for (pointer, value, code, verdict) in changes {
        let mut trace = read_trace(&folder);
        *trace.pointer_mut(pointer).unwrap() = value;
        fs::write(folder.join("changed.json"), trace.to_string()).unwrap();

        let (actual, text) = run_in(&folder, &["validate-trace", "M.tla", "changed.json"]);
        assert!(actual == code && text.contains(verdict), "{pointer}: {actual}\n{text}");
    }
}

#[test]
fn a_record_with_the_fields_of_a_variant_stays_a_record() {
    let module = TYPED
        .replace("Idle(Int) | Busy(Int)", "{tag: Str, value: Int}")
        .replace(r#"Variant("Idle", 0)"#, r#"[tag |-> "Idle", value |-> 0]"#)
        .replace(r#"Variant("Busy", 2)"#, r#"[tag |-> "Busy", value |-> 2]"#)
        .replace("VariantTag(job)", "VariantTag(Variant(job.tag, 0))");
    let (code, text) = run_in(&with_trace("record", &module), &["validate-trace", "M.tla", "trace.json"]);
    assert!(code == 0 && text.contains("\nACCEPTED"), "{text}");
}
