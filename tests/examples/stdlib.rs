//! Each standard module assumes nothing, and its theorems for the automatic prover are proved.

use std::path::Path;

use audit::run::search_status;
use harness::examples::Example;
use tests::{Setup, files, prove, read, read_file, render_run, root};
use verdict::exit::ExitStatus;
use verdict::theorem::TheoremStatus;

/// The modules with theorems for the automatic prover. `tests/examples/kernel.rs` checks the written proofs.
const WITH_THEOREMS: [&str; 5] =
    ["BagsTheorems", "CacheTree", "FiniteSetTheorems", "FiniteSetsExtTheorems", "QuorumTheorems"];

/// The modules that make assumptions about their own constants, which an instantiating module must prove.
const WITH_CONSTANTS: [&str; 1] = ["CacheTree"];

/// Below the default budget, because an expensive theorem slows down every module that extends its module.
const RLIMIT: u32 = 1_000_000;

pub(crate) fn all() -> Vec<Example> {
    let modules = files(&root().join("stdlib"), "pax").into_iter();
    modules.map(|(name, path)| Example::new(format!("stdlib::{name}"), move || check(&name, &path))).collect()
}

fn check(name: &str, path: &Path) {
    let source = read_file(path);
    let assumes = source.lines().any(|line| line.starts_with("ASSUME"));
    assert_eq!(assumes, WITH_CONSTANTS.contains(&name));
    assert!(!source.contains("OMITTED") && !source.contains("AXIOM"), "the module assumes something");
    if !WITH_THEOREMS.contains(&name) {
        return;
    }

    // As a library, a module gives the automatic prover only its theorems without a written proof.
    let source = format!("---- MODULE Example ----\nEXTENDS {name}\nLEMMA TRUE\n====\n");
    let run = prove(read("Example.pax", &source, &[]), &Setup { rlimit: Some(RLIMIT), ..Setup::default() });
    assert_eq!(search_status(&run), ExitStatus::Proved, "{}", render_run(&run));
    let theorems = &run.proof.as_ref().expect("a proof attempt").verdicts.theorems;
    assert!(theorems.len() > 1 && theorems.iter().all(|theorem| theorem.status == TheoremStatus::Proved));
}
