//! The SAT solver interface. Gates are converted to clauses on demand, and only in the polarity in which they
//! are used (Plaisted-Greenbaum encoding).
//!
//! Invariant: once a polarity has been requested, a gate's variable implies (or is implied by) its
//! definition, so a model of the clauses satisfies every asserted literal. After the allowance, clauses are no
//! longer emitted and every query is inconclusive.

use std::cell::Cell;
use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use batsat::{Callbacks, Solver, SolverInterface, SolverOpts, lbool};
use budget::{Budget, Work};

use crate::circuit::{Circuit, Gate, Lit};

/// The maximum length of an inlined clause. A longer disjunction gets its own variable.
const LONGEST_CLAUSE: usize = 6;

/// The result of a SAT query.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SatResult {
    /// There is a model.
    Satisfiable,
    /// There is no model.
    Unsatisfiable,
    /// The budget is used up.
    Unknown,
}

/// The stop condition, which the solver polls frequently.
#[derive(Clone, Debug)]
pub(crate) struct StopCondition<'a> {
    stop: &'a AtomicBool,
    allowance: Budget,
    /// A limit in wall-clock time, if the user has set one.
    deadline: Option<Instant>,
    conflicts_left: Cell<i64>,
    n_polls: Cell<u32>,
    is_over: Cell<bool>,
}

impl<'a> StopCondition<'a> {
    /// Gives up once the allowance is exhausted, or as soon as `stop` is set.
    pub(crate) fn new(stop: &'a AtomicBool, allowance: Budget) -> Self {
        let forever = Cell::new(i64::MAX);
        Self {
            stop,
            allowance,
            deadline: None,
            conflicts_left: forever,
            n_polls: Cell::new(0),
            is_over: Cell::new(false),
        }
    }

    /// Gives up at the deadline, or as soon as `stop` is set.
    pub(crate) fn until(stop: &'a AtomicBool, deadline: Instant) -> Self {
        Self { deadline: Some(deadline), ..Self::new(stop, Budget::UNLIMITED) }
    }

    /// Whether the search must end.
    pub(crate) fn is_over(&self) -> bool {
        self.is_over.get()
            || self.stop.load(Ordering::Relaxed)
            || self.allowance.is_exhausted()
            || self.deadline.is_some_and(|it| Instant::now() >= it)
    }

    /// A cheap `is_over` for inner loops, which reads the clock only occasionally. Once it returns true, both
    /// methods keep returning true.
    fn is_over_approximately(&self) -> bool {
        self.n_polls.set(self.n_polls.get().wrapping_add(1));
        if self.n_polls.get().is_multiple_of(256) {
            self.is_over.set(self.is_over());
        }
        self.is_over.get()
    }
}

impl Callbacks for StopCondition<'_> {
    fn on_new_clause(&mut self, _clause: &[batsat::Lit], kind: batsat::ClauseKind) {
        if kind == batsat::ClauseKind::Learnt {
            Work::Conflict.charge(1);
            self.conflicts_left.set(self.conflicts_left.get() - 1);
        }
    }

    fn stop(&self) -> bool {
        self.is_over_approximately() || self.conflicts_left.get() <= 0
    }
}

/// An incremental SAT solver for constraints on the gates of a circuit.
pub(crate) struct Sat<'a> {
    solver: Solver<StopCondition<'a>>,
    /// For each gate, its variable and the polarities of its definition that have been emitted.
    gates: Vec<Option<(batsat::Var, [bool; 2])>>,
    /// The gates that have been inlined into clauses once. A gate that is used again gets a variable.
    inlined: BTreeSet<usize>,
    n_clauses_seen: usize,
}

impl<'a> Sat<'a> {
    /// Creates a solver without constraints.
    pub(crate) fn new(watch: StopCondition<'a>) -> Self {
        Self {
            solver: Solver::new(SolverOpts::default(), watch),
            gates: Vec::new(),
            inlined: BTreeSet::new(),
            n_clauses_seen: 0,
        }
    }

    /// Replaces the allowance, which must not be exhausted yet.
    pub(crate) fn set_allowance(&mut self, allowance: Budget) {
        self.solver.cb_mut().allowance = allowance;
    }

    /// Asserts a clause.
    pub(crate) fn require(&mut self, circuit: &Circuit, clause: &[Lit]) {
        if let [only] = clause
            && !only.is_negated()
            && let Gate::And(inputs) = circuit.gate(only.gate())
        {
            for input in inputs {
                self.require(circuit, &[*input]);
            }
            return;
        }
        if clause.contains(&Lit::TRUE) {
            return;
        }
        let mut literals = Vec::with_capacity(clause.len());
        for lit in clause {
            if *lit == Lit::FALSE {
                continue;
            }
            // Flatten a disjunction into the clause.
            match circuit.gate(lit.gate()) {
                Gate::And(inputs) if lit.is_negated() && inputs.len() < 64 => {
                    literals.extend(inputs.iter().map(|input| self.literal(circuit, !*input)));
                }
                Gate::And(_) | Gate::True | Gate::Input(_) => literals.push(self.literal(circuit, *lit)),
            }
        }
        self.solver.add_clause_reuse(&mut literals);
    }

    /// Asserts that `lit` or one of `others` holds. The instances of a quantified disjunction become clauses
    /// directly, without a variable for each.
    pub(crate) fn require_unless(&mut self, circuit: &Circuit, others: &mut Vec<Lit>, lit: Lit) {
        if self.solver.cb_mut().is_over_approximately() {
            return;
        }
        let n_others = others.len();
        match circuit.gate(lit.gate()) {
            Gate::And(inputs) if !lit.is_negated() => {
                inputs.iter().for_each(|input| self.require_unless(circuit, others, *input));
            }
            // The most recent gate is the innermost subformula.
            Gate::And(inputs) if n_others + inputs.len() <= LONGEST_CLAUSE => {
                let (last, rest) = inputs.split_last().expect("a conjunction has parts");
                others.extend(rest.iter().map(|input| !*input));
                if self.inlined.insert(last.gate()) {
                    self.require_unless(circuit, others, !*last);
                } else {
                    self.clause(circuit, others, !*last);
                }
            }
            Gate::And(_) | Gate::True | Gate::Input(_) => self.clause(circuit, others, lit),
        }
        others.truncate(n_others);
    }

    fn clause(&mut self, circuit: &Circuit, others: &[Lit], last: Lit) {
        let mut literals = others.iter().chain([&last]).map(|lit| self.literal(circuit, *lit)).collect();
        self.solver.add_clause_reuse(&mut literals);
    }

    /// Returns the solver's literal for `lit`, emitting the definition of its gate in that polarity.
    pub(crate) fn literal(&mut self, circuit: &Circuit, lit: Lit) -> batsat::Lit {
        let mut work = vec![lit];
        while let Some(lit) = work.pop()
            && !self.solver.cb_mut().is_over_approximately()
        {
            let gate = circuit.gate(lit.gate());
            let (var, directions) = self.variable(lit.gate());
            let direction = usize::from(lit.is_negated());
            if directions[direction] {
                continue;
            }
            let mut directions = directions;
            directions[direction] = true;
            self.gates[lit.gate()] = Some((var, directions));
            let positive = batsat::Lit::new(var, true);
            match gate {
                Gate::True => {
                    self.solver.add_clause_reuse(&mut vec![positive]);
                }
                Gate::Input(_) => {}
                Gate::And(inputs) => {
                    let mut long = vec![positive];
                    for input in inputs {
                        let needed = if lit.is_negated() { !*input } else { *input };
                        let (var, _) = self.variable(input.gate());
                        let input = batsat::Lit::new(var, !input.is_negated());
                        if lit.is_negated() {
                            long.push(!input);
                        } else {
                            self.solver.add_clause_reuse(&mut vec![!positive, input]);
                        }
                        work.push(needed);
                    }
                    if lit.is_negated() {
                        self.solver.add_clause_reuse(&mut long);
                    }
                }
            }
        }
        let (var, _) = self.variable(lit.gate());
        batsat::Lit::new(var, !lit.is_negated())
    }

    fn variable(&mut self, gate: usize) -> (batsat::Var, [bool; 2]) {
        if self.gates.len() <= gate {
            self.gates.resize(gate + 1, None);
        }
        if let Some(known) = self.gates[gate] {
            return known;
        }
        let var = self.solver.new_var_default();
        self.gates[gate] = Some((var, [false; 2]));
        (var, [false; 2])
    }

    /// Solves the asserted constraints under the assumptions, with at most `conflicts` conflicts.
    pub(crate) fn solve(&mut self, circuit: &Circuit, assumed: &[Lit], conflicts: u64) -> SatResult {
        while let Some(clause) = circuit.clauses.get(self.n_clauses_seen) {
            self.n_clauses_seen += 1;
            self.require(circuit, clause);
        }
        if assumed.contains(&Lit::FALSE) {
            return SatResult::Unsatisfiable;
        }
        let assumed: Vec<batsat::Lit> = assumed.iter().map(|lit| self.literal(circuit, *lit)).collect();
        self.solver.cb_mut().conflicts_left.set(i64::try_from(conflicts).unwrap_or(i64::MAX));
        if self.solver.cb_mut().is_over() {
            return SatResult::Unknown;
        }
        let n_propagations = self.solver.num_propagations();
        let answer = self.solver.solve_limited(&assumed);
        Work::Propagation.charge(self.solver.num_propagations() - n_propagations);
        match answer {
            answer if answer == lbool::TRUE => SatResult::Satisfiable,
            answer if answer == lbool::FALSE => SatResult::Unsatisfiable,
            _ => SatResult::Unknown,
        }
    }

    /// The number of conflicts that the last query used out of its budget, `given`.
    pub(crate) fn conflicts_used(&mut self, given: u64) -> u64 {
        given.saturating_sub(u64::try_from(self.solver.cb_mut().conflicts_left.get()).unwrap_or(0))
    }

    /// Whether an assumption is in the last unsat core.
    pub(crate) fn core_contains(&self, lit: batsat::Lit) -> bool {
        self.solver.unsat_core_contains_var(lit.var())
    }

    /// The values of all gates in the last model.
    pub(crate) fn model(&self, circuit: &Circuit) -> Model {
        self.model_of_first(circuit, circuit.len())
    }

    /// The values of the first `n_gates` gates in the last model.
    pub(crate) fn model_of_first(&self, circuit: &Circuit, n_gates: usize) -> Model {
        Model::of(circuit, n_gates, |input| {
            let known = self.gates.get(input).copied().flatten();
            known.is_some_and(|(var, _)| self.solver.value_var(var) == lbool::TRUE)
        })
    }
}

/// The values of the gates under one assignment to the inputs.
#[derive(Clone, Debug)]
pub(crate) struct Model {
    pub(crate) values: Vec<bool>,
}

impl Model {
    /// Evaluates the first `n_gates` gates; `is_true` gives the value of the input at each position.
    pub(crate) fn of(circuit: &Circuit, n_gates: usize, is_true: impl Fn(usize) -> bool) -> Self {
        let mut values: Vec<bool> = Vec::with_capacity(n_gates);
        for position in 0..n_gates {
            values.push(match circuit.gate(position) {
                Gate::True => true,
                Gate::Input(_) => is_true(position),
                Gate::And(inputs) => inputs.iter().all(|input| values[input.gate()] != input.is_negated()),
            });
        }
        Self { values }
    }

    /// Whether a literal is true. Returns false for gates created after the model.
    pub(crate) fn holds(&self, lit: Lit) -> bool {
        self.values.get(lit.gate()).is_some_and(|value| *value != lit.is_negated())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[test]
    fn interrupted_encoding_gives_no_model() {
        let mut circuit = Circuit::new();
        let inputs: Vec<Lit> = (0..1000).map(|_| circuit.input()).collect();
        let all = circuit.and(inputs.iter().copied());
        let stop = AtomicBool::new(true);
        let mut sat = Sat::new(StopCondition::new(&stop, Budget::new(Duration::from_secs(3600))));
        sat.require_unless(&circuit, &mut Vec::new(), all);
        assert!(sat.solver.num_vars() < 1000, "writing clauses ends early");
        stop.store(false, Ordering::Relaxed);
        assert_eq!(sat.solve(&circuit, &[!inputs[999]], 1000), SatResult::Unknown);
    }
}
