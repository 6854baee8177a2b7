//! Measures proof stability: retries each verification condition that the solver proved with other seeds, and
//! with shuffled orders and names. Each such retry is a *trial*, and its *cost* is in Z3 resource units.
//!
//! No verdict depends on a trial. Invariant: the same module, seeds and budgets give the same figures.

use std::collections::BTreeSet;

use audit::run::{Run, needed};
use kernel::Solver as _;
use solver::backend::Limits;
use solver::discharge::{Discharged, Job, Outcome};
use solver::shuffle::shuffled;
use sorted_prover::attempt::{Finding, lower_all, without_withdrawn};
use sorted_prover::solving::Solving;
use untyped::pool::Pool;
use vcgen::lower::{GOAL, hypothesis_of};
use vcgen::obligation::{ClosingMethod, ObligationIdx};
use vcgen::vc::Vc;

/// A condition is unstable, even if always proved, when its costliest trial exceeds this multiple of the
/// median.
const MAX_RATIO: f64 = 5.0;
/// The number of unstable conditions, worst first, for which a stabilizing change is searched.
const MAX_STABILIZED: usize = 10;
/// The maximum number of hypotheses outside the unsat core that are dropped, one at a time.
const MAX_LEFT_OUT: usize = 8;

/// The results of the trials of one verification condition.
#[derive(Clone, Debug, PartialEq)]
pub struct Stability {
    /// The obligation.
    pub id: String,
    /// The number of trials.
    pub n_trials: usize,
    /// The number of trials that proved the condition.
    pub n_proved: usize,
    /// Resource units of the trials, in ascending order.
    pub costs: Vec<u64>,
    /// A change that stabilizes the condition, if it is unstable and one was found.
    pub stabilized_by: Option<String>,
}

impl Stability {
    /// Whether every trial proved the condition, at a similar cost.
    pub fn is_stable(&self) -> bool {
        self.n_proved == self.n_trials && self.ratio() <= MAX_RATIO
    }

    /// The median cost.
    pub fn median(&self) -> u64 {
        median(&self.costs)
    }

    /// The lowest and highest cost.
    pub fn range(&self) -> (u64, u64) {
        (self.costs.first().copied().unwrap_or(0), self.costs.last().copied().unwrap_or(0))
    }

    /// The highest cost divided by the median.
    pub fn ratio(&self) -> f64 {
        #[expect(clippy::cast_precision_loss, reason = "an approximate ratio suffices")]
        let ratio = self.range().1 as f64 / self.median().max(1) as f64;
        ratio
    }

    /// The sort key for instability: the number of failures, then the cost ratio.
    fn instability(&self) -> (usize, u64) {
        #[expect(
            clippy::cast_possible_truncation,
            clippy::cast_sign_loss,
            reason = "a small positive number"
        )]
        let ratio = (self.ratio() * 1000.0) as u64;
        (self.n_trials - self.n_proved, ratio)
    }
}

/// The median of costs that are in ascending order.
pub fn median(costs: &[u64]) -> u64 {
    costs.get(costs.len() / 2).copied().unwrap_or(0)
}

/// A verification condition that the solver proved, with its unsat core.
#[derive(Clone, Debug)]
pub struct ProvedCondition {
    /// The obligation that it encodes.
    pub obligation: ObligationIdx,
    /// The condition.
    pub job: Job,
    /// The labels of the hypotheses in the unsat core.
    pub core: BTreeSet<String>,
}

/// Runs trials of the verification conditions that the solver proved and the run's theorems need. Returns the
/// least stable first, or `None` if interrupted.
pub fn stability(run: &Run, n_seeds: u32, solving: &Solving<'_>) -> Option<Vec<Stability>> {
    let conditions = proved_conditions(run, solving)?;
    let all: Vec<Vc> = conditions.iter().map(|condition| condition.job.vc.clone()).collect();
    let names: Vec<&str> = conditions.iter().map(|condition| condition.job.id.as_str()).collect();
    let mut out: Vec<Stability> = run_trials(&names, &all, n_seeds, solving)?
        .into_iter()
        .zip(&names)
        .map(|(trials, id)| summarize_trials((*id).to_owned(), &trials))
        .collect();
    out.extend(kernel_trials(run, n_seeds, solving)?);
    let mut order: Vec<usize> = (0..out.len()).collect();
    order.sort_by_key(|idx| std::cmp::Reverse(out[*idx].instability()));
    let unstable: Vec<usize> =
        order.iter().copied().filter(|idx| *idx < conditions.len() && !out[*idx].is_stable()).collect();
    for idx in unstable.into_iter().take(MAX_STABILIZED) {
        out[idx].stabilized_by = find_stabilizing_change(&conditions[idx], n_seeds, solving)?;
    }
    Some(order.into_iter().map(|idx| out[idx].clone()).collect())
}

/// Solves the queries of the kernel's own proofs with other seeds. They are text, and so are not shuffled. Returns `None`
/// if interrupted.
fn kernel_trials(run: &Run, n_seeds: u32, solving: &Solving<'_>) -> Option<Vec<Stability>> {
    let known = run.kernel_goals().filter_map(|it| Some((&it.id, it.goal.query.as_ref()?)));
    let (mut all, queries): (Vec<Stability>, Vec<_>) =
        known.map(|(id, query)| (summarize_trials(id.clone(), &[]), kernel::Query::clone(query))).unzip();
    for number in (1..=n_seeds).filter(|_| !queries.is_empty()) {
        let limits = Limits { seed: solving.limits.seed.wrapping_add(number), ..solving.limits };
        for (trials, answer) in
            all.iter_mut().zip(Pool::new(solving.workers(), limits, solving.stop).solve(&queries))
        {
            trials.n_trials += 1;
            trials.n_proved += usize::from(answer.core.is_some());
            trials.costs.push(answer.rlimit);
            trials.costs.sort_unstable();
        }
    }
    (!solving.stop.is_set()).then_some(all)
}

/// The verification conditions that the solver proved and the run's theorems need, in the form in which they
/// were proved. Returns `None` if interrupted.
pub fn proved_conditions(run: &Run, solving: &Solving<'_>) -> Option<Vec<ProvedCondition>> {
    let (Some(decomposition), Some(proof)) = (&run.decomposition, &run.proof) else {
        return Some(Vec::new());
    };
    let core_of = |idx: &ObligationIdx| match &proof.attempts.get(idx)?.finding {
        Finding::Proved { means: ClosingMethod::Z3, core, .. } => Some(core.iter().cloned().collect()),
        Finding::Proved { .. }
        | Finding::PossibleCounterexample { .. }
        | Finding::Unknown(_)
        | Finding::Failed(_) => None,
    };
    let found: Vec<(ObligationIdx, BTreeSet<String>)> =
        needed(proof).into_iter().filter_map(|idx| Some((idx, core_of(&idx)?))).collect();
    let obligations: Vec<_> =
        found.iter().map(|(idx, _)| without_withdrawn(&decomposition.tree, *idx, &proof.withdrawn)).collect();
    let jobs = lower_all(&decomposition.program, &obligations, solving)?.into_iter().zip(found);
    Some(jobs.map(|(job, (obligation, core))| ProvedCondition { obligation, job, core }).collect())
}

/// Solves each condition with the given seed, and returns the results in order. Returns `None` if
/// interrupted.
pub fn solve_with_seed(jobs: &mut [Job], seed: u32, solving: &Solving<'_>) -> Option<Vec<Discharged>> {
    let mut solving = *solving;
    solving.resources.limits.seed = seed;
    // A failed trial is not cached, because a real proof may later make the same query.
    let answered = solving.resolve_jobs("", jobs, &|_| false, None);
    answered.into_iter().map(|answered| answered.discharged).collect()
}

/// Runs the trials of each condition: `n_seeds` with other seeds, and `n_seeds` shuffled.
fn run_trials(
    names: &[&str],
    conditions: &[Vc],
    n_seeds: u32,
    solving: &Solving<'_>,
) -> Option<Vec<Vec<Discharged>>> {
    let mut results: Vec<Vec<Discharged>> = vec![Vec::new(); conditions.len()];
    let mut batch = |shuffle: Option<u32>, seed: u32| -> Option<()> {
        let vc = |vc: &Vc| shuffle.map_or_else(|| vc.clone(), |number| shuffled(vc, number.into()));
        let mut jobs: Vec<Job> =
            names.iter().zip(conditions).map(|(id, condition)| Job::new(id, vc(condition))).collect();
        for (result, found) in results.iter_mut().zip(solve_with_seed(&mut jobs, seed, solving)?) {
            result.push(found);
        }
        Some(())
    };
    for number in 1..=n_seeds {
        batch(None, solving.limits.seed.wrapping_add(number))?;
        batch(Some(number), solving.limits.seed)?;
    }
    Some(results)
}

/// Whether a trial proved its condition.
fn is_proved(trial: &Discharged) -> bool {
    match &trial.outcome {
        Outcome::Proved { .. } => true,
        Outcome::NotProved(_) => false,
    }
}

fn summarize_trials(id: String, trials: &[Discharged]) -> Stability {
    let mut costs: Vec<u64> = trials.iter().map(|trial| trial.rlimit_total).collect();
    costs.sort_unstable();
    let n_proved = trials.iter().filter(|trial| is_proved(trial)).count();
    Stability { id, n_trials: trials.len(), n_proved, costs, stabilized_by: None }
}

/// Searches for a change that makes a condition stable: keeping only its unsat core, using all hypotheses in
/// a single stage (one solver call, rather than several with more and more hypotheses), or dropping one
/// hypothesis. Returns `None` if interrupted.
#[expect(clippy::option_option, reason = "distinguishes an interrupt from an unsuccessful search")]
fn find_stabilizing_change(
    condition: &ProvedCondition,
    n_seeds: u32,
    solving: &Solving<'_>,
) -> Option<Option<String>> {
    let ProvedCondition { obligation: _, job, core } = condition;
    let in_core = |label: &str| core.contains(label);
    let mut variants = vec![("only the hypotheses in the unsat core".to_owned(), job.vc.restricted(in_core))];
    let mut whole = job.vc.clone();
    let last = whole.stages.iter().rfind(|stage| !stage.mbqi).cloned();
    if whole.stages.len() > 2
        && let Some(last) = last
    {
        whole.stages = vec![last];
        variants.push(("all hypotheses in a single stage".to_owned(), whole));
    }
    let outside: BTreeSet<&str> = job
        .vc
        .hypotheses
        .iter()
        .map(|hypothesis| hypothesis_of(&hypothesis.label))
        .filter(|label| *label != GOAL && !core.iter().any(|used| hypothesis_of(used) == *label))
        .collect();
    for left_out in outside.into_iter().take(MAX_LEFT_OUT) {
        let less = job.vc.restricted(|label| hypothesis_of(label) != left_out);
        variants.push((format!("omitting `{left_out}`"), less));
    }
    for (description, vc) in variants {
        let results = run_trials(&[&job.id], &[vc], n_seeds, solving)?;
        if results.first().is_some_and(|results| summarize_trials(String::new(), results).is_stable()) {
            return Some(Some(description));
        }
    }
    Some(None)
}

#[cfg(test)]
mod tests {
    use super::*;
    use solver::backend::UnknownReason;
    use solver::discharge::NotProved;
    use std::time::Duration;

    fn trial(is_proved: bool, rlimit: u64) -> Discharged {
        let outcome = if is_proved {
            Outcome::Proved { core: Vec::new() }
        } else {
            Outcome::NotProved(NotProved::Unknown(UnknownReason::ResourceLimit))
        };
        Discharged {
            outcome,
            stages: Vec::new(),
            had_hint: false,
            rlimit_total: rlimit,
            time_total: Duration::ZERO,
        }
    }

    #[test]
    fn one_failure_or_a_cost_outlier_is_unstable() {
        let of = |trials: &[Discharged]| summarize_trials("x".to_owned(), trials);
        let steady = of(&[trial(true, 10), trial(true, 12), trial(true, 40)]);
        assert!(steady.is_stable());
        assert_eq!((steady.median(), steady.range()), (12, (10, 40)));
        assert!(!of(&[trial(true, 10), trial(true, 10), trial(true, 51)]).is_stable());
        let failing = of(&[trial(true, 10), trial(false, 10), trial(true, 10)]);
        assert!(!failing.is_stable());
        assert!(
            failing.instability() > of(&[trial(true, 1), trial(true, 1), trial(true, 900)]).instability()
        );
    }
}
