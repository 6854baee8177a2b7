//! Finds counterexamples to induction with a SAT solver, on *circuits* that each encode one step of a small
//! instance. `Claim` in names means a property to prove.

use std::collections::BTreeMap;
use std::rc::Rc;

use budget::Budget;
use eval::value::State;
use lang::typed::Expr;
use refute::{Gate, StepProblem, StepSolver};

use super::{Claims, Goal, Path, Query};
use crate::pool::{CandidateId, Pool};
use crate::states::{Explorer, InstanceId};

/// The SAT conflict budget of a query. Beyond `SMALL_CIRCUIT` gates it shrinks with the square of their number,
/// down to `MIN_CONFLICTS`: each conflict costs more, and sampling finds counterexamples sooner.
const CONFLICTS: u64 = 6_000;
const MIN_CONFLICTS: u64 = 300;
const SMALL_CIRCUIT: u64 = 25_000;

/// The size beyond which sampling finds counterexamples faster than a circuit does.
const MAX_GATES: usize = 300_000;
/// The size beyond which the circuit of a smaller instance is asked first.
const TINY_CIRCUIT: usize = 1_000;
/// The maximum number of circuits.
const MAX_CIRCUITS: usize = 6;
/// A circuit is abandoned once it has left this many more queries undecided than it has found counterexamples.
const MAX_UNDECIDED: usize = 4;

/// The circuits of several instances, smallest first. Most counterexamples need only two elements of each sort,
/// and are found and minimized much faster there.
pub(crate) struct Circuits<'a> {
    all: Vec<Circuit<'a>>,
    /// The instance whose circuit stands for all that are sampled.
    main: Option<InstanceId>,
    explorer: Explorer<'a>,
    typing: &'a [Expr],
    claims: Claims<'a>,
    /// The instances whose circuits are built at the first query: the main one, and a smaller one.
    pending: [Option<InstanceId>; 2],
    is_over: &'a dyn Fn() -> bool,
}

impl<'a> Circuits<'a> {
    /// No circuits yet, for the states that satisfy the `typing` constraints.
    pub(crate) fn new(
        explorer: Explorer<'a>,
        typing: &'a [Expr],
        claims: Claims<'a>,
        instances: [Option<InstanceId>; 2],
        is_over: &'a dyn Fn() -> bool,
    ) -> Self {
        Self { all: Vec::new(), main: instances[0], explorer, typing, claims, pending: instances, is_over }
    }

    /// Adds the circuit of the main instance, and that of a smaller one unless the first is tiny.
    pub(crate) fn add_first(&mut self, pool: &Pool<'a>) {
        let [Some(main), smaller] = std::mem::take(&mut self.pending) else { return };
        self.add(pool, main);
        if let Some(smaller) = smaller.filter(|_| !self.are_tiny()) {
            self.add(pool, smaller);
        }
    }

    /// Adds the circuit of an instance, unless it is too large or infinite. If there are too many, it replaces
    /// the one that has found the fewest counterexamples.
    pub(crate) fn add(&mut self, pool: &Pool<'a>, instance: InstanceId) {
        if self.all.iter().any(|it| it.instance == instance) || pool.has_infinite_function() {
            return;
        }
        let others = self.all.iter().filter(|it| self.main != Some(it.instance));
        if let Some(idle) = others.min_by_key(|it| it.n_found).filter(|_| self.all.len() >= MAX_CIRCUITS) {
            self.abandon(idle.instance);
        }
        let Explorer { module, protocol, stop, .. } = self.explorer;
        let problem = StepProblem {
            module,
            instance: pool.instance(instance),
            typing: self.typing,
            next: &protocol.next,
            is_exhaustive: true,
            max_gates: MAX_GATES,
        };
        let step = StepSolver::new(&problem, stop.flag(), Budget::UNLIMITED, self.is_over);
        tracing::debug!(?instance, "{step:?}");
        if !step.is_incomplete() {
            let position = self.all.partition_point(|it| it.step.n_gates() <= step.n_gates());
            self.all.insert(position, Circuit::new(instance, step, self.claims));
        }
    }

    /// Whether there are circuits, and all are tiny.
    pub(crate) fn are_tiny(&self) -> bool {
        self.all.last().is_some_and(|it| it.step.n_gates() <= TINY_CIRCUIT)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    /// Drops the circuit of an instance, which is too hard or disagrees with the evaluator.
    pub(crate) fn abandon(&mut self, instance: InstanceId) {
        tracing::debug!(?instance, "a circuit is abandoned");
        self.all.retain(|circuit| circuit.instance != instance);
    }

    /// The first counterexample of any circuit. Without one, the answer is that of the main circuit. Goals that
    /// have exceeded the budget before are asked only if `retries` is set.
    pub(crate) fn search(&mut self, pool: &Pool<'_>, query: Query<'_>, retries: bool) -> Answer {
        let mut result = Answer::Unknown;
        for circuit in &mut self.all {
            let answer = circuit.search(pool, query, retries);
            let is_found = matches!(answer, Answer::Counterexample(_));
            if is_found || self.main == Some(circuit.instance) {
                result = answer;
            }
            if is_found {
                break;
            }
        }
        while let Some(hard) = self.all.iter().find(|it| it.n_undecided >= it.n_found + MAX_UNDECIDED) {
            self.abandon(hard.instance);
        }
        result
    }

    /// Searches for an initial state that falsifies a formula.
    pub(crate) fn falsifying_initial_state(&mut self, formula: &Expr) -> Option<(InstanceId, State)> {
        let init = &self.explorer.protocol.init;
        self.all.iter_mut().find_map(|it| Some((it.instance, it.falsifying_initial_state(init, formula)?)))
    }
}

/// The circuit of an instance, with the goals that it has verified.
struct Circuit<'a> {
    instance: InstanceId,
    step: StepSolver<'a>,
    claims: Claims<'a>,
    /// For each goal without a counterexample, the properties and the candidates that suffice: an unsat core.
    cores: BTreeMap<(Goal, Rc<[usize]>), Vec<CandidateId>>,
    /// The goals whose last query has exceeded the budget, with the candidates that it assumed.
    undecided: BTreeMap<Goal, Vec<CandidateId>>,
    /// The number of queries that have found a counterexample, and of those that have exceeded the budget.
    n_found: usize,
    n_undecided: usize,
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
    fn new(instance: InstanceId, step: StepSolver<'a>, claims: Claims<'a>) -> Self {
        let n_gates = SMALL_CIRCUIT.max(step.n_gates() as u64);
        let conflicts = MIN_CONFLICTS.max(CONFLICTS * SMALL_CIRCUIT.pow(2) / n_gates.pow(2));
        Self {
            instance,
            step,
            claims,
            cores: BTreeMap::new(),
            undecided: BTreeMap::new(),
            n_found: 0,
            n_undecided: 0,
            current: None,
            conflicts,
        }
    }

    /// Searches for a counterexample to each goal in turn. The circuit has no ill-defined steps.
    fn search(&mut self, pool: &Pool<'_>, query: Query<'_>, retries: bool) -> Answer {
        let are_held = |ids: &Vec<CandidateId>| ids.iter().all(|id| query.held.contains(id));
        for &goal in query.goals.iter().filter(|goal| **goal != Goal::Defined) {
            let key = (goal, Rc::clone(query.assumed));
            // A hard query is usually unsatisfiable, and stays so as long as it loses no assumption.
            if self.undecided.get(&goal).is_some_and(|held| !retries || are_held(held))
                || self.cores.get(&key).is_some_and(are_held)
            {
                continue;
            }
            self.undecided.remove(&goal);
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
                        self.record_undecided(goal, query);
                        continue;
                    };
                    self.n_found += 1;
                    return Answer::Counterexample(Path {
                        instance: self.instance,
                        states: vec![example.before],
                        after: (n_reasons > 1).then_some(example.after),
                        falsified: goal,
                        variations: Some(example.variations),
                    });
                }
                None => self.record_undecided(goal, query),
            }
        }
        if query.goals.iter().any(|goal| self.undecided.contains_key(goal)) {
            Answer::Unknown
        } else {
            Answer::Preserved
        }
    }

    fn record_undecided(&mut self, goal: Goal, query: Query<'_>) {
        tracing::debug!(?goal, instance = ?self.instance, "a circuit leaves a goal undecided");
        self.n_undecided += 1;
        self.undecided.insert(goal, query.held.to_vec());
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
    fn falsifying_initial_state(&mut self, init: &Expr, formula: &Expr) -> Option<State> {
        self.current = None;
        self.step.reset_solver();
        let gates = [self.step.before(init), self.step.is_taken(), !self.step.before(formula)];
        self.step
            .is_satisfiable(&gates, self.conflicts)?
            .then(|| self.step.states())?
            .map(|(before, _)| before)
    }
}
