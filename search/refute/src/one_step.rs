//! Incremental SAT queries about one step of one finite instance. The circuit is built once; formulas about
//! the pre-state and the post-state become gates, which a query may assume true or false in any combination.
//!
//! Invariant: this module is not trusted. Its results only guide a search, whose outcome must be proved
//! separately.

use std::sync::atomic::AtomicBool;

use budget::Budget;
use eval::instance::Instance;
use eval::value::State;
use indexmap::IndexMap;
use lang::ids::IdVec;
use lang::typed::{Expr, Module};

use crate::builder::{Builder, InstanceSize};
use crate::circuit::{Lit, Truth};
use crate::evaluate::Polarity;
use crate::sat::{Model, Sat, SatResult, StopCondition};
use crate::search::literals_among;
use crate::vary::vary_model;

/// The maximum number of composite elements (slots) of a symbolic set.
const SLOTS: usize = 16;
/// The number of slots if `StepProblem::is_exhaustive` is set, for top-level sets and for nested sets.
const FEW_SLOTS: usize = 6;
const INNER_SLOTS: usize = 3;
/// The conflict budget of each attempt to remove part of a state.
const MINIMIZE_CONFLICTS: u64 = 100;

/// The step that [`StepSolver`] encodes.
#[derive(Clone, Debug)]
pub struct StepProblem<'m> {
    /// The module that declares the operators, bound variables, constants and variables.
    pub module: &'m Module,
    /// The finite instance: values of constants, sizes of sorts and range of integers.
    pub instance: &'m Instance,
    /// The type invariant of the pre-state.
    pub typing: &'m [Expr],
    /// The next-state relation.
    pub next: &'m Expr,
    /// Whether most queries are expected to be unsatisfiable, which calls for a different encoding.
    pub is_exhaustive: bool,
    /// The size of the circuit, with all formulas, at which construction stops.
    pub max_gates: usize,
}

/// The symbolic truth value of a formula in the pre-state or the post-state. It takes a concrete value only
/// in the model of a query.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Gate(Truth);

impl std::ops::Not for Gate {
    type Output = Self;
    fn not(self) -> Self {
        Self(!self.0)
    }
}

/// A step that satisfies a query.
#[derive(Clone, Debug)]
pub struct StepExample {
    /// The pre-state.
    pub before: State,
    /// The post-state.
    pub after: State,
    /// Variants of the pre-state that differ only in parts on which the step does not depend.
    pub variations: Vec<State>,
}

/// The circuit of one step, with an incremental SAT solver for queries about it.
pub struct StepSolver<'a> {
    builder: Builder<'a>,
    sat: Sat<'a>,
    watch: StopCondition<'a>,
    /// The constraints on the pre-state and on the step.
    typed: Lit,
    step: Lit,
    /// The number of gates that encode the two states.
    n_gates_of_states: usize,
    /// The activation literal of each literal that a query has assumed.
    activation_literals: IndexMap<Lit, Lit>,
}

impl std::fmt::Debug for StepSolver<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("StepSolver").field("n_gates", &self.builder.circuit.len()).finish_non_exhaustive()
    }
}

impl<'a> StepSolver<'a> {
    /// Builds the circuit. Once the allowance is exhausted or `stop` is set, every query is inconclusive; `is_over`
    /// reports the same condition during circuit construction.
    pub fn new(
        of: &StepProblem<'a>,
        stop: &'a AtomicBool,
        allowance: Budget,
        is_over: &'a dyn Fn() -> bool,
    ) -> Self {
        let StepProblem { module, instance, typing, next, is_exhaustive, max_gates } = *of;
        let literals = literals_among(module, typing.iter().chain([next]).cloned().collect());
        let highest = *instance.integers.end();
        let size = InstanceSize {
            elements: 0,
            other_elements: 0,
            highest,
            slots: if is_exhaustive { FEW_SLOTS } else { SLOTS },
            inner_slots: if is_exhaustive { INNER_SLOTS } else { SLOTS },
        };
        let mut builder = Builder::new(module, size, &literals, is_over);
        builder.is_state = true;
        builder.max_gates = max_gates;
        builder.fix_instance(instance);
        builder.is_exhaustive = is_exhaustive;
        let mut typed = vec![builder.make_variables(typing)];
        typed.extend(typing.iter().map(|formula| builder.formula(formula, Polarity::YES).yes));
        let typed = builder.circuit.and(typed);
        let is_step = builder.step(next);
        let mut settled = IdVec::new();
        for value in &builder.next.clone() {
            settled.push(value.map(|value| builder.compact(value)));
        }
        builder.set_next(settled);
        let watch = StopCondition::new(stop, allowance);
        let (sat, n_gates_of_states) = (Sat::new(watch.clone()), builder.circuit.len());
        Self {
            builder,
            sat,
            watch,
            typed,
            step: is_step,
            n_gates_of_states,
            activation_literals: IndexMap::new(),
        }
    }

    /// The size of the circuit.
    pub fn n_gates(&self) -> usize {
        self.builder.circuit.len()
    }

    /// Whether construction hit the time or size limit. If so, query results are meaningless.
    pub fn is_incomplete(&self) -> bool {
        self.builder.has_stopped
    }

    /// Encodes a formula about the pre-state or the step.
    pub fn before(&mut self, formula: &Expr) -> Gate {
        self.builder.keep_alive.push(formula.clone());
        Gate(self.builder.formula(formula, Polarity::BOTH))
    }

    /// Encodes a formula about the post-state.
    pub fn after(&mut self, formula: &Expr) -> Gate {
        self.builder.keep_alive.push(formula.clone());
        Gate(self.builder.primed(|builder| builder.formula(formula, Polarity::BOTH)))
    }

    /// The gate stating that the next-state relation holds between the two states.
    pub fn is_taken(&self) -> Gate {
        Gate(Truth::total(self.step))
    }

    /// The conjunction of the gates.
    pub fn all(&mut self, items: &[Gate]) -> Gate {
        let items: Vec<Truth> = items.iter().map(|item| item.0).collect();
        Gate(self.builder.circuit.all(&items))
    }

    /// Resets the SAT solver, because clauses from earlier queries slow down unrelated ones.
    pub fn reset_solver(&mut self) {
        self.sat = Sat::new(self.watch.clone());
        self.activation_literals.clear();
    }

    /// Whether the assumed gates are jointly satisfiable. Returns `None` if that is not decided within
    /// `conflicts` conflicts.
    pub fn is_satisfiable(&mut self, assumed: &[Gate], conflicts: u64) -> Option<bool> {
        // Converting an oversized circuit to clauses would take longer than building it did.
        if self.is_incomplete() {
            return None;
        }
        let switches = self.activation_literals(assumed);
        match self.sat.solve(&self.builder.circuit, &switches, conflicts) {
            SatResult::Satisfiable => Some(true),
            SatResult::Unsatisfiable => Some(false),
            SatResult::Unknown => None,
        }
    }

    fn activation_literals(&mut self, assumed: &[Gate]) -> Vec<Lit> {
        let Self { builder: Builder { circuit, .. }, sat, activation_literals: switches, typed, .. } = self;
        let switch = |lit: Lit| {
            *switches.entry(lit).or_insert_with(|| {
                let switch = circuit.input();
                sat.require_unless(circuit, &mut vec![!switch], lit);
                switch
            })
        };
        [*typed].into_iter().chain(assumed.iter().map(|item| item.0.yes)).map(switch).collect()
    }

    /// Whether an assumed gate is in the unsat core of the last query.
    pub fn is_in_core(&mut self, item: Gate) -> bool {
        let Some(switch) = self.activation_literals.get(&item.0.yes) else { return false };
        let lit = self.sat.literal(&self.builder.circuit, *switch);
        self.sat.core_contains(lit)
    }

    /// The pre-state and post-state in the model of the last query.
    pub fn states(&mut self) -> Option<(State, State)> {
        self.decoded(&self.model())
    }

    /// Returns a model of the last query, `assumed`, with sets and sequences minimized. `reasons` are the
    /// gates that make the model interesting; the variants in [`StepExample::variations`] keep them true.
    pub fn minimal_example(&mut self, assumed: &[Gate], reasons: &[Gate]) -> Option<StepExample> {
        let small = self.small_model(assumed);
        let (before, after) = self.decoded(&small)?;
        let Builder { circuit, presence, now, .. } = &self.builder;
        let reasons: Vec<Lit> = reasons.iter().map(|gate| gate.0.yes).collect();
        let n_gates = reasons.iter().map(|lit| lit.gate() + 1).fold(self.n_gates_of_states, usize::max);
        let model = Model::of(circuit, n_gates, |input| small.values.get(input) == Some(&true));
        let (others, now) =
            (vary_model(circuit, &model, &reasons, presence, self.n_gates_of_states), now.clone());
        let other_states = others.iter().filter_map(|other| self.builder.decode_state(other, &now)).collect();
        Some(StepExample { before, after, variations: other_states })
    }

    fn small_model(&mut self, assumed: &[Gate]) -> Model {
        let mut model = self.model();
        let mut fixed = self.activation_literals(assumed);
        let mut present = self.builder.presence.clone();
        // The number of elements to drop at once, by making their presence literals false. Usually almost all
        // can be dropped.
        let mut n_tried = present.len();
        loop {
            fixed.extend(present.extract_if(.., |guard| !model.holds(*guard)).map(|guard| !guard));
            if present.is_empty() {
                return model;
            }
            n_tried = n_tried.min(present.len() / 4).max(1);
            let without = present.iter().rev().take(n_tried).map(|guard| !*guard);
            let without: Vec<Lit> = fixed.iter().copied().chain(without).collect();
            if self.sat.solve(&self.builder.circuit, &without, MINIMIZE_CONFLICTS) == SatResult::Satisfiable {
                model = self.model();
                fixed = without;
                present.truncate(present.len() - n_tried);
                n_tried *= 2;
            } else if n_tried == 1 {
                present.pop();
            } else {
                n_tried /= 2;
            }
        }
    }

    fn model(&self) -> Model {
        self.sat.model_of_first(&self.builder.circuit, self.n_gates_of_states)
    }

    fn decoded(&mut self, model: &Model) -> Option<(State, State)> {
        let (now, next) = (self.builder.now.clone(), self.builder.next.clone());
        Some((self.builder.decode_state(model, &now)?, self.builder.decode_state(model, &next)?))
    }
}
