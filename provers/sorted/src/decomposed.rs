//! Splits the theorems of a problem into obligations, each as it is written.

use std::sync::Arc;

use budget::stop::Stop;
use lang::diag::Checked;
use problem::select::Selection;
use problem::{Problem, has_errors};
use resources::usage::timed;
pub use vcgen::decompose::Extras;
use vcgen::decompose::{Approach, Decomposition, decompose_within, has_written_proof};
use vcgen::step_limit::StepLimit;

use crate::selected::is_selected_with_owner;

/// Obligations only.
pub const PLAIN: Extras = Extras { rechecks: false, trails: false };
/// Also the queries that recheck decomposition.
pub const RECHECKS: Extras = Extras { rechecks: true, trails: false };
/// Also the derivation of each obligation.
pub const TRAILS: Extras = Extras { rechecks: true, trails: true };

/// A problem with its obligations.
#[derive(Debug)]
pub struct Decomposed {
    /// The problem, with the diagnostics of decomposition.
    pub problem: Problem,
    /// The obligations, unless they have not been asked for or there is an error.
    pub decomposition: Option<Decomposition>,
    /// The optional outputs that they have.
    pub extras: Extras,
}

/// The problem without obligations.
impl From<Problem> for Decomposed {
    fn from(problem: Problem) -> Self {
        Self { problem, decomposition: None, extras: PLAIN }
    }
}

/// Derives each theorem from those before it.
pub fn decompose(problem: Problem, extras: Extras) -> Decomposed {
    let mut decomposed = Decomposed { problem, decomposition: None, extras };
    if let Some(typed) = &decomposed.problem.typed {
        let decompose = || decompose_within(typed, StepLimit::default(), extras, &|_| Approach::default());
        let checked = timed(&mut decomposed.problem.times.decompose, decompose);
        decomposed.keep(checked);
    }
    decomposed
}

/// Decomposes the problems of a file. A partial selection drops those without a selected obligation, unless that would drop all.
pub fn decompose_selected(problems: Vec<Problem>, selection: &Selection, extras: Extras) -> Vec<Decomposed> {
    let mut all: Vec<Decomposed> = problems.into_iter().map(|problem| decompose(problem, extras)).collect();
    if !selection.is_everything() && all.iter().any(|it| it.is_selected(selection)) {
        all.retain(|it| it.is_selected(selection));
    }
    all
}

/// Whether a proof might assume that some constant set is finite, which the module does not state.
pub fn lacks_finiteness(module: &lang::typed::Module) -> bool {
    vcgen::decompose::with_finiteness(module).is_some()
}

impl Decomposed {
    /// Makes it ready for a search, which derives on demand what is not derived yet. That is everything for a TLC model, so
    /// that every command derives its properties in the same way.
    pub fn prepare_search(&mut self, stop: &Stop) {
        self.decomposition.take_if(|it| self.problem.model.is_some() || it.derivations().is_empty());
        if let (Some(typed), None, false) = (&self.problem.typed, &self.decomposition, stop.is_set()) {
            let limit = StepLimit::new(Arc::clone(stop.flag()));
            let checked =
                timed(&mut self.problem.times.decompose, || Decomposition::new(typed, limit, self.extras));
            self.keep(checked);
            self.decomposition.take_if(|_| stop.is_set());
        }
    }

    /// Whether the author expects some lemma or invariant to hold as it is stated.
    pub fn has_hints(&self) -> bool {
        let Some(Decomposition { program, .. }) = &self.decomposition else { return false };
        self.problem.theorems().any(|it| has_written_proof(program, &program.module.facts[it]))
    }

    /// Whether it has a selected obligation, or an error.
    fn is_selected(&self, selection: &Selection) -> bool {
        self.decomposition
            .as_ref()
            .is_none_or(|it| it.tree.obligations.ids().any(|idx| is_selected_with_owner(it, selection, idx)))
    }

    fn keep(&mut self, Checked { mut value, diagnostics }: Checked<Decomposition>) {
        value.tree.notes.extend(self.problem.origin_notes());
        self.decomposition = (!has_errors(&diagnostics)).then_some(value);
        self.problem.add_diagnostics(diagnostics);
    }
}
