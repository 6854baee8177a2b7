//! Finds witnesses of non-vacuity: states and steps of a small instance that satisfy a formula suspected of
//! being unsatisfiable.
//!
//! Random walks are tried first. If they find no witness, the SAT-based search of the crate `refute` covers
//! all states, including unreachable ones, and the evaluator replays its result.
//!
//! Soundness: a witness from a walk is a step, reachable from an initial state of an instance that satisfies
//! the assumptions, in which the evaluator, which never guesses an undefined value, finds the formula true.
//! So the formula is satisfiable, and the witness cannot suppress a correct finding. A state found by
//! `refute` shows that the suspicion cannot be proved. Failure to find a witness means nothing.

use std::sync::atomic::AtomicBool;
use std::time::Duration;

use eval::compiled::Generator;
use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::instance::{Instance, Sizes, instances};
use eval::search::SearchTask;
use eval::search::symmetry::Symmetry;
use eval::specification;
use eval::successors::SpecPlan;
use eval::value::State;
use lang::typed::{Expr, Fact, FactKind, Module};
use vcgen::decompose::probes;
use vcgen::program::Program;

/// The time limit of one search for a state.
const SEARCH_TIME: Duration = Duration::from_secs(6);
/// The number of default instance sizes that the search tries.
const N_SIZES: usize = 5;
/// The number of random walks on each instance.
const N_WALKS: usize = 24;
/// The maximum length of a walk.
const MAX_STEPS: usize = 14;
/// The maximum number of instances.
const MAX_INSTANCES: usize = 2;
/// The integers that stand in for an infinite set of numbers.
const INTEGERS: std::ops::RangeInclusive<i64> = 0..=2;

/// Whether a state was found that satisfies the query's hypotheses and falsifies its goal.
pub fn has_countermodel(program: &Program, question: &probes::Entailment, stop: &AtomicBool) -> bool {
    let module = Module { locals: program.all_locals(), ..program.module.clone() };
    let is_assumed = |fact: &&Fact| match fact.kind {
        FactKind::Assumption | FactKind::Axiom => true,
        FactKind::Theorem => false,
    };
    let assumptions = module.facts.iter().filter(is_assumed).map(|fact| fact.statement.clone());
    let question = refute::CounterexampleQuery {
        module: &module,
        assumptions: assumptions.collect(),
        before: question.known.clone(),
        step: None,
        goal: question.goal.clone(),
    };
    let mut budget = refute::SearchBudget::new(SEARCH_TIME, stop);
    budget.sizes.truncate(N_SIZES);
    let mut confirm = |candidate: &_| refute::replay(&question, candidate);
    match refute::refute(&question, &budget, &mut confirm) {
        refute::SearchOutcome::Found { .. } => true,
        refute::SearchOutcome::NotFound { .. } | refute::SearchOutcome::GaveUp { .. } => false,
    }
}

/// For each action or state formula, whether some step of a random walk satisfies it.
pub fn find_witnesses(program: &Program, formulas: &[Expr], is_stopped: &dyn Fn() -> bool) -> Vec<bool> {
    let module = Module { locals: program.all_locals(), ..program.module.clone() };
    let mut is_witnessed = vec![false; formulas.len()];
    let Some(spec) = specification::main_spec(&module) else {
        return is_witnessed;
    };
    let steps = SpecPlan::new(&module, &spec);
    let sizes = Sizes::usual(&module, INTEGERS);
    let satisfying = instances(&module, &sizes).filter(|found| found.undecided.is_empty());
    for found in satisfying.take(MAX_INSTANCES) {
        random_walk(&steps, &found.instance, formulas, &mut is_witnessed, is_stopped);
        if is_witnessed.iter().all(|is_witnessed| *is_witnessed) || is_stopped() {
            break;
        }
    }
    is_witnessed
}

fn random_walk(
    steps: &SpecPlan<'_>,
    instance: &Instance,
    formulas: &[Expr],
    is_witnessed: &mut [bool],
    is_stopped: &dyn Fn() -> bool,
) {
    let mut generator = Generator::new(SearchTask::unchecked(steps, instance), &Symmetry::none());
    let evaluator = Evaluator::new(steps.module(), instance, Bounds::Strict);
    let Ok(initial) = generator.successors(None, is_stopped) else { return };
    let mut random = Lcg(1);
    for _ in 0..N_WALKS {
        let Some(start) = random.pick(&initial) else { return };
        let mut state: State = start.clone();
        for _ in 0..MAX_STEPS {
            let Ok(successors) = generator.successors(Some(&state), is_stopped) else { return };
            let Some(next) = random.pick(&successors) else { break };
            let moment = Moment { now: Some(&state), next: Some(next) };
            for (formula, is_witnessed) in formulas.iter().zip(&mut *is_witnessed) {
                *is_witnessed = *is_witnessed || evaluator.formula(formula, moment) == Ok(true);
            }
            state = next.clone();
        }
        if is_witnessed.iter().all(|is_witnessed| *is_witnessed) || is_stopped() {
            return;
        }
    }
}

/// A deterministic pseudorandom generator (linear congruential).
struct Lcg(u64);

impl Lcg {
    fn pick<'i, T>(&mut self, items: &'i [T]) -> Option<&'i T> {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        let count = u64::try_from(items.len()).ok().filter(|count| *count > 0)?;
        items.get(usize::try_from((self.0 >> 33) % count).ok()?)
    }
}
