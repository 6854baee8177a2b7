//! Explains why a formula is true or false in a state or step, as a small tree.
//!
//! Invariant: each node has the truth value that the evaluator computed, and its children justify that value:
//! a false conjunct for a false conjunction, a counterexample for a false `\A`, both sides for an equation.

mod membership;

use std::fmt::Write as _;

use lang::print_typed;
use lang::source::Span;
use lang::typed::{Binder, Expr, ExprKind, LocalId, Module, Quantifier, Time};

use crate::evaluate::{Evaluator, Moment, Stuck, StuckReason};
use crate::show::Names;
use crate::value::Value;

/// A node of an explanation: a formula, its truth value, and the justification.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reason {
    /// The position of the formula within its parent.
    pub role: Role,
    /// The text of the formula.
    pub text: String,
    /// Its source location.
    pub span: Span,
    /// Its truth value, or the reason why it cannot be evaluated.
    pub truth: Result<bool, StuckReason>,
    /// The variables bound at this node, with the values that decide the formula.
    pub bound: Vec<(String, String)>,
    /// The values of its terms.
    pub term_values: Vec<TermValue>,
    /// The explanations of the subformulas that decide it.
    pub parts: Vec<Reason>,
}

/// The position of a formula within its parent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Role {
    /// The root: the formula being explained.
    Claim,
    /// The conjunct with this one-based number.
    Conjunct(usize),
    /// The disjunct with this one-based number.
    Disjunct(usize),
    /// The left side of an implication.
    Premise,
    /// The right side of an implication.
    Conclusion,
    /// One side of an equivalence.
    Side,
    /// The operand of `~`.
    Negated,
    /// The condition of an `IF`.
    Condition,
    /// The selected branch of an `IF`.
    Branch,
    /// The body of a quantifier, for particular values of its variables.
    Instance,
    /// The definition of this operator.
    Definition(String),
}

/// A term and its value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TermValue {
    /// The text of the term.
    pub text: String,
    /// Its value, unless it cannot be evaluated.
    pub value: Option<String>,
    /// Its value in the comparison state, if that differs.
    pub before: Option<String>,
}

/// The maximum number of disjuncts shown.
const MAX_PARTS: usize = 8;
/// The maximum depth of an explanation.
const MAX_DEPTH: usize = 24;

/// Builds explanations of formulas.
pub struct Explainer<'e, 'm> {
    module: &'m Module,
    evaluator: &'e Evaluator<'m>,
    names: &'e Names<'m>,
    other: Option<Moment<'e>>,
}

/// The context of a subformula: the values of bound variables, and the states.
#[derive(Clone)]
struct Scope<'s> {
    locals: Vec<(LocalId, Value)>,
    moment: Moment<'s>,
    other: Option<Moment<'s>>,
    depth: usize,
}

impl<'e, 'm> Explainer<'e, 'm> {
    /// Creates an explainer that prints values with `names`.
    pub fn new(module: &'m Module, evaluator: &'e Evaluator<'m>, names: &'e Names<'m>) -> Self {
        Self { module, evaluator, names, other: None }
    }

    /// Also evaluates terms in `other`, to show which have changed. For a predicate on the state after a
    /// step, pass the state before it; for a formula with primes, pass a stuttering step.
    #[must_use]
    pub fn compared_with(self, other: Moment<'e>) -> Self {
        Self { other: Some(other), ..self }
    }

    /// Explains the truth value of a formula.
    pub fn explain(&self, formula: &Expr, moment: Moment<'_>) -> Reason {
        self.explain_with(formula, &[], moment)
    }

    /// Explains the truth value of a formula whose free variables have the given values.
    pub fn explain_with(&self, formula: &Expr, names: &[(LocalId, Value)], moment: Moment<'_>) -> Reason {
        let scope = Scope { locals: names.to_vec(), moment, other: self.other, depth: 0 };
        self.explain_node(Role::Claim, formula, &scope)
    }

    fn truth(&self, e: &Expr, scope: &Scope<'_>) -> Result<bool, Stuck> {
        self.evaluator.formula_with(e, &scope.locals, scope.moment)
    }

    fn explain_node(&self, role: Role, e: &Expr, scope: &Scope<'_>) -> Reason {
        let truth = self.truth(e, scope).map_err(|stuck| stuck.reason);
        let mut reason = Reason {
            role,
            text: print_typed::expr(self.module, e),
            span: e.span,
            truth,
            bound: Vec::new(),
            term_values: Vec::new(),
            parts: Vec::new(),
        };
        if scope.depth >= MAX_DEPTH {
            return reason;
        }
        let scope = &Scope { depth: scope.depth + 1, ..scope.clone() };
        match (&e.kind, truth) {
            (ExprKind::Not(a), _) => reason.parts.push(self.explain_node(Role::Negated, a, scope)),
            (ExprKind::And(items), truth) => {
                // Show the deciding conjunct: a false one, or else one that cannot be evaluated.
                self.explain_operands(items, truth, false, Role::Conjunct, scope, &mut reason.parts);
            }
            (ExprKind::Or(items), truth) => {
                self.explain_operands(items, truth, true, Role::Disjunct, scope, &mut reason.parts);
            }
            (ExprKind::Implies(a, b), Ok(true)) => {
                let premise = self.truth(a, scope) == Ok(false);
                let (role, part) = if premise { (Role::Premise, a) } else { (Role::Conclusion, b) };
                reason.parts.push(self.explain_node(role, part, scope));
            }
            (ExprKind::Implies(a, b), _) => {
                reason.parts.push(self.explain_node(Role::Premise, a, scope));
                reason.parts.push(self.explain_node(Role::Conclusion, b, scope));
            }
            (ExprKind::Iff(a, b), _) => {
                reason.parts.push(self.explain_node(Role::Side, a, scope));
                reason.parts.push(self.explain_node(Role::Side, b, scope));
            }
            (ExprKind::If(condition, then, otherwise), _) => {
                let branch = match self.truth(condition, scope) {
                    Ok(true) => Some(then),
                    Ok(false) => Some(otherwise),
                    Err(_) => None,
                };
                reason.parts.push(self.explain_node(Role::Condition, condition, scope));
                reason.parts.extend(branch.map(|branch| self.explain_node(Role::Branch, branch, scope)));
            }
            (ExprKind::Quantifier(quantifier, binders, body), Ok(truth)) => {
                if truth == (*quantifier == Quantifier::Exists) {
                    self.explain_witness(e, binders, body, scope, &mut reason);
                } else {
                    let domains = binders.iter().filter_map(|binder| binder.domain.as_ref());
                    reason.term_values.extend(domains.filter_map(|domain| self.term_value(domain, scope)));
                }
            }
            (ExprKind::Apply(operator, args, time), _) => {
                let definition = &self.module.operators[*operator];
                let mut locals = scope.locals.clone();
                for (param, arg) in definition.params.iter().zip(args) {
                    match self.evaluator.value_with(arg, &scope.locals, scope.moment) {
                        Ok(value) => {
                            let name = self.names.local(*param).to_owned();
                            reason.bound.push((name, self.names.value(&value)));
                            locals.push((*param, value));
                        }
                        // The body cannot be explained without the value of the argument.
                        Err(_) => return reason,
                    }
                }
                let inner = Scope {
                    locals,
                    moment: shifted_moment(scope.moment, *time),
                    other: scope.other.map(|other| shifted_moment(other, *time)),
                    depth: scope.depth,
                };
                let role = Role::Definition(definition.name.clone());
                reason.parts.push(self.explain_node(role, &definition.body, &inner));
            }
            (ExprKind::ActionBox(action, subscript), _) => {
                reason.parts.push(self.explain_node(Role::Disjunct(1), action, scope));
                reason.term_values.extend(self.term_value(subscript, scope));
            }
            (ExprKind::Unchanged(a), _) => self.add_changed_values(a, scope, &mut reason.term_values),
            (ExprKind::Equal(a, b) | ExprKind::Compare(_, a, b), _) => {
                reason.term_values.extend([a, b].into_iter().filter_map(|side| self.term_value(side, scope)));
            }
            (ExprKind::In(a, set) | ExprKind::SubsetEq(a, set), _) => {
                if let Some(part) = self.part_outside(e, scope).filter(|_| truth == Ok(false)) {
                    reason.parts.push(part);
                    return reason;
                }
                reason
                    .term_values
                    .extend([a, set].into_iter().filter_map(|side| self.term_value(side, scope)));
                if truth == Ok(false) {
                    reason.bound.extend(self.missing_element(e, scope));
                }
            }
            _ => reason.term_values.extend(self.term_value(e, scope)),
        }
        reason
    }

    /// Explains the operands that decide a conjunction or disjunction.
    fn explain_operands(
        &self,
        items: &[Expr],
        truth: Result<bool, StuckReason>,
        deciding: bool,
        role: fn(usize) -> Role,
        scope: &Scope<'_>,
        parts: &mut Vec<Reason>,
    ) {
        let chosen: Vec<(usize, &Expr)> = match truth {
            Ok(truth) if truth == deciding => {
                let mut items = items.iter().enumerate();
                items.find(|(_, item)| self.truth(item, scope) == Ok(deciding)).into_iter().collect()
            }
            // A false disjunction needs all its operands; a true conjunction needs no explanation.
            Ok(false) => items.iter().enumerate().take(MAX_PARTS).collect(),
            Ok(true) => Vec::new(),
            Err(_) => {
                let mut items = items.iter().enumerate();
                items.find(|(_, item)| self.truth(item, scope).is_err()).into_iter().collect()
            }
        };
        parts.extend(
            chosen.into_iter().map(|(position, item)| self.explain_node(role(position + 1), item, scope)),
        );
    }

    /// Adds the witness or counterexample that decides a quantifier, with an explanation of the body.
    fn explain_witness(
        &self,
        e: &Expr,
        binders: &[Binder],
        body: &Expr,
        scope: &Scope<'_>,
        reason: &mut Reason,
    ) {
        let Some(values) = self.evaluator.witness(e, &scope.locals, scope.moment) else { return };
        let mut locals = scope.locals.clone();
        for (binder, value) in binders.iter().zip(values) {
            reason.bound.push((self.names.local(binder.local).to_owned(), self.names.value(&value)));
            locals.push((binder.local, value));
        }
        let inner = Scope { locals, ..scope.clone() };
        reason.parts.push(self.explain_node(Role::Instance, body, &inner));
    }

    /// An element of the left set that is not in the right one, if one can be found.
    fn missing_element(&self, e: &Expr, scope: &Scope<'_>) -> Option<(String, String)> {
        let element = self.evaluator.missing_element(e, &scope.locals, scope.moment)?;
        Some(("element".to_owned(), self.names.value(&element)))
    }

    /// Adds the components of a tuple whose values changed in the step.
    fn add_changed_values(&self, e: &Expr, scope: &Scope<'_>, into: &mut Vec<TermValue>) {
        if let ExprKind::Tuple(items) = &e.kind {
            for item in items {
                self.add_changed_values(item, scope, into);
            }
            return;
        }
        let after = Moment { now: scope.moment.next, next: None };
        let before = self.evaluator.value_with(e, &scope.locals, scope.moment).ok();
        let after = self.evaluator.value_with(e, &scope.locals, after).ok();
        if before != after {
            into.push(TermValue {
                text: print_typed::expr(self.module, e),
                value: after.map(|value| self.names.value(&value)),
                before: before.map(|value| self.names.value(&value)),
            });
        }
    }

    /// Evaluates a term for display. Returns `None` for a literal.
    #[expect(clippy::wildcard_enum_match_arm, reason = "all other terms are worth showing")]
    fn term_value(&self, e: &Expr, scope: &Scope<'_>) -> Option<TermValue> {
        match &e.kind {
            ExprKind::Bool(_) | ExprKind::Int(_) | ExprKind::Str(_) | ExprKind::Builtin(_) => return None,
            ExprKind::Negate(a) if matches!(a.kind, ExprKind::Int(_)) => return None,
            _ => {}
        }
        let value = self.evaluator.value_with(e, &scope.locals, scope.moment).ok();
        let before = scope.other.and_then(|other| self.evaluator.value_with(e, &scope.locals, other).ok());
        let before = before.filter(|before| value.as_ref().is_some_and(|value| value != before));
        Some(TermValue {
            text: print_typed::expr(self.module, e),
            value: value.map(|value| self.names.value(&value)),
            before: before.map(|value| self.names.value(&value)),
        })
    }
}

fn shifted_moment(moment: Moment<'_>, time: Time) -> Moment<'_> {
    match time {
        Time::Now => moment,
        Time::Next => Moment { now: moment.next, next: None },
    }
}

impl Reason {
    /// Renders the tree as indented lines, for tests and logs.
    pub fn lines(&self) -> Vec<String> {
        let mut lines = Vec::new();
        self.write(0, &mut lines);
        lines
    }

    fn write(&self, indent: usize, lines: &mut Vec<String>) {
        let mut line = " ".repeat(2 * indent);
        match &self.role {
            Role::Claim => {}
            Role::Conjunct(n) => {
                let _ = write!(line, "conjunct {n}: ");
            }
            Role::Disjunct(n) => {
                let _ = write!(line, "disjunct {n}: ");
            }
            Role::Premise => line.push_str("premise: "),
            Role::Conclusion => line.push_str("conclusion: "),
            Role::Side => line.push_str("side: "),
            Role::Negated => line.push_str("negated: "),
            Role::Condition => line.push_str("condition: "),
            Role::Branch => line.push_str("branch: "),
            Role::Instance => line.push_str("there: "),
            Role::Definition(name) => {
                let _ = write!(line, "{name}: ");
            }
        }
        let truth = match self.truth {
            Ok(true) => "true".to_owned(),
            Ok(false) => "false".to_owned(),
            Err(why) => format!("unknown ({why})"),
        };
        let _ = write!(line, "{} is {truth}", self.text);
        if !self.bound.is_empty() {
            let bound: Vec<String> =
                self.bound.iter().map(|(name, value)| format!("{name} = {value}")).collect();
            let _ = write!(line, ", with {}", bound.join(", "));
        }
        lines.push(line);
        for reading in &self.term_values {
            let mut line = " ".repeat(2 * indent + 2);
            let value = reading.value.as_deref().unwrap_or("?");
            let _ = write!(line, "{} = {value}", reading.text);
            if let Some(before) = &reading.before {
                let _ = write!(line, ", before: {before}");
            }
            lines.push(line);
        }
        self.parts.iter().for_each(|part| part.write(indent + 1, lines));
    }
}
