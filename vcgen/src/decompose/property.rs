//! Classifies the statement of a theorem as an invariant, a refinement, a liveness property, or a formula
//! without temporal operators.
//!
//! Weakening a premise is sound, so only the safety part of a specification is kept (see `specification`),
//! and only liveness properties use the rest. No part of a conclusion may be dropped.
//!
//! A *key* identifies a formula up to alpha-equivalence.

use std::collections::BTreeSet;

use lang::ids::Id;
use lang::sort::Sort;
use lang::source::Span;
use lang::typed::alpha::{Key, is_alpha_equivalent};
use lang::typed::{Binder, Expr, ExprKind, Quantifier, Time, VariableId};

use super::errors::DecomposeError;
use super::facts::is_constant;
use super::liveness::{Claim, is_liveness};
use super::specification::Specification;
use crate::expr;
use crate::program::Program;

/// The form of a theorem's statement, which determines its proof rule.
pub(crate) enum Property {
    /// `Spec => []P`.
    Invariant { specification: Specification, invariant: Expr },
    /// `Spec => M!Spec`: an abstract initial predicate, and the abstract actions that each step must satisfy.
    Refinement {
        specification: Specification,
        init: Expr,
        simulated: Vec<AbstractAction>,
        /// The key of the safety part of the abstract specification, if it has no parameters and no nested
        /// implications.
        conclusion: Option<Key>,
    },
    /// A formula without temporal operators.
    Formula(Expr),
    /// `Spec => F`, where `F` is a liveness property.
    Liveness(Claim),
    /// A conjunction of temporal properties. Invariants and refinements may use the invariants before them.
    Several(Vec<Self>),
}

impl Property {
    /// Returns the specification of a single temporal property.
    pub(crate) fn specification(&self) -> Option<&Specification> {
        match self {
            Self::Invariant { specification, .. }
            | Self::Refinement { specification, .. }
            | Self::Liveness(Claim { specification, .. }) => Some(specification),
            Self::Formula(_) | Self::Several(_) => None,
        }
    }

    /// Returns the variables that an invariant or a refinement reads.
    pub(crate) fn variables(&self, program: &Program) -> BTreeSet<VariableId> {
        match self {
            Self::Invariant { invariant, .. } => variables_of(program, invariant, &[]),
            Self::Refinement { init, simulated, .. } => variables_of(program, init, simulated),
            Self::Formula(_) | Self::Liveness(_) | Self::Several(_) => BTreeSet::new(),
        }
    }
}

/// Returns the variables that a state predicate and some abstract actions read, primed or not.
pub(super) fn variables_of(
    program: &Program,
    state: &Expr,
    simulated: &[AbstractAction],
) -> BTreeSet<VariableId> {
    let mut read = BTreeSet::new();
    for part in simulated.iter().flat_map(|it| [&it.action, &it.subscript]).chain([state]) {
        expr::reads(program, part, Time::Now, &mut read);
        expr::reads(program, part, Time::Next, &mut read);
    }
    read
}

/// An abstract action to simulate: `\A x \in S : [][A]_v`, where `S` is constant.
#[derive(Clone)]
pub(crate) struct AbstractAction {
    /// The enclosing binders, with fresh variables.
    pub(crate) binders: Vec<Binder>,
    pub(crate) action: Expr,
    pub(crate) subscript: Expr,
}

/// Whether a formula contains a temporal operator, directly or through definitions. An `ENABLED` that could
/// not be eliminated counts as temporal.
pub(crate) fn is_temporal(program: &Program, expr: &Expr) -> bool {
    expr::any(expr, &mut |node| match &node.kind {
        ExprKind::Always(_) | ExprKind::Temporal(..) => true,
        ExprKind::Apply(operator, _, _) => program.is_temporal(*operator),
        _ => false,
    })
}

/// Unfolds an application of a temporal operator at the head.
pub(super) fn unfold_temporal(program: &Program, expr: &Expr) -> Expr {
    match &expr.kind {
        ExprKind::Apply(operator, args, Time::Now) if is_temporal(program, expr) => {
            unfold_temporal(program, &program.unfold(*operator, args, Time::Now))
        }
        _ => expr.clone(),
    }
}

/// Classifies the statement of a theorem.
pub(crate) fn classify_theorem(program: &Program, statement: &Expr) -> Result<Property, DecomposeError> {
    if !is_temporal(program, statement) {
        return Ok(Property::Formula(statement.clone()));
    }
    let mut properties = Vec::new();
    classify_statement(program, statement, &StatementContext::default(), &mut properties)?;
    match properties.len() {
        1 => Ok(properties.remove(0)),
        _ => Ok(Property::Several(properties)),
    }
}

/// The quantifiers and premises that enclose a subformula of a statement.
#[derive(Clone, Default)]
struct StatementContext {
    /// The binders, with fresh variables that are treated as constants.
    binders: Vec<Binder>,
    /// The premises.
    premises: Vec<Expr>,
}

fn classify_statement(
    program: &Program,
    statement: &Expr,
    context: &StatementContext,
    properties: &mut Vec<Property>,
) -> Result<(), DecomposeError> {
    let statement = unfold_temporal(program, statement);
    match &statement.kind {
        // Generalization: prove the body for arbitrary constants.
        ExprKind::Quantifier(Quantifier::Forall, quantified, body) if is_temporal(program, &statement) => {
            let mut context = context.clone();
            let body = freshen_binders(program, quantified, body, &mut context.binders)?;
            classify_statement(program, &body, &context, properties)
        }
        ExprKind::Implies(premise, conclusion) => {
            let mut context = context.clone();
            context.premises.push(premise.clone());
            classify_statement(program, conclusion, &context, properties)
        }
        ExprKind::Iff(left, right) => {
            for (premise, conclusion) in [(left, right), (right, left)] {
                let mut context = context.clone();
                context.premises.push(premise.clone());
                classify_statement(program, conclusion, &context, properties)?;
            }
            Ok(())
        }
        ExprKind::And(items) if context.premises.is_empty() => {
            items.iter().try_for_each(|item| classify_statement(program, item, context, properties))
        }
        _ => classify_conclusion(program, &statement, context, properties),
    }
}

/// Classifies a conclusion about all behaviors that satisfy the premises of the context.
fn classify_conclusion(
    program: &Program,
    conclusion: &Expr,
    context: &StatementContext,
    properties: &mut Vec<Property>,
) -> Result<(), DecomposeError> {
    let Some(span) = context.premises.first().map(|premise| premise.span) else {
        return Err(DecomposeError::UnsupportedTheorem { at: conclusion.span });
    };
    let premise = expr::and(context.premises.iter().cloned(), span);
    let (specification, parameters, bound) = parse_with_parameters(program, &premise, &context.binders);
    let mut read = Conclusion::default();
    read.add(program, conclusion, &bound)?;
    let Conclusion { init, invariants, simulated, liveness, nested_implications: further } = read;
    // An action outside `[]` constrains only the first step, and was most likely meant for all steps.
    let mistaken = specification.unused.iter().find(|unused| !is_temporal(program, unused));
    // Without a next-state action, any step is allowed and only valid formulas are invariants.
    if specification.next.is_empty() || mistaken.is_some() {
        let at = mistaken.or(specification.unused.first()).map_or(premise.span, |unused| unused.span);
        return Err(DecomposeError::UnsupportedSpecification { at });
    }
    if !invariants.is_empty() {
        let invariant = expr::and(invariants, conclusion.span);
        properties.push(Property::Invariant { specification: specification.clone(), invariant });
    }
    if !(init.is_empty() && simulated.is_empty()) {
        let init = expr::and(init, conclusion.span);
        let is_whole = context.binders.is_empty() && further.is_empty();
        let conclusion = is_whole.then(|| safety_key(program, conclusion, &liveness)).flatten();
        properties.push(Property::Refinement { specification, init, simulated, conclusion });
    }
    for (binders, conclusion) in liveness {
        let binders: Vec<Binder> = parameters.iter().cloned().chain(binders).collect();
        properties.push(Property::Liveness(liveness_claim(program, &context.premises, &binders, conclusion)));
    }
    for (binders, premise, conclusion) in further {
        let binders = parameters.iter().cloned().chain(binders).collect();
        let mut context = StatementContext { binders, premises: context.premises.clone() };
        context.premises.push(premise);
        classify_statement(program, &conclusion, &context, properties)?;
    }
    Ok(())
}

/// Parses a premise. Also returns the binders that are its parameters, and the others.
fn parse_with_parameters(
    program: &Program,
    premise: &Expr,
    binders: &[Binder],
) -> (Specification, Vec<Binder>, Vec<Binder>) {
    let mut specification = Specification::parse(program, premise);
    // A bound variable that the premise mentions stays free, so that it has the same value in the premise and
    // the conclusion. So do the variables in its domain.
    let mut mentioned = expr::free_locals(premise);
    for binder in binders.iter().rev() {
        if mentioned.contains(&binder.local) {
            mentioned.extend(binder.domain.iter().flat_map(expr::free_locals));
        }
    }
    let (parameters, bound): (Vec<Binder>, Vec<Binder>) =
        binders.iter().cloned().partition(|binder| mentioned.contains(&binder.local));
    for binder in &parameters {
        specification.add_parameter(program, binder);
    }
    (specification, parameters, bound)
}

/// The key of the part of a conclusion that remains without its `liveness` conjuncts, if it has one.
fn safety_key(program: &Program, conclusion: &Expr, liveness: &[(Vec<Binder>, Expr)]) -> Option<Key> {
    let whole = Specification::parse(program, conclusion);
    if liveness.is_empty() {
        return Some(whole.full_key);
    }
    let is_dropped = |(_, conjunct): &(Vec<Binder>, Expr)| {
        let parsed = Specification::parse(program, conjunct);
        parsed.init.is_empty() && parsed.next.is_empty()
    };
    (whole.unused.is_empty() && liveness.iter().all(is_dropped)).then_some(whole.key)
}

/// Builds a liveness claim. Its specification ends with the first premise that has a next-state action, so
/// that `Spec => (P => <>Q)` may use the invariants of `Spec`.
fn liveness_claim(program: &Program, premises: &[Expr], binders: &[Binder], conclusion: Expr) -> Claim {
    let has_steps = |premise: &Expr| !Specification::parse(program, premise).next.is_empty();
    let n_of_specification = premises.iter().position(has_steps).map_or(premises.len(), |last| last + 1);
    let premise = expr::and(premises[..n_of_specification].iter().cloned(), premises[0].span);
    let (specification, _, binders) = parse_with_parameters(program, &premise, binders);
    Claim { specification, n_of_specification, premises: premises.to_vec(), binders, conclusion }
}

/// The conjuncts of a conclusion, classified by their proof rules.
#[derive(Clone, Default)]
struct Conclusion {
    init: Vec<Expr>,
    invariants: Vec<Expr>,
    simulated: Vec<AbstractAction>,
    /// Liveness properties, each with its enclosing binders.
    liveness: Vec<(Vec<Binder>, Expr)>,
    /// Nested temporal implications, each as its enclosing binders, its premise and its conclusion.
    nested_implications: Vec<(Vec<Binder>, Expr, Expr)>,
}

impl Conclusion {
    /// Adds a formula that is universally quantified over `binders`.
    fn add(&mut self, program: &Program, formula: &Expr, binders: &[Binder]) -> Result<(), DecomposeError> {
        let formula = unfold_temporal(program, formula);
        match &formula.kind {
            ExprKind::And(items) => items.iter().try_for_each(|item| self.add(program, item, binders)),
            ExprKind::Quantifier(Quantifier::Forall, quantified, body) if is_temporal(program, &formula) => {
                let mut binders = binders.to_vec();
                let body = freshen_binders(program, quantified, body, &mut binders)?;
                self.add(program, &body, &binders)
            }
            ExprKind::Implies(premise, conclusion) if is_temporal(program, &formula) => {
                self.nested_implications.push((binders.to_vec(), premise.clone(), conclusion.clone()));
                Ok(())
            }
            _ if is_liveness(program, &formula) => {
                self.liveness.push((binders.to_vec(), formula));
                Ok(())
            }
            ExprKind::Always(inner) => {
                let mut safety = self.clone();
                match safety.add_always(program, inner, binders) {
                    Ok(()) => *self = safety,
                    // The liveness rules follow a violating behavior through any number of nested boxes.
                    Err(_) if !expr::mentions_next(program, inner) => {
                        self.liveness.push((binders.to_vec(), formula));
                    }
                    Err(error) => return Err(error),
                }
                Ok(())
            }
            _ if is_temporal(program, &formula) || expr::mentions_next(program, &formula) => {
                Err(DecomposeError::UnsupportedTheorem { at: formula.span })
            }
            _ => {
                self.init.push(expr::for_all(binders, formula));
                Ok(())
            }
        }
    }

    /// Adds `[]F`. `[]` distributes over conjunction and over universal quantifiers with constant domains.
    fn add_always(
        &mut self,
        program: &Program,
        inner: &Expr,
        binders: &[Binder],
    ) -> Result<(), DecomposeError> {
        let inner = unfold_temporal(program, inner);
        let unsupported = || Err(DecomposeError::UnsupportedTheorem { at: inner.span });
        match &inner.kind {
            ExprKind::ActionBox(action, subscript) => {
                let (action, subscript) = (action.clone(), subscript.clone());
                self.simulated.push(AbstractAction { binders: binders.to_vec(), action, subscript });
                Ok(())
            }
            _ if expr::mentions_next(program, &inner) => unsupported(),
            _ if !is_temporal(program, &inner) => {
                self.invariants.push(expr::for_all(binders, inner));
                Ok(())
            }
            ExprKind::And(items) => items.iter().try_for_each(|item| self.add_always(program, item, binders)),
            ExprKind::Always(inner) => self.add_always(program, inner, binders),
            ExprKind::Quantifier(Quantifier::Forall, quantified, body) => {
                let mut binders = binders.to_vec();
                let body = freshen_binders(program, quantified, body, &mut binders)?;
                self.add_always(program, &body, &binders)
            }
            ExprKind::Implies(premise, conclusion) if !is_temporal(program, premise) => {
                self.add_stable(program, premise, conclusion, binders)
            }
            _ => unsupported(),
        }
    }

    /// Adds `[](P => F)`, where `F` is a conjunction of state predicates and formulas `[]Q`.
    ///
    /// `[](P => []Q)` follows from `[](P => Q)` and the stability of `P`: `[][P => P']_v`, where `v` is the
    /// tuple of the variables that `P` reads.
    fn add_stable(
        &mut self,
        program: &Program,
        premise: &Expr,
        conclusion: &Expr,
        binders: &[Binder],
    ) -> Result<(), DecomposeError> {
        let conclusion = unfold_temporal(program, conclusion);
        match &conclusion.kind {
            ExprKind::And(items) if is_temporal(program, &conclusion) => {
                items.iter().try_for_each(|item| self.add_stable(program, premise, item, binders))
            }
            ExprKind::Always(inner)
                if !is_temporal(program, inner) && !expr::mentions_next(program, inner) =>
            {
                if !is_alpha_equivalent(premise, inner) {
                    self.invariants.push(expr::for_all(binders, expr::implies(premise, inner)));
                }
                let mut read = BTreeSet::new();
                expr::reads(program, premise, Time::Now, &mut read);
                let action = expr::implies(premise, &expr::prime(program, premise));
                let subscript = tuple(program, &read, premise.span);
                self.simulated.push(AbstractAction { binders: binders.to_vec(), action, subscript });
                Ok(())
            }
            _ if is_temporal(program, &conclusion) => {
                Err(DecomposeError::UnsupportedTheorem { at: conclusion.span })
            }
            _ => {
                self.invariants.push(expr::for_all(binders, expr::implies(premise, &conclusion)));
                Ok(())
            }
        }
    }
}

/// Builds the tuple `<<x, y>>` of the given variables.
fn tuple(program: &Program, variables: &BTreeSet<VariableId>, span: Span) -> Expr {
    let mut ids: Vec<VariableId> = variables.iter().copied().collect();
    ids.sort_unstable_by_key(|id| id.index());
    let variable = |id: &VariableId| {
        let sort = program.module.variables[*id].sort.clone();
        Expr::new(ExprKind::Variable(*id, Time::Now), sort, span)
    };
    let items: Vec<Expr> = ids.iter().map(variable).collect();
    let sorts = items.iter().map(|item| item.sort.clone()).collect();
    Expr::new(ExprKind::Tuple(items), Sort::Tuple(sorts), span)
}

/// Renames the variables of a quantifier to fresh ones, appends them to `binders`, and returns the renamed
/// body. Their domains must be constant.
pub(super) fn freshen_binders(
    program: &Program,
    quantified: &[Binder],
    body: &Expr,
    binders: &mut Vec<Binder>,
) -> Result<Expr, DecomposeError> {
    let mut map = std::collections::BTreeMap::new();
    for binder in quantified {
        // A domain cannot mention the other variables of its quantifier, so it needs no renaming.
        if let Some(domain) = binder.domain.as_ref().filter(|domain| !is_constant(program, domain)) {
            return Err(DecomposeError::UnsupportedTheorem { at: domain.span });
        }
        let local = program.fresh_like(binder.local);
        map.insert(binder.local, program.local_expr(local));
        binders.push(Binder { local, domain: binder.domain.clone() });
    }
    Ok(expr::substitute(program, body, &map))
}
