//! The method that lets the brief check of the configured model go on.

use anyhow::Result;
use instances::continued_check::ContinuedCheck;
use problem::Problem;
use problem::ledger::Ledger;
use problem::method::{End, Method, Turn};
use resources::usage::timed;

/// The rest of the model check. Its result is that of the model, which all families share.
pub(crate) struct RestOfCheck<'m, 'a> {
    pub(crate) problem: &'m Problem,
    /// The check, unless it has ended.
    pub(crate) check: &'m mut Option<ContinuedCheck<'a>>,
}

impl Method for RestOfCheck<'_, '_> {
    fn name(&self) -> String {
        "model check".to_owned()
    }

    /// It is due if a configured property has no proof, or a check can have none.
    fn is_due(&mut self, ledger: &Ledger) -> bool {
        let problem = self.problem;
        let is_open = |theorem: usize| {
            problem.is_configured(theorem) && (ledger.is_false(theorem) || ledger.lacks_proof(theorem))
        };
        self.check.is_some()
            && (problem.theorems().any(is_open)
                || problem.model.iter().any(instances::ConfiguredModel::needs_complete_check))
    }

    fn run(&mut self, turn: &mut Turn<'_>) -> Result<End> {
        if let Some(check) = self.check.take() {
            timed(&mut turn.times.search, || check.finish(turn.resources.stop));
        }
        Ok(End::Done)
    }
}
