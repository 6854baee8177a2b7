//! An interpreter of actions. It labels steps, and computes the successors that [`crate::compiled`] code
//! cannot.
//!
//! An action is executed to find next states: `x' = e` and `x' \in S` assign variables, disjunctions and `\E`
//! branch, and everything else is a guard. The order of conjuncts does not matter, because a conjunct that
//! reads `x'` is deferred until `x'` is assigned.
//!
//! Invariant: the states found are exactly those that the formula allows. An unassigned variable would allow
//! infinitely many, so it is an error ([`SuccessorError::NotAssigned`]). As the only exception, variables
//! that range over infinite sets are restricted to the instance's integers ([`Stepper::bounded_at`]).

mod draw;
mod enabled;
mod plan;
mod walk;

use lang::ids::IdVec;
use lang::source::Span;
use lang::typed::{Expr, ExprKind, LocalId, Module, Time, VariableId};

use crate::env::Env;
use crate::evaluate::{Stuck, StuckReason};
use crate::specification::SafetySpec;
use crate::value::{State, Value};

pub use plan::{Action, ActionId};
pub use walk::Stepper;

pub(crate) use enabled::EnabledQuery;
pub use lang::typed::reads::{Reads, Variables};

/// A specification, prepared for computing initial states and successors.
#[derive(Debug)]
pub struct SpecPlan<'m> {
    module: &'m Module,
    init: plan::Plan,
    next: plan::Plan,
    formulas: (Expr, Expr),
    init_span: Span,
    next_span: Span,
    /// The named subactions of the next-state relation. The first is the whole relation.
    pub actions: IdVec<ActionId, Action>,
}

/// A step to a next state.
#[derive(Clone, Debug)]
pub struct Transition {
    /// The next state.
    pub state: State,
    /// The innermost named subaction that allows the step.
    pub action: ActionId,
    /// The variables in scope on entry to that subaction.
    action_env: Env,
    /// The values chosen for variables bound by `\E`.
    witnesses: Env,
}

/// The description of a step: the action, its arguments, and other chosen values.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Label {
    /// The action's name.
    pub action: String,
    /// Its parameters with their values, in order.
    pub args: Vec<(String, Value)>,
    /// The other variables bound by `\E`, with their chosen values, in order.
    pub taken: Vec<(String, Value)>,
    /// The location of the action's definition.
    pub span: Span,
}

/// An error in computing initial states or successors.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SuccessorError {
    /// A subexpression cannot be evaluated.
    #[error("{}", .0.reason)]
    Stuck(Stuck),
    /// A variable is not assigned a value.
    #[error("a variable is not assigned a value")]
    NotAssigned {
        /// The unassigned variable.
        variable: VariableId,
        /// The action, or the initial predicate.
        within: Span,
        /// The expression that reads the unassigned variable, if one was waiting for it.
        read_at: Option<Span>,
    },
}

impl SuccessorError {
    /// Whether the cause is a term whose value TLA+ leaves unspecified.
    pub fn is_undefined(&self) -> bool {
        matches!(self, Self::Stuck(Stuck { reason: StuckReason::Unspecified, .. }))
    }
}

impl From<Stuck> for SuccessorError {
    fn from(stuck: Stuck) -> Self {
        Self::Stuck(stuck)
    }
}

impl<'m> SpecPlan<'m> {
    /// Translates a specification to *execution plans*: trees of assignments, branches and guards.
    pub fn new(module: &'m Module, spec: &SafetySpec) -> Self {
        let reads = Reads::new(module);
        let (init, next) = formulas(module, spec);
        let mut initial = plan::Planner::new(module, &reads, Time::Now, "Init", init.span);
        let init_plan = initial.plan(&init);
        let mut following = plan::Planner::new(module, &reads, Time::Next, "Next", next.span);
        let next_plan = following.plan(&next);
        let actions = following.actions;
        Self {
            module,
            init: init_plan,
            next: next_plan,
            init_span: init.span,
            next_span: next.span,
            actions,
            formulas: (init, next),
        }
    }

    /// The module.
    pub fn module(&self) -> &'m Module {
        self.module
    }

    /// The initial predicate and the next-state action.
    pub fn formulas(&self) -> &(Expr, Expr) {
        &self.formulas
    }

    /// Builds the label of a transition.
    pub fn label(&self, transition: &Transition) -> Label {
        let action = &self.actions[transition.action];
        let name = |local: LocalId| self.module.locals[local].name.clone();
        let with_values = |local: &LocalId| Some((name(*local), transition.action_env.get(*local)?.clone()));
        let args: Vec<(String, Value)> = action.params.iter().filter_map(with_values).collect();
        let taken = transition.witnesses.iter().map(|(local, value)| (name(local), value.clone()));
        // Omit chosen values that already appear as arguments.
        let mut taken: Vec<(String, Value)> = taken.filter(|pair| !args.contains(pair)).collect();
        taken.reverse();
        Label { action: action.name.clone(), args, taken, span: action.span }
    }
}

/// Converts a specification to an initial predicate and a next-state action. The action may omit stuttering
/// steps.
pub fn formulas(module: &Module, spec: &SafetySpec) -> (Expr, Expr) {
    let init = conjunction(&spec.init, spec);
    let next: Vec<Expr> =
        spec.next.iter().map(|(action, subscript)| step_formula(module, action, subscript)).collect();
    (init, conjunction(&next, spec))
}

/// Builds `[A]_v`, or just `A` if `v` covers all variables, since the other steps are then stuttering steps.
fn step_formula(module: &Module, action: &Expr, subscript: &Expr) -> Expr {
    let kept = plan::variables_of(module, subscript).unwrap_or_default();
    if module.variables.ids().all(|variable| kept.contains(&variable)) {
        return action.clone();
    }
    let kind = ExprKind::ActionBox(action.clone(), subscript.clone());
    Expr::new(kind, action.sort.clone(), action.span)
}

fn conjunction(items: &[Expr], spec: &SafetySpec) -> Expr {
    if let [only] = items {
        return only.clone();
    }
    let span = items.first().or(spec.next.first().map(|(action, _)| action)).map(|item| item.span);
    let sort = lang::sort::Sort::Bool;
    let span = span.unwrap_or(Span { file: lang::ids::Id::from_index(0), start: 0, end: 0 });
    if items.is_empty() {
        return Expr::new(ExprKind::Bool(true), sort, span);
    }
    Expr::new(ExprKind::And(items.to_vec()), sort, span)
}
