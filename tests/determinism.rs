//! Determinism: costs and unsat cores do not depend on the run or on the number of workers, and verification
//! conditions do not depend on the order in which they are generated.

use engine::driver::Run;
use tests::{Setup, files, prove, read, read_file, root};
use vcgen::lower::lower;
use vcgen::obligation::Obligation;
use vcgen::vc::Vc;

#[test]
fn costs_do_not_depend_on_the_run() {
    for (name, path) in files(&root().join("tests/golden"), "pax") {
        let [first, again, alone] = [2, 2, 1].map(|n_workers| {
            let front = read(&format!("{name}.pax"), &read_file(&path), &[root().join("specs")]);
            costs(&prove(front, &Setup { n_workers, ..Setup::default() }))
        });
        assert!(!first.is_empty(), "{name}");
        assert_eq!(first, again, "{name}: two runs differ");
        assert_eq!(first, alone, "{name}: one worker and two workers differ");
    }
}

#[test]
fn verification_conditions_do_not_depend_on_lowering_order() {
    let specs = root().join("specs");
    let folders = [specs.clone(), root().join("tests/golden")];
    for (name, path) in folders.iter().flat_map(|folder| files(folder, "pax")) {
        let decomposition = || {
            let front = read(&format!("{name}.pax"), &read_file(&path), std::slice::from_ref(&specs));
            front.decomposition.expect("a decomposition")
        };
        let (one, other) = (decomposition(), decomposition());
        let of = |obligations: &mut dyn Iterator<Item = &Obligation>,
                  of: &vcgen::decompose::Decomposition| {
            obligations.map(|obligation| (obligation.id.clone(), lower(&of.program, obligation))).collect()
        };
        let forward: Vec<(String, Vc)> = of(&mut one.tree.obligations.iter(), &one);
        let again: Vec<(String, Vc)> = of(&mut one.tree.obligations.iter(), &one);
        let mut backward: Vec<(String, Vc)> = of(&mut other.tree.obligations.iter().rev(), &other);
        backward.reverse();
        assert!(!forward.is_empty(), "{name}");
        for ((first, second), third) in forward.iter().zip(&again).zip(&backward) {
            assert!(first == second, "{name}: `{}` differs when lowered again", first.0);
            assert!(first == third, "{name}: `{}` depends on the order of lowering", first.0);
        }
    }
}

/// Returns the result and cost of each obligation, without times.
fn costs(run: &Run) -> Vec<String> {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.front.decomposition) else {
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
