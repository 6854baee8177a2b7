//! Explains why a formula is true or false in a state or step, as a small tree.
//!
//! Invariant: each node has the truth value that the evaluator computed, and its children justify that value:
//! a false conjunct for a false conjunction, a counterexample for a false `\A`, both sides for an equation.

use std::fmt::Write as _;

use lang::print_typed;
use lang::source::Span;
use lang::typed::{Binder, Expr, ExprKind, LocalId, Module, Quantifier, Time};

use crate::evaluate::{Evaluator, Moment, Stuck, Why};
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
    pub truth: Result<bool, Why>,
    /// The variables bound at this node, with the values that decide the formula.
    pub bound: Vec<(String, String)>,
    /// The values of its terms.
    pub readings: Vec<Reading>,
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
pub struct Reading {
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
struct Place<'s> {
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
        let place = Place { locals: names.to_vec(), moment, other: self.other, depth: 0 };
        self.reason(Role::Claim, formula, &place)
    }

    fn truth(&self, e: &Expr, place: &Place<'_>) -> Result<bool, Stuck> {
        self.evaluator.formula_with(e, &place.locals, place.moment)
    }

    fn reason(&self, role: Role, e: &Expr, place: &Place<'_>) -> Reason {
        let truth = self.truth(e, place).map_err(|stuck| stuck.why);
        let mut reason = Reason {
            role,
            text: print_typed::expr(self.module, e),
            span: e.span,
            truth,
            bound: Vec::new(),
            readings: Vec::new(),
            parts: Vec::new(),
        };
        if place.depth >= MAX_DEPTH {
            return reason;
        }
        let place = &Place { depth: place.depth + 1, ..place.clone() };
        match (&e.kind, truth) {
            (ExprKind::Not(a), _) => reason.parts.push(self.reason(Role::Negated, a, place)),
            (ExprKind::And(items), truth) => {
                // Show the deciding conjunct: a false one, or else one that is stuck.
                self.items(items, truth, false, Role::Conjunct, place, &mut reason.parts);
            }
            (ExprKind::Or(items), truth) => {
                self.items(items, truth, true, Role::Disjunct, place, &mut reason.parts);
            }
            (ExprKind::Implies(a, b), Ok(true)) => {
                let premise = self.truth(a, place) == Ok(false);
                let (role, part) = if premise { (Role::Premise, a) } else { (Role::Conclusion, b) };
                reason.parts.push(self.reason(role, part, place));
            }
            (ExprKind::Implies(a, b), _) => {
                reason.parts.push(self.reason(Role::Premise, a, place));
                reason.parts.push(self.reason(Role::Conclusion, b, place));
            }
            (ExprKind::Iff(a, b), _) => {
                reason.parts.push(self.reason(Role::Side, a, place));
                reason.parts.push(self.reason(Role::Side, b, place));
            }
            (ExprKind::If(condition, then, otherwise), _) => {
                let branch = match self.truth(condition, place) {
                    Ok(true) => Some(then),
                    Ok(false) => Some(otherwise),
                    Err(_) => None,
                };
                reason.parts.push(self.reason(Role::Condition, condition, place));
                reason.parts.extend(branch.map(|branch| self.reason(Role::Branch, branch, place)));
            }
            (ExprKind::Quantifier(quantifier, binders, body), Ok(truth)) => {
                if truth == (*quantifier == Quantifier::Exists) {
                    self.instance(e, binders, body, place, &mut reason);
                } else {
                    let domains = binders.iter().filter_map(|binder| binder.domain.as_ref());
                    reason.readings.extend(domains.filter_map(|domain| self.reading(domain, place)));
                }
            }
            (ExprKind::Apply(operator, args, time), _) => {
                let definition = &self.module.operators[*operator];
                let mut locals = place.locals.clone();
                for (param, arg) in definition.params.iter().zip(args) {
                    match self.evaluator.value_with(arg, &place.locals, place.moment) {
                        Ok(value) => {
                            let name = self.names.local(*param).to_owned();
                            reason.bound.push((name, self.names.value(&value)));
                            locals.push((*param, value));
                        }
                        // The body cannot be explained without the value of the argument.
                        Err(_) => return reason,
                    }
                }
                let inner = Place {
                    locals,
                    moment: shifted_moment(place.moment, *time),
                    other: place.other.map(|other| shifted_moment(other, *time)),
                    depth: place.depth,
                };
                let role = Role::Definition(definition.name.clone());
                reason.parts.push(self.reason(role, &definition.body, &inner));
            }
            (ExprKind::ActionBox(action, subscript), _) => {
                reason.parts.push(self.reason(Role::Disjunct(1), action, place));
                reason.readings.extend(self.reading(subscript, place));
            }
            (ExprKind::Unchanged(a), _) => self.changed(a, place, &mut reason.readings),
            (ExprKind::Equal(a, b) | ExprKind::Compare(_, a, b), _) => {
                reason.readings.extend([a, b].into_iter().filter_map(|side| self.reading(side, place)));
            }
            (ExprKind::In(a, set) | ExprKind::SubsetEq(a, set), _) => {
                reason.readings.extend([a, set].into_iter().filter_map(|side| self.reading(side, place)));
                if truth == Ok(false) {
                    reason.bound.extend(self.stranger(e, place));
                }
            }
            _ => reason.readings.extend(self.reading(e, place)),
        }
        reason
    }

    /// Explains the operands that decide a conjunction or disjunction.
    fn items(
        &self,
        items: &[Expr],
        truth: Result<bool, Why>,
        deciding: bool,
        role: fn(usize) -> Role,
        place: &Place<'_>,
        parts: &mut Vec<Reason>,
    ) {
        let chosen: Vec<(usize, &Expr)> = match truth {
            Ok(truth) if truth == deciding => {
                let mut items = items.iter().enumerate();
                items.find(|(_, item)| self.truth(item, place) == Ok(deciding)).into_iter().collect()
            }
            // A false disjunction needs all its operands; a true conjunction needs no explanation.
            Ok(false) => items.iter().enumerate().take(MAX_PARTS).collect(),
            Ok(true) => Vec::new(),
            Err(_) => {
                let mut items = items.iter().enumerate();
                items.find(|(_, item)| self.truth(item, place).is_err()).into_iter().collect()
            }
        };
        parts.extend(chosen.into_iter().map(|(position, item)| self.reason(role(position + 1), item, place)));
    }

    /// Adds the witness or counterexample that decides a quantifier, with an explanation of the body.
    fn instance(&self, e: &Expr, binders: &[Binder], body: &Expr, place: &Place<'_>, reason: &mut Reason) {
        let Some(values) = self.evaluator.witness(e, &place.locals, place.moment) else { return };
        let mut locals = place.locals.clone();
        for (binder, value) in binders.iter().zip(values) {
            reason.bound.push((self.names.local(binder.local).to_owned(), self.names.value(&value)));
            locals.push((binder.local, value));
        }
        let inner = Place { locals, ..place.clone() };
        reason.parts.push(self.reason(Role::Instance, body, &inner));
    }

    /// An element of the left set that is not in the right one, if one can be found.
    fn stranger(&self, e: &Expr, place: &Place<'_>) -> Option<(String, String)> {
        let stranger = self.evaluator.stranger(e, &place.locals, place.moment)?;
        Some(("element".to_owned(), self.names.value(&stranger)))
    }

    /// Adds the components of a tuple whose values changed in the step.
    fn changed(&self, e: &Expr, place: &Place<'_>, into: &mut Vec<Reading>) {
        if let ExprKind::Tuple(items) = &e.kind {
            for item in items {
                self.changed(item, place, into);
            }
            return;
        }
        let after = Moment { now: place.moment.next, next: None };
        let before = self.evaluator.value_with(e, &place.locals, place.moment).ok();
        let after = self.evaluator.value_with(e, &place.locals, after).ok();
        if before != after {
            into.push(Reading {
                text: print_typed::expr(self.module, e),
                value: after.map(|value| self.names.value(&value)),
                before: before.map(|value| self.names.value(&value)),
            });
        }
    }

    /// Evaluates a term for display. Returns `None` for a literal.
    #[expect(clippy::wildcard_enum_match_arm, reason = "all other terms are worth showing")]
    fn reading(&self, e: &Expr, place: &Place<'_>) -> Option<Reading> {
        match &e.kind {
            ExprKind::Bool(_) | ExprKind::Int(_) | ExprKind::Str(_) | ExprKind::Builtin(_) => return None,
            ExprKind::Negate(a) if matches!(a.kind, ExprKind::Int(_)) => return None,
            _ => {}
        }
        let value = self.evaluator.value_with(e, &place.locals, place.moment).ok();
        let before = place.other.and_then(|other| self.evaluator.value_with(e, &place.locals, other).ok());
        let before = before.filter(|before| value.as_ref().is_some_and(|value| value != before));
        Some(Reading {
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
        for reading in &self.readings {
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
