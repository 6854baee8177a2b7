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

use sampling::Swarm;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use eval::compiled::Generator;
use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::samples::{Samples, Size, most_typical};
use eval::search::SearchTask;
use eval::specification;
use eval::successors::SpecPlan;
use lang::typed::{Expr, Fact, FactKind};
use vcgen::decompose::probes;
use vcgen::program::Program;

/// The time limit of one search for a state.
const SEARCH_TIME: Duration = Duration::from_secs(6);
/// The number of default instance sizes that the search tries.
const N_SIZES: usize = 5;
/// The sizes of the instances whose steps are tried, and the number of their states.
const SIZES: [Size; 2] = [Size { members: 2, highest: 2 }, Size { members: 3, highest: 2 }];
const N_STATES: usize = 150;

/// Whether a state was found that satisfies the query's hypotheses and falsifies its goal.
pub fn has_countermodel(program: &Program, question: &probes::Entailment, stop: &AtomicBool) -> bool {
    let module = program.module_with_locals();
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
    let module = program.module_with_locals();
    let mut is_witnessed = vec![false; formulas.len()];
    let Some(spec) = specification::main_spec(&module) else {
        return is_witnessed;
    };
    let steps = SpecPlan::new(&module, &spec);
    let samples = Samples::default();

    for size in SIZES {
        let found = samples.of_size(&steps, size, is_stopped);
        if let Some(sample) = most_typical(found.all.iter().filter(|it| it.is_confirmed)) {
            mark_witnessed(
                SearchTask::unchecked(&steps, &sample.instance),
                formulas,
                &mut is_witnessed,
                is_stopped,
            );
        }
        if !is_witnessed.contains(&false) {
            break;
        }
    }
    is_witnessed
}

/// Marks the formulas that are true of a step from a state that random walks reach.
fn mark_witnessed(
    task: SearchTask<'_>,
    formulas: &[Expr],
    is_witnessed: &mut [bool],
    is_stopped: &dyn Fn() -> bool,
) {
    let mut swarm = Swarm::new(Generator::new(task), 0);
    swarm.grow(N_STATES, is_stopped);

    let mut generator = Generator::new(task);
    let evaluator = Evaluator::new(task.steps.module(), task.instance, Bounds::Strict);
    for state in swarm.states() {
        if !is_witnessed.contains(&false) || is_stopped() {
            return;
        }
        for next in generator.successors(Some(state), is_stopped).unwrap_or_default() {
            let moment = Moment { now: Some(state), next: Some(&next) };
            for (formula, is_witnessed) in formulas.iter().zip(&mut *is_witnessed) {
                *is_witnessed = *is_witnessed || evaluator.formula(formula, moment) == Ok(true);
            }
        }
    }
}
