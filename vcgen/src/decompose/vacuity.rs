//! Vacuity checks. Contradictory premises prove everything, so each set of premises gets an obligation with
//! the goal `FALSE`, which must NOT be provable.
//!
//! NOTE(instances): an inconsistent axiom about all sets is usually false for the empty set or for an
//! infinite set, which has no maximum, minimum or cardinality. The module need not mention either, so the
//! axiom is also instantiated at `{}` and, if it ranges over subsets of `T`, at `T`. This is sound because
//! the instances follow from the assumption.
//!
//! A *branch* is one disjunct of an action, as guards and next values. An *opaque* operator is not unfolded,
//! but stays a symbol for the solver.

use std::collections::BTreeMap;

use lang::sort::Sort;
use lang::source::Span;
use lang::typed::{Binder, Expr, ExprKind, Quantifier, Time};

use super::consecution::for_each_initial_branch;
use super::facts::{FactLibrary, definitions};
use super::goal::skolemize;
use super::specification::Specification;
use super::step_context::{branch_context, tier};
use super::tree_builder::{DraftObligation, TreeBuilder};
use super::well_definedness::is_error_branch;
use crate::action::{Branch, branches};
use crate::expr;
use crate::obligation::{
    Hypothesis, NodeId, ObligationKind, QuantifierInstance, Source, SpecificationPart, VacuityCheck,
    VacuitySubject,
};
use crate::program::Program;
use crate::rewrite::rewrite_closed;

/// Adds the vacuity check for the assumptions, axioms and omitted theorems of the module together.
pub(crate) fn check_assumptions(program: &Program, out: &mut TreeBuilder, library: &FactLibrary) {
    let mut hypotheses = library.assumed(program);
    let Some(first) = hypotheses.first() else { return };
    let span = first.formula.span;
    let mut instances = Vec::new();
    for assumption in hypotheses.clone() {
        for (instance, formula) in boundary_instances(program, &assumption) {
            hypotheses.push(Hypothesis { label: instance.label.clone(), formula, ..assumption.clone() });
            instances.push(instance);
        }
    }
    add_definitions(program, &mut hypotheses, span);
    let node = out.add_root("assumptions", span);
    let obligation = add_vacuity_obligation(out, node, "vacuity", hypotheses, span);
    let subject = VacuitySubject::Assumptions;
    out.tree.vacuity.push(VacuityCheck { subject, obligation, span, instances, branch: None });
}

impl TreeBuilder {
    /// Records that the current derivation checks a part of a specification.
    pub(super) fn record_check(&mut self, specification: &Specification, part: SpecificationPart) {
        self.checked_parts.insert((specification.key.clone(), part));
    }
}

/// Adds the vacuity checks for the initial predicate of a theorem that has no proof by induction.
pub(super) fn check_initial_predicate(
    program: &Program,
    out: &mut TreeBuilder,
    library: &FactLibrary,
    theorem: usize,
    node: NodeId,
    specification: &Specification,
) {
    for_each_initial_branch(program, out, library, theorem, node, specification, &mut |_, _, _| {});
}

/// Adds the vacuity checks for all branches of the next-state action of a theorem that has no proof by action.
pub(super) fn check_actions(
    program: &Program,
    out: &mut TreeBuilder,
    library: &FactLibrary,
    theorem: usize,
    node: NodeId,
    specification: &Specification,
    invariants: &[Hypothesis],
) {
    out.record_check(specification, SpecificationPart::Actions);
    let constants = library.constant_facts(program, |_| tier::FACTS);
    for branch in specification.next.iter().flat_map(|(action, _)| branches(program, action)) {
        let (_, guards, _) = branch_context(program, &branch, invariants);
        let hypotheses = [&guards, invariants, &constants].concat();
        check_action(program, out, &program.module.facts[theorem].name, &branch, hypotheses, node);
    }
}

/// Adds the vacuity check for a branch of the next-state action together with the invariant.
pub(crate) fn check_action(
    program: &Program,
    out: &mut TreeBuilder,
    theorem: &str,
    branch: &Branch,
    hypotheses: Vec<Hypothesis>,
    node: NodeId,
) {
    // A stuttering disjunct, such as PlusCal's `Terminating`, adds no behavior, so it may be dead.
    let is_stuttering = program.module.variables.ids().all(|variable| branch.keeps(variable));
    let is_fallback = is_fallback_branch(&branch.name) || is_error_branch(program, branch);
    // An argument such as `recovery = FALSE` switches off one arm of an operator that several actions share.
    let is_switched_off = branch.name.split(['.', '#']).any(|segment| segment == "then")
        && branch.guards.iter().any(|guard| expr::is_bool(guard, false));
    if is_stuttering || is_fallback || is_switched_off {
        return;
    }
    let subject = VacuitySubject::Action { theorem: theorem.to_owned(), branch: branch.name.clone() };
    check_branch(program, out, node, &format!("vacuity.{}", branch.name), subject, hypotheses, branch);
}

/// Whether a branch is a fallback: `ELSE`, `OTHER`, or the case in which no arm of a `CASE` applies. Such a
/// branch is often unreachable on purpose.
fn is_fallback_branch(branch: &str) -> bool {
    branch.split(['.', '#']).rfind(|segment| matches!(*segment, "then" | "else")) == Some("else")
}

/// Adds the vacuity check for a branch of the initial predicate.
pub(crate) fn check_initial(
    program: &Program,
    out: &mut TreeBuilder,
    theorem: &str,
    hypotheses: Vec<Hypothesis>,
    branch: &Branch,
    node: NodeId,
) {
    let subject = VacuitySubject::Initial { theorem: theorem.to_owned() };
    check_branch(program, out, node, "vacuity.init", subject, hypotheses, branch);
}

fn check_branch(
    program: &Program,
    out: &mut TreeBuilder,
    node: NodeId,
    segments: &str,
    subject: VacuitySubject,
    mut hypotheses: Vec<Hypothesis>,
    branch: &Branch,
) {
    let span = branch.span;
    add_definitions(program, &mut hypotheses, span);
    let obligation = add_vacuity_obligation(out, node, segments, hypotheses, span);
    let branch = Some(branch.clone());
    out.tree.vacuity.push(VacuityCheck { subject, obligation, span, instances: Vec::new(), branch });
}

/// Adds the definitions of the opaque operators in the hypotheses, since they may hide a contradiction.
pub fn add_definitions(program: &Program, hypotheses: &mut Vec<Hypothesis>, span: Span) {
    let formulas = hypotheses.iter().map(|hypothesis| (&hypothesis.formula, 0));
    let defined = definitions(program, None, &expr::bool(false, span), 0, formulas);
    let is_new = |definition: &Hypothesis| hypotheses.iter().all(|known| known.label != definition.label);
    let new: Vec<Hypothesis> = defined.into_iter().filter(is_new).collect();
    hypotheses.extend(new);
}

/// Adds an obligation whose goal is `FALSE`.
pub(crate) fn add_vacuity_obligation(
    out: &mut TreeBuilder,
    node: NodeId,
    segments: &str,
    hypotheses: Vec<Hypothesis>,
    span: Span,
) -> crate::obligation::ObligationIdx {
    let hypotheses = hypotheses.into_iter().map(|hypothesis| Hypothesis { tier: 0, ..hypothesis }).collect();
    let draft = DraftObligation {
        kind: ObligationKind::Vacuity,
        hypotheses,
        goal: expr::bool(false, span),
        dependencies: Vec::new(),
        closed: None,
        span,
        action: None,
        original: None,
    };
    out.add_obligation(node, segments, "vacuity", draft)
}

/// Returns the guards and next-value equations of a branch as separate hypotheses, without substituting next
/// values, so that a contradiction can be reported in terms of the source.
pub fn branch_source_hypotheses(program: &Program, branch: &Branch) -> Vec<Hypothesis> {
    let guards = branch.guards.iter().flat_map(|guard| {
        let span = guard.span;
        let parts = skolemize(program, &rewrite_closed(program, guard));
        // A guard that is rewritten to `FALSE` keeps its source location.
        parts
            .into_iter()
            .map(move |part| Expr::new(part.kind.clone(), part.sort.clone(), clamp_span(part.span, span)))
    });
    let values = branch.assignments(program).map(|equation| rewrite_closed(program, &equation));
    let formulas = guards.chain(values).enumerate();
    formulas
        .map(|(position, formula)| Hypothesis::local(format!("written.{}", position + 1), formula))
        .collect()
}

/// Returns `part` if it lies within `whole`, and otherwise `whole`: a span inside an unfolded definition is
/// less informative.
fn clamp_span(part: Span, whole: Span) -> Span {
    let is_within = part.file == whole.file && part.start >= whole.start && part.end <= whole.end;
    if is_within { part } else { whole }
}

/// Instantiates each conjunct `\A S \in D : P(S)` of an assumption, where `S` is a set, at the empty set and
/// at the base set of `D`. Returns each instance with its rewritten formula.
fn boundary_instances(program: &Program, hypothesis: &Hypothesis) -> Vec<(QuantifierInstance, Expr)> {
    let Some(Source::Fact(fact)) = hypothesis.sources.first() else { return Vec::new() };
    let mut universals = Vec::new();
    collect_universals(program, &program.module.facts[*fact].statement, &mut universals);
    let mut found: Vec<(QuantifierInstance, Expr)> = Vec::new();
    for (binders, body) in &universals {
        for extreme in [empty_set, base_set] {
            let Some((mut instance, formula)) = instantiate_sets(program, binders, body, extreme) else {
                continue;
            };
            let values = instance.values.iter().map(|(_, value)| crate::print::formula(program, value));
            let values: Vec<String> = values.collect();
            instance.label = format!("{}({})", hypothesis.label, values.join(", "));
            let n_same_label =
                found.iter().filter(|(other, _)| other.label.starts_with(&instance.label)).count();
            if n_same_label > 0 {
                instance.label = format!("{}@{}", instance.label, n_same_label + 1);
            }
            found.push((instance, formula));
        }
    }
    found
}

/// Collects the universally quantified conjuncts of a formula, through definitions. Directly nested
/// quantifiers are merged.
fn collect_universals(program: &Program, formula: &Expr, into: &mut Vec<(Vec<Binder>, Expr)>) {
    match &formula.kind {
        ExprKind::And(items) => items.iter().for_each(|item| collect_universals(program, item, into)),
        ExprKind::Apply(operator, args, Time::Now) if !program.is_opaque(*operator) => {
            collect_universals(program, &program.unfold(*operator, args, Time::Now), into);
        }
        ExprKind::Quantifier(Quantifier::Forall, binders, body) => {
            let (mut binders, mut body) = (binders.clone(), body.clone());
            while let ExprKind::Quantifier(Quantifier::Forall, more, inner) = &body.kind {
                binders.extend(more.iter().cloned());
                let inner = inner.clone();
                body = inner;
            }
            into.push((binders, body));
        }
        _ => {}
    }
}

/// Instantiates the variables of `\A x \in D : P` for which `extreme` returns a value; `None` if there are
/// none.
fn instantiate_sets(
    program: &Program,
    binders: &[Binder],
    body: &Expr,
    extreme: fn(&Program, &Binder, &Sort) -> Option<Expr>,
) -> Option<(QuantifierInstance, Expr)> {
    let mut map = BTreeMap::new();
    let mut values = Vec::new();
    let mut guards = Vec::new();
    let mut rest = Vec::new();
    for binder in binders {
        let sort = program.sort_of(binder.local);
        let domain = binder.domain.as_ref().map(|domain| expr::substitute(program, domain, &map));
        match extreme(program, binder, &sort) {
            Some(value) => {
                guards.extend(domain.iter().map(|domain| expr::is_in(&value, domain)));
                values.push((binder.local, value.clone()));
                map.insert(binder.local, value);
            }
            None => rest.push(Binder { local: binder.local, domain }),
        }
    }
    if values.is_empty() {
        return None;
    }
    let body = expr::substitute(program, body, &map);
    let guarded = expr::implies(&expr::and(guards, body.span), &body);
    let stated = rewrite_closed(program, &expr::quantifier(Quantifier::Forall, rest.clone(), guarded));
    let body = expr::quantifier(Quantifier::Forall, rest, body);
    Some((QuantifierInstance { label: String::new(), values, body }, stated))
}

/// Returns the empty set, if the variable is a set.
fn empty_set(program: &Program, binder: &Binder, sort: &Sort) -> Option<Expr> {
    let span = program.local(binder.local).span;
    matches!(sort, Sort::Set(_)).then(|| Expr::new(ExprKind::SetEnum(Vec::new()), sort.clone(), span))
}

/// Returns `T` if the variable ranges over subsets of `T`, and `T` mentions no other bound variable.
fn base_set(program: &Program, binder: &Binder, _sort: &Sort) -> Option<Expr> {
    let whole = superset(program, binder.domain.as_ref()?)?;
    expr::free_locals(&whole).is_empty().then_some(whole)
}

/// Returns `T` if a domain is syntactically `SUBSET T` or a subset of it.
fn superset(program: &Program, domain: &Expr) -> Option<Expr> {
    match &domain.kind {
        ExprKind::Powerset(all) => Some(all.clone()),
        ExprKind::Minus(from, _) => superset(program, from),
        ExprKind::SetFilter(binder, _) => superset(program, binder.domain.as_ref()?),
        ExprKind::Apply(operator, args, Time::Now) if !program.is_opaque(*operator) => {
            superset(program, &program.unfold(*operator, args, Time::Now))
        }
        _ => None,
    }
}
