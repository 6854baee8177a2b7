//! Computes successor states of a typed module with the model checker's compiled code, and falls back to the
//! interpreter where that fails.

use std::collections::BTreeSet;
use std::sync::Arc;

use checker::{Handle, Model, Order, Successor};
use indexmap::{IndexMap, IndexSet};
use lang::ids::{Id, IdVec};
use lang::typed::{Expr, VariableId};

use super::{Converter, Extras, compile};
use crate::evaluate::{Bounds, Evaluator, Moment};
use crate::hash::FastHash;
use crate::search::symmetry::Symmetry;
use crate::search::{SearchTask, Trace};
use crate::show::Names;
use crate::successors::{ActionId, Stepper, SuccessorError};
use crate::value::{State, Value};
use sampling::Dice;

/// The values of compiled code are discarded when they take this much memory. Their conversions take several
/// times as much, and inference has a generator for each instance.
const MAX_BYTES: usize = 4 << 20;
/// The number of successors that compiled code computes for each that [`Generator::random_steps`] returns.
const OFFERS_PER_STEP: usize = 6;

/// Generates the states of a task's specification on its instance. Bound variables that range over `Nat` or
/// `Int` take the instance's integers.
pub struct Generator<'m> {
    task: SearchTask<'m>,
    converter: Converter<'m>,
    compiled: checker::Stepper,
    /// The interpreter's id for each action of the compiled model.
    actions: Vec<ActionId>,
    /// The conversions so far, in both directions. States therefore share the values that they have in
    /// common.
    handles: IndexMap<Value, Handle, FastHash>,
    values: IndexMap<(VariableId, Handle), Value, FastHash>,
    /// The formulas on which compiled code has failed. They are interpreted from then on: a failure may be
    /// costly, and trying compiled code first would favor the random steps on which it succeeds.
    failed: BTreeSet<Formula>,
    n_interpreted: usize,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Formula {
    RandomInit,
    RandomNext,
    Predicate(usize),
}

impl<'m> Generator<'m> {
    /// Compiles a task.
    pub fn new(task: SearchTask<'m>) -> Self {
        Self::with_step_formulas(task, &[])
    }

    /// Compiles a task, with a symmetry for its fingerprints.
    pub fn with_symmetry(task: SearchTask<'m>, symmetry: &Symmetry) -> Self {
        Self::compile(task, &[], symmetry)
    }

    /// Compiles a task, and formulas for [`Self::step_truth`].
    pub fn with_step_formulas(task: SearchTask<'m>, formulas: &[Expr]) -> Self {
        Self::compile(task, formulas, &Symmetry::none())
    }

    fn compile(task: SearchTask<'m>, formulas: &[Expr], symmetry: &Symmetry) -> Self {
        let converter = Converter::new(Names::new(task.steps.module(), task.instance));
        let model =
            Arc::new(compile(task, Extras { step_formulas: formulas, cell: None }, symmetry, &converter));
        Self::with(task, converter, model)
    }

    /// Another generator with the same compiled code.
    #[must_use]
    pub fn fork(&self) -> Self {
        Self::with(
            self.task,
            Converter::new(self.converter.names().clone()),
            Arc::clone(self.compiled.model()),
        )
    }

    fn with(task: SearchTask<'m>, converter: Converter<'m>, model: Arc<Model>) -> Self {
        let compiled = checker::Stepper::new(model);
        let known = &task.steps.actions;
        let actions = compiled.actions().map(|(name, span)| {
            let same = known.ids().find(|id| known[*id].name == *name && known[*id].span == *span);
            same.unwrap_or(ActionId::from_index(0))
        });
        let (actions, (handles, values)) = (actions.collect(), Default::default());
        Self {
            task,
            converter,
            compiled,
            actions,
            handles,
            values,
            failed: BTreeSet::new(),
            n_interpreted: 0,
        }
    }

    /// The task.
    pub fn task(&self) -> SearchTask<'m> {
        self.task
    }

    /// The trace through some states, if they are a behavior.
    pub fn trace(&self, states: Vec<State>) -> Option<Trace> {
        Trace::from_states(&Stepper::new(self.task.steps, self.task.instance), states)
    }

    /// How many calls needed the interpreter.
    pub fn n_interpreted(&self) -> usize {
        self.n_interpreted
    }

    /// The distinct successors of a state, or the initial states.
    pub fn successors(
        &mut self,
        from: Option<&State>,
        is_over: &dyn Fn() -> bool,
    ) -> Result<Vec<State>, SuccessorError> {
        if let Some(states) = self.compiled_successors(from) {
            return Ok(states);
        }
        self.n_interpreted += 1;
        let stepper = Stepper::new(self.task.steps, self.task.instance).until(is_over);
        let Some(from) = from else { return stepper.initial() };
        let mut states: IndexSet<State, FastHash> = IndexSet::default();
        stepper.transitions(from, &mut |step| states.extend([step.state]))?;
        Ok(states.into_iter().collect())
    }

    fn compiled_successors(&mut self, from: Option<&State>) -> Option<Vec<State>> {
        let from = from.map(|state| self.import(state));
        let successors = self.compiled.successors(from.as_deref(), Order::All)?;
        let distinct: IndexSet<Vec<Handle>, FastHash> = successors.into_iter().map(|it| it.state).collect();
        distinct.iter().map(|state| self.export(state)).collect()
    }

    /// A step that changes the state, or an initial state: of the first `limit` in a random order, the first
    /// with the least penalty.
    pub(crate) fn random_step(
        &mut self,
        from: Option<&State>,
        dice: &Dice,
        limit: usize,
        penalty: &dyn Fn(ActionId) -> usize,
        is_over: &dyn Fn() -> bool,
    ) -> Result<Option<(ActionId, State)>, SuccessorError> {
        let formula = if from.is_some() { Formula::RandomNext } else { Formula::RandomInit };
        if !self.failed.contains(&formula) {
            let handles = from.map(|state| self.import(state));
            let order = Order::Random { seed: dice.roll(), limit };
            if let Some(offers) = self.compiled.successors(handles.as_deref(), order) {
                let Some(best) = offers.iter().min_by_key(|offer| penalty(self.actions[offer.action])) else {
                    return Ok(None);
                };
                if let Some(state) = self.export(&best.state) {
                    return Ok(Some((self.actions[best.action], state)));
                }
            }
            self.failed.insert(formula);
        }
        self.n_interpreted += 1;
        let (mut best, mut n_offers) = (None::<(usize, ActionId, State)>, 0);
        let stepper = Stepper::new(self.task.steps, self.task.instance).until(is_over);
        let ended = stepper.offer_at_random(from, dice, &mut |step| {
            if from == Some(&step.state) {
                return false;
            }
            n_offers += 1;
            let penalty = penalty(step.action);
            if best.as_ref().is_none_or(|(least, ..)| penalty < *least) {
                best = Some((penalty, step.action, step.state));
            }
            penalty == 0 || n_offers == limit
        });
        best.map_or(ended.map(|()| None), |(_, action, state)| Ok(Some((action, state))))
    }

    /// The end of a random step of an action, if compiled code finds one.
    pub(crate) fn random_step_of(&mut self, from: &State, action: ActionId, dice: &Dice) -> Option<State> {
        let compiled: Vec<usize> = (0..self.actions.len()).filter(|at| self.actions[*at] == action).collect();
        let (handles, order) =
            (self.import(from), Order::OfAction { seed: dice.roll(), action: *dice.pick(&compiled)? });

        let step = self.compiled.successors(Some(&handles), order)?.pop()?;
        self.export(&step.state)
    }

    /// Up to `limit` random steps that change the state, of as many actions as possible. The state need not be
    /// reachable, so a failure of compiled code does not count against that code.
    pub fn random_steps(
        &mut self,
        from: &State,
        dice: &Dice,
        limit: usize,
        is_over: &dyn Fn() -> bool,
    ) -> Result<Vec<(ActionId, State)>, SuccessorError> {
        let handles = self.import(from);
        let order = Order::Random { seed: dice.roll(), limit: OFFERS_PER_STEP * limit };
        let offers = self.compiled.successors(Some(&handles), order).map(|mut offers| {
            dice.shuffle(&mut offers);
            let mut n_taken = vec![0; self.actions.len()];
            let distinct: IndexMap<_, _, FastHash> =
                offers.into_iter().map(|it| (it.state, it.action)).collect();
            let mut offers: Vec<_> =
                distinct.into_iter().map(|(state, action)| Successor { state, action }).collect();
            offers.sort_by_cached_key(|offer| {
                n_taken[offer.action] += 1;
                n_taken[offer.action]
            });
            offers.truncate(limit);
            offers
        });
        let mut export = |it: Successor| Some((self.actions[it.action], self.export(&it.state)?));
        if let Some(steps) = offers.and_then(|offers| offers.into_iter().map(&mut export).collect()) {
            return Ok(steps);
        }
        self.n_interpreted += 1;
        let mut steps = Vec::new();
        let stepper = Stepper::new(self.task.steps, self.task.instance).until(is_over);
        stepper.offer_at_random(Some(from), dice, &mut |step| {
            steps.extend((step.state != *from).then_some((step.action, step.state)));
            steps.len() == limit
        })?;
        Ok(steps)
    }

    /// The first of the predicates at these positions that is false or undefined in a state, which need not be
    /// reachable. Infinite sets are read as the instance's integers.
    pub fn first_failing(
        &mut self,
        positions: impl IntoIterator<Item = usize>,
        state: &State,
        is_over: &dyn Fn() -> bool,
    ) -> Option<usize> {
        let (SearchTask { steps, instance, predicates }, handles) = (self.task, self.import(state));
        positions.into_iter().find(|position| {
            !self.compiled.holds(*position, &handles).unwrap_or_else(|| {
                self.n_interpreted += 1;
                let evaluator = Evaluator::new(steps.module(), instance, Bounds::Bounded).until(is_over);
                let moment = Moment { now: Some(state), next: None };
                evaluator.formula(&predicates[*position].formula, moment) == Ok(true)
            })
        })
    }

    /// The truth value of the step formula at this position, if compiled code can compute it.
    pub fn step_truth(&mut self, position: usize, before: &State, after: &State) -> Option<bool> {
        let before = self.import(before);
        let after = self.intern(after);
        self.compiled.allows(position, &before, &after)
    }

    /// The position of the first predicate that is false in a state, with infinite sets read as the
    /// instance's integers.
    pub fn false_predicate(&mut self, state: &State, is_over: &dyn Fn() -> bool) -> Option<usize> {
        let (SearchTask { steps, instance, predicates }, handles) = (self.task, self.import(state));
        let evaluator = Evaluator::new(steps.module(), instance, Bounds::Bounded).until(is_over);
        (0..predicates.len()).find(|position| {
            let formula = Formula::Predicate(*position);
            if !self.failed.contains(&formula) {
                if let Some(holds) = self.compiled.holds(*position, &handles) {
                    return !holds;
                }
                self.failed.insert(formula);
            }
            evaluator.formula(&predicates[*position].formula, Moment { now: Some(state), next: None })
                == Ok(false)
        })
    }

    /// A hash of a state's orbit. Compiled code cannot permute infinite values, so a state with one is its
    /// own orbit.
    pub(crate) fn fingerprint(&mut self, state: &State) -> u64 {
        let handles = self.import(state);
        let is_finite = !self.converter.has_infinite_values() || state.iter().all(Value::is_finite);
        self.compiled.fingerprint(&handles, is_finite)
    }

    /// Interns a state. Earlier handles may become invalid.
    fn import(&mut self, state: &State) -> Vec<Handle> {
        if self.compiled.n_bytes() > MAX_BYTES {
            self.compiled = checker::Stepper::new(Arc::clone(self.compiled.model()));
            (self.handles, self.values) = Default::default();
        }
        self.intern(state)
    }

    /// Interns a state. Earlier handles stay valid.
    fn intern(&mut self, state: &State) -> Vec<Handle> {
        let import = |value: &Value| {
            self.handles.get(value).copied().unwrap_or_else(|| {
                let handle = self.compiled.import(&self.converter.plain(value));
                self.handles.insert(value.clone(), handle);
                handle
            })
        };
        state.iter().map(import).collect()
    }

    /// The typed state; `None` if a value is not of its variable's sort.
    fn export(&mut self, state: &[Handle]) -> Option<State> {
        let variables = self.task.steps.module().variables.iter_enumerated();
        let values = variables.zip(state).map(|((variable, symbol), handle)| {
            if let Some(value) = self.values.get(&(variable, *handle)) {
                return Some(value.clone());
            }
            let value = self.converter.typed(&self.compiled.export(*handle), &symbol.sort)?;
            self.values.insert((variable, *handle), value.clone());
            self.handles.insert(value.clone(), *handle);
            Some(value)
        });
        values.collect::<Option<IdVec<_, _>>>().map(Arc::new)
    }
}

impl std::fmt::Debug for Generator<'_> {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "Generator({:?})", self.compiled)
    }
}
