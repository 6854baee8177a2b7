//! The small modules in `tests/golden`: snapshots of their proof trees and obligations, and proofs whose costs and
//! unsat cores depend on neither the run nor the number of workers.

use std::path::Path;

use audit::run::{Run, search_status};
use harness::examples::Example;
use tests::{Setup, files, fresh_z3, prove, read, read_file, root};

pub(crate) fn all() -> Vec<Example> {
    let modules = files(&root().join("tests/golden"), "pax").into_iter();
    modules.map(|(name, path)| Example::new(format!("golden::{name}"), move || check(&name, &path))).collect()
}

fn check(name: &str, path: &Path) {
    let load = || read(&format!("{name}.pax"), &read_file(path), &[]);
    let decomposed = load();
    assert!(!decomposed.problem.has_errors(), "{:?}", decomposed.problem.diagnostics);
    let decomposition = decomposed.decomposition.as_ref().expect("a decomposition");
    let shown = format!(
        "{}\n{}",
        vcgen::print::tree(&decomposition.tree),
        vcgen::print::obligations(&decomposition.program, &decomposition.tree.obligations)
    );
    insta::with_settings!({ snapshot_path => "../golden", prepend_module_to_snapshot => false, omit_expression => true }, {
        insta::assert_snapshot!(name, shown);
    });

    let [first, again, alone] = [2, 2, 1].map(|n_workers| {
        let run =
            prove(load(), &Setup { n_workers, make_backend: &|_: usize| fresh_z3(), ..Setup::default() });
        assert_eq!(search_status(&run).code(), 0);
        costs(&run)
    });
    assert_ne!(first, [""; 0]);
    assert_eq!(first, again, "two runs differ");
    assert_eq!(first, alone, "one worker and two workers differ");
}

/// Returns the result and cost of each obligation, without times.
fn costs(run: &Run) -> Vec<String> {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.decomposition) else {
        return Vec::new();
    };
    let attempts = proof.attempts.iter();
    attempts
        .map(|(idx, attempt)| {
            let id = &decomposition.tree.obligations[*idx].id;
            format!("{id} {} {} {:?}", attempt.rlimit, attempt.n_stages, attempt.finding)
        })
        .collect()
}
