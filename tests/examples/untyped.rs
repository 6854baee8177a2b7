//! The evaluator of untyped TLA+ on its own examples, and on all that the soundness suite proves.

use harness::examples::{Coverage, Example, Survey};
use tests::expectations::{annotated_names, module, parse_expectations};
use tests::untyped::Untyped;
use tests::{Block, blocks, load_untyped, read, root, soundness_blocks};

/// The number of states in a behavior; the last one stutters forever.
const N_STATES: usize = 4;

pub(crate) fn all() -> Vec<Example> {
    let mut all = Vec::new();
    for Block { name, text } in blocks(&root().join("tests/untyped/examples.md")) {
        all.push(Example::new(format!("untyped::{name}"), move || evaluates_as_annotated(&text)));
    }

    let mut survey = Survey::default();
    for Block { name, text } in soundness_blocks() {
        all.push(survey.example(format!("untyped::soundness::{name}"), move || proves_nothing_false(&text)));
    }
    all.push(
        survey.total("untyped::soundness::total", |theorems| 4 * theorems.n_decided > 3 * theorems.n_claims),
    );
    all
}

fn evaluates_as_annotated(block: &str) {
    // No implicit sort assumptions are added here.
    let decomposed = read("Example.pax", &module(block), &[]);
    let untyped = Untyped::new(&decomposed.problem.ast, &decomposed.problem.library);
    for (mark, is_false) in [("false: ", true), ("true: ", false)] {
        for theorem in annotated_names(block, mark) {
            let search = untyped.find_counterexample(theorem, 300, N_STATES, 1);
            assert!(
                search.refutation.is_some() == is_false && search.n_decided > 0,
                "{theorem} is {mark}{search:?}"
            );
        }
    }
}

/// No theorem that is marked as proved has an untyped counterexample.
fn proves_nothing_false(block: &str) -> Coverage {
    let untyped = load_untyped(&module(block), &[root().join("tests/soundness/modules")]);
    let mut coverage = Coverage::default();
    for theorem in parse_expectations(block).proved {
        let search = untyped.find_counterexample(&theorem, 8, N_STATES, 1);
        if let Some(model) = search.refutation {
            panic!("`{theorem}` is false in\n{block}\n{model}");
        }
        coverage.n_claims += 1;
        coverage.n_decided += usize::from(search.n_decided > 0);
    }
    coverage
}
