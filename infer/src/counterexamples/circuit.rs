//! Finds counterexamples to induction with a SAT solver, on the *circuit* that encodes one step of a small
//! instance. `Claim` in names means a property to prove.

use std::collections::BTreeMap;
use std::rc::Rc;

use eval::value::State;
use lang::typed::Expr;
use refute::{Gate, StepSolver};

use super::{Claims, Goal, Path, Query};
use crate::pool::{CandidateId, Pool};
use crate::states::InstanceId;

/// The SAT conflict budget of a query. Beyond `SMALL_CIRCUIT` gates it shrinks with the square of their number,
/// down to `MIN_CONFLICTS`: each conflict costs more, and sampling finds counterexamples sooner.
const CONFLICTS: u64 = 6_000;
const MIN_CONFLICTS: u64 = 300;
const SMALL_CIRCUIT: u64 = 25_000;

/// The circuit of an instance, with the goals that it has verified.
pub(crate) struct Circuit<'a> {
    pub(crate) instance: InstanceId,
    step: StepSolver<'a>,
    claims: Claims<'a>,
    /// For each goal without a counterexample, the properties and the candidates that suffice: an unsat core.
    cores: BTreeMap<(Goal, Rc<[usize]>), Vec<CandidateId>>,
    /// The goal of the last query.
    current: Option<Goal>,
    /// The conflict budget of a query.
    conflicts: u64,
}

/// The answer to a query.
pub(crate) enum Answer {
    Counterexample(Path),
    Preserved,
    /// The circuit is too large or too hard for the solver.
    Unknown,
}

impl<'a> Circuit<'a> {
    pub(crate) fn new(instance: InstanceId, step: StepSolver<'a>, claims: Claims<'a>) -> Self {
        let n_gates = SMALL_CIRCUIT.max(step.n_gates() as u64);
        let conflicts = MIN_CONFLICTS.max(CONFLICTS * SMALL_CIRCUIT.pow(2) / n_gates.pow(2));
        Self { instance, step, claims, cores: BTreeMap::new(), current: None, conflicts }
    }

    /// Searches for a counterexample to each goal in turn. The circuit has no ill-defined steps.
    pub(crate) fn search(&mut self, pool: &Pool<'_>, query: Query<'_>) -> Answer {
        for &goal in query.goals.iter().filter(|goal| **goal != Goal::Defined) {
            let key = (goal, Rc::clone(query.assumed));
            if self.cores.get(&key).is_some_and(|core| core.iter().all(|id| query.held.contains(id))) {
                continue;
            }
            // Clauses that were learned for another goal slow the solver down.
            if self.current.replace(goal) != Some(goal) {
                self.step.reset_solver();
            }
            let mut gates = self.failure(pool, goal, query.assumed);
            let n_reasons = gates.len();
            gates.extend(query.assumed.iter().map(|claim| self.step.before(self.claims.formula(*claim))));
            gates.extend(query.held.iter().map(|id| self.step.before(pool.formula(*id))));
            match self.step.is_satisfiable(&gates, self.conflicts) {
                Some(false) => {
                    let held = query.held.iter().zip(&gates[gates.len() - query.held.len()..]);
                    let core = held.filter(|(_, gate)| self.step.is_in_core(**gate)).map(|(id, _)| *id);
                    self.cores.insert(key, core.collect());
                }
                Some(true) => {
                    let Some(example) = self.step.minimal_example(&gates, &gates[..n_reasons]) else {
                        return Answer::Unknown;
                    };
                    return Answer::Counterexample(Path {
                        instance: self.instance,
                        states: vec![example.before],
                        after: (n_reasons > 1).then_some(example.after),
                        falsified: goal,
                        variations: Some(example.variations),
                    });
                }
                None => return Answer::Unknown,
            }
        }
        Answer::Preserved
    }

    /// The gates that make a goal fail: its negation, and the step if it needs one.
    fn failure(&mut self, pool: &Pool<'_>, goal: Goal, assumed: &[usize]) -> Vec<Gate> {
        let Self { step, claims, .. } = self;
        let holds = match goal {
            Goal::Claim(at) if at >= claims.of_states.len() => step.before(claims.formula(at)),
            Goal::Claim(at) if assumed.contains(&at) => step.after(claims.formula(at)),
            Goal::Claim(at) => return vec![!step.before(claims.formula(at))],
            Goal::Candidate(id) => step.after(pool.formula(id)),
            Goal::Defined => step.is_taken(),
        };
        vec![!holds, step.is_taken()]
    }

    /// Searches for an initial state that falsifies a formula.
    pub(crate) fn falsifying_initial_state(&mut self, init: &Expr, formula: &Expr) -> Option<State> {
        self.current = None;
        self.step.reset_solver();
        let gates = [self.step.before(init), self.step.is_taken(), !self.step.before(formula)];
        self.step
            .is_satisfiable(&gates, self.conflicts)?
            .then(|| self.step.states())?
            .map(|(before, _)| before)
    }
}
