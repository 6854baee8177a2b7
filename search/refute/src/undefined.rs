//! Steps that assign the value of an undefined term.
//!
//! The circuit leaves such a value unknown, so the guards hold and the goal fails whatever it is. To be replayed, the
//! counterexample still needs a value, which the evaluator computes with arbitrary values for undefined terms.

use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::instance::{Arbitrary, Instance};
use eval::value::{State, Value};
use lang::typed::{Expr, LocalId, VariableId};

use crate::builder::Builder;
use crate::sat::Model;
use crate::value::V;

/// A conjunct `x' = e` of an action, with the values of the bound variables in `e`.
#[derive(Clone, Debug)]
pub(crate) struct Assignment {
    pub(crate) variable: VariableId,
    pub(crate) value: Expr,
    pub(crate) locals: Vec<(LocalId, V)>,
}

impl Builder<'_> {
    /// Decodes the state after the step. If that needs values for undefined terms, the instance gets them.
    pub(crate) fn decode_next(
        &mut self,
        model: &Model,
        instance: &mut Instance,
        before: Option<&State>,
    ) -> Option<State> {
        let (mut after, mut undefined) = (before?.clone(), Vec::new());
        for variable in self.module.variables.ids() {
            match self.decode(model, self.next[variable]?) {
                Some(value) => State::make_mut(&mut after)[variable] = value,
                None => undefined.push(variable),
            }
        }
        if undefined.is_empty() {
            return Some(after);
        }

        let (_, mut assignments) =
            self.assignments.iter().find(|(is_taken, _)| model.holds(*is_taken))?.clone();
        assignments.retain(|it| undefined.contains(&it.variable));
        if assignments.len() < undefined.len() {
            return None;
        }

        instance.choices.undefined = Some(Arbitrary::First);
        let evaluator = Evaluator::new(self.module, instance, Bounds::Strict).until(self.is_over);
        for Assignment { variable, value, locals } in assignments {
            let locals = locals.into_iter().map(|(local, value)| Some((local, self.decode(model, value)?)));
            let locals: Vec<(LocalId, Value)> = locals.collect::<Option<_>>()?;

            let value =
                evaluator.value_with(&value, &locals, Moment { now: before, next: Some(&after) }).ok()?;
            State::make_mut(&mut after)[variable] = value;
        }
        Some(after)
    }
}
