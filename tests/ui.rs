//! Snapshots of rendered diagnostics. `examples/error_pages.rs` has those of the pages in `docs/errors`.

use tests::{Setup, prove, read, read_file, render_run, root};
use verdict::theorem::TheoremStatus;

/// One run reports all independent errors, whichever stage finds them, and no follow-on errors.
#[test]
fn independent_errors_are_reported_in_one_run() {
    for (name, n_mistakes) in [("Kinds", 5), ("Syntax", 6)] {
        let file = root().join("tests/ui/mistakes").join(name).with_extension("pax");
        let run = prove(read(&format!("{name}.pax"), &read_file(&file), &[]), &Setup::default());
        assert_eq!(run.problem.diagnostics.len(), n_mistakes, "{name}:\n{}", render_run(&run));
        assert!(run.problem.diagnostics.iter().all(|found| found.help.is_some()), "{name}");
        insta::with_settings!({ snapshot_path => "ui", prepend_module_to_snapshot => false, omit_expression => true }, {
            insta::assert_snapshot!(format!("mistakes-{name}"), render_run(&run));
        });
    }
}

/// A contradictory axiom from a published proof, and a lemma that is false for infinite sets.
#[test]
fn maxima_that_do_not_exist() {
    for name in ["EmptySet", "InfiniteSets"] {
        let file = root().join("tests/ui/vacuity").join(name).with_extension("pax");
        let run = prove(read(&format!("{name}.pax"), &read_file(&file), &[]), &Setup::default());
        let verdicts = &run.proof.as_ref().expect("a proof attempt").verdicts;
        assert!(verdicts.theorems.iter().all(|verdict| verdict.status != TheoremStatus::Proved), "{name}");
        insta::with_settings!({ snapshot_path => "ui", prepend_module_to_snapshot => false, omit_expression => true }, {
            insta::assert_snapshot!(format!("vacuity-{name}"), render_run(&run));
        });
    }
}
