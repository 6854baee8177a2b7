//! Decides `ENABLED A`: whether some next state satisfies an action.
//!
//! Soundness: the answer is true only if the evaluator, in the same mode, confirms the original action for a
//! concrete next state. It is false only if every path through the action's execution plan (`plan.rs`) ends
//! at a required conjunct that is false. A plan is equivalent to its action, and assigns a variable only
//! where the action determines its value, so the action is then false for every next state, with values of
//! any sort.
//!
//! A path is inconclusive if a subexpression is stuck (cannot be evaluated), a bound variable has untried
//! values, or a variable is read but never assigned. The result is then stuck, unless another path yields a
//! next state. Variables that the action does not read in the next state are irrelevant.
//!
//! A use of `b'` as a formula, as in `b' <=> e`, does not determine its value.

use std::ops::ControlFlow;
use std::sync::Arc;

use lang::ids::{Id, IdVec};
use lang::sort::Sort;
use lang::typed::reads::Reads;
use lang::typed::{Expr, Module, Time, VariableId};

use super::plan::{Plan, Planner};
use super::walk::{Walk, WalkContext, Walker};
use crate::env::Env;
use crate::evaluate::{Evaluator, Moment, Stuck, StuckReason};
use crate::value::{State, Value};

/// The maximum number of next states tried for unassigned variables.
const MAX_TRIED: usize = 256;

/// An action prepared for `ENABLED` queries.
#[derive(Debug)]
pub(crate) struct EnabledQuery {
    action: Expr,
    plan: Plan,
    /// The variables that it reads in the next state.
    primed_variables: Vec<VariableId>,
}

impl EnabledQuery {
    /// Builds the plan of an action.
    pub(crate) fn new(module: &Module, reads: &Reads, action: &Expr) -> Self {
        let plan = Planner::new(module, reads, Time::Next, "", action.span).plan_strictly(action);
        let next = reads.of(action, Time::Next).into_iter().collect();
        Self { action: action.clone(), plan, primed_variables: next }
    }

    /// Decides whether the action is enabled in a state, with the given bound variables.
    pub(crate) fn is_enabled(
        &self,
        evaluator: &Evaluator<'_>,
        names: &Env,
        now: Option<&State>,
    ) -> Result<bool, Stuck> {
        let mut open = None;
        let mut ending = |end: Result<Walk<'_>, Stuck>| {
            let answer = match end {
                Ok(walk) => self.complete_state(evaluator, names, now, &walk.values),
                Err(stuck) => Err(stuck),
            };
            match answer {
                Ok(()) => return ControlFlow::Break(true),
                Err(stuck) => open.get_or_insert(stuck),
            };
            if evaluator.is_exhausted() { ControlFlow::Break(false) } else { ControlFlow::Continue(()) }
        };
        let mut context =
            WalkContext { target: Time::Next, span: self.action.span, now, on_end: &mut ending };
        let walker = Walker { evaluator, is_counted: true, cancellation: None, dice: None };
        let end = walker.walk(walker.start(&self.plan, names.clone()), &mut context);
        if end == ControlFlow::Break(true) { Ok(true) } else { open.map_or(Ok(false), Err) }
    }

    /// Tries to complete a partial next state to one that satisfies the action.
    fn complete_state(
        &self,
        evaluator: &Evaluator<'_>,
        names: &Env,
        now: Option<&State>,
        values: &[Option<Value>],
    ) -> Result<(), Stuck> {
        let missing: Vec<VariableId> = self
            .primed_variables
            .iter()
            .copied()
            .filter(|variable| values[variable.index()].is_none())
            .collect();
        let options: Vec<Vec<Value>> =
            missing.iter().map(|variable| candidates(evaluator, now, *variable)).collect();
        let names = names.visible_bindings();
        // If no attempt succeeds, an untried value still might.
        let mut open = Stuck { reason: StuckReason::Infinite, span: self.action.span };
        let n_combinations = options
            .iter()
            .fold(1, |n_completions: usize, options| n_completions.saturating_mul(options.len()));
        for position in 0..n_combinations.min(MAX_TRIED) {
            let mut rest = position;
            let mut taken: Vec<Option<Value>> = values.to_vec();
            for (variable, options) in missing.iter().zip(&options) {
                taken[variable.index()] = options.get(rest % options.len()).cloned();
                rest /= options.len();
            }
            let mut state = IdVec::new();
            for value in taken {
                // The action does not read the unassigned variables, so a placeholder is enough.
                state.push(value.unwrap_or(Value::Bool(false)));
            }
            let next = Arc::new(state);
            let moment = Moment { now, next: Some(&next) };
            match evaluator.formula_with(&self.action, &names, moment) {
                Ok(true) => return Ok(()),
                Err(stuck) if missing.is_empty() => open = stuck,
                Ok(false) | Err(_) => {}
            }
        }
        Err(open)
    }
}

/// The next values to try for an unassigned variable: its current value, and a few others of its sort.
fn candidates(evaluator: &Evaluator<'_>, now: Option<&State>, variable: VariableId) -> Vec<Value> {
    let sort = &evaluator.module().variables[variable].sort;
    let instance = evaluator.instance();
    // In a partial state, a Boolean may be the placeholder for an unassigned variable.
    let has_sort = |value: &Value| !matches!(value, Value::Bool(_)) || *sort == Sort::Bool;
    let current = now.map(|state| state[variable].clone()).filter(has_sort);
    let others: Vec<Value> = match sort {
        Sort::Bool => vec![Value::Bool(false), Value::Bool(true)],
        Sort::Int => {
            let near = match current {
                Some(Value::Int(number)) => [number.checked_add(1), number.checked_sub(1)],
                _ => [None, None],
            };
            let some = instance.integers.clone().take(8);
            near.into_iter().flatten().chain(some).map(Value::Int).collect()
        }
        Sort::Uninterpreted(id) => {
            (0..instance.sizes[*id].min(8)).map(|element| Value::Element(*id, element)).collect()
        }
        Sort::Set(_) => vec![Value::set([])],
        Sort::Function(..) => vec![Value::function([])],
        Sort::Str | Sort::Tuple(_) | Sort::Record(_) => Vec::new(),
    };
    let mut all: Vec<Value> = current.into_iter().collect();
    for value in others {
        if !all.contains(&value) {
            all.push(value);
        }
    }
    all
}
