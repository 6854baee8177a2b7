//! Reports where the kernel's search has stopped, for the goals about which the sorted prover has little to say.

use std::collections::BTreeSet;

use indexmap::IndexMap;
use lang::diag::{Code, Diagnostic};
use lang::ids::Id;
use lang::typed::ExprKind;
use untyped::Failure;
use vcgen::decompose::{DerivationId, Premises};
use vcgen::expr::visit_reachable;
use vcgen::obligation::ObligationIdx;
use verdict::wording::listed;

use crate::search::OPEN_STEPS;
use crate::search::pool::{GoalId, Progress, Status};
use crate::search::prover::Prover;
use crate::search::strategy::Explanation;

impl Prover<'_> {
    /// A derivation that names the open step of a property of a model, unless the sorted one shows an obstacle to its proof.
    pub(in crate::search) fn derive_open_step(
        &mut self,
        goal: GoalId,
        sorted: Option<DerivationId>,
    ) -> Option<DerivationId> {
        let failure = self.ledger.failure(self.pool.goals[goal].fact)?.clone();
        let is_due = matches!(self.plan.explanation, Some(Explanation::EachTheorem))
            && self.pool.is_open(goal)
            && self.lacks_any_proof(goal)
            && self.pool.goals[goal].violated.is_none()
            && !self.stop.is_set();
        if !is_due || sorted.is_some_and(|id| self.shows_obstacle(goal, id)) {
            return None;
        }

        let error = self.open_step_error(goal, &failure)?;
        let premises = Premises { assumptions: self.assumptions.initial().clone(), ..Premises::default() };
        let id = self.pool.decomposition.derive_rejection(self.pool.goals[goal].fact, premises, &error)?;
        self.pool.progress.insert(id, Progress::default());
        Some(id)
    }

    /// Whether a derivation says more than the open step. One that stops at undefined terms does so only if that step may
    /// read one of them.
    fn shows_obstacle(&self, goal: GoalId, id: DerivationId) -> bool {
        let failed = self.failed_obligations(id);
        if self.pool.status(id) > Status::Open
            || self.pool.derivation(id).plan.rejection.is_some()
            || self.has_counterexample(id)
        {
            true
        } else if self
            .ledger
            .failure(self.pool.goals[goal].fact)
            .is_some_and(|failure| failure.stated.is_some())
        {
            // Without that conjunct, the derivation is bound to fail.
            false
        } else if self.has_undefined_term(id) {
            failed.iter().any(|idx| self.is_needed_term(goal, *idx))
        } else {
            !failed.is_empty()
        }
    }

    /// Whether an obligation is about an undefined term that the proof of a goal may need. If the kernel has an open step, the
    /// term must be constant or share a variable with it.
    pub(in crate::search) fn is_needed_term(&self, goal: GoalId, idx: ObligationIdx) -> bool {
        let obligation = &self.pool.decomposition.tree.obligations[idx];
        if obligation.undefined.is_none() {
            return false;
        }
        let Some(failure) = self.ledger.failure(self.pool.goals[goal].fact) else { return true };

        let mut variables = BTreeSet::new();
        visit_reachable(&self.pool.decomposition.program.module, [&obligation.goal], |it| {
            if let ExprKind::Variable(id, _) = it.kind {
                variables.insert(id.index());
            }
        });
        variables.is_empty() || !variables.is_disjoint(&failure.variables)
    }

    fn open_step_error(&mut self, goal: GoalId, failure: &Failure) -> Option<Diagnostic> {
        let name = failure.path[2].split('#').next()?;
        let conjunct =
            self.pool.subjects(goal).into_iter().flat_map(|it| it.conjuncts).find(|it| it.name == name);
        let theorem = &self.pool.decomposition.program.module.facts[self.pool.goals[goal].fact];
        let saved = failure
            .stated
            .as_ref()
            .and_then(|name| problem::conjuncts::definition_span(&self.problem.ast, name));
        let span = saved.or(conjunct.map(|it| it.span)).unwrap_or(theorem.span);

        let message = format!("`{}` is not proved: {}", theorem.name, self.open_step(goal)?);
        if failure.path[0] != "step" {
            let error = Diagnostic::error(Code("not-initial"), message, span, "may not hold initially");
            return Some(error.help("state what that step lacks as an `ASSUME` or a lemma"));
        }

        let error = Diagnostic::error(Code("not-inductive"), message, span, "may not be preserved");
        Some(error.help("add what that step lacks with `paxprove try`"))
    }

    /// The step at which the kernel's search for a goal has stopped.
    pub(in crate::search) fn open_step(&self, goal: GoalId) -> Option<String> {
        let [kind, branch, conjunct] = &self.ledger.failure(self.pool.goals[goal].fact)?.path;
        let (action, conjunct) =
            (if branch.is_empty() { "Next" } else { branch }, conjunct.split('#').next()?);
        match kind.as_str() {
            "step" => Some(format!("`{action}` may not preserve `{conjunct}`")),
            _ => self
                .pool
                .decomposition
                .is_temporal(self.pool.goals[goal].fact)
                .then(|| format!("`{conjunct}` may not hold initially")),
        }
    }

    /// Says where the kernel's search has stopped for the goals whose reports show an undefined term, or no attempt.
    pub(in crate::search) fn untyped_note(&self, reported: &[DerivationId]) -> Option<String> {
        let mut by_step: IndexMap<String, Vec<String>> = IndexMap::new();
        for (goal, id) in self.pool.goals.ids().zip(reported) {
            let is_named = self
                .pool
                .derivation(*id)
                .plan
                .rejection
                .as_ref()
                .is_some_and(|it| matches!(it.code.0, "not-inductive" | "not-initial"));
            let is_unexplained = self.lacks_any_proof(goal)
                && (self.has_undefined_term(*id) || (self.pool.progress[id].round.is_none() && !is_named));
            if let Some(step) = self.open_step(goal).filter(|_| is_unexplained) {
                by_step.entry(step).or_default().push(self.pool.name(goal).to_owned());
            }
        }

        let lines: Vec<String> =
            by_step.iter().map(|(step, names)| format!("\n  {}: {step}", listed(names))).collect();
        (!lines.is_empty()).then(|| format!("{OPEN_STEPS}{}", lines.concat()))
    }
}
