//! Describes a behavior that satisfies the premises of a liveness theorem and violates its conclusion.
//!
//! Sound: every such behavior satisfies one of the [`Violation`]s. Each step below pushes a negation inwards,
//! splits a disjunction, Skolemizes an existential, or drops a conjunct, which only admits more behaviors.

use lang::source::Span;
use lang::typed::{Binder, Expr, ExprKind as K, Quantifier, TemporalOp};

use crate::decompose::errors::DecomposeError;
use crate::decompose::facts::is_constant;
use crate::decompose::property::{freshen_binders, is_temporal, unfold_temporal};
use crate::enabled::expand_enabled;
use crate::expr;
use crate::obligation::Source;
use crate::program::Program;

/// The maximum number of cases into which the disjunctions of one theorem are split.
const MAX_CASES: usize = 32;

/// The known facts about a violating behavior. Its formulas may contain `ENABLED` and `<<A>>_v`.
#[derive(Clone, Debug)]
pub struct Violation {
    /// The Skolem constants, each of which has some value in its domain.
    pub fixed: Vec<Binder>,
    /// The facts about its suffixes. The first suffix is the whole behavior.
    pub suffixes: Vec<Suffix>,
    /// Its progress conditions.
    pub conditions: Vec<Condition>,
}

/// Facts that hold from some point on.
#[derive(Clone, Debug, Default)]
pub struct Suffix {
    /// The facts about its first state. Suffixes that have this list start in the order in which they are
    /// listed. One without it may start anywhere.
    pub start: Option<Vec<Expr>>,
    /// The facts about each state.
    pub states: Vec<Expr>,
    /// The facts about each step.
    pub steps: Vec<Expr>,
    /// If there are any, each of their values has a suffix of its own; the facts quantify over them.
    pub binders: Vec<Binder>,
    /// The lemmas that it comes from.
    pub(crate) sources: Vec<Source>,
}

/// A progress condition: for all values of `binders`, if `enabled` holds from some point on, then `taken`
/// holds at or after that point.
#[derive(Clone, Debug)]
pub struct Condition {
    /// The form in which it was written.
    pub kind: ConditionKind,
    /// The variables that it quantifies over. Their domains are constant.
    pub binders: Vec<Binder>,
    /// A state predicate.
    pub enabled: Expr,
    /// An action or a state predicate.
    pub taken: Expr,
    /// The position of the suffix in which it holds.
    pub suffix: usize,
    /// The lemmas that it comes from.
    pub(crate) sources: Vec<Source>,
}

impl Condition {
    /// The index of the theorem that it comes from, unless that is the one to prove.
    pub fn lemma(&self) -> Option<usize> {
        self.sources.iter().find_map(|it| if let Source::Fact(fact) = it { Some(*fact) } else { None })
    }
}

/// The formulas that are progress conditions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ConditionKind {
    /// `WF_v(A)`.
    Weak,
    /// `SF_v(A)`.
    Strong,
    /// `[]<>taken`.
    Recurrence,
    /// `enabled ~> taken`.
    Response,
}

impl ConditionKind {
    /// Whether `taken` also holds infinitely often if `enabled` only does.
    pub fn is_strong(self) -> bool {
        self != Self::Weak
    }
}

/// A formula, or its negation, that holds for all values of `binders` that satisfy `guards`.
#[derive(Clone)]
struct Assumed {
    formula: Expr,
    is_true: bool,
    binders: Vec<Binder>,
    /// Constant formulas.
    guards: Vec<Expr>,
    origin: Origin,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Origin {
    /// A premise whose safety part the obligations assume anyway.
    Specification,
    Premise,
    Conclusion,
    /// The theorem with this index.
    Lemma(usize),
}

/// The formulas of a theorem.
pub(super) struct Statement<'a> {
    pub(super) fixed: &'a [Binder],
    pub(super) specification: &'a [Expr],
    pub(super) premises: &'a [Expr],
    pub(super) lemmas: &'a [(usize, Expr)],
    pub(super) conclusion: &'a Expr,
}

/// The cases of a violation of a theorem.
pub(super) fn violations(
    program: &Program,
    statement: &Statement<'_>,
) -> Result<Vec<Violation>, DecomposeError> {
    let whole = |formula: &Expr, origin| Assumed {
        formula: formula.clone(),
        is_true: origin != Origin::Conclusion,
        binders: Vec::new(),
        guards: Vec::new(),
        origin,
    };
    let mut open = vec![whole(statement.conclusion, Origin::Conclusion)];
    open.extend(statement.lemmas.iter().rev().map(|(fact, lemma)| whole(lemma, Origin::Lemma(*fact))));
    open.extend(statement.premises.iter().rev().map(|premise| whole(premise, Origin::Premise)));
    open.extend(statement.specification.iter().rev().map(|it| whole(it, Origin::Specification)));
    let suffixes = vec![Suffix { start: Some(Vec::new()), ..Suffix::default() }];
    let violation = Violation { fixed: statement.fixed.to_vec(), suffixes, conditions: Vec::new() };
    let mut waiting = vec![Case { program, violation, suffix: 0, open, eventuality: None }];
    let mut done = Vec::new();
    while let Some(mut case) = waiting.pop() {
        while let Some(assumed) = case.open.pop().or_else(|| case.start_next_suffix()) {
            waiting.extend(case.assume(&assumed)?);
        }
        done.push(case.violation);
        if done.len() + waiting.len() > MAX_CASES {
            return Err(DecomposeError::UnsupportedTheorem { at: statement.conclusion.span });
        }
    }
    Ok(done)
}

/// A violation under construction.
#[derive(Clone)]
struct Case<'p> {
    program: &'p Program,
    violation: Violation,
    /// The suffix that the `open` formulas are about.
    suffix: usize,
    open: Vec<Assumed>,
    /// A formula that holds of a later suffix. Two such suffixes could start in either order, so only the
    /// last one is kept.
    eventuality: Option<Assumed>,
}

/// The top operator of a formula, after its negation has been pushed inwards.
enum Shape {
    /// A state predicate or an action.
    Atom(Expr),
    All(Vec<Assumed>),
    Any(Vec<Assumed>),
    /// `\E`, with its body.
    Some(Vec<Binder>, Assumed),
    Always(Assumed),
    Eventually(Assumed),
    /// `WF` or `SF`, with `ENABLED <<A>>_v` and `<<A>>_v`.
    Fair(ConditionKind, Expr, Expr),
    Unknown,
}

impl Assumed {
    fn part(&self, formula: &Expr, is_same: bool) -> Self {
        Self { formula: formula.clone(), is_true: self.is_true == is_same, ..self.clone() }
    }

    /// Whether the formula holds unconditionally.
    fn is_plain(&self) -> bool {
        self.binders.is_empty() && self.guards.is_empty()
    }

    /// Whether the formula may add Skolem constants, cases, and facts on which every premise would depend.
    fn is_of_theorem(&self) -> bool {
        !matches!(self.origin, Origin::Lemma(_))
    }

    fn close(&self, atom: &Expr) -> Expr {
        expr::for_all(&self.binders, expr::implies(&expr::and(self.guards.clone(), atom.span), atom))
    }

    fn sources(&self) -> Vec<Source> {
        if let Origin::Lemma(fact) = self.origin { vec![Source::Fact(fact)] } else { Vec::new() }
    }

    fn shape(&self, program: &Program) -> Shape {
        if !is_temporal(program, &expand_enabled(program, &self.formula)) {
            return Shape::Atom(if self.is_true { self.formula.clone() } else { expr::not(&self.formula) });
        }
        let formula = unfold_temporal(program, &self.formula);
        let junction = |is_all: bool, parts| if is_all { Shape::All(parts) } else { Shape::Any(parts) };
        let each = |items: &[Expr]| items.iter().map(|item| self.part(item, true)).collect();
        let modal = |is_always: bool, inner: &Expr| {
            if is_always {
                Shape::Always(self.part(inner, true))
            } else {
                Shape::Eventually(self.part(inner, true))
            }
        };
        match &formula.kind {
            K::Not(inner) => self.part(inner, false).shape(program),
            K::And(items) => junction(self.is_true, each(items)),
            K::Or(items) => junction(!self.is_true, each(items)),
            K::Implies(guard, body) if self.is_true && is_rigid(program, guard) => {
                let mut guarded = self.part(body, true);
                guarded.guards.push(guard.clone());
                Shape::All(vec![guarded])
            }
            K::Implies(left, right) => {
                junction(!self.is_true, vec![self.part(left, false), self.part(right, true)])
            }
            K::If(condition, then, otherwise) if !is_temporal(program, condition) => {
                let case = |condition: Expr, branch: &Expr| {
                    let branch = if self.is_true { branch.clone() } else { expr::not(branch) };
                    let formula = expr::formula(K::And(vec![condition, branch]), formula.span);
                    Self { formula, is_true: true, ..self.clone() }
                };
                Shape::Any(vec![case(condition.clone(), then), case(expr::not(condition), otherwise)])
            }
            K::Quantifier(quantifier, written, body) => {
                let mut binders = Vec::new();
                let Ok(body) = freshen_binders(program, written, body, &mut binders) else {
                    return Shape::Unknown;
                };
                let mut body = self.part(&body, true);
                if (*quantifier == Quantifier::Forall) != self.is_true {
                    return Shape::Some(binders, body);
                }
                body.binders.extend(binders);
                Shape::All(vec![body])
            }
            K::Always(inner) => modal(self.is_true, inner),
            K::Temporal(name, operands) => match (*name, operands.as_slice()) {
                (TemporalOp::Eventually, [inner]) => modal(!self.is_true, inner),
                (TemporalOp::LeadsTo, [cause, effect]) => {
                    let effect = temporal(TemporalOp::Eventually, [effect.clone()], formula.span);
                    modal(self.is_true, &expr::formula(K::Or(vec![expr::not(cause), effect]), formula.span))
                }
                (TemporalOp::WeakFair | TemporalOp::StrongFair, [action, subscript, rest @ ..]) => {
                    let taken =
                        temporal(TemporalOp::AngleAction, [action.clone(), subscript.clone()], action.span);
                    // In an instance, `ENABLED` was eliminated before the substitution.
                    let enabled = rest.first().cloned();
                    let enabled = enabled
                        .unwrap_or_else(|| temporal(TemporalOp::Enabled, [taken.clone()], action.span));
                    let kind = if *name == TemporalOp::WeakFair {
                        ConditionKind::Weak
                    } else {
                        ConditionKind::Strong
                    };
                    self.fairness(program, kind, enabled, taken)
                }
                _ => Shape::Unknown,
            },
            _ => Shape::Unknown,
        }
    }

    /// The negation of `WF` is `<>[]enabled /\ <>[]~taken`, and that of `SF` is `[]<>enabled /\ <>[]~taken`.
    fn fairness(&self, program: &Program, kind: ConditionKind, enabled: Expr, taken: Expr) -> Shape {
        if is_temporal(program, &expand_enabled(program, &enabled)) {
            return Shape::Unknown;
        }
        if self.is_true {
            return Shape::Fair(kind, enabled, taken);
        }
        let span = taken.span;
        let always = |inner: Expr| expr::formula(K::Always(inner), span);
        let eventually = |inner: Expr| temporal(TemporalOp::Eventually, [inner], span);
        let parts = if kind.is_strong() {
            vec![always(eventually(enabled)), eventually(always(expr::not(&taken)))]
        } else {
            vec![eventually(always(expr::and([always(enabled), always(expr::not(&taken))], span)))]
        };
        Shape::All(parts.iter().map(|part| self.part(part, false)).collect())
    }

    /// Drops the formula. The conclusion is not dropped silently.
    fn ignore(&self) -> Result<(), DecomposeError> {
        match self.origin {
            Origin::Conclusion => Err(DecomposeError::UnsupportedTheorem { at: self.formula.span }),
            Origin::Specification | Origin::Premise | Origin::Lemma(_) => Ok(()),
        }
    }
}

impl Case<'_> {
    /// Adds a formula about the current suffix. Returns the other cases, if it is a disjunction.
    fn assume(&mut self, assumed: &Assumed) -> Result<Vec<Self>, DecomposeError> {
        let is_splittable = assumed.is_plain() && assumed.is_of_theorem();
        match assumed.shape(self.program) {
            Shape::Atom(atom) if assumed.is_of_theorem() && !is_action(self.program, &atom) => {
                self.violation.suffixes[self.suffix].start.get_or_insert_default().push(assumed.close(&atom));
            }
            Shape::All(parts) => self.open.extend(parts.into_iter().rev()),
            Shape::Any(mut parts) if is_splittable => {
                let with =
                    |part: Assumed| Self { open: [self.open.clone(), vec![part]].concat(), ..self.clone() };
                let others = parts.split_off(1).into_iter().rev().map(with).collect();
                self.open.extend(parts);
                return Ok(others);
            }
            Shape::Some(binders, body) if is_splittable => {
                self.violation.fixed.extend(binders);
                self.open.push(body);
            }
            Shape::Always(inner) => self.assume_always(&inner, self.suffix)?,
            Shape::Fair(..) => self.assume_always(assumed, self.suffix)?,
            Shape::Eventually(inner) => match inner.shape(self.program) {
                Shape::Always(lasting) => self.assume_eventually_always(&inner, &lasting)?,
                _ if is_splittable => self.eventuality = Some(inner),
                _ => assumed.ignore()?,
            },
            Shape::Atom(_) | Shape::Any(_) | Shape::Some(..) | Shape::Unknown => assumed.ignore()?,
        }
        Ok(Vec::new())
    }

    /// Goes on to the suffix of the eventuality, and returns its formula.
    fn start_next_suffix(&mut self) -> Option<Assumed> {
        let eventuality = self.eventuality.take()?;
        self.suffix = self.violation.suffixes.len();
        self.violation.suffixes.push(Suffix { start: Some(Vec::new()), ..Suffix::default() });
        Some(eventuality)
    }

    /// Adds `<>always`, where `always` is `[]lasting`.
    fn assume_eventually_always(
        &mut self,
        always: &Assumed,
        lasting: &Assumed,
    ) -> Result<(), DecomposeError> {
        let suffix =
            Suffix { binders: always.binders.clone(), sources: always.sources(), ..Suffix::default() };
        self.violation.suffixes.push(suffix);
        self.assume_always(lasting, self.violation.suffixes.len() - 1)
    }

    /// Adds a formula that holds at every point of a suffix.
    fn assume_always(&mut self, assumed: &Assumed, suffix: usize) -> Result<(), DecomposeError> {
        let program = self.program;
        let (kind, enabled, taken) = match assumed.shape(program) {
            Shape::Atom(atom) => {
                let facts = &mut self.violation.suffixes[suffix];
                let is_known = suffix == 0 && assumed.origin == Origin::Specification;
                if !is_known && (assumed.is_of_theorem() || !facts.sources.is_empty()) {
                    let list = if is_action(program, &atom) { &mut facts.steps } else { &mut facts.states };
                    list.push(assumed.close(&atom));
                }
                return Ok(());
            }
            Shape::All(parts) => return parts.iter().try_for_each(|part| self.assume_always(part, suffix)),
            Shape::Always(inner) => return self.assume_always(&inner, suffix),
            Shape::Fair(kind, enabled, taken) => (kind, enabled, taken),
            Shape::Eventually(inner) => match inner.shape(program) {
                Shape::Atom(atom) => (ConditionKind::Recurrence, expr::bool(true, atom.span), atom),
                Shape::Always(lasting) => return self.assume_eventually_always(&inner, &lasting),
                _ => return assumed.ignore(),
            },
            Shape::Any(parts) => match response(program, &parts) {
                Some([cause, effect]) => (ConditionKind::Response, cause, effect),
                None => return assumed.ignore(),
            },
            Shape::Some(..) | Shape::Unknown => return assumed.ignore(),
        };
        let enabled = expr::and(assumed.guards.iter().cloned().chain([enabled]), taken.span);
        let (binders, sources) = (assumed.binders.clone(), assumed.sources());
        self.violation.conditions.push(Condition { kind, binders, enabled, taken, suffix, sources });
        Ok(())
    }
}

/// `P` and `Q`, if these are the disjuncts of `~P \/ <>Q`.
fn response(program: &Program, disjuncts: &[Assumed]) -> Option<[Expr; 2]> {
    let [first, second] = disjuncts else { return None };
    let (Shape::Atom(no_cause), Shape::Eventually(effect)) = (first.shape(program), second.shape(program))
    else {
        return None;
    };
    let Shape::Atom(effect) = effect.shape(program) else { return None };
    (!is_action(program, &no_cause)).then(|| [expr::not(&no_cause), effect])
}

fn temporal<const N: usize>(name: TemporalOp, operands: [Expr; N], span: Span) -> Expr {
    expr::formula(K::Temporal(name, operands.into()), span)
}

fn is_action(program: &Program, atom: &Expr) -> bool {
    expr::mentions_next(program, &expand_enabled(program, atom))
}

fn is_rigid(program: &Program, formula: &Expr) -> bool {
    is_constant(program, formula) && !is_temporal(program, formula)
}
