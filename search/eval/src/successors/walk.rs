//! Executes the plan of an action (`plan.rs`) by backtracking over partial states.
//!
//! A *walk* is one path through the plan. It holds the nodes still to execute (`todo`), the nodes deferred
//! until a variable is assigned (`waiting`), and the values assigned so far. A branch forks the walk, and a
//! walk yields a state when `todo` is empty. It is *stuck* if it needs an expression that cannot be
//! evaluated.

mod lookahead;

use std::cell::Cell;
use std::collections::BTreeSet;
use std::ops::{ControlFlow, RangeInclusive};
use std::sync::Arc;

use lang::ids::{Id, IdVec};
use lang::sort::Sort;
use lang::source::Span;
use lang::typed::build::number;
use lang::typed::{Expr, ExprKind, LocalId, Time, VariableId};

use super::draw::ValueDrawer;
use super::plan::{ActionId, Plan, Range, Term};
use super::{SpecPlan, SuccessorError, Transition};
use crate::env::Env;
use crate::evaluate::{Bounds, Evaluator, MORE_STACK, Moment, RED_ZONE, Stuck, StuckReason};
use crate::instance::Instance;
use crate::instance::MAX_SEARCHED_INTEGERS;
use crate::value::{InfiniteSet, State, Value};
use sampling::Dice;

/// The maximum number of integers enumerated.
const MAX_INTEGERS: i64 = 1 << 16;
/// The maximum number of functions enumerated.
const MAX_FUNCTIONS: usize = 1 << 16;

/// The number of plan nodes executed between checks for cancellation.
const POLL_INTERVAL: u32 = 256;

/// A variable with at most this many values is enumerated without first looking ahead at the guards.
const LOOKAHEAD_THRESHOLD: usize = 4;

/// The maximum number of stuck paths that a random step skips.
const MAX_STUCK_PATHS: usize = 32;
/// The number of draws from a set that cannot be enumerated.
const DRAWS: usize = 12;
/// The maximum nesting depth of a random value for an unconstrained variable.
const MAX_NESTING: usize = 4;

/// Interprets the actions of a specification on an instance. It labels steps, and computes the successors
/// that compiled code cannot; searches use [`crate::compiled::Generator`].
pub struct Stepper<'m> {
    steps: &'m SpecPlan<'m>,
    evaluator: Evaluator<'m>,
    is_over: Option<&'m dyn Fn() -> bool>,
}

/// The state of one path through a plan.
#[derive(Clone)]
pub(super) struct Walk<'p> {
    todo: Vec<(&'p Plan, Env)>,
    waiting: Vec<(&'p Plan, Env)>,
    pub(super) values: Vec<Option<Value>>,
    action: ActionId,
    action_env: Env,
    witnesses: Env,
}

/// The data shared by all paths through a plan. `B` is the result of an early exit.
pub(super) struct WalkContext<'v, B> {
    /// Whether the *target* variables, those to assign, are primed.
    pub(super) target: Time,
    /// The span of the whole formula.
    pub(super) span: Span,
    /// The state before the step.
    pub(super) now: Option<&'v State>,
    /// Receives each completed path, or the reason why a path is stuck.
    pub(super) on_end: &'v mut dyn FnMut(Result<Walk<'_>, Stuck>) -> ControlFlow<B>,
}

/// The plan interpreter.
#[derive(Clone, Copy)]
pub(super) struct Walker<'w, 'm> {
    /// The evaluator for guards and values, which also determines how infinite sets are treated.
    pub(super) evaluator: &'w Evaluator<'m>,
    /// Whether the walk is part of evaluating an expression, and counts toward that evaluation's step limit.
    pub(super) is_counted: bool,
    /// The cancellation check, if any.
    pub(super) cancellation: Option<Cancellation<'w>>,
    /// The random source that shuffles branches. Without one, they are tried in source order.
    pub(super) dice: Option<&'w Dice>,
}

/// A cancellation callback that is polled at intervals.
#[derive(Clone, Copy)]
pub(super) struct Cancellation<'w> {
    is_over: &'w dyn Fn() -> bool,
    n_steps: &'w Cell<u32>,
}

impl Cancellation<'_> {
    fn is_over(&self) -> bool {
        self.n_steps.set(self.n_steps.get().wrapping_add(1));
        self.n_steps.get().is_multiple_of(POLL_INTERVAL) && (self.is_over)()
    }
}

/// The enumerated elements of a set or sort.
struct Items {
    values: Arc<[Value]>,
    /// Whether the enumeration is complete.
    is_complete: bool,
}

/// The possible assignments to some bound variables.
struct Bindings {
    /// For each assignment, the extended environment and the new bindings.
    assignments: Vec<(Env, Vec<(LocalId, Value)>)>,
    /// Whether the list is complete.
    is_complete: bool,
}

impl<'m> Stepper<'m> {
    /// Creates an interpreter for `steps` on `instance`. Variables over `Nat` or `Int` take the instance's
    /// integers.
    pub fn new(steps: &'m SpecPlan<'m>, instance: &'m Instance) -> Self {
        Self { steps, evaluator: Evaluator::new(steps.module, instance, Bounds::Bounded), is_over: None }
    }

    /// Makes searches for states end with [`StuckReason::TooLarge`] once `is_over` returns true.
    #[must_use]
    pub fn until(self, is_over: &'m dyn Fn() -> bool) -> Self {
        Self { is_over: Some(is_over), evaluator: self.evaluator.until(is_over), ..self }
    }

    /// The specification.
    pub fn steps(&self) -> &'m SpecPlan<'m> {
        self.steps
    }

    /// The locations at which an infinite set was restricted to the instance's integers.
    pub fn bounded_at(&self) -> BTreeSet<Span> {
        self.evaluator.bounded_at().into_iter().collect()
    }

    /// Computes the initial states, without duplicates, in order of discovery.
    pub fn initial(&self) -> Result<Vec<State>, SuccessorError> {
        let mut found: indexmap::IndexSet<State> = indexmap::IndexSet::new();
        let mut visit = |transition: Transition| {
            found.insert(transition.state);
        };
        self.for_each_transition(None, &mut visit)?;
        Ok(found.into_iter().collect())
    }

    /// Visits the transitions from a state. Several may lead to the same successor.
    pub fn transitions(
        &self,
        state: &State,
        found: &mut dyn FnMut(Transition),
    ) -> Result<(), SuccessorError> {
        self.for_each_transition(Some(state), found)
    }

    /// Finds a transition between two given states. All variables are assigned in advance, so this only
    /// checks the action.
    pub fn step_to(&self, state: &State, next: &State) -> Option<Transition> {
        let mut on_end = |end: Result<Walk<'_>, Stuck>| match end
            .map_err(SuccessorError::from)
            .and_then(|walk| self.transition(walk, Time::Next))
        {
            Ok(transition) => ControlFlow::Break(transition),
            Err(_) => ControlFlow::Continue(()),
        };
        let mut context = WalkContext {
            target: Time::Next,
            span: self.steps.next_span,
            now: Some(state),
            on_end: &mut on_end,
        };
        let walker = Walker { evaluator: &self.evaluator, is_counted: false, cancellation: None, dice: None };
        let mut walk = walker.start(&self.steps.next, Env::default());
        walk.values = next.iter().cloned().map(Some).collect();
        walker.walk(walk, &mut context).break_value()
    }

    /// Offers the transitions from a state, or the initial states, in random order until `is_taken` accepts
    /// one. Stuck paths are skipped, up to a limit, and are an error only if nothing is accepted.
    pub(crate) fn offer_at_random(
        &self,
        now: Option<&State>,
        dice: &Dice,
        is_taken: &mut dyn FnMut(Transition) -> bool,
    ) -> Result<(), SuccessorError> {
        let mut errors = Vec::new();
        let ended = self.walk(now, Some(dice), &mut |end| match end.map(&mut *is_taken) {
            Ok(true) => ControlFlow::Break(Ok(())),
            Ok(false) => ControlFlow::Continue(()),
            Err(trouble) if errors.len() == MAX_STUCK_PATHS => ControlFlow::Break(Err(trouble)),
            Err(trouble) => {
                errors.push(trouble);
                ControlFlow::Continue(())
            }
        });
        ended.break_value().unwrap_or_else(|| errors.pop().map_or(Ok(()), Err))
    }

    fn for_each_transition(
        &self,
        now: Option<&State>,
        found: &mut dyn FnMut(Transition),
    ) -> Result<(), SuccessorError> {
        let mut on_end = |end: Result<Transition, SuccessorError>| {
            end.map(&mut *found).map_or_else(ControlFlow::Break, ControlFlow::Continue)
        };
        self.walk(now, None, &mut on_end).break_value().map_or(Ok(()), Err)
    }

    /// Executes the next-state action from `now`, or the initial predicate if `now` is `None`.
    fn walk<B>(
        &self,
        now: Option<&State>,
        dice: Option<&Dice>,
        found: &mut dyn FnMut(Result<Transition, SuccessorError>) -> ControlFlow<B>,
    ) -> ControlFlow<B> {
        let (plan, target, span) = match now {
            None => (&self.steps.init, Time::Now, self.steps.init_span),
            Some(_) => (&self.steps.next, Time::Next, self.steps.next_span),
        };
        let mut on_end = |end: Result<Walk<'_>, Stuck>| {
            found(end.map_err(SuccessorError::from).and_then(|walk| self.transition(walk, target)))
        };
        let mut context = WalkContext { target, span, now, on_end: &mut on_end };
        let n_steps = Cell::new(0);
        let patience = self.is_over.map(|is_over| Cancellation { is_over, n_steps: &n_steps });
        let walker = Walker { evaluator: &self.evaluator, is_counted: false, cancellation: patience, dice };
        walker.walk(walker.start(plan, Env::default()), &mut context)
    }

    /// Converts a completed walk to a transition, unless a variable is unassigned.
    fn transition(&self, walk: Walk<'_>, target: Time) -> Result<Transition, SuccessorError> {
        let missing = walk.values.iter().position(Option::is_none).map(VariableId::from_index);
        if let Some(variable) = missing {
            let within = match target {
                Time::Now => self.steps.init_span,
                Time::Next if walk.action.index() == 0 => self.steps.next_span,
                Time::Next => self.steps.actions[walk.action].span,
            };
            // A node that is still deferred reads an unassigned variable.
            let reader = walk.waiting.first().and_then(|(step, _)| unassigned_read(step, &walk.values));
            let (variable, read_at) =
                reader.map_or((variable, None), |(variable, span)| (variable, Some(span)));
            return Err(SuccessorError::NotAssigned { variable, within, read_at });
        }
        let mut state = IdVec::new();
        for value in walk.values.into_iter().flatten() {
            state.push(value);
        }
        let Walk { action, action_env: at, witnesses: taken, .. } = walk;
        Ok(Transition { state: Arc::new(state), action, action_env: at, witnesses: taken })
    }
}

impl Walker<'_, '_> {
    /// Starts a walk at a plan node, in the given environment.
    pub(super) fn start<'p>(&self, step: &'p Plan, env: Env) -> Walk<'p> {
        Walk {
            todo: vec![(step, env)],
            waiting: Vec::new(),
            values: vec![None; self.evaluator.module().variables.len()],
            action: ActionId::from_index(0),
            action_env: Env::default(),
            witnesses: Env::default(),
        }
    }

    /// Continues a walk along all its branches.
    pub(super) fn walk<B>(&self, walk: Walk<'_>, context: &mut WalkContext<'_, B>) -> ControlFlow<B> {
        stacker::maybe_grow(RED_ZONE, MORE_STACK, || self.walk_on(walk, context))
    }

    fn walk_on<B>(&self, mut walk: Walk<'_>, context: &mut WalkContext<'_, B>) -> ControlFlow<B> {
        while let Some((step, env)) = walk.todo.pop() {
            if self.is_counted
                && let Err(stuck) = self.evaluator.charge(context.span)
            {
                return (context.on_end)(Err(stuck));
            }
            if self.cancellation.is_some_and(|patience| patience.is_over()) {
                return (context.on_end)(Err(Stuck { reason: StuckReason::TooLarge, span: context.span }));
            }
            if !is_ready(step, &walk.values) {
                walk.waiting.push((step, env));
                continue;
            }
            match step {
                Plan::All(items) => walk.todo.extend(items.iter().rev().map(|item| (item, env.clone()))),
                Plan::Any(items) => {
                    for item in self.branch_order(items) {
                        let mut fork = walk.clone();
                        fork.todo.push((item, env.clone()));
                        self.walk(fork, context)?;
                    }
                    return ControlFlow::Continue(());
                }
                Plan::Guard(term) => match self.formula(&term.expr, term, &env, &walk, context) {
                    Ok(true) => {}
                    Ok(false) => return ControlFlow::Continue(()),
                    Err(stuck) => return self.handle_stuck(walk, stuck, context),
                },
                Plan::Assign(variable, term, formula) => {
                    let outcome = if walk.values[variable.index()].is_none() {
                        self.value(&term.expr, term, &env, &walk, context).map(|value| {
                            walk.assign(*variable, value);
                            true
                        })
                    } else {
                        self.check_assigned(*variable, formula, term, &env, &walk, context)
                    };
                    match outcome {
                        Ok(true) => {}
                        Ok(false) => return ControlFlow::Continue(()),
                        Err(stuck) => return self.handle_stuck(walk, stuck, context),
                    }
                }
                Plan::Member(variable, term, formula) if walk.values[variable.index()].is_some() => {
                    match self.check_assigned(*variable, formula, term, &env, &walk, context) {
                        Ok(true) => {}
                        Ok(false) => return ControlFlow::Continue(()),
                        Err(stuck) => return self.handle_stuck(walk, stuck, context),
                    }
                }
                Plan::Member(variable, term, _) => {
                    let items = match self.items(term, &env, &walk, context) {
                        Ok(items) if items.is_complete => items.values,
                        // The set cannot be enumerated, but another conjunct may assign the variable.
                        Ok(_) => {
                            walk.waiting.push((step, env));
                            continue;
                        }
                        Err(Stuck { reason: StuckReason::Infinite | StuckReason::TooLarge, .. })
                            if self.is_counted =>
                        {
                            walk.waiting.push((step, env));
                            continue;
                        }
                        Err(stuck) => return self.handle_stuck(walk, stuck, context),
                    };
                    for item in self.branch_order(&items) {
                        let mut fork = walk.clone();
                        fork.assign(*variable, item.clone());
                        self.walk(fork, context)?;
                    }
                    return ControlFlow::Continue(());
                }
                Plan::Unchanged(variables) => {
                    for variable in variables {
                        let Some(kept) = context.now.map(|state| state[*variable].clone()) else {
                            let stuck = Stuck { reason: StuckReason::NoState, span: context.span };
                            return self.handle_stuck(walk, stuck, context);
                        };
                        let Some(value) = &walk.values[variable.index()] else {
                            walk.assign(*variable, kept);
                            continue;
                        };
                        match self.evaluator.are_equal(value, &kept, context.span) {
                            Ok(true) => {}
                            Ok(false) => return ControlFlow::Continue(()),
                            Err(stuck) => return self.handle_stuck(walk, stuck, context),
                        }
                    }
                }
                Plan::If(condition, then, otherwise) => {
                    match self.formula(&condition.expr, condition, &env, &walk, context) {
                        Ok(true) => walk.todo.push((then, env)),
                        Ok(false) => walk.todo.push((otherwise, env)),
                        Err(stuck) => return self.handle_stuck(walk, stuck, context),
                    }
                }
                Plan::Call(args, body) => walk.todo.push((body, self.call_env(args, &env, context))),
                Plan::Named(action, body) => {
                    walk.action = *action;
                    walk.action_env = env.clone();
                    walk.todo.push((body, env));
                }
                Plan::Forall(ranges, body) => {
                    let environments = match self.bindings(ranges, None, &env, &walk, context) {
                        Ok(Bindings { assignments: environments, is_complete: true }) => environments,
                        Ok(_) => {
                            return self.handle_stuck(walk, infinite_domain_error(ranges, context), context);
                        }
                        Err(stuck) => return self.handle_stuck(walk, stuck, context),
                    };
                    walk.todo.extend(environments.into_iter().rev().map(|(env, _)| (&**body, env)));
                }
                Plan::Exists(ranges, body) => {
                    let mut bindings = match self.bindings(ranges, Some(body), &env, &walk, context) {
                        Ok(bindings) => bindings,
                        Err(stuck) => return self.handle_stuck(walk, stuck, context),
                    };
                    if let Some(dice) = self.dice {
                        dice.shuffle(&mut bindings.assignments);
                    }
                    for (env, taken) in bindings.assignments {
                        let mut fork = walk.clone();
                        for (local, value) in taken {
                            fork.witnesses = fork.witnesses.with(local, value);
                        }
                        fork.todo.push((body, env));
                        self.walk(fork, context)?;
                    }
                    if bindings.is_complete {
                        return ControlFlow::Continue(());
                    }
                    return self.handle_stuck(walk, infinite_domain_error(ranges, context), context);
                }
            }
        }
        self.finish(walk, context)
    }

    /// Finishes a walk. An unassigned variable is unconstrained, so a random walk draws a value for it.
    fn finish<B>(&self, mut walk: Walk<'_>, context: &mut WalkContext<'_, B>) -> ControlFlow<B> {
        let drawn = self.dice.and_then(|dice| {
            let variable = VariableId::from_index(walk.values.iter().position(Option::is_none)?);
            let draw = ValueDrawer { evaluator: self.evaluator, moment: Moment::default(), dice };
            Some((
                variable,
                draw.value_of_sort(&self.evaluator.module().variables[variable].sort, MAX_NESTING)?,
            ))
        });
        let Some((variable, value)) = drawn else { return (context.on_end)(Ok(walk)) };
        walk.assign(variable, value);
        self.walk(walk, context)
    }

    /// Iterates over branches, shuffled if the walk is random.
    fn branch_order<'i, T>(&self, items: &'i [T]) -> impl Iterator<Item = &'i T> {
        let mut order = Vec::new();
        if let Some(dice) = self.dice {
            order.extend(0..items.len());
            dice.shuffle(&mut order);
        }
        (0..items.len()).map(move |at| &items[order.get(at).copied().unwrap_or(at)])
    }

    /// Handles a stuck subexpression. The path is dropped if a remaining guard is false, since `FALSE /\ p`
    /// is false for any `p`; otherwise the error is reported.
    fn handle_stuck<B>(
        &self,
        mut walk: Walk<'_>,
        stuck: Stuck,
        context: &mut WalkContext<'_, B>,
    ) -> ControlFlow<B> {
        while let Some((step, env)) = walk.todo.pop() {
            match step {
                Plan::All(items) => walk.todo.extend(items.iter().rev().map(|item| (item, env.clone()))),
                Plan::Guard(term) if is_ready(step, &walk.values) => {
                    if self.formula(&term.expr, term, &env, &walk, context) == Ok(false) {
                        return ControlFlow::Continue(());
                    }
                }
                Plan::Guard(_)
                | Plan::Any(_)
                | Plan::Exists(..)
                | Plan::Forall(..)
                | Plan::Assign(..)
                | Plan::Member(..)
                | Plan::Unchanged(_)
                | Plan::If(..)
                | Plan::Call(..)
                | Plan::Named(..) => {}
            }
        }
        (context.on_end)(Err(stuck))
    }

    /// Evaluates an assignment to an already assigned variable as a guard.
    fn check_assigned<B>(
        &self,
        variable: VariableId,
        formula: &Expr,
        term: &Term,
        env: &Env,
        walk: &Walk<'_>,
        context: &WalkContext<'_, B>,
    ) -> Result<bool, Stuck> {
        let mut reads = term.reads.clone();
        reads.push(variable);
        let term = Term { expr: formula.clone(), reads };
        self.formula(formula, &term, env, walk, context)
    }

    fn formula<B>(
        &self,
        formula: &Expr,
        term: &Term,
        env: &Env,
        walk: &Walk<'_>,
        context: &WalkContext<'_, B>,
    ) -> Result<bool, Stuck> {
        let partial = partial_state(term, walk);
        self.evaluator.formula_with(formula, &env.visible_bindings(), moment(context, partial.as_ref()))
    }

    fn value<B>(
        &self,
        expr: &Expr,
        term: &Term,
        env: &Env,
        walk: &Walk<'_>,
        context: &WalkContext<'_, B>,
    ) -> Result<Value, Stuck> {
        let partial = partial_state(term, walk);
        self.evaluator.value_with(expr, &env.visible_bindings(), moment(context, partial.as_ref()))
    }

    /// Builds the environment for an operator's body. The arguments read no target variables, and an
    /// undefined argument matters only if the body uses it.
    fn call_env<B>(&self, args: &[(LocalId, Expr)], env: &Env, context: &WalkContext<'_, B>) -> Env {
        args.iter().fold(env.clone(), |inner, (param, arg)| {
            let value = if let ExprKind::Local(name) = arg.kind {
                env.get(name).cloned()
            } else {
                self.evaluator.value_with(arg, &env.visible_bindings(), moment(context, None)).ok()
            };
            value.map_or_else(|| inner.with_undefined(*param), |value| inner.with(*param, value))
        })
    }

    /// Enumerates a set. If that is impossible, a random walk draws a few elements instead.
    fn items<B>(
        &self,
        term: &Term,
        env: &Env,
        walk: &Walk<'_>,
        context: &WalkContext<'_, B>,
    ) -> Result<Items, Stuck> {
        let listed = self.enumerate_set(&term.expr, term, env, walk, context);
        let (Some(dice), Err(_) | Ok(Items { is_complete: false, .. })) = (self.dice, &listed) else {
            return listed;
        };
        let (partial, names) = (partial_state(term, walk), env.visible_bindings());
        let draw = ValueDrawer { evaluator: self.evaluator, moment: moment(context, partial.as_ref()), dice };
        let drawn: BTreeSet<Value> = (0..DRAWS).filter_map(|_| draw.member(&term.expr, &names)).collect();
        if drawn.is_empty() {
            listed
        } else {
            Ok(Items { values: drawn.into_iter().collect(), is_complete: true })
        }
    }

    /// Enumerates a set, restricting an infinite one to the instance's integers.
    fn enumerate_set<B>(
        &self,
        set: &Expr,
        term: &Term,
        env: &Env,
        walk: &Walk<'_>,
        context: &WalkContext<'_, B>,
    ) -> Result<Items, Stuck> {
        let span = set.span;
        let integers = &self.evaluator.instance().integers;
        let value = self.value(set, term, env, walk, context);

        let instance = self.evaluator.instance();
        if !instance.large_integers.is_empty()
            && matches!(&set.sort, Sort::Set(member) if **member == Sort::Int)
            && !matches!(&value, Ok(Value::Set(all)) if all.len() <= MAX_SEARCHED_INTEGERS)
        {
            let numbers = instance.integers_to_try().map(|it| number(it.into(), span)).collect();
            let tried = Expr::new(ExprKind::SetEnum(numbers), set.sort.clone(), span);
            let members = Expr::new(ExprKind::Intersect(tried, set.clone()), set.sort.clone(), span);
            if let Value::Set(values) = self.value(&members, term, env, walk, context)? {
                return Ok(Items { values, is_complete: self.evaluator.bounded(span).is_ok() });
            }
        }

        // A random walk draws functions instead, and `ENABLED` lets another conjunct assign the variable.
        if let Err(Stuck { reason: StuckReason::Infinite, .. }) = value
            && let ExprKind::FunctionSet(domain, range) = &set.kind
            && self.dice.is_none()
            && !self.is_counted
            && let Value::Set(keys) = self.value(domain, term, env, walk, context)?
        {
            return functions(&keys, &self.enumerate_set(range, term, env, walk, context)?, span);
        }

        match value? {
            Value::Set(values) => Ok(Items { values, is_complete: true }),
            Value::Infinite(InfiniteSet::Nat) => {
                self.integers(span, (*integers.start()).max(0)..=*integers.end())
            }
            Value::Infinite(InfiniteSet::Int) => self.integers(span, integers.clone()),
            Value::Families(set) => {
                let mut values = set.others().to_vec();
                for family in set.families() {
                    // Always include the least element of a family such as `{<<a, n>> : n \in Nat}`.
                    let least = family.least().max(*integers.start());
                    let numbers = self.integers(span, least..=(*integers.end()).max(least))?;
                    values.extend(numbers.values.iter().map(|number| family.with(number)));
                }
                values.sort_unstable();
                values.dedup();
                Ok(Items { values: values.into(), is_complete: false })
            }
            Value::Infinite(InfiniteSet::Str) => Err(Stuck { reason: StuckReason::Infinite, span }),
            Value::Bool(_)
            | Value::Int(_)
            | Value::Str(_)
            | Value::Element(..)
            | Value::Function(_)
            | Value::Sparse(_)
            | Value::Tuple(_)
            | Value::Record(..) => Err(Stuck { reason: StuckReason::Unspecified, span }),
        }
    }

    fn integers(&self, span: Span, range: RangeInclusive<i64>) -> Result<Items, Stuck> {
        let is_all = self.evaluator.bounded(span).is_ok();
        if range.end().saturating_sub(*range.start()) >= MAX_INTEGERS {
            return Err(Stuck { reason: StuckReason::TooLarge, span });
        }
        Ok(Items { values: range.map(Value::Int).collect(), is_complete: is_all })
    }

    /// Enumerates the assignments to these bound variables, pruning some for which the guards of `wanted` are
    /// false.
    fn bindings<B>(
        &self,
        ranges: &[Range],
        wanted: Option<&Plan>,
        env: &Env,
        walk: &Walk<'_>,
        context: &WalkContext<'_, B>,
    ) -> Result<Bindings, Stuck> {
        let mut environments = vec![(env.clone(), Vec::new())];
        let mut is_all = true;
        for (position, range) in ranges.iter().enumerate() {
            let items = match &range.domain {
                Some(domain) => self.items(domain, env, walk, context)?,
                None => self.enumerate_sort(range)?,
            };
            is_all &= items.is_complete;
            if let Some(step) = wanted
                && (items.values.len() > LOOKAHEAD_THRESHOLD || position + 1 < ranges.len())
            {
                environments.retain(|(env, _)| {
                    env.iter().next().is_none() || !self.rules_out(&ranges[position..], step, env, context)
                });
            }
            let mut longer = Vec::with_capacity(environments.len() * items.values.len());
            for (env, taken) in environments {
                for item in items.values.iter() {
                    let mut taken = taken.clone();
                    taken.push((range.local, item.clone()));
                    longer.push((env.with(range.local, item.clone()), taken));
                }
            }
            environments = longer;
        }
        Ok(Bindings { assignments: environments, is_complete: is_all })
    }

    /// Enumerates the sort of a variable that has no domain. In TLA+ it ranges over all values, so strict
    /// evaluation treats this as incomplete.
    fn enumerate_sort(&self, range: &Range) -> Result<Items, Stuck> {
        let symbol = &self.evaluator.module().locals[range.local];
        let values = match &symbol.sort {
            Sort::Bool => [false, true].map(Value::Bool).into(),
            Sort::Uninterpreted(sort) => {
                let n = self.evaluator.instance().sizes[*sort];
                (0..n).map(|element| Value::Element(*sort, element)).collect()
            }
            Sort::Int => {
                return self.integers(symbol.span, self.evaluator.instance().integers.clone());
            }
            Sort::Str | Sort::Set(_) | Sort::Function(..) | Sort::Tuple(_) | Sort::Record(_) => {
                return Err(Stuck { reason: StuckReason::Infinite, span: symbol.span });
            }
        };
        Ok(Items { values, is_complete: !self.evaluator.is_strict() })
    }
}

/// The error for bound variables whose values cannot all be enumerated.
fn infinite_domain_error<B>(ranges: &[Range], context: &WalkContext<'_, B>) -> Stuck {
    let span = ranges.iter().find_map(|range| range.domain.as_ref()).map(|domain| domain.expr.span);
    Stuck { reason: StuckReason::Infinite, span: span.unwrap_or(context.span) }
}

impl Walk<'_> {
    /// Assigns a variable, and resumes the nodes that were waiting for it.
    fn assign(&mut self, variable: VariableId, value: Value) {
        self.values[variable.index()] = Some(value);
        if self.waiting.is_empty() {
            return;
        }
        let values = &self.values;
        let (ready, waiting) =
            std::mem::take(&mut self.waiting).into_iter().partition(|(step, _)| is_ready(step, values));
        self.waiting = waiting;
        let ready: Vec<_> = ready;
        self.todo.extend(ready.into_iter().rev());
    }
}

/// The expressions that are evaluated on entry to a plan node.
fn entry_terms(step: &Plan) -> Vec<&Term> {
    match step {
        Plan::Assign(_, term, _) | Plan::Member(_, term, _) | Plan::Guard(term) | Plan::If(term, _, _) => {
            vec![term]
        }
        Plan::Exists(ranges, _) | Plan::Forall(ranges, _) => {
            ranges.iter().filter_map(|range| range.domain.as_ref()).collect()
        }
        Plan::All(_) | Plan::Any(_) | Plan::Unchanged(_) | Plan::Call(..) | Plan::Named(..) => Vec::new(),
    }
}

/// An unassigned variable that a plan node reads on entry, with the location.
fn unassigned_read(step: &Plan, values: &[Option<Value>]) -> Option<(VariableId, Span)> {
    let unread = |term: &&Term| term.reads.iter().find(|id| values[id.index()].is_none()).copied();
    entry_terms(step).iter().find_map(|term| Some((unread(term)?, term.expr.span)))
}

fn is_ready(step: &Plan, values: &[Option<Value>]) -> bool {
    match step {
        Plan::Guard(term) => term.reads.iter().all(|id| values[id.index()].is_some()),
        Plan::All(_) | Plan::Any(_) | Plan::Unchanged(_) | Plan::Call(..) | Plan::Named(..) => true,
        Plan::Assign(..) | Plan::Member(..) | Plan::If(..) | Plan::Exists(..) | Plan::Forall(..) => {
            unassigned_read(step, values).is_none()
        }
    }
}

/// Builds a state from the values assigned so far, if the term reads any. Unassigned variables get a
/// placeholder, which is never read.
fn partial_state(term: &Term, walk: &Walk<'_>) -> Option<State> {
    if term.reads.is_empty() {
        return None;
    }
    let mut state = IdVec::new();
    for value in &walk.values {
        state.push(value.clone().unwrap_or(Value::Bool(false)));
    }
    Some(Arc::new(state))
}

fn moment<'s, B>(context: &'s WalkContext<'_, B>, partial: Option<&'s State>) -> Moment<'s> {
    match context.target {
        Time::Now => Moment { now: partial, next: None },
        Time::Next => Moment { now: context.now, next: partial },
    }
}

/// Enumerates the functions from `keys` to `range`.
fn functions(keys: &[Value], range: &Items, span: Span) -> Result<Items, Stuck> {
    let mut functions: Vec<Vec<(Value, Value)>> = vec![Vec::new()];
    for key in keys {
        if functions.len() * range.values.len() > MAX_FUNCTIONS {
            return Err(Stuck { reason: StuckReason::TooLarge, span });
        }

        let mut extended = Vec::new();
        for entries in &functions {
            for value in range.values.iter() {
                extended.push([entries.as_slice(), &[(key.clone(), value.clone())]].concat());
            }
        }
        functions = extended;
    }

    Ok(Items { values: functions.into_iter().map(Value::function).collect(), is_complete: range.is_complete })
}
