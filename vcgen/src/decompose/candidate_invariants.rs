//! Candidates for auxiliary invariants, and the obligations that prove them (Houdini-style invariant
//! inference).
//!
//! An invariant is often not inductive, although the module defines a stronger predicate that is. The
//! candidates are the conjuncts of the module's state predicates, and inferred type invariants. The engine
//! eliminates the candidates that are not proved until the rest is inductive. The remaining candidates are
//! proved together, so a proof that uses one of them depends on all of them.
//!
//! The candidates and their names depend only on the module, so an eliminated candidate stays eliminated when
//! the module is decomposed again.
//!
//! A *leaf* is one conjunct of a formula, with its enclosing universal quantifiers and premises. `IMAGE`
//! names the invariants of an abstract specification, under the refinement mapping.

use std::collections::BTreeSet;

use lang::sort::Sort;
use lang::source::Span;
use lang::typed::{
    Binder, BuiltinSet, Comparison, Expr, ExprKind, FactKind, Module, Operator, OperatorId, Quantifier, Time,
};

use super::consecution::prove_by_induction;
use super::facts::{FactLibrary, is_constant};
use super::goal::{Leaf, split_into_leaves};
use super::implication::{Implication, implication_obligations};
use super::property::{Property, classify_theorem, is_temporal};
use super::specification::Specification;
use super::step_context::tier;
use super::tree_builder::{DraftObligation, TreeBuilder};
use super::type_invariants::infer_type_invariants;
use super::well_definedness::{add_to_property, variant_invariants};
use super::{Decomposition, Guidance, singletons};
use crate::action::branches;
use crate::alpha::{Key, key};
use crate::expr;
use crate::obligation::{
    Alternative, Closed, ClosingMethod, Conjunct, Effort, GeneratedInvariants, NodeId, ObligationIdx,
    ObligationKind, Source,
};
use crate::program::Program;
use crate::rewrite::rewrite_closed;

/// The name prefix of candidates that are invariants of an abstract specification.
const IMAGE: &str = "image";
/// The name of the conjecture that a set has at most one member.
const SINGLETON: &str = "singleton";

/// The candidate invariants of a module.
#[derive(Clone, Debug)]
pub struct CandidateInvariants {
    /// The module, extended with the bound variables that the candidates introduce.
    pub module: Module,
    /// The candidates for each specification that has a theorem that is not proved.
    pub by_specification: Vec<SpecCandidates>,
}

/// The candidate invariants of one specification.
#[derive(Clone, Debug)]
pub struct SpecCandidates {
    /// The first theorem that may use the candidates, and the specification within it.
    pub position: SpecPosition,
    /// The conjuncts of the initial predicate.
    pub init: Vec<Expr>,
    /// The action and the subscript of each `[][Next]_vars`.
    pub next: Vec<(Expr, Expr)>,
    /// Whether the specification also has a state constraint `[]P`, which excludes some states that steps
    /// reach.
    pub has_state_constraint: bool,
    /// The name and the formula of each candidate.
    pub conjuncts: Vec<(String, Expr)>,
    /// The names of the candidates that are conjuncts of the theorem's own invariant.
    pub theorem_conjuncts: BTreeSet<String>,
    /// The invariants that earlier theorems state for the same specification, each with its theorem's index.
    pub earlier: Vec<(usize, Expr)>,
}

/// Identifies a specification: the index of a theorem in `typed::Module::facts`, and the position of the
/// specification among those that the theorem mentions.
pub type SpecPosition = (usize, usize);

/// Collects the candidate invariants for the `unproved` theorems.
///
/// Each specification is considered once, at its first such theorem, and only if it has candidates other than
/// the conjuncts of that theorem.
pub fn collect_candidate_invariants(
    decomposition: &Decomposition,
    unproved: &BTreeSet<usize>,
) -> CandidateInvariants {
    // Work on a copy, so that fresh variables do not leak into the decomposition.
    let program = &decomposition.program.clone();
    let mut seen = BTreeSet::new();
    let mut of_each = Vec::new();
    for index in unproved {
        let Ok(claimed) = classify_theorem(program, &program.module.facts[*index].statement) else {
            continue;
        };
        let stated: BTreeSet<_> = match &claimed {
            Property::Invariant { invariant, .. } => {
                split_into_leaves(program, invariant).iter().map(|leaf| key(&leaf.formula)).collect()
            }
            _ => BTreeSet::new(),
        };
        for (position, specification) in
            distinct_specifications(std::slice::from_ref(&claimed)).into_iter().enumerate()
        {
            if !seen.insert(specification.key.clone()) {
                continue;
            }
            let candidates = candidate_conjuncts(program, specification);
            let has_more = candidates.iter().any(|leaf| !stated.contains(&key(&leaf.formula)));
            if has_more || !abstract_invariants(program, specification).is_empty() {
                let claimed = candidates.iter().filter(|leaf| stated.contains(&key(&leaf.formula)));
                let claimed = claimed.map(|leaf| leaf.name.clone()).collect();
                let conjuncts = candidates.into_iter().map(|leaf| (leaf.name, leaf.raw)).collect();
                let earlier = (0..*index).filter_map(|fact| {
                    let Ok(Property::Invariant { specification: of, invariant }) =
                        classify_theorem(program, &program.module.facts[fact].statement)
                    else {
                        return None;
                    };
                    (of.key == specification.key).then_some((fact, invariant))
                });
                let earlier = earlier.collect();
                let Specification { init, next, always, .. } = specification.clone();
                let is_partial = !always.iter().all(|stated| is_constant(program, stated));
                let about = (*index, position);
                of_each.push(SpecCandidates {
                    position: about,
                    init,
                    next,
                    has_state_constraint: is_partial,
                    conjuncts,
                    theorem_conjuncts: claimed,
                    earlier,
                });
            }
        }
    }
    let module = Module { locals: program.all_locals(), ..program.module.clone() };
    CandidateInvariants { module, by_specification: of_each }
}

/// Returns the distinct specifications of some properties.
pub(super) fn distinct_specifications(claims: &[Property]) -> Vec<&Specification> {
    let mut distinct: Vec<&Specification> = Vec::new();
    for claim in claims {
        let mentioned = match claim {
            Property::Several(claims) => distinct_specifications(claims),
            _ => claim.specification().into_iter().collect(),
        };
        for specification in mentioned {
            if !distinct.iter().any(|known| known.key == specification.key) {
                distinct.push(specification);
            }
        }
    }
    distinct
}

/// Adds the obligations of the remaining candidates, and records them in the library as invariants.
pub(super) fn add_auxiliary_invariants(
    program: &Program,
    out: &mut TreeBuilder,
    library: &mut FactLibrary,
    about: SpecPosition,
    node: NodeId,
    specification: &Specification,
    guidance: &Guidance,
) {
    let Some(dropped) = guidance.eliminated_candidates.get(&about) else { return };
    let scope = CandidateScope { about, node, specification, dropped };
    add_inductive(program, out, library, scope, guidance);
    // A learned invariant is known to suffice.
    if guidance.candidate_definition.is_none() {
        add_implied(program, out, library, scope, IMAGE, abstract_invariants(program, specification));
    }
}

/// Adds the invariant that the form of a refinement suggests, if any. It is attempted only if a proof uses it.
pub(super) fn add_conjectures(
    program: &Program,
    out: &mut TreeBuilder,
    library: &mut FactLibrary,
    about: SpecPosition,
    node: NodeId,
    property: &Property,
    guidance: &Guidance,
) {
    let Property::Refinement { specification, simulated, .. } = property else { return };
    let known: Vec<Expr> = library.raw_invariants_of(specification).collect();
    let Some(formula) = singletons::conjecture(program, simulated, &known).filter(|_| !known.is_empty())
    else {
        return;
    };
    let leaves = split_into_leaves(program, &formula).into_iter();
    let leaves = leaves.map(|leaf| Leaf { name: SINGLETON.to_owned(), ..leaf }).collect();
    let dropped = &guidance.eliminated_candidates.get(&about).cloned().unwrap_or_default();
    add_implied(
        program,
        out,
        library,
        CandidateScope { about, node, specification, dropped },
        SINGLETON,
        leaves,
    );
}

/// A specification whose candidate invariants are to be proved.
#[derive(Clone, Copy)]
struct CandidateScope<'a> {
    about: SpecPosition,
    /// The node below which the obligations go.
    node: NodeId,
    specification: &'a Specification,
    /// The names of the candidates that have been eliminated.
    dropped: &'a BTreeSet<String>,
}

/// Adds the obligations that the conjunction of the remaining candidates is inductive.
fn add_inductive(
    program: &Program,
    out: &mut TreeBuilder,
    library: &mut FactLibrary,
    scope: CandidateScope<'_>,
    guidance: &Guidance,
) {
    let CandidateScope { about, node, specification, dropped } = scope;
    let index = about.0;
    let mut kept = match &guidance.candidate_definition {
        Some(name) => {
            let named = program.module.operators.iter_enumerated().filter(|(_, it)| it.name == *name);
            named.flat_map(|(id, _)| split_into_leaves(program, &program.applied(id, Time::Now))).collect()
        }
        None => candidate_conjuncts(program, specification),
    };
    kept.retain(|leaf| !dropped.contains(&leaf.name));
    let Some(first) = kept.first() else { return };
    let span = first.span;
    let child = out.fresh_child(node, "found", "auxiliary invariants", program.module.facts[index].span);
    let formulas = kept.iter().map(|leaf| leaf.raw.clone()).collect();
    // Proofs that guards are well defined may assume the candidates, so they are not shared with other
    // proofs. Earlier ones are not reused either, because the candidates are checked before everything else.
    let defined_guards = std::mem::take(&mut out.defined_guards);
    let proof = prove_by_induction(program, out, library, index, child, specification, &kept);
    out.defined_guards = defined_guards;
    for obligation in &proof.obligations {
        out.tree.obligations[*obligation].effort =
            if guidance.has_larger_budget { Effort::Likely } else { Effort::Guess };
    }
    let whole = add_conjunction(out, child, &proof.obligations, span);
    library.add_auxiliary(kept, vec![Source::Obligation(whole)], &specification.key);
    out.tree.generated_invariants.push(GeneratedInvariants {
        about,
        conjuncts: proof.conjuncts,
        formulas,
        whole,
    });
}

/// Adds the obligations that candidates follow from the known invariants, below a node called `group`.
fn add_implied(
    program: &Program,
    out: &mut TreeBuilder,
    library: &mut FactLibrary,
    scope: CandidateScope<'_>,
    group: &'static str,
    mut kept: Vec<Leaf>,
) {
    let CandidateScope { about, node, specification, dropped } = scope;
    kept.retain(|leaf| !dropped.contains(&leaf.name));
    let Some(span) = kept.first().map(|leaf| leaf.span) else { return };
    let title = "invariants of the abstract specification";
    let child = out.fresh_child(node, group, title, program.module.facts[about.0].span);
    let known = library.invariants_of(specification, tier::FACTS);
    let before = library.raw_invariants_of(specification).collect();
    let kind = ObligationKind::Implication;
    let conjuncts = kept.iter().map(|leaf| {
        let implied = implication_obligations(
            program,
            out,
            library,
            about.0,
            child,
            Implication { formula: &leaf.raw, premises: &known, kind: &kind, before: &before },
        );
        let claimed =
            Property::Invariant { specification: specification.clone(), invariant: leaf.raw.clone() };
        let mut alternative = [Alternative::of(group, child, implied)];
        add_to_property(program, out, library, about.0, child, &claimed, &mut alternative);
        let [Alternative { obligations, .. }] = alternative;
        for obligation in &obligations {
            out.tree.obligations[*obligation].effort = Effort::Likely;
        }
        let (name, span) = (leaf.name.clone(), leaf.span);
        Conjunct { name, span, obligations, supports: Vec::new(), is_typing: false }
    });
    let conjuncts: Vec<Conjunct> = conjuncts.collect();
    let all: Vec<ObligationIdx> =
        conjuncts.iter().flat_map(|child| child.obligations.iter().copied()).collect();
    let whole = add_conjunction(out, child, &all, span);
    let formulas = kept.iter().map(|leaf| leaf.raw.clone()).collect();
    // A hypothesis is withdrawn only if one of its direct sources fails.
    let sources = all.into_iter().chain([whole]).map(Source::Obligation).collect();
    library.add_auxiliary(kept, sources, &specification.key);
    out.tree.generated_invariants.push(GeneratedInvariants { about, conjuncts, formulas, whole });
}

/// Adds a trivially true obligation that depends on all the given ones.
fn add_conjunction(
    out: &mut TreeBuilder,
    node: NodeId,
    obligations: &[ObligationIdx],
    span: Span,
) -> ObligationIdx {
    let draft = DraftObligation {
        kind: ObligationKind::Implication,
        hypotheses: Vec::new(),
        goal: expr::bool(true, span),
        dependencies: obligations.iter().copied().map(Source::Obligation).collect(),
        closed: Some(Closed { means: ClosingMethod::Rewriting, used: Vec::new() }),
        span,
        action: None,
        original: None,
    };
    out.add_obligation(node, "all", "conjunction of all conjuncts", draft)
}

/// Returns the distinct candidate conjuncts for a specification. Those from the source precede the inferred
/// type invariants.
fn candidate_conjuncts(program: &Program, specification: &Specification) -> Vec<Leaf> {
    let module = &program.module;
    let initial = |id: OperatorId| {
        specification
            .init
            .iter()
            .any(|other| matches!(other.kind, ExprKind::Apply(known, _, _) if known == id))
    };
    let mut formulas: Vec<Expr> = module
        .operators
        .iter_enumerated()
        .filter(|(id, operator)| !initial(*id) && is_state_predicate(program, *id, operator))
        .map(|(id, _)| program.applied(id, Time::Now))
        .collect();
    let mut claimed = Vec::new();
    for fact in module.facts.iter().filter(|fact| fact.kind == FactKind::Theorem) {
        match classify_theorem(program, &fact.statement) {
            Ok(Property::Invariant { specification: other, invariant }) if other.key == specification.key => {
                claimed.push(invariant.clone());
                formulas.push(invariant);
            }
            Ok(Property::Formula(formula)) => formulas.extend(pre_state_premises(program, &formula)),
            Ok(_) | Err(_) => {}
        }
    }
    let of_unions = variant_invariants(program, specification, &claimed);
    let mut all = match formulas.first().map(|formula| formula.span) {
        Some(span) => split_into_leaves(program, &expr::and(formulas, span)),
        None => Vec::new(),
    };
    let mut typed = types_from_init(program, specification);
    for (id, formula) in infer_type_invariants(program, specification) {
        let name = &program.module.variables[id].name;
        match typed.iter_mut().find(|(known, _)| known == name) {
            Some((_, known)) => *known = expr::and([known.clone(), formula], known.span),
            None => typed.push((name.clone(), formula)),
        }
    }
    typed.extend(of_unions.map(|formula| ("defined".to_owned(), formula)));
    for (variable, formula) in typed {
        let parts = split_into_leaves(program, &formula).into_iter().enumerate();
        all.extend(
            parts.map(|(position, leaf)| Leaf { name: format!("{variable}.{}", position + 1), ..leaf }),
        );
    }
    let mut seen = BTreeSet::new();
    all.retain(|leaf| {
        let is_nontrivial = !expr::is_bool(&leaf.formula, true) && !is_constant(program, &leaf.formula);
        is_nontrivial && seen.insert(key(&leaf.formula))
    });
    all
}

/// Returns the invariants of the abstract specifications that this one is stated to refine. If the refinement
/// holds, they are invariants of this specification, too.
fn abstract_invariants(program: &Program, specification: &Specification) -> Vec<Leaf> {
    let claims =
        |formulas: Vec<Expr>| formulas.into_iter().filter_map(|item| classify_theorem(program, &item).ok());
    let of_module = program.module.facts.iter().filter(|fact| fact.kind == FactKind::Theorem);
    let refined: Vec<Key> = claims(of_module.map(|fact| fact.statement.clone()).collect())
        .filter_map(|claimed| match claimed {
            Property::Refinement { specification: item, conclusion, .. } if item.key == specification.key => {
                conclusion
            }
            _ => None,
        })
        .collect();
    if refined.is_empty() {
        return Vec::new();
    }
    let inherited = program.module.inherited.iter().filter(|item| item.kind == FactKind::Theorem);
    let invariants = claims(inherited.map(|item| program.unfold(item.operator, &[], Time::Now)).collect())
        .filter_map(|claimed| match claimed {
            Property::Invariant { specification: of, invariant } if refined.contains(&of.key) => {
                Some(invariant)
            }
            _ => None,
        });
    let conjuncts =
        invariants.flat_map(|invariant| split_into_leaves(program, &invariant)).map(|leaf| leaf.raw);
    let conjuncts: Vec<Expr> =
        conjuncts.filter_map(|conjuncts| eliminate_cardinality(program, conjuncts)).collect();
    let Some(span) = conjuncts.first().map(|conjuncts| conjuncts.span) else { return Vec::new() };
    let numbered = split_into_leaves(program, &expr::and(conjuncts, span)).into_iter().enumerate();
    numbered.map(|(position, leaf)| Leaf { name: format!("{IMAGE}.{}", position + 1), ..leaf }).collect()
}

/// Eliminates `Cardinality` and `IsFiniteSet`, which solvers handle poorly. `Cardinality(S) <= 1` becomes
/// `\A x, y \in S : x = y`; any other use gives `None`.
fn eliminate_cardinality(program: &Program, formula: Expr) -> Option<Expr> {
    use ExprKind as K;
    if let K::Compare(Comparison::LessEqual, size, one) = &formula.kind
        && let (K::Cardinality(set), K::Int(1)) = (&size.kind, &one.kind)
    {
        return crate::size_test::at_most_one(program, set);
    }
    let counts = expr::any(&formula, &mut |part| matches!(part.kind, K::IsFinite(_) | K::Cardinality(_)));
    (!counts).then_some(formula)
}

/// Whether an operator is a user-written state predicate without parameters.
fn is_state_predicate(program: &Program, id: OperatorId, operator: &Operator) -> bool {
    let is_user_written = !operator.name.contains(['.', '!', '[']) && program.twin_of(id).is_none();
    is_user_written
        && operator.params.is_empty()
        && !operator.recursive
        && operator.body.sort == Sort::Bool
        && !program.is_action(id)
        && !program.support(id, Time::Now).is_empty()
        && !is_temporal(program, &operator.body)
}

/// Returns the state predicates among the premises of an action lemma: `J` in `J /\ [Next]_v => J'`.
fn pre_state_premises(program: &Program, formula: &Expr) -> Vec<Expr> {
    let ExprKind::Implies(premise, conclusion) = &formula.kind else { return Vec::new() };
    if !expr::mentions_next(program, conclusion) {
        return Vec::new();
    }
    let premises = expr::conjuncts(premise).into_iter();
    premises.filter(|premise| !expr::mentions_next(program, premise)).collect()
}

/// Derives candidate type invariants from the initial predicate, by variable: domains of functions,
/// membership in `Nat`, and membership in constant sets.
fn types_from_init(program: &Program, specification: &Specification) -> Vec<(String, Expr)> {
    let Some(span) = specification.init.first().map(|state| state.span) else { return Vec::new() };
    let init = expr::prime(program, &expr::and(specification.init.iter().cloned(), span));
    let mut found = Vec::new();
    for branch in branches(program, &init).into_iter().take(1) {
        for (variable, value) in &branch.next {
            let symbol = &program.module.variables[*variable];
            let current = ExprKind::Variable(*variable, Time::Now);
            let current = Expr::new(current, symbol.sort.clone(), symbol.span);
            let mut of_value = Vec::new();
            collect_type_candidates(program, &current, &rewrite_closed(program, value), &mut of_value);
            let is_rigid = |formula: &Expr| expr::free_locals(formula).is_empty();
            of_value.retain(is_rigid);
            if !of_value.is_empty() {
                found.push((symbol.name.clone(), expr::and(of_value, symbol.span)));
            }
        }
        let memberships = branch.guards.iter().filter_map(|guard| match &guard.kind {
            ExprKind::In(element, set) if is_constant(program, set) => match element.kind {
                ExprKind::Variable(id, Time::Next) => Some((id, element, set)),
                _ => None,
            },
            _ => None,
        });
        for (id, element, set) in memberships.filter(|(_, _, set)| expr::free_locals(set).is_empty()) {
            let current = ExprKind::Variable(id, Time::Now);
            let current = Expr::new(current, element.sort.clone(), element.span);
            found.push((program.module.variables[id].name.clone(), expr::is_in(&current, set)));
        }
    }
    found
}

/// Collects the properties of an initial value that updates of its components are likely to preserve.
fn collect_type_candidates(program: &Program, term: &Expr, value: &Expr, into: &mut Vec<Expr>) {
    let span = term.span;
    match &value.kind {
        ExprKind::Function(binder, body) => {
            let Some(domain) = binder.domain.as_ref().filter(|domain| is_constant(program, domain)) else {
                return;
            };
            let term_domain = Expr::new(ExprKind::Domain(term.clone()), domain.sort.clone(), span);
            into.push(expr::equal(&term_domain, domain));
            let name = program.fresh_constant(binder.local);
            let ExprKind::Local(local) = name.kind else { return };
            let at = Expr::new(ExprKind::Index(term.clone(), name), body.sort.clone(), span);
            let mut inner = Vec::new();
            collect_type_candidates(program, &at, body, &mut inner);
            let binder = Binder { local, domain: Some(domain.clone()) };
            let of_all = |part| expr::quantifier(Quantifier::Forall, vec![binder.clone()], part);
            into.extend(inner.into_iter().map(of_all));
        }
        ExprKind::Int(number) if *number >= 0 => {
            let naturals = Sort::Set(Sort::Int.into());
            into.push(expr::is_in(term, &Expr::new(ExprKind::Builtin(BuiltinSet::Nat), naturals, span)));
        }
        ExprKind::Sequence(_) => into.push(expr::formula(ExprKind::IsSequence(term.clone()), span)),
        ExprKind::Record(_, _, values) => {
            // If a record sort has several shapes, a field is defined only for some of them.
            let Sort::Record(id) = &value.sort else { return };
            if program.module.sorts.records[*id].shapes.len() > 1 {
                return;
            }
            for (field, part) in program.module.sorts.records[*id].shapes[0].clone().into_iter().zip(values) {
                let at = Expr::new(ExprKind::Field(term.clone(), field), part.sort.clone(), span);
                collect_type_candidates(program, &at, part, into);
            }
        }
        _ => {}
    }
}
