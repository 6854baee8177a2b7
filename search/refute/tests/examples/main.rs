//! Specs with a known bug: the search must refute each obligation that the spec's header lists.

#[path = "../common.rs"]
mod common;

use std::path::Path;
use std::process::ExitCode;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use harness::examples::Example;
use refute::{SearchBudget, SearchOutcome, refute, replay};

fn main() -> ExitCode {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../specs/broken");
    let entries = std::fs::read_dir(folder).expect("the broken specs");
    let mut paths: Vec<_> = entries.map(|entry| entry.expect("an entry").path()).collect();
    paths.retain(|path| path.extension().is_some_and(|extension| extension == "pax"));
    paths.retain(|path| !fails(&std::fs::read_to_string(path).expect("a spec")).is_empty());
    paths.sort();
    assert!(paths.len() > 20);

    let mut examples = Vec::new();
    for path in paths {
        let name = format!("refute::{}", path.file_stem().expect("a name").display());
        let example = Example::new(name, move || assert_eq!(misses(&path), [""; 0]));
        examples.push(example.ignore("ci: the suite `broken` refutes the same spec through the prover"));
    }
    harness::examples::run(examples, &Path::new(env!("CARGO_TARGET_TMPDIR")).join("refute-example-times.txt"))
}

/// The obligations that a spec's header lists as refuted, named like the queries of `common`.
fn fails(text: &str) -> Vec<String> {
    if text.lines().any(|line| line == "\\* verdict: undecided") {
        return Vec::new();
    }
    let headers = text.lines().filter_map(|line| line.strip_prefix("\\* fails: "));
    let names = headers.filter(|name| !name.ends_with(".vacuity")).map(|name| {
        let parts: Vec<&str> =
            name.split('.').filter(|part| !["new", "old", "then", "else"].contains(part)).collect();
        match parts[..] {
            // The action is left out: all of `Next` is searched.
            [theorem, "step", _, ref conjunct @ ..] => format!("{theorem}.step.{}", conjunct.join(".")),
            _ => parts.join("."),
        }
    });
    names.collect()
}

/// Runs the search on a spec, and returns the missing and the unexpected counterexamples.
fn misses(path: &Path) -> Vec<String> {
    let text = std::fs::read_to_string(path).expect("a spec");
    let expected = fails(&text);
    let module = common::module(&path.display().to_string(), &text);
    let questions = common::questions(&module);
    let mut missed = Vec::new();
    // Refinement obligations are tested in `tests/examples/broken.rs`.
    let is_refinement = |name: &String| {
        let theorem = module.facts.iter().find(|fact| name.split('.').next() == Some(fact.name.as_str()));
        theorem.is_some_and(|fact| {
            eval::specification::refinement(&module, fact)
                .is_some_and(|_| eval::specification::invariance_claim(&module, fact).is_none())
        })
    };
    for name in expected.into_iter().filter(|name| !is_refinement(name)) {
        let named = |name: &str| questions.iter().find(|(other, ..)| other.starts_with(name));
        // The name of an action within another has a second part.
        let without_inner_action = || {
            let (theorem, rest) = name.split_once(".step.")?;
            named(&format!("{theorem}.step.{}", rest.split_once('.')?.1))
        };
        let (_, module, question) =
            named(&name).or_else(without_inner_action).expect("a question of that name");
        let question = question(module);
        let stop = AtomicBool::new(false);
        let budget = SearchBudget::new(Duration::from_secs(300), &stop);
        let outcome = refute(&question, &budget, &mut |candidate| replay(&question, candidate));
        match outcome {
            SearchOutcome::Found { counterexample, .. } => {
                assert!(replay(&question, &counterexample), "{name}: what is found is replayed");
            }
            outcome @ (SearchOutcome::NotFound { .. } | SearchOutcome::GaveUp { .. }) => {
                missed.push(format!("{}: {name}: {outcome:?}", path.display()));
            }
        }
    }
    missed
}
