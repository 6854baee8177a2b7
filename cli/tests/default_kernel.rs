//! Tests of the kernel's default run, which marks each theorem and leaves the exit code alone.

use serde_json::{Value, json};

use crate::program::{SOUND, empty_folder, fresh_command, module, run};

/// Both lemmas are proved, but the kernel confirms only `Plain`.
pub(crate) const HALF_CONFIRMED: &str = "---- MODULE Example ----
EXTENDS Integers, Sequences
LEMMA Plain == 1 < 2
RECURSIVE Add(_, _)
Add(s, sum) == IF s = <<>> THEN sum ELSE Add(Tail(s), sum + Head(s))
LEMMA Hard == \\A s \\in Seq(Nat) : Add(s, 0) >= 0
====
";

/// The report for [`HALF_CONFIRMED`] in a format. The exit code must be 0.
fn report(format: &str) -> String {
    let (code, text) = run(&[&module(format, HALF_CONFIRMED), "--format", format]);
    assert_eq!(code, 0, "{text}");
    text
}

fn parse(text: &str) -> Value {
    serde_json::from_str(text).expect("JSON")
}

#[test]
fn the_last_line_says_that_all_theorems_are_confirmed() {
    let (code, text) = run(&[&module("all", SOUND)]);
    assert_eq!(code, 0, "{text}");
    assert!(text.ends_with("PROVED: 2 theorems for any `N`; confirmed by the kernel\n"), "{text}");
}

#[test]
fn text_marks_each_theorem() {
    let text = report("human");
    assert!(text.contains("kernel: confirmed `Plain`\nkernel: not confirmed: `Hard` ("), "{text}");
    assert!(text.ends_with("PROVED: 2 theorems; the kernel confirmed 1 of 2\n"), "{text}");
}

#[test]
fn json_marks_each_theorem() {
    let json = parse(&report("json"));
    let theorems = json["modules"][0]["theorems"].as_array().expect("theorems");
    let marks: Vec<Value> = theorems.iter().map(|it| json!([it["name"], it["confirmed"]])).collect();
    assert_eq!(marks, [json!(["Plain", true]), json!(["Hard", false])]);
    assert_eq!(json["modules"][0]["kernel"]["confirmed"], false);
    assert_eq!(json["verified"], true);
}

#[test]
fn sarif_marks_each_theorem() {
    let sarif = parse(&report("sarif"));
    let expected = json!([
        {"module": "Example", "theorem": "Plain", "confirmed": true},
        {"module": "Example", "theorem": "Hard", "confirmed": false},
    ]);
    assert_eq!(sarif["runs"][0]["properties"]["theorems"], expected);
    assert_eq!(sarif["runs"][0]["results"], json!([]));
}

#[test]
fn junit_marks_each_theorem() {
    let text = report("junit");
    assert!(text.contains(r#"<property name="confirmed" value="Plain"/>"#), "{text}");
    assert!(text.contains(r#"<property name="not-confirmed" value="Hard"/>"#), "{text}");
    assert!(!text.contains("<failure") && !text.contains("<error"), "{text}");
}

#[test]
fn github_annotations_mark_each_theorem() {
    let text = report("github");
    let [plain, hard] = text.lines().collect::<Vec<_>>()[..] else { panic!("{text}") };
    assert!(plain.starts_with("::debug::") && plain.ends_with("the kernel confirms `Plain`"), "{text}");
    assert!(hard.starts_with("::notice ") && hard.contains("the kernel does not confirm `Hard`"), "{text}");
}

#[test]
fn html_marks_each_theorem() {
    let text = report("html");
    let [plain, hard] = [">proved, confirmed<", ">proved, not confirmed<"].map(|mark| text.find(mark));
    assert!(plain.is_some() && plain < hard, "{plain:?}, {hard:?}");
}

#[test]
fn no_kernel_confirms_nothing() {
    let file = module("skipped", SOUND);
    let (code, text) = run(&[&file, "--no-kernel"]);
    assert!(code == 0 && text.ends_with("PROVED: 2 theorems for any `N`\n"), "{text}");

    let json = parse(&run(&[&file, "--no-kernel", "--format", "json"]).1);
    assert_eq!(json["modules"][0]["kernel"], Value::Null);
    assert_eq!(json["modules"][0]["theorems"][0]["confirmed"], false);
    assert_eq!(run(&[&file, "--no-kernel", "--kernel"]).0, 2);
}

#[test]
fn a_failure_of_another_theorem_keeps_its_exit_code_and_the_marks() {
    let file = module("failure", &SOUND.replace("N + 1 > 5", "N > 20"));
    let (code, text) = run(&[&file, "--search", "0"]);
    assert_eq!(code, run(&[&file, "--search", "0", "--no-kernel"]).0);
    assert_ne!(code, 0);
    assert!(text.contains("kernel: confirmed `Positive`\n") && !text.contains("not confirmed"), "{text}");
}

#[test]
fn neither_the_cache_nor_the_number_of_workers_changes_the_result() {
    let file = module("same", HALF_CONFIRMED);
    let cache = empty_folder("same-cache").display().to_string();
    let prove = |options: &[&str]| {
        let output = fresh_command(&[&file, "--format", "short"]).args(options).output().expect("a run");
        (output.status.code(), String::from_utf8(output.stdout).expect("text"))
    };
    let cached = ["-j", "1", "--cache", "rw", "--cache-dir", &cache];

    let cold = prove(&cached);
    assert!(cold.0 == Some(0) && cold.1.ends_with("the kernel confirmed 1 of 2\n"), "{cold:?}");
    assert_eq!(prove(&cached), cold);
    assert_eq!(prove(&["-j", "2"]), cold);
}

#[test]
fn a_warm_cache_does_not_open_the_gate() {
    let file = module("gate", HALF_CONFIRMED);
    let cache = empty_folder("gate-cache").display().to_string();
    let cached = [file.as_str(), "--cache", "rw", "--cache-dir", &cache];
    assert_eq!(run(&cached).0, 0);
    let (code, text) = run(&[&cached[..], &["--kernel"]].concat());
    assert_eq!(code, 3, "{text}");
    assert!(text.ends_with("but the kernel does not confirm Hard\n"), "{text}");
}
