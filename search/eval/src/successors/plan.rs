//! Translates actions to execution plans, which consist of assignments, branches and guards.
//!
//! A plan is equivalent to its formula: `All` is a conjunction, `Any` a disjunction, and so on. The *target*
//! variables are the ones to assign: primed variables for an action, and unprimed ones for an initial
//! predicate. Only formulas that mention a target variable are decomposed; any other formula is a guard,
//! evaluated as a whole.

use std::collections::BTreeMap;
use std::sync::Arc;

use lang::ids::{IdVec, define_id};
use lang::source::Span;
use lang::typed::reads::Reads;
use lang::typed::{
    Binder, Expr, ExprKind, LocalId, Module, OperatorId, Quantifier, TemporalOp, Time, VariableId,
};

use crate::substitute::substitute;

define_id! {
    /// The index of an [`Action`].
    pub struct ActionId;
}

/// A named subaction of the next-state relation: a disjunct, which may be an operator call.
#[derive(Clone, Debug)]
pub struct Action {
    /// The operator's name. An anonymous disjunct has the name of the enclosing operator, followed by its
    /// position.
    pub name: String,
    /// The operator's parameters.
    pub params: Vec<LocalId>,
    /// The location of the operator's name in its definition, or of the disjunct.
    pub span: Span,
    /// Whether it consists of other subactions.
    pub is_group: bool,
}

/// An expression, with the target variables that it reads.
#[derive(Clone, Debug)]
pub(super) struct Term {
    pub(super) expr: Expr,
    pub(super) reads: Vec<VariableId>,
}

/// A bound variable with its domain.
#[derive(Clone, Debug)]
pub(super) struct Range {
    pub(super) local: LocalId,
    pub(super) domain: Option<Term>,
}

/// A node of an execution plan.
#[derive(Clone, Debug)]
pub(super) enum Plan {
    /// A conjunction.
    All(Vec<Plan>),
    /// A disjunction.
    Any(Vec<Plan>),
    /// An existential quantifier.
    Exists(Vec<Range>, Arc<Plan>),
    /// A universal quantifier.
    Forall(Vec<Range>, Arc<Plan>),
    /// `x' = e`: the variable, `e`, and the whole formula.
    Assign(VariableId, Term, Expr),
    /// `x' \in S`: the variable, `S`, and the whole formula.
    Member(VariableId, Term, Expr),
    /// `UNCHANGED` for these variables.
    Unchanged(Vec<VariableId>),
    /// A conditional.
    If(Term, Box<Plan>, Box<Plan>),
    /// An operator call: the arguments and the body.
    Call(Vec<(LocalId, Expr)>, Arc<Plan>),
    /// A named subaction.
    Named(ActionId, Arc<Plan>),
    /// Any other formula, which must be true.
    Guard(Term),
}

/// Where the planner still looks for named subactions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Naming {
    /// In disjunctions and the conjunctions around them, at the level of the outermost operator.
    Outer(u8),
    /// In disjunctions only.
    Inner,
    /// Nowhere.
    Done,
}

/// Builds execution plans.
pub(super) struct Planner<'m> {
    module: &'m Module,
    reads: &'m Reads,
    /// Whether the target variables are primed.
    target: Time,
    /// The named subactions found so far.
    pub(super) actions: IdVec<ActionId, Action>,
    by_operator: BTreeMap<OperatorId, ActionId>,
    bodies: BTreeMap<(OperatorId, Naming), Arc<Plan>>,
    /// The subaction being translated.
    current_action: ActionId,
    /// Whether `b'` and `~b'` count as assignments to a Boolean variable.
    assigns_booleans: bool,
}

impl<'m> Planner<'m> {
    /// Creates a planner that gives the whole formula the name `root`.
    pub(super) fn new(module: &'m Module, reads: &'m Reads, target: Time, root: &str, span: Span) -> Self {
        let mut actions = IdVec::new();
        let within =
            actions.push(Action { name: root.to_owned(), params: Vec::new(), span, is_group: false });
        Self {
            module,
            reads,
            target,
            actions,
            by_operator: BTreeMap::new(),
            bodies: BTreeMap::new(),
            current_action: within,
            assigns_booleans: true,
        }
    }

    /// Builds the plan of a formula.
    pub(super) fn plan(&mut self, formula: &Expr) -> Plan {
        self.plan_node(formula, Naming::Outer(0))
    }

    /// Builds a plan without subactions that assigns a variable only where the formula determines its value.
    /// In TLA+, `~b'` does not imply `b' = FALSE`.
    pub(super) fn plan_strictly(mut self, formula: &Expr) -> Plan {
        self.assigns_booleans = false;
        self.plan_node(formula, Naming::Done)
    }

    fn term(&self, expr: &Expr) -> Term {
        Term { expr: expr.clone(), reads: self.reads.of(expr, self.target).into_iter().collect() }
    }

    fn mentions_target(&self, expr: &Expr) -> bool {
        !self.reads.of(expr, self.target).is_empty()
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "every other form is a guard")]
    fn plan_node(&mut self, formula: &Expr, naming: Naming) -> Plan {
        use ExprKind as K;
        if !self.mentions_target(formula) {
            return Plan::Guard(self.term(formula));
        }
        match &formula.kind {
            K::And(items) => self.plan_conjunction(items, naming),
            K::Or(items) => self.plan_disjunction(items, naming),
            K::Implies(premise, conclusion) => {
                let conclusion = Box::new(self.plan_node(conclusion, Naming::Done));
                Plan::If(self.term(premise), conclusion, Box::new(Plan::All(Vec::new())))
            }
            K::If(condition, then, otherwise) => {
                let then = Box::new(self.plan_node(then, naming));
                let otherwise = Box::new(self.plan_node(otherwise, naming));
                Plan::If(self.term(condition), then, otherwise)
            }
            K::Quantifier(Quantifier::Exists, binders, body) => {
                let ranges = self.ranges(binders);
                Plan::Exists(ranges, Arc::new(self.plan_node(body, naming)))
            }
            K::Quantifier(Quantifier::Forall, binders, body) => {
                let ranges = self.ranges(binders);
                Plan::Forall(ranges, Arc::new(self.plan_node(body, Naming::Done)))
            }
            K::Apply(operator, args, Time::Now) => self.plan_call(formula, *operator, args, naming),
            K::Equal(left, right) | K::Iff(left, right) => self.plan_equation(formula, left, right),
            K::In(item, set) => match self.target_variable(item) {
                Some(variable) => Plan::Member(variable, self.term(set), formula.clone()),
                None => Plan::Guard(self.term(formula)),
            },
            K::Variable(..) => self.plan_boolean(formula, formula, true),
            K::Not(inner) => self.plan_boolean(formula, inner, false),
            K::Unchanged(inner) if self.target == Time::Next => match variables_of(self.module, inner) {
                Some(variables) => Plan::Unchanged(variables),
                None => Plan::Guard(self.term(formula)),
            },
            K::Temporal(TemporalOp::AngleAction, operands) => match operands.as_slice() {
                [action, subscript] => {
                    let stutter =
                        Expr::new(K::Unchanged(subscript.clone()), formula.sort.clone(), subscript.span);
                    let changes = Expr::new(K::Not(stutter), formula.sort.clone(), subscript.span);
                    Plan::All(vec![self.plan_node(action, naming), self.plan_node(&changes, Naming::Done)])
                }
                _ => Plan::Guard(self.term(formula)),
            },
            K::ActionBox(action, subscript) => {
                let stutter =
                    Expr::new(K::Unchanged(subscript.clone()), formula.sort.clone(), subscript.span);
                Plan::Any(vec![self.plan_node(action, naming), self.plan_node(&stutter, Naming::Done)])
            }
            _ => Plan::Guard(self.term(formula)),
        }
    }

    fn ranges(&self, binders: &[Binder]) -> Vec<Range> {
        let range = |binder: &Binder| Range {
            local: binder.local,
            domain: binder.domain.as_ref().map(|domain| self.term(domain)),
        };
        binders.iter().map(range).collect()
    }

    fn plan_conjunction(&mut self, items: &[Expr], naming: Naming) -> Plan {
        // Subactions are named within a conjunct only if it is the only one that branches into operator
        // calls.
        let named = match naming {
            Naming::Outer(_) => {
                let mut named = items.iter().enumerate().filter(|(_, item)| self.branches(item));
                match (named.next(), named.next()) {
                    (Some((position, _)), None) => Some(position),
                    _ => None,
                }
            }
            Naming::Inner | Naming::Done => None,
        };
        let mut steps = Vec::with_capacity(items.len());
        for (position, item) in items.iter().enumerate() {
            let item_naming = if named == Some(position) { naming } else { Naming::Done };
            steps.push(self.plan_node(item, item_naming));
        }
        Plan::All(steps)
    }

    /// Whether a formula branches into operator calls, as a typical next-state relation does.
    #[expect(clippy::wildcard_enum_match_arm, reason = "other forms do not branch into operators")]
    fn branches(&self, formula: &Expr) -> bool {
        match &formula.kind {
            ExprKind::Or(items) => items.iter().any(|item| self.mentions_target(item) && self.is_call(item)),
            ExprKind::Quantifier(Quantifier::Exists, _, body) => self.branches(body) || self.is_call(body),
            _ => false,
        }
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "other forms are not calls")]
    fn is_call(&self, formula: &Expr) -> bool {
        match &formula.kind {
            ExprKind::Apply(_, _, Time::Now) => self.mentions_target(formula),
            ExprKind::Or(items) => items.iter().any(|item| self.is_call(item)),
            ExprKind::Quantifier(Quantifier::Exists, _, body) => self.is_call(body),
            _ => false,
        }
    }

    fn plan_disjunction(&mut self, items: &[Expr], naming: Naming) -> Plan {
        let mut steps = Vec::with_capacity(items.len());
        for (position, item) in items.iter().enumerate() {
            let is_named =
                matches!(naming, Naming::Outer(_)) && self.mentions_target(item) && !self.is_call(item);
            if !is_named {
                steps.push(self.plan_node(item, naming));
                continue;
            }
            let name = format!("{}.{}", self.actions[self.current_action].name, position + 1);
            let action =
                self.actions.push(Action { name, params: Vec::new(), span: item.span, is_group: false });
            self.actions[self.current_action].is_group = true;
            let step = self.plan_node(item, Naming::Done);
            steps.push(Plan::Named(action, Arc::new(step)));
        }
        Plan::Any(steps)
    }

    fn plan_call(&mut self, formula: &Expr, id: OperatorId, args: &[Expr], naming: Naming) -> Plan {
        let operator = &self.module.operators[id];
        if operator.recursive {
            return Plan::Guard(self.term(formula));
        }
        // Arguments that mention target variables are substituted into the body; the others are evaluated at
        // the call.
        let pairs = operator.params.iter().copied().zip(args);
        let (substituted, plain): (Vec<_>, Vec<_>) = pairs.partition(|(_, arg)| self.mentions_target(arg));
        let inner = match naming {
            Naming::Outer(0) => Naming::Outer(1),
            Naming::Outer(_) | Naming::Inner => Naming::Inner,
            Naming::Done => Naming::Done,
        };
        let outer = self.current_action;
        let action = (naming != Naming::Done).then(|| self.enter_action(id));
        let body = if substituted.is_empty() {
            if let Some(body) = self.bodies.get(&(id, inner)) {
                body.clone()
            } else {
                let body = Arc::new(self.plan_node(&operator.body, inner));
                self.bodies.insert((id, inner), body.clone());
                body
            }
        } else {
            let values = substituted.into_iter().map(|(param, arg)| (param, arg.clone())).collect();
            Arc::new(self.plan_node(&substitute(&operator.body, &values), inner))
        };
        self.current_action = outer;
        let body = match action {
            Some(action) => Arc::new(Plan::Named(action, body)),
            None => body,
        };
        Plan::Call(plain.into_iter().map(|(param, arg)| (param, arg.clone())).collect(), body)
    }

    /// Enters the subaction of an operator, creating it if needed.
    fn enter_action(&mut self, id: OperatorId) -> ActionId {
        let operator = &self.module.operators[id];
        let action = *self.by_operator.entry(id).or_insert_with(|| {
            self.actions.push(Action {
                name: operator.name.clone(),
                params: operator.params.clone(),
                span: operator.span,
                is_group: false,
            })
        });
        self.actions[self.current_action].is_group = true;
        self.current_action = action;
        action
    }

    fn plan_equation(&mut self, formula: &Expr, left: &Expr, right: &Expr) -> Plan {
        for (one, other) in [(left, right), (right, left)] {
            if let Some(variable) = self.target_variable(one) {
                return Plan::Assign(variable, self.term(other), formula.clone());
            }
        }
        if let (Some(lefts), Some(rights)) = (self.tuple_components(left), self.tuple_components(right))
            && lefts.len() == rights.len()
        {
            let steps = lefts.iter().zip(&rights).map(|(left, right)| {
                let kind = match left.sort {
                    lang::sort::Sort::Bool => ExprKind::Iff(left.clone(), right.clone()),
                    lang::sort::Sort::Int
                    | lang::sort::Sort::Str
                    | lang::sort::Sort::Uninterpreted(_)
                    | lang::sort::Sort::Set(_)
                    | lang::sort::Sort::Function(..)
                    | lang::sort::Sort::Tuple(_)
                    | lang::sort::Sort::Record(_) => ExprKind::Equal(left.clone(), right.clone()),
                };
                Expr::new(kind, formula.sort.clone(), formula.span)
            });
            let steps: Vec<Expr> = steps.collect();
            return Plan::All(steps.iter().map(|step| self.plan_node(step, Naming::Done)).collect());
        }
        Plan::Guard(self.term(formula))
    }

    /// The components of a tuple literal, or of a possibly primed operator without parameters that is defined
    /// as one.
    #[expect(clippy::wildcard_enum_match_arm, reason = "other forms are not tuple literals")]
    fn tuple_components(&self, tuple: &Expr) -> Option<Vec<Expr>> {
        match &tuple.kind {
            ExprKind::Tuple(items) => Some(items.clone()),
            ExprKind::Apply(id, args, time) if args.is_empty() => {
                let parts = self.tuple_components(&self.module.operators[*id].body)?;
                match time {
                    Time::Now => Some(parts),
                    Time::Next => parts.iter().map(primed).collect(),
                }
            }
            _ => None,
        }
    }

    /// Translates `b'` or `~b'` for a Boolean variable.
    fn plan_boolean(&self, formula: &Expr, inner: &Expr, value: bool) -> Plan {
        match self.target_variable(inner).filter(|_| self.assigns_booleans) {
            Some(variable) => {
                let value = Expr::new(ExprKind::Bool(value), formula.sort.clone(), formula.span);
                Plan::Assign(variable, Term { expr: value, reads: Vec::new() }, formula.clone())
            }
            None => Plan::Guard(self.term(formula)),
        }
    }

    fn target_variable(&self, expr: &Expr) -> Option<VariableId> {
        if let ExprKind::Variable(variable, time) = expr.kind
            && time == self.target
        {
            return Some(variable);
        }
        None
    }
}

/// Primes a variable or an operator without parameters.
#[expect(clippy::wildcard_enum_match_arm, reason = "only names are primed here")]
fn primed(expr: &Expr) -> Option<Expr> {
    let kind = match &expr.kind {
        ExprKind::Variable(variable, Time::Now) => ExprKind::Variable(*variable, Time::Next),
        ExprKind::Apply(id, args, Time::Now) if args.is_empty() => {
            ExprKind::Apply(*id, Vec::new(), Time::Next)
        }
        _ => return None,
    };
    Some(Expr::new(kind, expr.sort.clone(), expr.span))
}

/// The variables of an expression that is a variable or a nested tuple of variables.
#[expect(clippy::wildcard_enum_match_arm, reason = "other forms are not made up of variables only")]
pub(crate) fn variables_of(module: &Module, expr: &Expr) -> Option<Vec<VariableId>> {
    match &expr.kind {
        ExprKind::Variable(variable, Time::Now) => Some(vec![*variable]),
        ExprKind::Tuple(items) | ExprKind::Sequence(items) => {
            let parts: Option<Vec<Vec<VariableId>>> =
                items.iter().map(|item| variables_of(module, item)).collect();
            Some(parts?.concat())
        }
        ExprKind::Apply(id, args, Time::Now) if args.is_empty() => {
            variables_of(module, &module.operators[*id].body)
        }
        _ => None,
    }
}
