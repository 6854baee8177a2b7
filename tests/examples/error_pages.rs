//! Runs the examples in `docs/errors`: on each page, the first must produce the error and the second none.
//! The diagnostics of the first have a snapshot in `tests/ui`.

use std::path::Path;

use harness::examples::Example;
use lang::diag::{Diagnostic, Severity};
use tests::{diagnose_example, examples, files, read_file, render_diagnostics, root};
use verdict::exit::ExitStatus;

/// Diagnostic codes that no small module can demonstrate.
const WITHOUT_EXAMPLE: &[&str] = &[
    "apalache-override",
    "assumed-goal",
    "asymmetric",
    "checksum-mismatch",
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
    "missing-shards",
    "model-family",
    "invalid-proof-file",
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
    "skipped-theorem",
    "standard-module",
    "stopped",
    "trace-mismatch",
    "trace-undecided",
    "unused-proofs",
    "trace-violation",
    "unreadable-file",
    "vacuity-unchecked",
];

pub(crate) fn all() -> Vec<Example> {
    let pages = files(&root().join("docs/errors"), "md").into_iter();
    pages
        .map(|(code, path)| Example::new(format!("error_pages::{code}"), move || check(&code, &path)))
        .collect()
}

fn check(code: &str, path: &Path) {
    let page = read_file(path);
    let heading = page.lines().next().unwrap_or_default();
    assert!(heading.starts_with('#') && heading.contains(code), "the heading does not name the code");

    match examples(&page).as_slice() {
        [failing, repaired] => {
            let (found, status) = diagnose_and_compare(code, failing);
            let with_code: Vec<&Diagnostic> = found.iter().filter(|finding| finding.code.0 == code).collect();
            assert!(!with_code.is_empty(), "the first example gives {found:?}");
            assert!(with_code.iter().all(|finding| finding.help.is_some()), "the diagnostic has no help");
            let has_error = found.iter().any(|finding| finding.severity == Severity::Error);
            assert!(!has_error || status != ExitStatus::Proved, "the first example exits with success");

            let (_, found, status) = diagnose_example(code, repaired);
            // A corrected example need not state a theorem.
            let is_success = matches!(status, ExitStatus::Proved | ExitStatus::NothingSelected);
            assert!(found.is_empty() && is_success, "the second example gives {status:?}: {found:?}");
        }
        others => {
            assert!(WITHOUT_EXAMPLE.contains(&code) && others.len() < 2, "{} examples", others.len());
            if let [example] = others {
                diagnose_and_compare(code, example);
            }
        }
    }
}

/// Runs the first example of a page, and compares its diagnostics with their snapshot.
fn diagnose_and_compare(code: &str, example: &str) -> (Vec<Diagnostic>, ExitStatus) {
    let (front, found, status) = diagnose_example(code, example);
    insta::with_settings!({ snapshot_path => "../ui", prepend_module_to_snapshot => false, omit_expression => true }, {
        insta::assert_snapshot!(code, render_diagnostics(&front, &found));
    });
    (found, status)
}
