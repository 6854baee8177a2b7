//! False twins as TLC models, for which the prover adds assumptions and tries further strategies.
//!
//! Each constant of a simple sort gets a small value. The theorem may be true of that model, so a proof is wrong
//! only if no constant has a value, or if the model checker finds a violation.

use std::fmt::Write as _;
use std::path::Path;

use budget::stop::Stop;
use lang::sort::Sort;
use lang::source::Span;
use problem::pose;
use problem::source::Source;
use project::configuration::Configuration;
use verdict::theorem::TheoremStatus;

use crate::expectations::{FILE, load};
use crate::{Setup, local_solving, prove_without_last_checks};

/// Reports it if the prover alone proves the false theorem `name` of an example with a configuration.
pub fn problem(block: &str, name: &str, setup: &Setup<'_>) -> Option<String> {
    let mut loaded = load(block);
    let module = pose(Path::new(FILE), loaded.clone()).typed?;
    let mut bindings = String::new();
    for constant in &module.constants {
        if let Some(value) = small_value(&constant.sort, &constant.name) {
            let _ = writeln!(bindings, "CONSTANT {} = {value}", constant.name);
        }
    }

    let file = loaded.sources.add("Example.cfg", bindings.as_str());
    let config = lang::config::parse(file, &bindings).value;
    let span = Span { file, start: 0, end: 0 };
    loaded.configuration =
        Some(Configuration { name: "Example.cfg".to_owned(), span, config, assumed: None });
    let mut source = Source::configured(loaded, &[]);
    let model = source.model.clone()?;
    // Constants that violate an assumption are no model of the example.
    if !bindings.is_empty() && !model.test_assumptions().false_facts.is_empty() {
        return None;
    }
    source.model = Some(model.for_mutant());

    let run = prove_without_last_checks(pose(Path::new(FILE), source), setup);
    let decomposition = run.decomposition.as_ref()?;
    let mut theorems = decomposition.tree.theorems.iter().zip(&run.proof.as_ref()?.verdicts.theorems);
    let (plan, _) = theorems.find(|(plan, it)| plan.name == name && it.status == TheoremStatus::Proved)?;

    let theorem = &decomposition.program.module.facts[plan.fact];
    (bindings.is_empty() || model.violates(theorem, &local_solving(&Stop::default())))
        .then(|| format!("`{name}` must not be proved with the configuration\n{bindings}"))
}

/// A value of a sort, as a configuration writes it.
fn small_value(sort: &Sort, name: &str) -> Option<String> {
    match sort {
        Sort::Bool => Some("TRUE".to_owned()),
        Sort::Int => Some("2".to_owned()),
        Sort::Str => Some("\"a\"".to_owned()),
        Sort::Uninterpreted(_) => Some(format!("{name}_value")),
        Sort::Set(member) => match **member {
            Sort::Int => Some("{1, 2}".to_owned()),
            Sort::Uninterpreted(_) => Some(format!("{{{name}_1, {name}_2}}")),
            Sort::Bool | Sort::Str | Sort::Set(_) | Sort::Function(..) | Sort::Tuple(_) | Sort::Record(_) => {
                small_value(member, name).map(|value| format!("{{{value}}}"))
            }
        },
        Sort::Function(..) | Sort::Tuple(_) | Sort::Record(_) => None,
    }
}
