//! The soundness suite: Markdown chapters whose `pax` blocks state the expected result of each theorem (see
//! [`tests::expectations`]).
//!
//! Proving a false theorem is the worst possible bug, so each rule of decomposition, rewriting and lowering
//! has a true theorem that needs it and a similar false one.

use harness::examples::Example;
use tests::expectations::{Form, has_other_forms, problems};
use tests::twin_budget::Effort;
use tests::{Block, soundness_blocks};

pub(crate) fn all() -> Vec<Example> {
    soundness_blocks().into_iter().flat_map(|block| tests_of("soundness", block)).collect()
}

/// The tests of an annotated example, one for each tier.
pub(crate) fn tests_of(suite: &str, Block { name, text }: Block) -> Vec<Example> {
    let test = |suffix: &str, effort: Effort, forms: &'static [Form]| {
        let block = text.clone();
        Example::new(format!("{suite}::{name}{suffix}"), move || {
            let found = problems(&block, effort, forms);
            assert!(found.is_empty(), "{}\nin\n{block}", found.join("\n"));
        })
    };

    let mut tests = vec![test("", Effort::Brief, &[Form::Alone])];
    if has_other_forms(&text) {
        let other_forms = test("::other_forms", Effort::Brief, &[Form::Together, Form::AsModel]);
        tests.push(other_forms.ignore("ci: repeats the false twins together, or as TLC models"));
    }
    let in_depth = test("::in_depth", Effort::Full, &[Form::Alone, Form::Together, Form::AsModel]);
    tests.push(in_depth.ignore("long: gives the false twins the full budget"));
    tests
}
