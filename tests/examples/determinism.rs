//! Verification conditions do not depend on the order in which they are generated.

use std::path::Path;

use harness::examples::Example;
use tests::{files, read, read_file, root};
use vcgen::decompose::Decomposition;
use vcgen::lower::lower;
use vcgen::vc::Vc;

pub(crate) fn all() -> Vec<Example> {
    let mut all = Vec::new();
    for (group, folder) in [("golden", "tests/golden"), ("specs", "specs")] {
        for (name, path) in files(&root().join(folder), "pax") {
            let example = Example::new(format!("determinism::{group}::{name}"), move || check(&path));
            all.push(
                example.ignore_if(group == "specs", "ci: repeats `determinism::golden` on a larger module"),
            );
        }
    }
    all
}

fn decompose(path: &Path) -> Decomposition {
    let decomposed = read(&path.display().to_string(), &read_file(path), &[root().join("specs")]);
    decomposed.decomposition.expect("a decomposition")
}

fn check(path: &Path) {
    let one = decompose(path);
    let forward: Vec<Vc> =
        one.tree.obligations.iter().map(|obligation| lower(&one.program, obligation)).collect();
    assert_ne!(forward, []);
    for (obligation, first) in one.tree.obligations.iter().zip(&forward) {
        assert!(lower(&one.program, obligation) == *first, "`{}` differs when lowered again", obligation.id);
    }

    let other = decompose(path);
    assert_eq!(other.tree.obligations.len(), forward.len());
    for (obligation, first) in other.tree.obligations.iter().rev().zip(forward.iter().rev()) {
        assert!(
            lower(&other.program, obligation) == *first,
            "`{}` depends on the order of lowering",
            obligation.id
        );
    }
}
