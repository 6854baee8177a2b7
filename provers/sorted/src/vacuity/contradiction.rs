//! Explains contradictory premises with a minimal unsat core and, if possible, a falsifying instantiation.
//!
//! Soundness: the reported premises are contradictory, since the solver returned unsat for exactly those.
//! They are minimal only as far as the solver can tell within its budget.
//!
//! A *vacuity check* is an obligation with the goal `FALSE`, so that its proof is a contradiction: in the
//! assumptions, in an initial predicate, or between an action and the invariant. A *fact* is an assumption,
//! axiom or theorem of the module.

use std::collections::{BTreeMap, BTreeSet};

use lang::sort::Sort;
use lang::source::Span;
use lang::typed::{ConstantId, Expr, ExprKind, FactKind, Module, Symbol};
use problem::consistency::{assumed_conjuncts, constants_of, has_finite_instance};
use vcgen::decompose::{Decomposition, FOUND, branch_source_hypotheses};
use vcgen::expr::{any_reachable, equal, not};
use vcgen::obligation::{
    ClosingMethod, Hypothesis, Obligation, ObligationIdx, Source, VacuityCheck, VacuitySubject,
};
use vcgen::rewrite::rewrite_closed;

use crate::attempt::{Attempt, Finding};
use crate::solving::Solving;
use crate::vacuity::conjunct_name;
use crate::vacuity::instantiation::{self, RenderedInstantiation};
use crate::vacuity::solve::{MinimizedCore, is_provable_cached, minimize_hypotheses, split_hypothesis};

/// Premises that contradict each other.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Contradiction {
    /// The premises, in source order where they have a location.
    pub premises: Vec<ContradictionPremise>,
    /// Whether each of them is needed.
    pub is_minimal: bool,
    /// An instantiation that shows the contradiction.
    pub instance: Option<RenderedInstantiation>,
    /// The constant set whose emptiness satisfies the premises, if they contradict only its being nonempty.
    pub emptied_set: Option<String>,
}

impl Contradiction {
    /// Whether the contradiction shows only that the action of this check is never enabled. Otherwise no state
    /// satisfies the invariant at all.
    pub fn is_dead_action(&self, check: &VacuityCheck) -> bool {
        matches!(check.subject, VacuitySubject::Action { .. })
            && (self.premises.iter().any(|it| it.role == PremiseKind::Condition)
                || self.premises.iter().all(|it| it.name.is_none()))
    }
}

/// One premise of a contradiction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ContradictionPremise {
    /// The kind of premise.
    pub role: PremiseKind,
    /// The name of the fact or conjunct.
    pub name: Option<String>,
    /// Its location.
    pub span: Span,
}

/// The kind of a premise.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum PremiseKind {
    /// A guard of the action, or a conjunct of the initial predicate.
    Condition,
    /// A conjunct of the invariant.
    Conjunct,
    /// An assumption, axiom, lemma or earlier invariant.
    Fact,
}

/// Explains each contradiction that a vacuity check found, and shrinks its unsat core to the reported
/// premises.
pub fn explain_contradictions(
    decomposition: &Decomposition,
    typed: &Module,
    attempts: &mut BTreeMap<ObligationIdx, Attempt>,
    solving: &Solving<'_>,
) -> BTreeMap<ObligationIdx, Contradiction> {
    let mut explained = BTreeMap::new();
    for check in &decomposition.tree.vacuity {
        let Some(attempt) = attempts.get_mut(&check.obligation) else { continue };
        let found = find_false_assumption(decomposition, typed, check, attempt)
            .or_else(|| find_forced_empty_set(decomposition, typed, check, attempt, solving));
        if let Some(contradiction) = found {
            explained.insert(check.obligation, contradiction);
            continue;
        }
        let Finding::Proved { means, core, .. } = &attempt.finding else { continue };
        let (contradiction, labels) = explain_check(decomposition, typed, check, core, solving);
        if let Some(labels) = labels {
            attempt.finding = Finding::proved_from(*means, labels);
        }
        explained.insert(check.obligation, contradiction);
    }
    explained
}

/// Finds an assumption that the evaluator shows to be false although the solver did not. The assumption
/// mentions no constant and no `CHOOSE`, so it is false in every model, and the check counts as a
/// contradiction.
fn find_false_assumption(
    decomposition: &Decomposition,
    typed: &Module,
    check: &VacuityCheck,
    attempt: &mut Attempt,
) -> Option<Contradiction> {
    match (&check.subject, &attempt.finding) {
        (VacuitySubject::Assumptions, Finding::Unknown(_) | Finding::PossibleCounterexample { .. }) => {}
        (VacuitySubject::Assumptions, Finding::Proved { .. } | Finding::Failed(_))
        | (VacuitySubject::Action { .. } | VacuitySubject::Initial { .. }, _) => return None,
    }
    let premises = &decomposition.tree.obligations[check.obligation].hypotheses;
    let (hypothesis, fact_idx, instantiation) = premises.iter().find_map(|hypothesis| {
        let [Source::Fact(fact_idx)] = hypothesis.sources.as_slice() else { return None };
        let fact = typed.facts.get(*fact_idx)?;
        let is_assumed = match fact.kind {
            FactKind::Assumption | FactKind::Axiom => true,
            FactKind::Theorem => false,
        };
        let is_whole = hypothesis.label == fact.name;
        let may_be_judged = is_assumed && is_whole && !instantiation::contains_choose(typed, *fact_idx);
        let instantiation =
            may_be_judged.then(|| instantiation::find_false_instantiation(typed, *fact_idx)).flatten()?;
        Some((hypothesis, *fact_idx, instantiation))
    })?;
    attempt.finding = Finding::proved_from(ClosingMethod::Rewriting, vec![hypothesis.label.clone()]);
    let name = Some(typed.facts[fact_idx].name.clone());
    let part = ContradictionPremise { role: PremiseKind::Fact, name, span: hypothesis.formula.span };
    Some(Contradiction {
        premises: vec![part],
        is_minimal: true,
        instance: Some(instantiation),
        emptied_set: None,
    })
}

/// Quantified assumptions that hold only if a constant set is empty. Such an axiom is almost always a
/// mistake, and makes theorems as vacuous as a contradiction does. A set that unquantified assumptions make
/// empty is empty on purpose.
fn find_forced_empty_set(
    decomposition: &Decomposition,
    typed: &Module,
    check: &VacuityCheck,
    attempt: &mut Attempt,
    solving: &Solving<'_>,
) -> Option<Contradiction> {
    let is_open = matches!(attempt.finding, Finding::Unknown(_) | Finding::PossibleCounterexample { .. });
    if check.subject != VacuitySubject::Assumptions || !is_open || solving.stop.is_set() {
        return None;
    }
    let has_binder =
        |module: &Module, formula: &Expr| any_reachable(module, [formula], |node| !node.binders().is_empty());
    let conjuncts = assumed_conjuncts(typed);
    let mut sets: BTreeSet<ConstantId> = conjuncts.iter().flat_map(|it| constants_of(typed, it)).collect();
    let program = &decomposition.program;
    let obligation = &decomposition.tree.obligations[check.obligation];
    // A constant operator has the sort of its results.
    let is_mentioned = |id: ConstantId| {
        let mut is_set = |node: &Expr| matches!(node.kind, ExprKind::Constant(other) if other == id);
        conjuncts.iter().any(|conjunct| any_reachable(typed, [conjunct], &mut is_set))
    };
    sets.retain(|id| matches!(typed.constants[*id].sort, Sort::Set(_)) && is_mentioned(*id));
    if sets.is_empty()
        || !conjuncts.iter().any(|conjunct| has_binder(typed, conjunct))
        || has_finite_instance(typed, &conjuncts, &sets, 1)
    {
        return None;
    }
    let nonempty = |id: &ConstantId| {
        let Symbol { name, sort, span } = &typed.constants[*id];
        let [set, empty] = [ExprKind::Constant(*id), ExprKind::SetEnum(Vec::new())]
            .map(|kind| Expr::new(kind, sort.clone(), *span));
        Hypothesis::local(format!("nonempty:{name}"), rewrite_closed(program, &not(&equal(&set, &empty))))
    };
    let contradict = |hypotheses: &[Hypothesis], more: Vec<Hypothesis>| {
        let hypotheses = [hypotheses, &more].concat();
        is_provable_cached(
            program,
            &Obligation { id: format!("{}.nonempty", obligation.id), hypotheses, ..obligation.clone() },
            solving,
        )
    };
    if !contradict(&obligation.hypotheses, sets.iter().map(nonempty).collect()) {
        return None;
    }
    let unquantified: Vec<Hypothesis> = assumed_conjuncts(&program.module)
        .iter()
        .filter(|conjunct| !has_binder(&program.module, conjunct))
        .enumerate()
        .map(|(position, conjunct)| {
            Hypothesis::local(format!("plain.{position}"), rewrite_closed(program, conjunct))
        })
        .collect();
    let id = sets.iter().find(|id| {
        contradict(&obligation.hypotheses, vec![nonempty(id)])
            && !contradict(&unquantified, vec![nonempty(id)])
    })?;
    let units = core_candidates(obligation, check, |_| true, &[nonempty(id)]);
    let (mut contradiction, mut labels) = minimize_core(decomposition, obligation, check, &units, solving)
        .unwrap_or_else(|| {
            let all = obligation.hypotheses.iter();
            let parts =
                all.clone().filter_map(|it| describe_premise(decomposition, check, &it.label, it)).collect();
            let contradiction =
                Contradiction { premises: parts, is_minimal: false, instance: None, emptied_set: None };
            (contradiction, all.map(|it| it.label.clone()).collect())
        });
    let label = nonempty(id).label;
    labels.retain(|other| *other != label);
    contradiction.premises.retain(|part| part.role == PremiseKind::Fact);
    contradiction.emptied_set = Some(typed.constants[*id].name.clone());
    attempt.finding = Finding::proved_from(ClosingMethod::Z3, labels);
    Some(contradiction)
}

/// Explains the contradiction of one check. Also returns the labels of a smaller unsat core, if one was
/// found.
fn explain_check(
    decomposition: &Decomposition,
    typed: &Module,
    check: &VacuityCheck,
    core: &[String],
    solving: &Solving<'_>,
) -> (Contradiction, Option<Vec<String>>) {
    let obligation = &decomposition.tree.obligations[check.obligation];
    if let Some(branch) = &check.branch {
        let written = branch_source_hypotheses(&decomposition.program, branch);
        let units = core_candidates(obligation, check, |hypothesis| !hypothesis.is_guard(), &written);
        if let Some(contradiction) = minimize_core(decomposition, obligation, check, &units, solving) {
            return (contradiction.0, None);
        }
    }
    let all = core_candidates(obligation, check, |_| true, &[]);
    if let Some((contradiction, labels)) = minimize_core(decomposition, obligation, check, &all, solving) {
        let instance = match check.subject {
            VacuitySubject::Assumptions => find_instantiation(decomposition, typed, check, &labels),
            VacuitySubject::Action { .. } | VacuitySubject::Initial { .. } => None,
        };
        return (Contradiction { instance, ..contradiction }, Some(labels));
    }
    // The solver did not find the contradiction again in the split premises. Its original core is still
    // valid.
    let in_core = obligation.hypotheses.iter().filter(|hypothesis| core.contains(&hypothesis.label));
    let parts = in_core
        .filter_map(|hypothesis| describe_premise(decomposition, check, &hypothesis.label, hypothesis));
    (Contradiction { premises: parts.collect(), is_minimal: false, instance: None, emptied_set: None }, None)
}

/// A hypothesis in core minimization, with the label of the hypothesis that it was split from.
struct CoreCandidate {
    hypothesis: Hypothesis,
    whole: String,
    is_removable: bool,
}

/// Splits the wanted hypotheses of an obligation, and those in `more`, into conjuncts. Those that should
/// preferably stay in the core come first: quantifier instantiations, then guards.
fn core_candidates(
    obligation: &Obligation,
    check: &VacuityCheck,
    is_wanted: impl Fn(&Hypothesis) -> bool,
    more: &[Hypothesis],
) -> Vec<CoreCandidate> {
    let is_instance =
        |hypothesis: &Hypothesis| check.instances.iter().any(|instance| instance.label == hypothesis.label);
    let mut units: Vec<CoreCandidate> = Vec::new();
    let wanted = obligation.hypotheses.iter().filter(|hypothesis| is_wanted(hypothesis));
    for hypothesis in more.iter().chain(wanted) {
        let is_definition = matches!(hypothesis.sources.as_slice(), [Source::Definition(_), ..]);
        let taken_apart = if is_definition || is_instance(hypothesis) {
            vec![hypothesis.clone()]
        } else {
            split_hypothesis(hypothesis)
        };
        units.extend(taken_apart.into_iter().map(|part| CoreCandidate {
            hypothesis: part,
            whole: hypothesis.label.clone(),
            is_removable: !is_definition,
        }));
    }
    units.sort_by_key(|unit| !is_instance(&unit.hypothesis));
    units
}

fn minimize_core(
    decomposition: &Decomposition,
    obligation: &Obligation,
    check: &VacuityCheck,
    units: &[CoreCandidate],
    solving: &Solving<'_>,
) -> Option<(Contradiction, Vec<String>)> {
    let hypotheses = units.iter().map(|unit| unit.hypothesis.clone()).collect();
    let removable: Vec<bool> = units.iter().map(|unit| unit.is_removable).collect();
    let question = Obligation { hypotheses, ..obligation.clone() };
    let MinimizedCore { positions, is_minimal } =
        minimize_hypotheses(&decomposition.program, &question, &removable, solving)?;
    let named = positions.iter().map(|position| &units[*position]);
    let mut parts: Vec<ContradictionPremise> = named
        .clone()
        .filter_map(|unit| describe_premise(decomposition, check, &unit.whole, &unit.hypothesis))
        .collect();
    parts.sort_by_key(|part| (part.span, part.role));
    parts.dedup();
    let mut labels: Vec<String> = Vec::new();
    for unit in named {
        if !labels.contains(&unit.whole) {
            labels.push(unit.whole.clone());
        }
    }
    Some((Contradiction { premises: parts, is_minimal, instance: None, emptied_set: None }, labels))
}

/// Describes a hypothesis as a premise for the user. Definitions are omitted, since they cannot be false.
fn describe_premise(
    decomposition: &Decomposition,
    check: &VacuityCheck,
    label: &str,
    hypothesis: &Hypothesis,
) -> Option<ContradictionPremise> {
    let theorem = match &check.subject {
        VacuitySubject::Assumptions => None,
        VacuitySubject::Action { theorem, .. } | VacuitySubject::Initial { theorem } => Some(theorem),
    };
    let plans = decomposition.tree.theorems.iter().filter(|plan| Some(&plan.name) == theorem);
    let mut conjuncts =
        plans.flat_map(|plan| &plan.alternatives).flat_map(|alternative| &alternative.conjuncts);
    let instance = check.instances.iter().find(|instance| instance.label == hypothesis.label);
    let span = instance.map_or(hypothesis.formula.span, |instance| instance.body.span);
    match hypothesis.sources.first() {
        Some(Source::Definition(_)) => None,
        Some(Source::Fact(fact_idx)) => {
            let name = decomposition.program.module.facts[*fact_idx].name.clone();
            Some(ContradictionPremise { role: PremiseKind::Fact, name: Some(name), span })
        }
        Some(Source::Obligation(_) | Source::Inherited(_)) => {
            // The user knows no name for an inferred conjunct.
            let name = if label.starts_with(&format!("{FOUND}.")) {
                vcgen::print::source_formula(&decomposition.program, &hypothesis.formula)
            } else {
                label.to_owned()
            };
            Some(ContradictionPremise { role: PremiseKind::Fact, name: Some(name), span })
        }
        None => Some(match conjuncts.find(|conjunct| conjunct.name == label) {
            Some(conjunct) if !hypothesis.is_guard() => {
                let name = theorem.map_or_else(|| label.to_owned(), |theorem| conjunct_name(theorem, label));
                ContradictionPremise { role: PremiseKind::Conjunct, name: Some(name), span: conjunct.span }
            }
            _ => ContradictionPremise { role: PremiseKind::Condition, name: None, span },
        }),
    }
}

/// Finds an instantiation that shows why the assumptions with these labels are contradictory, preferably one
/// that falsifies a single fact.
fn find_instantiation(
    decomposition: &Decomposition,
    typed: &Module,
    check: &VacuityCheck,
    labels: &[String],
) -> Option<RenderedInstantiation> {
    let obligation = &decomposition.tree.obligations[check.obligation];
    let in_core = obligation.hypotheses.iter().filter(|hypothesis| labels.contains(&hypothesis.label));
    let mut facts = in_core.flat_map(|hypothesis| &hypothesis.sources).filter_map(|source| match source {
        Source::Fact(fact_idx) => Some(*fact_idx),
        Source::Obligation(_) | Source::Inherited(_) | Source::Definition(_) => None,
    });
    let evaluated = facts.find_map(|fact_idx| instantiation::find_false_instantiation(typed, fact_idx));
    evaluated.or_else(|| {
        let named = check.instances.iter().find(|instance| labels.contains(&instance.label))?;
        Some(instantiation::render_instantiation(&decomposition.program, named, labels.len() == 1))
    })
}
