//! Tests of `paxprove infer` and of inference in `prove`: writing them into the module,
//! proving the result, and the machine-readable reports.

use std::fs;

use crate::program::{folder, run};
use serde_json::Value;

use crate::schema::Schema;

/// A lock in the style of a TLC spec: the invariant is named in a configuration, not in a theorem.
const LOCK: &str = r#"---- MODULE Lock ----
CONSTANT Proc
VARIABLES pc, lock
Init == pc = [p \in Proc |-> "idle"] /\ lock = FALSE
Acquire(p) == pc[p] = "idle" /\ ~lock /\ lock' = TRUE /\ pc' = [pc EXCEPT ![p] = "critical"]
Release(p) == pc[p] = "critical" /\ lock' = FALSE /\ pc' = [pc EXCEPT ![p] = "idle"]
Next == \E p \in Proc : Acquire(p) \/ Release(p)
Spec == Init /\ [][Next]_<<pc, lock>>
Mutex == \A p, q \in Proc : pc[p] = "critical" /\ pc[q] = "critical" => p = q
====
"#;
/// The conjunct that makes `Mutex` inductive.
const MISSING: &str = r#"\A p \in Proc : ~lock => pc[p] = "idle""#;

/// Writes the module and its configuration into an emptied directory, and returns the module's path.
fn write_lock_module(name: &str, text: &str) -> String {
    let folder = folder(name);
    for old in fs::read_dir(&folder).expect("a folder").flatten() {
        fs::remove_file(old.path()).expect("a removable file");
    }
    fs::write(folder.join("Lock.cfg"), "SPECIFICATION Spec\nINVARIANT Mutex\nCONSTANT Proc = {p1, p2}\n")
        .expect("a file");
    let file = folder.join("Lock.tla");
    fs::write(&file, text).expect("a file");
    file.to_string_lossy().into_owned()
}

/// The file that `--write` has left is replayed, and the module is proved without it too.
fn assert_proved_with_and_without_proof_file(file: &str) {
    let assert_proved = |how: &str| {
        let (code, output) = run(&[file]);
        let last_line = format!("PROVED: 2 theorems for all sizes of `Proc`; {how}");
        assert_eq!((code, output.lines().last()), (0, Some(last_line.as_str())), "{output}");
    };
    assert_proved("proved by the kernel; 1 caveat");
    fs::remove_file(file.replace(".tla", ".paxproof")).expect("a proof file");
    assert_proved("confirmed by the kernel");
}

#[test]
fn write_produces_a_proved_module_and_a_backup() {
    // Line endings are preserved.
    for (name, text) in [("infer-write", LOCK.to_owned()), ("infer-returns", LOCK.replace('\n', "\r\n"))] {
        let file = write_lock_module(name, &text);
        let (code, output) = run(&["infer", &file, "--write"]);
        assert_eq!(code, 0, "{output}");
        assert!(
            output.contains(MISSING)
                && output.ends_with(
                    "PROVED: with 1 more conjunct, for all sizes of `Proc`; confirmed by the kernel\n"
                ),
            "{output}"
        );
        assert_eq!(fs::read_to_string(format!("{file}.orig")).expect("a copy"), text);
        let written = fs::read_to_string(&file).expect("the module");
        assert!(written.contains(MISSING));
        assert_eq!(written.matches('\n').count(), written.lines().count());
        assert_eq!(written.contains('\r'), text.contains('\r'));
        assert_proved_with_and_without_proof_file(&file);
        // A second run infers nothing and leaves the module unchanged.
        assert_eq!(run(&["infer", &file, "--write"]).0, 0);
        assert_eq!(fs::read_to_string(&file).expect("the module"), written);
    }
}

#[test]
fn a_configured_property_is_proved_too() {
    let alone = r#"Inside == {p \in Proc : pc[p] = "critical"}
Alone == Inside = {} /\ [][Inside = {} \/ Inside' = {}]_Inside
===="#;
    let file = write_lock_module("infer-property", &LOCK.replace("====", alone));
    fs::write(file.replace(".tla", ".cfg"), "SPECIFICATION Spec\nPROPERTY Alone\nCONSTANT Proc = {p1, p2}\n")
        .expect("a file");
    let (code, output) = run(&["infer", &file, "--write"]);
    assert_eq!(code, 0, "{output}");
    assert!(
        fs::read_to_string(&file).expect("the module").contains("THEOREM Inductive == Spec => []IndInv\n")
    );
    assert_proved_with_and_without_proof_file(&file);
}

#[test]
fn a_false_configured_property_is_not_proved() {
    let infer = |name: &str, step: &str| {
        let text = LOCK.replace("CONSTANT Proc", r"EXTENDS Integers CONSTANTS Proc, K ASSUME K \in Nat");
        let file = write_lock_module(
            name,
            &text.replace("====", &format!("Steps == ~lock /\\ [][{step}]_lock\n====")),
        );
        let config = "SPECIFICATION Spec\nINVARIANT Mutex\nPROPERTY Steps\n";
        fs::write(file.replace(".tla", ".cfg"), config).expect("a file");
        let (code, output) = run(&["infer", &file]);
        (code, output.lines().last().expect("a verdict").to_owned())
    };

    assert_eq!(infer("infer-violated", "lock'"), (1, "VIOLATED: Steps".to_owned()));
    // No small instance has a violation. The search ends by itself: a time limit would be named here.
    let open = (3, "NOT FOUND: no invariant was proved".to_owned());
    assert_eq!(infer("infer-open", "K * K # 1000 * 1000"), open);
}

#[test]
fn json_and_short_formats_report_the_conjuncts() {
    let file = write_lock_module("infer-json", LOCK);
    let (code, text) = run(&["infer", &file, "--format", "json"]);
    let report: Value = serde_json::from_str(&text).expect("JSON");
    assert_eq!((code, &report["exit_code"], &report["result"]), (0, &0.into(), &"proved".into()));
    assert_eq!(report["conjuncts"][0]["text"], MISSING);
    assert_eq!(report["conjuncts"][0]["needed"]["breaks"], "Mutex");
    assert_eq!(report["change"]["before_line"], LOCK.lines().count());
    Schema::strict("infer").assert_valid("infer", &report);
    let (_, short) = run(&["infer", &file, "--format", "short"]);
    assert_eq!(
        short,
        format!(
            "{file}: conjunct: {MISSING}\n{file}: PROVED: with 1 more conjunct, for all sizes of `Proc`; confirmed by the kernel\n"
        )
    );
}

#[test]
fn prove_infers_the_missing_conjunct() {
    let file = write_lock_module("infer-offer", LOCK);
    let (code, output) = run(&[&file, "--kernel"]);
    assert_eq!(code, 0, "{output}");
    assert!(output.contains(&format!("/\\ {MISSING}\n")) && output.contains("infer --write"), "{output}");
    assert_eq!(fs::read_to_string(&file).unwrap(), LOCK);
    for option in [&["--no-infer"][..], &["--search", "0"]] {
        let (code, output) = run(&[&[file.as_str()], option].concat());
        assert_eq!(code, 3, "{output}");
        assert!(output.contains("error[not-inductive]") && !output.contains(MISSING), "{output}");
    }
    let broken = write_lock_module("infer-broken", &LOCK.replace("~lock /\\ ", ""));
    assert_eq!(run(&[&broken]).0, 1);
}

#[test]
fn a_module_without_an_invariant_needs_the_invariant_option() {
    let file = write_lock_module("infer-nothing", LOCK);
    fs::remove_file(file.replace(".tla", ".cfg")).expect("a configuration");
    assert_eq!(run(&["infer", &file]).0, 2);
    assert_eq!(run(&["infer", &file, "--invariant", "Mutex"]).0, 0);
    assert_eq!(run(&["infer", &file, "--invariant", "Absent"]).0, 2);
}

#[test]
fn theorems_that_stay_unproved_are_named() {
    let file = write_lock_module(
        "infer-others",
        &LOCK.replace(
            "====",
            "THEOREM Safe == Spec => []Mutex\nLEMMA Right == Init => ~lock\n\
                               THEOREM Wrong == Spec => <>lock\n====",
        ),
    );
    let (code, output) = run(&["infer", &file]);
    let last = "PARTIAL: the invariants are proved (with 1 more conjunct), but not `Wrong`; \
                run `prove` for details\n";
    assert!(output.ends_with(last), "{output}");
    assert_eq!(code, 3);
}
