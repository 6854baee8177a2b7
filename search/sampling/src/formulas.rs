//! Evaluates the invariants and action properties of a model, once for each value of the variables that they read.

use std::collections::BTreeSet;

use budget::Work;
use checker::{Handle, Start, Stepper, Violation, ViolationKind};
use indexmap::IndexMap;
use lang::ids::Id;
use lang::resolved::ExprKind;
use rustc_hash::FxBuildHasher;

use crate::State;

/// A formula of the task of a model, by its position.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Formula {
    /// An invariant.
    Invariant(usize),
    /// An action property.
    Step(usize),
}

/// A stepper that remembers the truth values of its invariants.
#[derive(Debug)]
pub struct Formulas {
    /// The stepper.
    pub stepper: Stepper,
    invariants: Vec<Invariant>,
    /// Saves an allocation for each lookup.
    key: Vec<Handle>,
}

#[derive(Debug)]
struct Invariant {
    /// The positions of the variables that it reads.
    variables: Vec<usize>,
    /// Its truth value for each of their values so far.
    truths: IndexMap<Vec<Handle>, Option<bool>, FxBuildHasher>,
}

impl Formulas {
    /// The formulas of a stepper's model.
    pub fn new(stepper: Stepper) -> Self {
        let model = stepper.model();
        let mut invariants = Vec::new();
        for invariant in &model.task().invariants {
            let mut variables = BTreeSet::new();
            for part in model.module().reachable([&invariant.formula]) {
                if let ExprKind::Variable(id, _) = part.kind {
                    variables.insert(id.index());
                }
            }
            invariants.push(Invariant { variables: Vec::from_iter(variables), truths: IndexMap::default() });
        }
        Self { stepper, invariants, key: Vec::new() }
    }

    /// The truth value of an invariant, if it has one.
    pub fn holds(&mut self, invariant: usize, state: &[Handle]) -> Option<bool> {
        let Invariant { variables, truths } = &mut self.invariants[invariant];
        Work::Conversion.charge(1);
        self.key.clear();
        self.key.extend(variables.iter().map(|variable| state[*variable]));
        if let Some(known) = truths.get(&self.key) {
            return *known;
        }
        let truth = self.stepper.holds(invariant, state);
        truths.insert(self.key.clone(), truth);
        truth
    }

    /// The positions of the variables that an invariant reads.
    pub(crate) fn variables(&self, invariant: usize) -> &[usize] {
        &self.invariants[invariant].variables
    }

    /// Whether an invariant reads a variable in which two states differ.
    pub(crate) fn is_affected(&self, invariant: usize, first: &[Handle], second: &[Handle]) -> bool {
        self.variables(invariant).iter().any(|variable| first[*variable] != second[*variable])
    }

    /// Whether a step violates a formula that the state before it does not.
    pub(crate) fn is_broken(&mut self, formula: Formula, before: &[Handle], after: &[Handle]) -> bool {
        let is_kept = matches!(formula, Formula::Invariant(at) if !self.is_affected(at, before, after));
        !is_kept && self.is_violated(formula, before, after)
    }

    /// Whether a formula is false of a step, or after it.
    pub fn is_violated(&mut self, formula: Formula, before: &[Handle], after: &[Handle]) -> bool {
        let truth = match formula {
            Formula::Invariant(position) => self.holds(position, after),
            Formula::Step(position) => self.stepper.allows(position, before, after),
        };
        truth == Some(false)
    }

    /// The violation of a formula at the end of some states, unless the reference interpreter denies it.
    pub(crate) fn violation(
        &mut self,
        formula: Formula,
        start: Start,
        states: &[State],
    ) -> Option<Violation> {
        match formula {
            Formula::Invariant(at) => self.stepper.violation(start, states, ViolationKind::Invariant, at),
            Formula::Step(at) => self.stepper.violation(start, states, ViolationKind::ActionProperty, at),
        }
    }
}
