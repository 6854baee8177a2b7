//! Tests which hypotheses a proof needs, by retrying the obligation without each one.
//!
//! Invariants: budgets are resource units and SAT conflicts, with time only as a backstop. A counterexample
//! is reported only if the evaluator confirmed all of it: the assumptions, the remaining hypotheses, the
//! step, and that the goal is false.

use std::collections::BTreeSet;
use std::time::Duration;

use anyhow::Result;
use eval::replay::Counterexample;
use lang::typed::alpha::{Key, key};
use lang::typed::{Expr, FactKind};
use refute::{CounterexampleQuery, InstanceSize, SearchBudget, SearchOutcome, refute, replay};
use solver::discharge::Job;
use sorted_prover::attempt::{
    Attempt, Finding, Withdrawn, attempt_from_result, verification_condition, without_withdrawn,
};
use sorted_prover::solving::Solving;
use vcgen::decompose::Decomposition;
use vcgen::lower::hypothesis_of;
use vcgen::obligation::{ClosingMethod, Obligation, ObligationIdx};
use vcgen::rewrite::rewrite_closed;

/// A retry's budget is this multiple of the original proof's cost, clamped to the two bounds below.
const BUDGET_FACTOR: u64 = 4;
const MIN_BUDGET: u64 = 100_000;
const MAX_BUDGET: u64 = 1_000_000;
/// Limits of the counterexample search.
const CONFLICTS: u64 = 3_000;
const N_SIZES: usize = 4;
const BACKSTOP: Duration = Duration::from_secs(20);

/// The result of retrying an obligation without one hypothesis.
#[derive(Clone, Debug)]
pub struct Retry {
    /// The label of the dropped hypothesis.
    pub label: String,
    /// The outcome of the retry.
    pub outcome: RetryOutcome,
}

/// The outcome of a retry without one hypothesis.
#[derive(Clone, Debug)]
pub enum RetryOutcome {
    /// The solver proves the goal from the other hypotheses.
    StillProved,
    /// The goal is false in these states, as the evaluator confirmed.
    Refuted(Box<Counterexample>),
    /// Neither a proof nor a counterexample was found.
    Undecided,
}

/// Retries a proved obligation without each hypothesis that its proof used. The `withdrawn` helper lemmas are
/// not proved, so they are never hypotheses.
pub fn retry_without_each_hypothesis(
    decomposition: &Decomposition,
    obligation_idx: ObligationIdx,
    attempt: &Attempt,
    withdrawn: &Withdrawn,
    solving: &Solving<'_>,
) -> Result<Vec<Retry>> {
    let Finding::Proved { means, core, .. } = &attempt.finding else { return Ok(Vec::new()) };
    let obligation = &decomposition.tree.obligations[obligation_idx];
    let used: BTreeSet<&str> = core.iter().map(|label| hypothesis_of(label)).collect();
    let question = obligation_to_query(decomposition, obligation_idx, *means, withdrawn);
    let labels: Vec<&str> = question
        .hypotheses
        .iter()
        .map(|hypothesis| hypothesis.label.as_str())
        .filter(|label| used.contains(label))
        .collect();
    let budget =
        u32::try_from((attempt.rlimit * BUDGET_FACTOR).clamp(MIN_BUDGET, MAX_BUDGET)).unwrap_or(u32::MAX);
    let budget = solving.rlimit.map_or(budget, |rlimit| rlimit.min(budget));
    let proved = proved_without(decomposition, &question, &labels, budget, solving);
    let open: Vec<&str> =
        labels.iter().zip(&proved).filter(|(_, is_proved)| !**is_proved).map(|(label, _)| *label).collect();
    let mut refuted = find_counterexamples(decomposition, obligation, &open, solving).into_iter();
    let found = labels.iter().zip(proved).map(|(label, is_proved)| {
        let found = if is_proved {
            RetryOutcome::StillProved
        } else {
            refuted
                .next()
                .flatten()
                .map_or(RetryOutcome::Undecided, |found| RetryOutcome::Refuted(Box::new(found)))
        };
        Retry { label: (*label).to_owned(), outcome: found }
    });
    Ok(found.collect())
}

/// The obligation to send to the solver. If it was proved without the solver, this is instead the conjunct,
/// as written, of which it is a case.
fn obligation_to_query(
    decomposition: &Decomposition,
    obligation_idx: ObligationIdx,
    means: ClosingMethod,
    withdrawn: &Withdrawn,
) -> Obligation {
    let tree = &decomposition.tree;
    let is_case = |(case, _): &(ObligationIdx, Expr)| *case == obligation_idx;
    let whole = tree.rechecks.iter().find(|recheck| recheck.cases.iter().any(is_case));
    match (means, whole) {
        (ClosingMethod::Rewriting | ClosingMethod::Frame | ClosingMethod::Increment, Some(whole)) => {
            whole.obligation(tree)
        }
        (ClosingMethod::Z3 | ClosingMethod::ModelCheck | ClosingMethod::Kernel, _)
        | (ClosingMethod::Rewriting | ClosingMethod::Frame | ClosingMethod::Increment, None) => {
            without_withdrawn(tree, obligation_idx, withdrawn).into_owned()
        }
    }
}

/// For each label, whether the solver proves the obligation without that hypothesis.
fn proved_without(
    decomposition: &Decomposition,
    question: &Obligation,
    labels: &[&str],
    budget: u32,
    solving: &Solving<'_>,
) -> Vec<bool> {
    let job = |label: &&str| {
        let mut less = question.clone();
        less.hypotheses.retain(|hypothesis| hypothesis.label != **label);
        Job::new(&less.id, verification_condition(&decomposition.program, &less, Some(budget)))
    };
    let jobs: Vec<Job> = labels.iter().map(job).collect();
    let results = solving.unwatched().discharge(&jobs);
    let is_proved = |(job, result): (&Job, _)| {
        matches!(attempt_from_result(&job.vc, result).finding, Finding::Proved { .. })
    };
    jobs.iter().zip(results).map(is_proved).collect()
}

/// For each label, searches for a counterexample without that hypothesis. Only conjuncts assumed before the
/// step can be dropped this way.
fn find_counterexamples(
    decomposition: &Decomposition,
    obligation: &Obligation,
    labels: &[&str],
    solving: &Solving<'_>,
) -> Vec<Option<Counterexample>> {
    let nothing = || labels.iter().map(|_| None).collect();
    let (Some(claim), Some(_)) = (&obligation.original, solving.search) else { return nothing() };
    let program = &decomposition.program;
    let module = program.module_with_locals();
    let is_assumed = |kind: FactKind| match kind {
        FactKind::Assumption | FactKind::Axiom => true,
        FactKind::Theorem => false,
    };
    let facts = module.facts.iter().filter(|fact| is_assumed(fact.kind));
    let assumptions: Vec<Expr> = facts.map(|fact| fact.statement.clone()).collect();
    let rewritten: Vec<Key> = claim.before.iter().map(|known| key(&rewrite_closed(program, known))).collect();
    let question = |label: &&str| {
        let hypothesis = obligation.hypotheses.iter().find(|hypothesis| hypothesis.label == **label)?;
        let dropped_key = key(&hypothesis.formula);
        let position = rewritten.iter().position(|known| *known == dropped_key)?;
        let mut before = claim.before.to_vec();
        before.remove(position);
        let step = claim.branch.as_ref().map(|branch| branch.formula(program));
        let goal = claim.formula(program);
        Some(CounterexampleQuery { module: &module, assumptions: assumptions.clone(), before, step, goal })
    };
    let questions: Vec<Option<CounterexampleQuery<'_>>> = labels.iter().map(question).collect();
    budget::threads::map(solving.n_workers, &questions, |_, question| {
        let question = question.as_ref()?;
        let budget = SearchBudget {
            conflicts: CONFLICTS,
            sizes: InstanceSize::schedule().into_iter().take(N_SIZES).collect(),
            ..SearchBudget::new(BACKSTOP, solving.stop.flag())
        };
        let mut confirm = |candidate: &Counterexample| replay(question, candidate);
        let SearchOutcome::Found { counterexample, .. } = refute(question, &budget, &mut confirm) else {
            return None;
        };
        replay(question, &counterexample).then_some(*counterexample)
    })
}
