//! The form of a theorem's statement, which decides the side checks that it needs.
//!
//! It is read off the resolved module, so it does not depend on sorts. Only the usual forms are recognized, and any
//! other needs all checks.
#![allow(clippy::wildcard_enum_match_arm, reason = "few forms of expression combine temporal formulas")]

use std::collections::{BTreeMap, BTreeSet};

use lang::resolved::{DefId, Expr, ExprKind, Level, LocalId, Module};
use lang::source::Span;
use lang::typed::{FactKind, Quantifier, TemporalOp};

/// What a theorem assumes and concludes about behaviors.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StatementForm {
    /// Whether a premise is a condition on the first state.
    has_initial_predicate: bool,
    /// Whether a premise has the form `[][A]_v`.
    has_actions: bool,
    /// Whether the conclusion may say that something happens eventually.
    concludes_liveness: bool,
    premises: Premises,
    /// The temporal formulas on the left of a `=>`, and the conclusions that may hide one, in order.
    temporal_premises: Vec<Span>,
    /// The premises besides fairness that follow the specification, such as `P` in `Spec => (P => Property)`.
    further_conditions: Vec<Span>,
    /// The first premise that says that something happens eventually, other than by fairness.
    eventuality: Option<Span>,
}

/// The least usual kind of premise in a statement.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Premises {
    /// An initial predicate, `[][A]_v` or `[]P`.
    #[default]
    Safety,
    /// A fairness condition, or another such as `<>P`.
    Liveness,
    /// Any other, or a specification in another place than a premise, as in `~Spec \/ Property`.
    Irregular,
}

impl StatementForm {
    /// The forms of the temporal theorems of a module, by their names.
    pub(crate) fn of_theorems(module: &Module) -> BTreeMap<String, Self> {
        let mut forms = BTreeMap::new();
        for fact in &module.facts {
            if fact.kind == FactKind::Theorem && fact.statement.level == Level::Temporal {
                let mut reader =
                    Reader { module, seen: BTreeSet::new(), n_quantifiers: 0, form: Self::default() };
                reader.read(&fact.statement, Place::Statement);
                forms.insert(fact.name.clone(), reader.form);
            }
        }
        forms
    }

    /// The temporal premises after the first, such as `B` in `A => (B => C)`.
    pub fn further_premises(&self) -> &[Span] {
        self.temporal_premises.get(1..).unwrap_or_default()
    }

    /// For a safety property, a premise that may exclude every behavior that begins with a violating trace.
    pub fn excluding_premise(&self) -> Option<Span> {
        self.eventuality.filter(|_| !self.concludes_liveness)
    }

    /// Whether the theorem is about the behaviors of a specification.
    pub fn has_actions(&self) -> bool {
        self.has_actions
    }

    /// Whether that specification has an initial predicate.
    pub fn needs_initial_state(&self) -> bool {
        self.has_actions && self.has_initial_predicate
    }

    /// Whether a proof may rest on fairness. The automatic provers prove safety without liveness premises, but a written
    /// or kept proof may use any premise.
    pub fn may_use_fairness(&self, is_given: bool) -> bool {
        (self.has_actions && self.concludes_liveness) || (is_given && self.premises > Premises::Safety)
    }

    /// Whether it has premises that the vacuity checks do not see.
    pub fn is_irregular(&self) -> bool {
        self.premises == Premises::Irregular
    }

    /// Whether the first premise is not the only one.
    pub fn has_several_premises(&self) -> bool {
        !self.further_conditions.is_empty() || !self.further_premises().is_empty()
    }

    /// The premises besides fairness that follow the specification.
    pub fn further_conditions(&self) -> &[Span] {
        &self.further_conditions
    }

    /// Whether one of those is missing from the normal form of the specification. That of a liveness property ends with
    /// the next-state action.
    pub fn has_condition_outside_specification(&self) -> bool {
        !self.further_conditions.is_empty() && self.concludes_liveness
    }
}

/// Where a formula occurs in a statement.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Place {
    /// It is the statement, or a part that is claimed under the premises around it.
    Statement,
    Premise,
    /// It is inside a conclusion, and not negated.
    Conclusion,
    /// It is inside a form that is not recognized, and so may be assumed or concluded.
    Unknown,
}

struct Reader<'m> {
    module: &'m Module,
    seen: BTreeSet<(DefId, Place)>,
    /// The number of universal quantifiers around the current part of the statement.
    n_quantifiers: usize,
    form: StatementForm,
}

impl Reader<'_> {
    fn read(&mut self, formula: &Expr, place: Place) {
        match &formula.kind {
            _ if formula.level < Level::Temporal => self.read_non_temporal(formula, place),
            ExprKind::Apply(id, args, _) if args.iter().all(|argument| argument.level < Level::Temporal) => {
                self.read_definition(*id, place);
            }
            ExprKind::And(items) => {
                for item in items {
                    self.read(item, place);
                }
            }
            _ => match place {
                Place::Statement => self.read_statement(formula),
                Place::Premise => self.read_premise(formula),
                Place::Conclusion => self.read_conclusion(formula),
                Place::Unknown => self.read_unknown(formula),
            },
        }
    }

    fn read_non_temporal(&mut self, formula: &Expr, place: Place) {
        match (place, formula.level) {
            (Place::Premise, Level::State) => self.form.has_initial_predicate = true,
            (Place::Premise, Level::Action) => self.assume(Premises::Irregular),
            _ => {}
        }
    }

    fn read_definition(&mut self, id: DefId, place: Place) {
        if self.seen.insert((id, place)) {
            self.read(&self.module.defs[id].body, place);
        }
    }

    fn read_statement(&mut self, formula: &Expr) {
        match &formula.kind {
            ExprKind::Quantifier(Quantifier::Forall, _, body) => {
                self.n_quantifiers += 1;
                self.read(body, Place::Statement);
                self.n_quantifiers -= 1;
            }
            ExprKind::Implies(premise, conclusion) => {
                // The condition in `\A n \in Node : Correct(n) => ...` is no premise of the whole theorem.
                let selects_values = self.n_quantifiers > 0 && has_free_variable(premise);
                if self.form.has_actions && !self.is_fairness(premise) && !selects_values {
                    self.form.further_conditions.push(premise.span);
                }
                if premise.level == Level::Temporal {
                    self.form.temporal_premises.push(premise.span);
                }
                self.read(premise, Place::Premise);
                self.read(conclusion, Place::Statement);
            }
            _ => self.read_conclusion(formula),
        }
    }

    fn read_premise(&mut self, formula: &Expr) {
        let is_eventuality = |part: &Expr| {
            matches!(part.kind, ExprKind::Temporal(TemporalOp::Eventually | TemporalOp::LeadsTo, _))
        };
        if self.form.eventuality.is_none() && self.module.reachable([formula]).any(is_eventuality) {
            self.form.eventuality = Some(formula.span);
        }
        match &formula.kind {
            ExprKind::Quantifier(Quantifier::Forall, _, body) => self.read(body, Place::Premise),
            ExprKind::Implies(condition, body) if condition.level == Level::Constant => {
                self.read(body, Place::Premise);
            }
            ExprKind::Always(operand) if operand.level < Level::Temporal => {
                self.form.has_actions |= operand.level == Level::Action;
            }
            ExprKind::Temporal(
                TemporalOp::WeakFair | TemporalOp::StrongFair | TemporalOp::Eventually | TemporalOp::LeadsTo,
                _,
            ) => self.assume(Premises::Liveness),
            ExprKind::Always(operand)
                if matches!(operand.kind, ExprKind::Temporal(TemporalOp::Eventually, _)) =>
            {
                self.assume(Premises::Liveness);
            }
            _ => self.read_unknown(formula),
        }
    }

    fn read_conclusion(&mut self, formula: &Expr) {
        match &formula.kind {
            ExprKind::Always(body) | ExprKind::Quantifier(_, _, body) => self.read(body, Place::Conclusion),
            ExprKind::Implies(condition, body) if condition.level < Level::Temporal => {
                self.read(body, Place::Conclusion);
            }
            ExprKind::Or(items) => {
                for item in items {
                    self.read(item, Place::Conclusion);
                }
            }
            ExprKind::Not(operand) if is_eventually_of_state(operand) => {}
            ExprKind::Temporal(name, operands) => {
                self.form.concludes_liveness = true;
                if *name == TemporalOp::LeadsTo && self.has_fairness(&operands[0]) {
                    self.form.temporal_premises.push(formula.span);
                }
            }
            kind => {
                self.form.concludes_liveness = true;
                if matches!(kind, ExprKind::Implies(..)) || self.has_fairness(formula) {
                    self.form.temporal_premises.push(formula.span);
                }
                self.read_unknown(formula);
            }
        }
    }

    fn read_unknown(&mut self, formula: &Expr) {
        self.assume(Premises::Irregular);
        match &formula.kind {
            ExprKind::Always(operand) if operand.level == Level::Action => {
                self.form.has_initial_predicate = true;
                self.form.has_actions = true;
            }
            ExprKind::Apply(id, ..) => self.read_definition(*id, Place::Unknown),
            _ => {}
        }
        formula.kind.for_each_child(|operand| self.read(operand, Place::Unknown));
    }

    /// Whether a formula consists of fairness conditions.
    fn is_fairness(&self, formula: &Expr) -> bool {
        match &formula.kind {
            ExprKind::Temporal(name, _) => matches!(name, TemporalOp::WeakFair | TemporalOp::StrongFair),
            ExprKind::And(items) => items.iter().all(|item| self.is_fairness(item)),
            ExprKind::Quantifier(Quantifier::Forall, _, body) => self.is_fairness(body),
            ExprKind::Apply(id, ..) => {
                let def = &self.module.defs[*id];
                !def.recursive && self.is_fairness(&def.body)
            }
            _ => false,
        }
    }

    fn has_fairness(&self, formula: &Expr) -> bool {
        let may_be_fairness = |part: &Expr| match &part.kind {
            ExprKind::Temporal(name, _) => matches!(name, TemporalOp::WeakFair | TemporalOp::StrongFair),
            // The body of a recursive definition may lack a part that a later definition gives it.
            ExprKind::Apply(id, ..) => part.level == Level::Temporal && self.module.defs[*id].recursive,
            _ => false,
        };
        self.module.reachable([formula]).any(may_be_fairness)
    }

    fn assume(&mut self, premises: Premises) {
        self.form.premises = self.form.premises.max(premises);
    }
}

/// Whether a formula mentions a bound variable or a parameter that it does not bind itself.
fn has_free_variable(formula: &Expr) -> bool {
    let binders = formula.parts().flat_map(|part| part.kind.binders());
    let bound: BTreeSet<LocalId> = binders.map(|binder| binder.local).collect();
    formula.parts().any(|part| matches!(part.kind, ExprKind::Local(id, _) if !bound.contains(&id)))
}

/// Whether a formula is `<>P` for a state predicate `P`, whose negation is an invariant.
fn is_eventually_of_state(formula: &Expr) -> bool {
    matches!(&formula.kind, ExprKind::Temporal(TemporalOp::Eventually, operands) if operands[0].level <= Level::State)
}
