//! One step of one instance, of which much is asked: the circuit is made once, and formulas about the state before the
//! step and after it are gates of it, to be assumed or denied in any combination.
//!
//! Invariant: nothing here is trusted. An answer guides a search; what comes of it has to be proved elsewhere.

use std::sync::atomic::AtomicBool;
use std::time::Instant;

use eval::instance::Instance;
use eval::value::State;
use indexmap::IndexMap;
use lang::ids::IdVec;
use lang::typed::{Expr, Module};

use crate::builder::{Builder, Size};
use crate::circuit::{Lit, Truth};
use crate::express::Want;
use crate::sat::{Answer, Model, Sat, Watch};
use crate::search::literals_among;
use crate::vary::varied;

/// How many elements sets have that are not listed one by one.
const SLOTS: usize = 16;
/// The same where all cases are to be excluded, and for sets inside of other values.
const FEW_SLOTS: usize = 6;
const INNER_SLOTS: usize = 3;
/// Conflicts for each attempt to do without a part of a state.
const WITHOUT: u64 = 100;

/// Which step is asked about.
#[derive(Clone, Debug)]
pub struct StepOf<'m> {
    /// Operators, names, constants, variables.
    pub module: &'m Module,
    /// What constants are, how many elements there are, and which integers.
    pub instance: &'m Instance,
    /// Where each variable lies before the step.
    pub typing: &'m [Expr],
    /// True of each step.
    pub next: &'m Expr,
    /// Whether most questions are expected to be impossible, rather than possible; that takes another circuit.
    pub is_exhaustive: bool,
}

/// The truth of a formula in any state, or after any step. There is no telling which until a question is answered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Gate(Truth);

impl std::ops::Not for Gate {
    type Output = Self;
    fn not(self) -> Self {
        Self(!self.0)
    }
}

/// A step that shows a question to be possible.
#[derive(Clone, Debug)]
pub struct Case {
    /// The state before it.
    pub before: State,
    /// The state after it.
    pub after: State,
    /// States that differ from the one before it in what the step does not depend on.
    pub alike: Vec<State>,
}

/// The circuit of a step, with the solver that answers.
pub struct OneStep<'a> {
    builder: Builder<'a>,
    sat: Sat<'a>,
    watch: Watch<'a>,
    /// What must hold of the state before the step, and of the step.
    typed: Lit,
    step: Lit,
    /// How many gates make up the two states.
    n_gates_of_states: usize,
    /// For all that the solver was asked to assume, the input that requires it.
    switches: IndexMap<Lit, Lit>,
}

impl std::fmt::Debug for OneStep<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("OneStep").field("n_gates", &self.builder.circuit.len()).finish_non_exhaustive()
    }
}

impl<'a> OneStep<'a> {
    /// Makes the circuit. From `deadline` on, or once `stop` is set, no question has an answer; `is_over` tells the same
    /// while gates are made.
    pub fn new(
        of: &StepOf<'a>,
        (stop, deadline): (&'a AtomicBool, Instant),
        is_over: &'a dyn Fn() -> bool,
    ) -> Self {
        let StepOf { module, instance, typing, next, is_exhaustive } = *of;
        let literals = literals_among(module, typing.iter().chain([next]).cloned().collect());
        let highest = *instance.integers.end();
        let size = Size {
            elements: 0,
            few: 0,
            highest,
            slots: if is_exhaustive { FEW_SLOTS } else { SLOTS },
            inner_slots: if is_exhaustive { INNER_SLOTS } else { SLOTS },
        };
        let mut builder = Builder::new(module, size, &literals, is_over);
        builder.is_state = true;
        builder.fix(instance);
        builder.is_exhaustive = is_exhaustive;
        let mut typed = vec![builder.make_variables(typing)];
        typed.extend(typing.iter().map(|formula| builder.formula(formula, Want::YES).yes));
        let typed = builder.circuit.and(typed);
        let is_step = builder.step(next);
        let mut settled = IdVec::new();
        for value in &builder.next.clone() {
            settled.push(value.map(|value| builder.settled(value)));
        }
        builder.set_next(settled);
        let watch = Watch::new(stop, deadline);
        let (sat, n_gates_of_states) = (Sat::new(watch.clone()), builder.circuit.len());
        Self { builder, sat, watch, typed, step: is_step, n_gates_of_states, switches: IndexMap::new() }
    }

    /// Whether there was no time, or no room, for the whole circuit: then answers mean nothing.
    pub fn is_incomplete(&self) -> bool {
        self.builder.has_stopped
    }

    /// A formula about the state before the step, or about the step.
    pub fn before(&mut self, formula: &Expr) -> Gate {
        self.builder.keep_alive.push(formula.clone());
        Gate(self.builder.formula(formula, Want::BOTH))
    }

    /// A formula about the state after the step.
    pub fn after(&mut self, formula: &Expr) -> Gate {
        self.builder.keep_alive.push(formula.clone());
        Gate(self.builder.primed(|builder| builder.formula(formula, Want::BOTH)))
    }

    /// That a step of the module leads from the state before to the state after.
    pub fn is_taken(&self) -> Gate {
        Gate(Truth::total(self.step))
    }

    /// That all of these are true.
    pub fn all(&mut self, items: &[Gate]) -> Gate {
        let items: Vec<Truth> = items.iter().map(|item| item.0).collect();
        Gate(self.builder.circuit.all(&items))
    }

    /// Begins with a new solver: what earlier questions were about slows down those about something else.
    pub fn forget(&mut self) {
        self.sat = Sat::new(self.watch.clone());
        self.switches.clear();
    }

    /// Whether all of these can be true at once; nothing if that is not found out within so many conflicts.
    pub fn is_possible(&mut self, assumed: &[Gate], conflicts: u64) -> Option<bool> {
        // Making clauses of a circuit that was too large to finish would take longer than making it did.
        if self.is_incomplete() {
            return None;
        }
        let switches = self.switches(assumed);
        match self.sat.solve(&self.builder.circuit, &switches, conflicts) {
            Answer::Satisfiable => Some(true),
            Answer::Unsatisfiable => Some(false),
            Answer::Unknown => None,
        }
    }

    fn switches(&mut self, assumed: &[Gate]) -> Vec<Lit> {
        let Self { builder: Builder { circuit, .. }, sat, switches, typed, .. } = self;
        let switch = |lit: Lit| {
            *switches.entry(lit).or_insert_with(|| {
                let switch = circuit.input();
                sat.require_unless(circuit, &mut vec![!switch], lit);
                switch
            })
        };
        [*typed].into_iter().chain(assumed.iter().map(|item| item.0.yes)).map(switch).collect()
    }

    /// Whether something that was assumed is a reason why the last question was not possible.
    pub fn is_reason(&mut self, item: Gate) -> bool {
        let Some(switch) = self.switches.get(&item.0.yes) else { return false };
        let lit = self.sat.literal(&self.builder.circuit, *switch);
        self.sat.core_contains(lit)
    }

    /// The states before and after the step in the case that showed the last question to be possible.
    pub fn states(&mut self) -> Option<(State, State)> {
        self.decoded(&self.model())
    }

    /// A case of the last question, `assumed`, with as few elements in sets and sequences as can be. `reasons` are those of
    /// its gates that make it a case of interest.
    pub fn small_case(&mut self, assumed: &[Gate], reasons: &[Gate]) -> Option<Case> {
        let small = self.small_model(assumed);
        let (before, after) = self.decoded(&small)?;
        let Builder { circuit, presence, now, .. } = &self.builder;
        let reasons: Vec<Lit> = reasons.iter().map(|gate| gate.0.yes).collect();
        let n_gates = reasons.iter().map(|lit| lit.gate() + 1).fold(self.n_gates_of_states, usize::max);
        let model = Model::of(circuit, n_gates, |input| small.values.get(input) == Some(&true));
        let (others, now) =
            (varied(circuit, &model, &reasons, presence, self.n_gates_of_states), now.clone());
        let alike = others.iter().filter_map(|other| self.builder.decode_state(other, &now)).collect();
        Some(Case { before, after, alike })
    }

    fn small_model(&mut self, assumed: &[Gate]) -> Model {
        let mut model = self.model();
        let mut fixed = self.switches(assumed);
        let mut present = self.builder.presence.clone();
        // How many are left out at once: mostly nearly all can be.
        let mut n_tried = present.len();
        loop {
            fixed.extend(present.extract_if(.., |guard| !model.holds(*guard)).map(|guard| !guard));
            if present.is_empty() {
                return model;
            }
            n_tried = n_tried.min(present.len() / 4).max(1);
            let without = present.iter().rev().take(n_tried).map(|guard| !*guard);
            let without: Vec<Lit> = fixed.iter().copied().chain(without).collect();
            if self.sat.solve(&self.builder.circuit, &without, WITHOUT) == Answer::Satisfiable {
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
