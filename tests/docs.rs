//! Runs the examples in `docs/errors`: on each page, the first must produce the error and the second none.

use engine::exit::ExitStatus;
use lang::diag::Severity;
use tests::{diagnose_example, examples, files, read_file, root};

/// Diagnostic codes that no small module can demonstrate.
const WITHOUT_EXAMPLE: &[&str] = &[
    "assumed-goal",
    "deadlock",
    "false-assumption",
    "false-fact",
    "file-encoding",
    "file-too-large",
    "implicit-assumption",
    "invalid-configuration",
    "invalid-conjunct",
    "invalid-log",
    "java-override",
    "liveness-constrained",
    "liveness-unchecked",
    "model-family",
    "module-name",
    "no-proof-rule",
    "not-assigned",
    "assigned-and-unchanged",
    "not-confirmed",
    "not-evaluated",
    "not-honored",
    "other-configurations",
    "out-of-time",
    "outside-model",
    "standard-module",
    "trace-mismatch",
    "trace-undecided",
    "trace-violation",
    "unreadable-file",
    "vacuity-unchecked",
];

#[test]
fn the_first_example_fails_and_the_second_does_not() {
    let mut problems = Vec::new();
    for (code, path) in files(&root().join("docs/errors"), "md") {
        let page = read_file(&path);
        if !page.lines().next().is_some_and(|heading| heading.starts_with('#') && heading.contains(&code)) {
            problems.push(format!("{code}: the heading does not name the code"));
        }
        let examples = examples(&page);
        let [failing, repaired] = examples.as_slice() else {
            if !(WITHOUT_EXAMPLE.contains(&code.as_str()) && examples.len() < 2) {
                problems.push(format!("{code}: {} examples", examples.len()));
            }
            continue;
        };
        let (_, found, status) = diagnose_example(&code, failing);
        if !found.iter().any(|finding| finding.code.0 == code) {
            problems.push(format!("{code}: the first example gives {found:?}"));
        }
        if found.iter().any(|finding| finding.code.0 == code && finding.help.is_none()) {
            problems.push(format!("{code}: the diagnostic has no help"));
        }
        let has_error = found.iter().any(|finding| finding.severity == Severity::Error);
        if has_error && status == ExitStatus::Proved {
            problems.push(format!("{code}: the first example exits with success"));
        }
        let (_, found, status) = diagnose_example(&code, repaired);
        // A corrected example need not state a theorem.
        if !(found.is_empty() && matches!(status, ExitStatus::Proved | ExitStatus::NothingSelected)) {
            problems.push(format!("{code}: the second example gives {found:?}"));
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}
