//! Single steps of a model, for callers that run a search of their own.

use std::sync::Arc;

use lang::source::Span;

use crate::heap::{Heap, Id, OrbitHash, Symmetry};
use crate::machine::{Budget, Eval, Machine, Sampling};
use crate::memo::Memo;
use crate::model::{Model, Named};
use crate::reference::{Culprit, confirm_from};
use crate::report::{Violation, ViolationKind};
use crate::stack::with_large_stack;
use crate::trace::{Label, Start, Step, Trace};
use crate::value::Value;

/// The budget of one call. It is short, because a call cannot be interrupted.
const STEPS: u64 = 2_000_000;
const BYTES: usize = 64 << 20;

/// Computes successors, invariants and fingerprints of states. Each method returns `None` if an expression
/// has no finite value, or is too costly. Constraints and views do not apply.
pub struct Stepper {
    model: Arc<Model>,
    symmetry: Option<Symmetry>,
    /// The parts of the machine that last from call to call; absent during one.
    parked: Option<(Heap, Vec<Memo>, Vec<Id>)>,
}

/// A value in a [`Stepper`] or an [`crate::Evaluator`]. Equal values have equal handles.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Handle(pub(crate) Id);

/// A state that an action has produced.
#[derive(Clone, Debug)]
pub struct Successor {
    /// The values of the variables.
    pub state: Vec<Handle>,
    /// The position of the action in [`Stepper::actions`].
    pub action: usize,
}

/// Which successors are wanted.
#[derive(Clone, Copy, Debug)]
pub enum Order {
    /// All, in TLC's order.
    All,
    /// The first few in a random order of the disjuncts and of the values of bound variables, without
    /// stuttering steps. Of a large set of functions, records or subsets, only some members are tried.
    Random {
        /// Determines the order.
        seed: u64,
        /// The number of successors; at least 1.
        limit: usize,
    },
    /// One random step of an action.
    OfAction {
        /// Determines the step.
        seed: u64,
        /// A position in [`Stepper::actions`].
        action: usize,
    },
}

impl Stepper {
    /// A stepper for a model. If its symmetry cannot be evaluated, none is used.
    pub fn new(model: Arc<Model>) -> Self {
        let Machine { heap, memos, registers, .. } = model.machine(budget(0));
        let mut stepper = Self { model, symmetry: None, parked: Some((heap, memos, registers)) };
        stepper.symmetry = stepper.run(&[], |m, model| model.symmetry(m, OrbitHash::Extremes)).flatten();
        stepper
    }

    /// The model.
    pub fn model(&self) -> &Arc<Model> {
        &self.model
    }

    /// The names and locations of the actions.
    pub fn actions(&self) -> impl Iterator<Item = &(String, Span)> {
        self.model.actions.keys()
    }

    /// The memory of its values. There is no garbage collection: the caller replaces a stepper that is too
    /// large.
    pub fn n_bytes(&self) -> usize {
        self.heap().n_bytes()
    }

    /// Interns a value.
    pub fn import(&mut self, value: &Value) -> Handle {
        Handle(self.parked.as_mut().expect("no call is under way").0.import(value))
    }

    /// The value of a handle.
    pub fn export(&self, handle: Handle) -> Value {
        self.heap().export(handle.0)
    }

    /// The successors of a state, or the initial states. A state may occur several times.
    pub fn successors(&mut self, from: Option<&[Handle]>, order: Order) -> Option<Vec<Successor>> {
        let n = self.model.module.variables.len();
        let produced = self.run(from.unwrap_or_default(), |m, model| {
            m.sampling = match order {
                Order::All => None,
                Order::Random { seed, limit } => {
                    Some(Sampling { random: seed, n_wanted: limit, action: None })
                }
                Order::OfAction { seed, action } => {
                    Some(Sampling { random: seed, n_wanted: 1, action: Some(action as u32) })
                }
            };
            if let Some(generators) = &model.generators {
                generators[usize::from(from.is_some())](m)?;
            }
            Ok(std::mem::take(&mut m.produced))
        })?;
        let successor = |row: &[Id]| {
            let state = row[..n].iter().copied().map(Handle).collect();
            (!row[..n].contains(&Id::UNSET)).then_some(Successor { state, action: row[n].0 as usize })
        };
        produced.chunks_exact(n + 1).map(successor).collect()
    }

    /// The truth value of the invariant at this position of the task.
    pub fn holds(&mut self, invariant: usize, state: &[Handle]) -> Option<bool> {
        self.run(state, |m, model| model.code.invariants[invariant].test(m))
    }

    /// The truth value, in a step, of the action property at this position of the task.
    pub fn allows(&mut self, property: usize, before: &[Handle], after: &[Handle]) -> Option<bool> {
        self.run(&[before, after].concat(), |m, model| model.code.action_properties[property].test(m))
    }

    /// The violation of the invariant or action property at a position of the task, at the end of these states.
    /// There is none if they are no behavior, or if the reference interpreter denies it.
    pub fn violation(
        &mut self,
        start: Start,
        states: &[Vec<Handle>],
        kind: ViolationKind,
        position: usize,
    ) -> Option<Violation> {
        let mut trace = Trace::default();
        for (number, state) in states.iter().enumerate() {
            let label = match number.checked_sub(1) {
                Some(before) => self.label(&states[before], state)?,
                None => Label { action: "Init".to_owned(), ..Label::default() },
            };
            let state = state.iter().map(|value| self.export(*value)).collect();
            trace.steps.push(Step { label, state, alias: None });
        }

        let task = self.model.task();
        let formulas =
            if kind == ViolationKind::ActionProperty { &task.action_properties } else { &task.invariants };
        let Named { name, formula } = &formulas[position];
        let (confirmation, culprit) =
            with_large_stack(|| confirm_from(&self.model, start, &trace, Some((formula, kind))));
        let Culprit { span, bindings } = culprit?;
        Some(Violation {
            position,
            confirmation,
            bindings,
            ..Violation::new(kind, name.clone(), span, trace)
        })
    }

    /// The action of the step between two states.
    fn label(&mut self, before: &[Handle], after: &[Handle]) -> Option<Label> {
        self.run(before, |m, model| {
            m.witnesses = Some(Default::default());
            // A failure after the wanted successor does not matter.
            if let Some(Err(_)) = model.generators.as_ref().map(|generators| generators[1](m)) {
                m.recover();
            }
            let (_, witnesses) = m.witnesses.take().unwrap_or_default();
            let mut steps = m.produced.chunks_exact(after.len() + 1).zip(&witnesses);
            let step = steps.find(|(row, _)| after.iter().zip(*row).all(|(wanted, id)| wanted.0 == *id));
            Ok(step.map(|(row, witnesses)| Label::of_step(model, &m.heap, row[after.len()].0, witnesses)))
        })?
    }

    /// A 64-bit hash of a state. With `is_orbit`, the states that the model's symmetry identifies have the
    /// same.
    pub fn fingerprint(&mut self, state: &[Handle], is_orbit: bool) -> u64 {
        let state: Vec<Id> = state.iter().map(|handle| handle.0).collect();
        let heap = &mut self.parked.as_mut().expect("no call is under way").0;
        match self.symmetry.as_ref().filter(|_| is_orbit) {
            Some(symmetry) => heap.orbit_fingerprint(&state, symmetry, &mut Vec::new()),
            None => heap.state_fingerprint(&state),
        }
    }

    fn heap(&self) -> &Heap {
        &self.parked.as_ref().expect("no call is under way").0
    }

    /// Runs compiled code in a state.
    fn run<T>(
        &mut self,
        state: &[Handle],
        code: impl FnOnce(&mut Machine<'_>, &Model) -> Eval<T>,
    ) -> Option<T> {
        let (heap, memos, registers) = self.parked.take().expect("no call is under way");
        let (n, budget) = (self.model.module.variables.len(), budget(heap.n_bytes()));
        let mut m = Machine::new(heap, n, &self.model.routines, budget);
        (m.memos, m.registers) = (memos, registers);
        m.registers[..2 * n].fill(Id::UNSET);
        m.registers.iter_mut().zip(state).for_each(|(register, handle)| *register = handle.0);
        let result = with_large_stack(|| code(&mut m, &self.model)).map_err(|_| m.recover()).ok();
        budget::Work::CompiledCall.charge(1);
        budget::Work::CompiledStep.charge(m.n_recent_steps());
        self.parked = Some((m.heap, m.memos, m.registers));
        result
    }
}

impl std::fmt::Debug for Stepper {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "Stepper({:?})", self.model)
    }
}

/// The budget of a call on a heap of this size. [`Machine::reserve`] counts each byte twice.
fn budget(n_bytes: usize) -> Budget<'static> {
    Budget { steps: STEPS, bytes: 2 * n_bytes + BYTES, stop: &|| None }
}
