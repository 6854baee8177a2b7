//! Invariants are inferred for the protocols in `tests/infer`, whose properties are not inductive.
//!
//! With `PAXPROVE_INFER`, those in `tests/infer/large` run too, and each test prints its result and time.

use std::path::Path;
use std::time::Instant;

use harness::examples::Example;
use tests::inference::{TIME_LIMIT, requested_time_limit, summarize_inference};
use tests::{files, read_file, root};

pub(crate) fn all() -> Vec<Example> {
    let mut protocols = files(&root().join("tests/infer"), "tla");
    if requested_time_limit().is_some() {
        protocols.extend(files(&root().join("tests/infer/large"), "tla"));
    }

    let mut all = Vec::new();
    for (name, path) in protocols {
        let example =
            Example::new(format!("infer::protocols_get_invariants::{name}"), move || check(&name, &path));
        all.push(example.ignore("ci: repeats on many protocols what the other tests of inference check"));
    }
    all
}

fn check(name: &str, path: &Path) {
    let start = Instant::now();
    let (result, n_conjuncts) = summarize_inference(name, &read_file(path), &[], TIME_LIMIT);
    if requested_time_limit().is_some() {
        println!("{result}, {n_conjuncts} conjuncts, {:.1} s", start.elapsed().as_secs_f64());
    }
    assert_eq!(result, "found");
}
