//! Proves the well-definedness conditions of step formulas once for all reachable states, instead of twice for
//! each branch (disjunct) of the action.
//!
//! Sound: a condition is implied by the same condition with fewer premises. If that one reads only the state
//! before the step, or only the state after it, it follows from holding in all reachable states. A condition
//! that repeats an earlier one is dropped, so the caller must require the obligations of all its formulas.

use indexmap::IndexSet;
use lang::typed::Expr;

use super::open_conditions::OpenConditions;
use super::prove_open;
use crate::decompose::action_lemma::unprime;
use crate::decompose::facts::{FactLibrary, is_constant};
use crate::decompose::specification::Specification;
use crate::decompose::step_context::tier;
use crate::decompose::tree_builder::TreeBuilder;
use crate::expr;
use crate::obligation::{NodeId, ObligationIdx};
use crate::program::Program;
use crate::rewrite::Known;
use crate::well_definedness::{Condition, ConditionKey, Shapes, terminations};

/// Sorts the conditions of several formulas about the steps of one specification.
pub(in crate::decompose) struct Hoisting<'a> {
    program: &'a Program,
    library: &'a FactLibrary,
    specification: &'a Specification,
    /// The index of the theorem.
    index: usize,
    shapes: Shapes,
    of_states: IndexSet<ConditionKey>,
    of_steps: IndexSet<ConditionKey>,
}

impl<'a> Hoisting<'a> {
    pub(in crate::decompose) fn new(
        program: &'a Program,
        library: &'a FactLibrary,
        specification: &'a Specification,
        index: usize,
    ) -> Self {
        let (shapes, (of_states, of_steps)) = (Shapes::of(program), Default::default());
        Self { program, library, specification, index, shapes, of_states, of_steps }
    }

    /// Adds the obligations of the conditions about one state, and leaves those that each branch must prove.
    pub(in crate::decompose) fn hoist(
        &mut self,
        out: &mut TreeBuilder,
        parent: NodeId,
        name: &str,
        conditions: &mut Vec<Condition>,
    ) -> Vec<ObligationIdx> {
        let program = self.program;
        // A condition about no variable may need any premise, and a recursion has obligations of its own.
        let may_hoist = |condition: &Condition| {
            !is_constant(program, &condition.requirement)
                && terminations(program, std::slice::from_ref(condition)).is_empty()
        };
        let mut hoisted = Vec::new();
        conditions.retain(|condition| {
            let Some(before) = self.before_step(condition).filter(|_| may_hoist(condition)) else {
                return true;
            };
            hoisted.extend(self.of_states.insert(before.key()).then_some(before));
            false
        });
        conditions.retain(|condition| {
            let after = self.after_step(condition).filter(|_| may_hoist(condition));
            !after.is_some_and(|after| self.of_states.contains(&after.key()))
                && self.of_steps.insert(condition.key())
        });
        let open = OpenConditions::new(program, &self.shapes, &Known::default(), hoisted);
        let Some(formula) = open.formula() else { return Vec::new() };
        let node = out.fresh_child(parent, name, "premise about steps", formula.span);
        let invariants = self.library.invariants_of(self.specification, tier::FACTS);
        prove_open(program, out, self.library, self.index, node, &open, &invariants)
    }

    /// The condition without its premises about the next state, if it then reads only the current one.
    fn before_step(&self, condition: &Condition) -> Option<Condition> {
        let is_current = |formula: &Expr| !expr::mentions_next(self.program, formula);
        Some(condition.filter_map(&is_current, &Expr::clone)).filter(|it| is_current(&it.formula()))
    }

    /// The condition without its premises about the current state, and then without primes, if it reads only
    /// the next state.
    fn after_step(&self, condition: &Condition) -> Option<Condition> {
        let unprimed = |formula: &Expr| unprime(self.program, formula);
        let after = condition.filter_map(&|premise| unprimed(premise).is_some(), &Expr::clone);
        unprimed(&after.formula())?;
        Some(after.filter_map(&|_| true, &|formula| unprimed(formula).unwrap_or_else(|| formula.clone())))
    }
}
