//! Tests of reports that are written to files: `--emit` and the GitHub step summary.

use crate::program::{SOUND, WEAK, folder, module, paxprove, run};

use crate::program;

#[test]
fn emit_writes_reports_in_addition_to_standard_output() {
    let target = folder("emitted").join("new");
    let _ = std::fs::remove_dir_all(&target);
    let file = module("emitted", WEAK);
    let at = |name: &str| target.join(name).to_string_lossy().into_owned();
    let formats = ["human", "short", "json", "jsonl", "github", "github-summary", "sarif", "junit"];
    let emits: Vec<String> = formats.iter().map(|format| format!("--emit={format}={}", at(format))).collect();
    let args: Vec<&str> =
        [file.as_str(), "--color=always"].into_iter().chain(emits.iter().map(String::as_str)).collect();
    let (code, stdout) = run(&args);
    assert_eq!(code, 1);
    assert!(stdout.contains("REFUTED: 0 of 1 theorem proved"), "{stdout}");
    for format in ["short", "github"] {
        let written = std::fs::read_to_string(at(format)).expect("a file");
        assert_eq!(written, run(&[&file, "--format", format]).1, "{format}");
    }
    let human = std::fs::read_to_string(at("human")).expect("a file");
    assert!(human.contains("REFUTED") && !human.contains('\u{1b}'), "{human}");
    let summary = std::fs::read_to_string(at("github-summary")).expect("a file");
    let row = summary.lines().nth(4).expect("a row");
    assert!(row.starts_with("| Example | REFUTED: 0 of 1 theorem proved | "), "{summary}");
    // No temporary files remain.
    assert_eq!(std::fs::read_dir(&target).expect("a folder").count(), formats.len());
}

#[test]
fn an_unwritable_file_does_not_suppress_other_reports() {
    for (text, code, word) in [(SOUND, 2, "PROVED"), (WEAK, 2, "REFUTED")] {
        let file = module("unwritable", text);
        let (json, wrong) = (folder("unwritable").join("fine.json"), format!("--emit=sarif={file}/no.sarif"));
        let output = paxprove(&[&file, &wrong, &format!("--emit=json={}", json.display())]);
        assert_eq!(output.status.code(), Some(code));
        let stdout = String::from_utf8_lossy(&output.stdout).into_owned();
        assert!(stdout.contains(word), "{stdout}");
        let stderr = String::from_utf8_lossy(&output.stderr).into_owned();
        assert!(stderr.contains(&format!("cannot write `{file}/no.sarif`")), "{stderr}");
        assert!(json.exists(), "the other reports should still be written");
        let output = paxprove(&[&file, "--counterexamples", &format!("{file}/folder")]);
        assert!(String::from_utf8_lossy(&output.stdout).contains(word));
    }
    let file = module("twice", SOUND);
    assert_eq!(run(&[&file, "--emit=json=a", "--emit=sarif=a"]), (2, String::new()));
    assert_eq!(run(&[&file, "--emit=json=-"]).0, 2);
}

#[test]
fn the_github_step_summary_is_appended() {
    let summary = folder("step").join("summary.md");
    std::fs::write(&summary, "before\n").expect("a file");
    let file = module("step", SOUND);
    for _ in 0..2 {
        let mut command = program::command(&[&file, "--format", "github", "--no-kernel"]);
        let output = command.env("GITHUB_STEP_SUMMARY", &summary).output().expect("the program runs");
        assert_eq!(output.status.code(), Some(0));
        assert_eq!(output.stdout, b"");
    }
    let text = std::fs::read_to_string(&summary).expect("a file");
    assert!(text.starts_with("before\n### paxprove\n"), "{text}");
    let rows: Vec<&str> = text.lines().filter(|line| line.starts_with("| Example ")).collect();
    assert_eq!(rows.len(), 2);
    assert!(
        rows[0].starts_with("| Example | PROVED: 2 theorems for any `N`; the kernel's check was skipped | 2 of 2 proved | 2 Z3 | rlimit "),
        "{text}"
    );
    let cells = rows[0].split(" | ").count();
    assert_eq!(cells, 7, "{text}");
    // Other formats ignore the summary file. With `github`, an unwritable one is an error.
    let unwritable = format!("{file}/summary");
    let mut command = program::command(&[&file]);
    command.env("GITHUB_STEP_SUMMARY", &unwritable).output().expect("the program runs");
    let mut command = program::command(&[&file, "--format", "github", "--no-kernel"]);
    let output = command.env("GITHUB_STEP_SUMMARY", &unwritable).output().expect("the program runs");
    assert_eq!(output.status.code(), Some(2));
}
