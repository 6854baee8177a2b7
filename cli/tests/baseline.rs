//! End-to-end tests of `paxprove baseline`: files, output streams and exit codes.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// An inductive invariant with two conjuncts, and a second invariant that follows from it.
const SOUND: &str = "---- MODULE Example ----
EXTENDS Integers
VARIABLES up, down
Init == up = 0 /\\ down = 0
Raise == up' = up + 1 /\\ UNCHANGED down
Lower == down < up /\\ down' = down + 1 /\\ UNCHANGED up
Next == Raise \\/ Lower
Spec == Init /\\ [][Next]_<<up, down>>
Inv ==
  /\\ up >= 0
  /\\ down =< up
THEOREM Invariance == Spec => []Inv
THEOREM Consistent == Spec => [](up - down >= 0)
====
";

/// Runs paxprove and returns the exit code, standard output and standard error.
fn paxprove(args: &[&str]) -> (i32, String, String) {
    let mut command = Command::new(env!("CARGO_BIN_EXE_paxprove"));
    let output = command
        .env("PAXPROVE_CACHE", "off")
        .args(args)
        .stdin(Stdio::null())
        .output()
        .expect("the program runs");
    let text = |bytes: Vec<u8>| String::from_utf8(bytes).expect("text");
    (output.status.code().expect("an exit code"), text(output.stdout), text(output.stderr))
}

/// Writes a module into a fresh directory, which has no baseline.
fn write_module(name: &str, text: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("baseline").join(name);
    let _ = std::fs::remove_dir_all(&folder);
    std::fs::create_dir_all(&folder).expect("a folder for tests");
    let file = folder.join("Example.pax");
    std::fs::write(&file, text).expect("a module");
    file
}

fn run_baseline(action: &str, file: &Path, options: &[&str]) -> (i32, String, String) {
    let file = file.display().to_string();
    paxprove(&[&["baseline", action, &file], options].concat())
}

#[test]
fn a_written_baseline_passes_the_check() {
    let file = write_module("written", SOUND);
    let (code, text, _) = run_baseline("write", &file, &[]);
    assert_eq!(code, 0, "{text}");
    assert!(text.contains("WRITTEN: ") && text.contains("Example.baseline: "), "{text}");
    let written = std::fs::read_to_string(file.with_extension("baseline")).expect("a baseline");
    assert!(written.starts_with("paxprove-baseline 1\n"), "{written}");
    assert!(written.contains("\ntheorem Consistent by implied\n"), "{written}");
    let folder = file.parent().expect("a folder").display().to_string();
    assert!(!written.contains(&folder), "a baseline should contain no paths: {written}");
    let (code, text, _) = run_baseline("check", &file, &[]);
    assert_eq!(code, 0, "{text}");
    assert!(text.contains("AS RECORDED: "), "{text}");
    // A baseline is deterministic: writing it again gives the same file.
    assert_eq!(run_baseline("write", &file, &[]).0, 0);
    assert_eq!(std::fs::read_to_string(file.with_extension("baseline")).expect("a baseline"), written);
}

#[test]
fn a_removed_theorem_fails_check_and_appears_in_diff() {
    let file = write_module("gone", SOUND);
    assert_eq!(run_baseline("write", &file, &[]).0, 0);
    let other = SOUND.replace("THEOREM Consistent == Spec => [](up - down >= 0)\n", "");
    std::fs::write(&file, other).expect("a module");
    let (code, text, _) = run_baseline("check", &file, &[]);
    assert_eq!(code, 6, "{text}");
    assert!(text.contains("error: missing: `Consistent`"), "{text}");
    assert!(text.contains("paxprove baseline write"), "{text}");
    let (code, text, _) = run_baseline("diff", &file, &[]);
    assert_eq!(code, 0, "{text}");
    assert!(text.contains("error: missing: `Consistent`"), "{text}");
    let (code, text, _) = run_baseline("check", &file, &["--format", "json"]);
    assert_eq!(code, 6, "{text}");
    let report: serde_json::Value = serde_json::from_str(&text).expect("JSON");
    assert_eq!(report["exit_code"], 6);
    assert_eq!(report["modules"][0]["proof_exit_code"], 0);
    assert_eq!(report["modules"][0]["comparison"]["findings"][0]["kind"], "gone");
    assert_eq!(report["modules"][0]["comparison"]["findings"][0]["level"], "error");
}

#[test]
fn only_proved_modules_are_recorded() {
    let file = write_module("unproved", &SOUND.replace("down =< up\n", "down < up\n"));
    let (code, text, _) = run_baseline("write", &file, &["--search", "0"]);
    assert_eq!(code, 3, "{text}");
    assert!(text.contains("NOT WRITTEN: "), "{text}");
    assert!(!file.with_extension("baseline").exists());
    // The exit code of a refuted theorem takes precedence over that of a regression.
    let file = write_module("fails", SOUND);
    assert_eq!(run_baseline("write", &file, &[]).0, 0);
    std::fs::write(&file, SOUND.replace("down < up /\\", "")).expect("a module");
    let (code, text, _) = run_baseline("check", &file, &[]);
    assert_eq!(code, 1, "{text}");
}

#[test]
fn a_missing_or_malformed_baseline_is_a_usage_error() {
    let file = write_module("broken", SOUND);
    let (code, text, _) = run_baseline("check", &file, &[]);
    assert_eq!(code, 2, "{text}");
    assert!(text.contains("there is no baseline") && text.contains("baseline write"), "{text}");
    assert_eq!(run_baseline("write", &file, &[]).0, 0);
    let path = file.with_extension("baseline");
    let written = std::fs::read_to_string(&path).expect("a baseline");
    for (from, to, part) in [
        ("baseline 1", "baseline 7", "line 1: format 7 is newer"),
        ("\ntheorem", "\n<<<<<<< ours\ntheorem", "unresolved merge conflict"),
        ("\nend\n", "\n", "the file is truncated"),
        ("rewriting", "magic", "unknown proof method `magic`"),
    ] {
        std::fs::write(&path, written.replacen(from, to, 1)).expect("a baseline");
        let (code, text, _) = run_baseline("check", &file, &[]);
        assert_eq!(code, 2, "{text}");
        assert!(text.contains(part) && text.contains("line "), "{text}");
        assert_eq!(run_baseline("diff", &file, &[]).0, 2);
    }
    std::fs::write(&path, [0xff, b'\n']).expect("a baseline");
    assert_eq!(run_baseline("check", &file, &[]).0, 2);
}

#[test]
fn a_baseline_at_a_custom_path_records_its_budget() {
    let file = write_module("elsewhere", SOUND);
    let path = file.with_file_name("other").display().to_string();
    assert_eq!(run_baseline("write", &file, &["--baseline", &path, "--rlimit", "123456"]).0, 0);
    assert!(!file.with_extension("baseline").exists());
    let (code, text, _) = run_baseline("check", &file, &["--baseline", &path]);
    assert_eq!(code, 0, "{text}");
    assert!(text.contains(", 0 changed"), "the recorded budget should be used: {text}");
    let file = file.display().to_string();
    let (code, _, error) = paxprove(&["baseline", "check", &file, &file, "--baseline", &path]);
    assert_eq!(code, 2, "{error}");
    assert!(error.contains("`--baseline` requires a single module"), "{error}");
}

/// Writes the baseline of [`SOUND`], and then edits the module and the baseline.
fn edited(name: &str, module: &str, edit_baseline: impl Fn(&str) -> String) -> PathBuf {
    let file = write_module(name, SOUND);
    assert_eq!(run_baseline("write", &file, &[]).0, 0);
    let path = file.with_extension("baseline");
    let written = std::fs::read_to_string(&path).expect("a baseline");
    std::fs::write(&path, edit_baseline(&written)).expect("a baseline");
    std::fs::write(&file, module).expect("a module");
    file
}

fn without_lines(text: &str, start: &str) -> String {
    let kept: Vec<&str> = text.lines().filter(|line| !line.starts_with(start)).collect();
    assert!(kept.len() < text.lines().count(), "no line begins with `{start}`");
    kept.join("\n")
}

/// Runs `baseline check` with the options of this project's own checks, on an edited copy of one of its specs.
fn check_edited_spec(spec: &str, edit: impl Fn(&str) -> String) -> (i32, String) {
    let specs = Path::new(env!("CARGO_MANIFEST_DIR")).join("../specs");
    let original = specs.join(spec).with_extension("pax");
    let text = edit(&std::fs::read_to_string(&original).expect("a spec"));
    let name = original.file_name().expect("a name");
    let file = write_module(&spec.replace('/', "-"), "").with_file_name(name);
    std::fs::write(&file, text).expect("a module");

    let mut command = crate::program::command(&["baseline", "check"]);
    command.args(crate::program::GATE).arg("--include").arg(&specs);
    command.arg("--baseline").arg(original.with_extension("baseline")).arg(&file);
    let output = command.output().expect("the program runs");
    (output.status.code().expect("an exit code"), String::from_utf8_lossy(&output.stdout).into_owned())
}

#[test]
fn many_new_lemmas_count_in_the_totals_and_fail_the_gate() {
    let lemmas: Vec<String> = (0..200)
        .map(|n| format!("LEMMA Added{n} == \\A a, b \\in Nat : a < b => a + {n} < 2 * b + {n}\n"))
        .collect();
    let (code, text) = check_edited_spec("classics/ring_buffer", |spec| {
        spec.replacen("\n====", &format!("\n{}====", lemmas.concat()), 1)
    });
    assert_eq!(code, 6, "{text}");
    assert!(text.contains("error: number of obligations: 42 before, 242 now"), "{text}");
    assert!(text.contains("; 242 obligations, 42 recorded; "), "{text}");
}

#[test]
fn a_spec_that_is_restricted_to_one_process_fails_the_gate() {
    let restricted = "ASSUME \\A a, b \\in Acceptors : a = b\n\nVARIABLES";
    let (code, text) = check_edited_spec("multipaxos", |spec| spec.replacen("VARIABLES", restricted, 1));
    assert_eq!(code, 6, "{text}");
    assert!(text.contains("error: scope of `Consistent`"), "{text}");
}

#[test]
fn growth_fails_only_with_a_limit() {
    let lemma = "LEMMA Square == \\A a, b \\in Nat : a < b => a * a < b * b\n====";
    let file = edited("growth", &SOUND.replace("====", lemma), str::to_owned);
    let (code, text, _) = run_baseline("check", &file, &["--format", "json"]);
    assert_eq!(code, 0, "{text}");
    let report: serde_json::Value = serde_json::from_str(&text).expect("JSON");
    let pair = |field: &str| {
        [0, 1].map(|side| report["modules"][0]["comparison"][field][side].as_u64().expect("a number"))
    };
    let [n_before, n_after] = pair("n_obligations");
    let [cost_before, cost_after] = pair("cost");
    assert!(n_after == n_before + 1 && cost_after > cost_before, "{text}");
    assert_eq!(pair("total"), [cost_before, cost_before]);

    assert_eq!(run_baseline("check", &file, &["--max-growth", "2"]).0, 0);
    let (code, text, _) = run_baseline("check", &file, &["--max-growth", "1", "--floor", "0"]);
    assert_eq!(code, 6, "{text}");
    assert!(
        text.contains("error: number of obligations: ") && text.contains("error: total cost: "),
        "{text}"
    );
}

#[test]
fn a_baseline_that_cannot_be_compared_fails_if_that_is_required() {
    let other_encoding = |text: &str| text.replace("\nencoding ", "\nencoding 0");
    let cases = [
        (
            edited("no-scope", SOUND, |text| without_lines(text, "scope ")),
            "--require-comparable",
            "has no scope",
        ),
        (edited("encoding", SOUND, other_encoding), "--require-comparable", "another solver or encoding"),
        (
            edited("no-kernel", SOUND, |text| without_lines(text, "confirmed")),
            "--require-confirmed",
            "does not say",
        ),
    ];
    for (file, option, message) in cases {
        assert_eq!(run_baseline("check", &file, &[]).0, 0, "{message}");
        let (code, text, _) = run_baseline("check", &file, &[option]);
        assert_eq!(code, 3, "{text}");
        assert!(text.contains(message) && text.contains("NOT COMPARED IN FULL: "), "{text}");

        assert_eq!(run_baseline("write", &file, &[]).0, 0);
        assert_eq!(run_baseline("check", &file, &[option]).0, 0, "{message}");
    }
}
