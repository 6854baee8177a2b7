//! Keeps the result for each action and conjunct between runs of `try`, so that an edit redoes only what it affects.
//!
//! Sound: of a proof, only the unsat core is kept. The obligation is proved again from those hypotheses, and that query
//! is in the solver's cache whichever other conjuncts have changed. A failure is kept for exactly the same hypotheses.

use crate::solving::Techniques;
use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};

use anyhow::Result;
use indexmap::IndexMap;
use lang::typed::Expr;
use problem::Problem;
use serde::{Deserialize, Serialize};
use solver::backend::UnknownReason;
use solver::discharge::{POSTPONED, Round};
use vcgen::obligation::{ObligationIdx, ObligationKind};
use verdict::times::StageTimes;

use super::pool::Pool;
use crate::attempt::{Attempt, AttemptContext, Finding, Withdrawn, attempt, without_withdrawn};
use crate::evidence::search::SearchEffort;
use crate::solving::Solving;

/// The number of proofs, and of failures, beyond which the oldest are forgotten.
const MAX_RESULTS: usize = 20_000;

/// The hash of the text of some formulas.
type Digest = u64;

/// The results for one module and family.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct StepResults {
    /// The hypotheses that have proved each goal, by its action and its text.
    cores: IndexMap<Digest, BTreeSet<Digest>>,
    /// By the digest of the whole obligation.
    failures: IndexMap<Digest, Failure>,
    /// The digest of each formula, by its address. Most hypotheses occur in many obligations.
    #[serde(skip)]
    digests: BTreeMap<usize, (Expr, Digest)>,
}

#[derive(Clone, Copy, Default, Serialize, Deserialize)]
struct Failure {
    /// The numbers of solver rounds, and of the efforts to find a counterexample, that were in vain.
    n_rounds: u8,
    n_searches: u8,
    has_model: bool,
}

/// The digests of an obligation.
struct Step {
    goal: Digest,
    /// With their labels.
    hypotheses: Vec<(String, Digest)>,
    whole: Digest,
}

fn digest(value: impl Hash) -> Digest {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

fn entry_name(problem: &Problem, solving: &Solving<'_>) -> String {
    format!(
        "steps {} {} {} {:?}",
        solver::canonical::solver_build(),
        problem.identity(!solving.has(Techniques::ASSUMPTIONS)),
        solving.build,
        (solving.rlimit, solving.limits)
    )
}

impl StepResults {
    pub(super) fn load(problem: &Problem, solving: &Solving<'_>) -> Self {
        let text = solving.cache.and_then(|cache| cache.report(&entry_name(problem, solving)));
        text.and_then(|text| serde_json::from_str(&text).ok()).unwrap_or_default()
    }

    pub(super) fn store(mut self, problem: &Problem, solving: &Solving<'_>) {
        self.cores.drain(..self.cores.len().saturating_sub(MAX_RESULTS));
        self.failures.drain(..self.failures.len().saturating_sub(MAX_RESULTS));
        if let (Some(cache), Ok(text)) = (solving.cache, serde_json::to_string(&self)) {
            cache.store_report(&entry_name(problem, solving), &text);
        }
    }

    /// The digests of an obligation that a proof needs the solver for.
    fn step(&mut self, pool: &Pool, idx: ObligationIdx) -> Option<Step> {
        let (program, tree) = (&pool.decomposition.program, &pool.decomposition.tree);
        let obligation = without_withdrawn(tree, idx, &pool.withdrawn);
        if obligation.closed.is_some()
            || obligation.kind == ObligationKind::Vacuity
            || tree.too_large.contains_key(&idx)
        {
            return None;
        }

        let mut of_formula = |formula: &Expr| {
            let new = || (formula.clone(), digest(vcgen::print::formula(program, formula)));
            self.digests.entry(formula.address()).or_insert_with(new).1
        };
        let own = obligation.hypotheses.iter().filter(|it| it.belongs_to_goal()).map(|it| &it.formula);
        let goal = digest((
            obligation.kind.descriptions(),
            own.chain([&obligation.goal]).map(&mut of_formula).collect::<Vec<_>>(),
        ));
        let hypotheses: Vec<_> =
            obligation.hypotheses.iter().map(|it| (it.label.clone(), of_formula(&it.formula))).collect();

        let whole = digest((goal, hypotheses.iter().map(|(_, it)| it).collect::<Vec<_>>()));
        Some(Step { goal, hypotheses, whole })
    }

    /// The known failures among some obligations, and the proofs from known cores.
    pub(super) fn recall(
        &mut self,
        pool: &Pool,
        due: &BTreeSet<ObligationIdx>,
        context: AttemptContext<'_>,
        times: &mut StageTimes,
    ) -> Result<BTreeMap<ObligationIdx, Attempt>> {
        let (mut failed, mut cores, round) = (BTreeMap::new(), BTreeMap::new(), context.solving.last_round);
        for idx in due.iter().copied() {
            let Some(step) = self.step(pool, idx) else { continue };
            let is_offered = |used: &Digest| step.hypotheses.iter().any(|(_, it)| it == used);

            if let Some(core) = self.cores.get(&step.goal).filter(|core| core.iter().all(is_offered)) {
                let used = step.hypotheses.into_iter().filter(|(_, it)| core.contains(it));
                cores.insert(idx, used.map(|(label, _)| label).collect());
            }
            if let Some(failure) = self.failures.get(&step.whole).filter(|it| it.n_rounds > round as u8) {
                failed.insert(idx, failure.attempt(round));
            }
        }

        let (wanted, mut proofs) = (cores.keys().copied().collect(), BTreeMap::new());
        attempt(
            &pool.decomposition,
            &wanted,
            &Withdrawn { cores, ..pool.withdrawn.clone() },
            context,
            &mut proofs,
            times,
        )?;
        proofs.retain(|_, attempt| attempt.is_proved());
        tracing::debug!(
            n_due = due.len(),
            n_cores = wanted.len(),
            n_proved = proofs.len(),
            n_failed = failed.len(),
            "recalled steps"
        );

        failed.extend(proofs);
        Ok(failed)
    }

    pub(super) fn record(&mut self, pool: &Pool, attempts: &BTreeMap<ObligationIdx, Attempt>, round: Round) {
        for (idx, attempt) in attempts {
            let Some(step) = self.step(pool, *idx) else { continue };
            match &attempt.finding {
                Finding::Proved { used, .. } => {
                    let core = step.hypotheses.iter().filter(|(label, _)| used.contains(label));
                    let core: BTreeSet<Digest> = core.map(|(_, it)| *it).collect();
                    // A core that has served stays as it is, so that its query does too.
                    let known = self.cores.entry(step.goal).or_default();
                    if !core.is_subset(known)
                        || !known.iter().all(|used| step.hypotheses.iter().any(|(_, it)| it == used))
                    {
                        *known = core;
                    }
                }
                Finding::Failed(_)
                | Finding::Unknown(UnknownReason::Interrupted | UnknownReason::SolverDied(_)) => {}
                Finding::Unknown(_) | Finding::PossibleCounterexample { .. } => {
                    let failure = self.failures.entry(step.whole).or_default();
                    failure.n_rounds = failure.n_rounds.max(round as u8 + 1);
                    failure.has_model |= matches!(attempt.finding, Finding::PossibleCounterexample { .. });
                }
            }
        }
    }

    /// Whether this effort has found no counterexample to an obligation.
    pub(super) fn was_searched(&mut self, pool: &Pool, idx: ObligationIdx, effort: SearchEffort) -> bool {
        self.step(pool, idx)
            .and_then(|step| self.failures.get(&step.whole))
            .is_some_and(|it| it.n_searches > effort as u8)
    }

    pub(super) fn record_search(&mut self, pool: &Pool, idx: ObligationIdx, effort: SearchEffort) {
        if let Some(step) = self.step(pool, idx) {
            self.failures.entry(step.whole).or_default().n_searches = effort as u8 + 1;
        }
    }
}

impl Failure {
    fn attempt(self, round: Round) -> Attempt {
        let why = if round == Round::Full { "it was undecided in an earlier run" } else { POSTPONED };
        let mut attempt = Attempt::skipped(why.to_owned());
        if self.has_model {
            attempt.finding =
                Finding::PossibleCounterexample { model: "a model from an earlier run".to_owned() };
        }
        attempt
    }
}
