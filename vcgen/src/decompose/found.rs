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

use std::collections::BTreeSet;

use lang::sort::Sort;
use lang::source::Span;
use lang::typed::{
    Binder, BuiltinSet, Comparison, Expr, ExprKind, FactKind, Module, Operator, OperatorId, Quantifier, Time,
};

use super::claim::{Claim, claim, is_temporal};
use super::consecution::induction;
use super::facts::{Library, is_constant};
use super::goal::{Leaf, leaves};
use super::implication::by_leaves;
use super::output::{Draft, Output};
use super::places::places;
use super::specification::Specification;
use super::step::tier;
use super::well_definedness::add_to_claim;
use super::{Decomposition, Guidance};
use crate::action::branches;
use crate::alpha::{Key, key};
use crate::expr;
use crate::obligation::{
    Alternative, Closed, Conjunct, FoundInvariants, Means, NodeId, ObligationIdx, ObligationKind, Source,
    Worth,
};
use crate::print;
use crate::program::Program;
use crate::rewrite::rewrite_closed;

/// The name prefix of candidates that are invariants of an abstract specification.
const IMAGE: &str = "image";

/// The candidate invariants of a module.
#[derive(Clone, Debug)]
pub struct Candidates {
    /// The module, extended with the bound variables that the candidates introduce.
    pub module: Module,
    /// The candidates for each specification that has a theorem that is not proved.
    pub of_each: Vec<Candidate>,
}

/// The candidate invariants of one specification.
#[derive(Clone, Debug)]
pub struct Candidate {
    /// The first theorem that may use the candidates, and the specification within it.
    pub about: About,
    /// The conjuncts of the initial predicate.
    pub init: Vec<Expr>,
    /// The action and the subscript of each `[][Next]_vars`.
    pub next: Vec<(Expr, Expr)>,
    /// Whether the specification also has a state constraint `[]P`, which excludes some states that steps
    /// reach.
    pub is_partial: bool,
    /// The name and the formula of each candidate.
    pub said: Vec<(String, Expr)>,
    /// The names of the candidates that are conjuncts of the theorem's own invariant.
    pub claimed: BTreeSet<String>,
    /// The invariants that earlier theorems state for the same specification, each with its theorem's index.
    pub earlier: Vec<(usize, Expr)>,
}

/// Identifies a specification: the index of a theorem in `typed::Module::facts`, and the position of the
/// specification among those that the theorem mentions.
pub type About = (usize, usize);

/// Collects the candidate invariants for the `unproved` theorems.
///
/// Each specification is considered once, at its first such theorem, and only if it has candidates other than
/// the conjuncts of that theorem.
pub fn worth_a_search(decomposition: &Decomposition, unproved: &BTreeSet<usize>) -> Candidates {
    // Work on a copy, so that fresh variables do not leak into the decomposition.
    let program = &decomposition.program.clone();
    let mut seen = BTreeSet::new();
    let mut of_each = Vec::new();
    for index in unproved {
        let Ok(claimed) = claim(program, &program.module.facts[*index].statement) else { continue };
        let own: BTreeSet<_> = match &claimed {
            Claim::Invariant { invariant, .. } => {
                leaves(program, invariant).iter().map(|leaf| key(&leaf.formula)).collect()
            }
            Claim::Refinement { .. } | Claim::Formula(_) | Claim::Several(_) => BTreeSet::new(),
        };
        for (position, specification) in
            specifications(std::slice::from_ref(&claimed)).into_iter().enumerate()
        {
            if !seen.insert(specification.key.clone()) {
                continue;
            }
            let candidates = candidates(program, specification);
            let has_more = candidates.iter().any(|leaf| !own.contains(&key(&leaf.formula)));
            if has_more || !images(program, specification).is_empty() {
                let claimed = candidates.iter().filter(|leaf| own.contains(&key(&leaf.formula)));
                let claimed = claimed.map(|leaf| leaf.name.clone()).collect();
                let said = candidates.into_iter().map(|leaf| (leaf.name, leaf.raw)).collect();
                let earlier = (0..*index).filter_map(|fact| {
                    let Ok(Claim::Invariant { specification: of, invariant }) =
                        claim(program, &program.module.facts[fact].statement)
                    else {
                        return None;
                    };
                    (of.key == specification.key).then_some((fact, invariant))
                });
                let earlier = earlier.collect();
                let Specification { init, next, always, .. } = specification.clone();
                let is_partial = !always.iter().all(|own| is_constant(program, own));
                let about = (*index, position);
                of_each.push(Candidate { about, init, next, is_partial, said, claimed, earlier });
            }
        }
    }
    let module = Module { locals: program.all_locals(), ..program.module.clone() };
    Candidates { module, of_each }
}

/// Returns the distinct specifications of some properties.
pub(super) fn specifications(claims: &[Claim]) -> Vec<&Specification> {
    let mut found: Vec<&Specification> = Vec::new();
    for claim in claims {
        let own = match claim {
            Claim::Several(claims) => specifications(claims),
            Claim::Invariant { .. } | Claim::Refinement { .. } | Claim::Formula(_) => {
                claim.specification().into_iter().collect()
            }
        };
        for specification in own {
            if !found.iter().any(|known| known.key == specification.key) {
                found.push(specification);
            }
        }
    }
    found
}

/// Adds the obligations of the remaining candidates, and records them in the library as invariants.
pub(super) fn add(
    program: &Program,
    out: &mut Output,
    library: &mut Library,
    place: (About, NodeId),
    specification: &Specification,
    guidance: &Guidance,
) {
    let Some(dropped) = guidance.found.get(&place.0) else { return };
    add_inductive(program, out, library, place, specification, (dropped, guidance.is_patient));
    add_images(program, out, library, place, specification, dropped);
}

/// Adds the obligations that the conjunction of the remaining candidates is inductive.
fn add_inductive(
    program: &Program,
    out: &mut Output,
    library: &mut Library,
    (about, node): (About, NodeId),
    specification: &Specification,
    (dropped, is_patient): (&BTreeSet<String>, bool),
) {
    let index = about.0;
    let mut kept = candidates(program, specification);
    kept.retain(|leaf| !dropped.contains(&leaf.name));
    let Some(first) = kept.first() else { return };
    let span = first.span;
    let own = out.fresh_child(
        node,
        "found",
        "auxiliary invariants",
        program.module.facts[index].span,
    );
    let texts = kept.iter().map(|leaf| print::formula(program, &leaf.raw)).collect();
    // Proofs that guards are well defined may assume the candidates, so they are not shared with other
    // proofs. Earlier ones are not reused either, because the candidates are checked before everything else.
    let defined_guards = std::mem::take(&mut out.defined_guards);
    let proof = induction(program, out, library, index, own, specification, &kept);
    out.defined_guards = defined_guards;
    for obligation in &proof.obligations {
        out.tree.obligations[*obligation].worth = if is_patient { Worth::Likely } else { Worth::Guess };
    }
    let whole = all_of(out, own, &proof.obligations, span);
    library.add_found(kept, Source::Obligation(whole), &specification.key);
    out.tree.found.push(FoundInvariants { about, conjuncts: proof.conjuncts, texts, whole });
}

/// Adds the obligations that the invariants of abstract specifications follow from the known invariants.
fn add_images(
    program: &Program,
    out: &mut Output,
    library: &mut Library,
    (about, node): (About, NodeId),
    specification: &Specification,
    dropped: &BTreeSet<String>,
) {
    let mut kept = images(program, specification);
    kept.retain(|leaf| !dropped.contains(&leaf.name));
    let Some(span) = kept.first().map(|leaf| leaf.span) else { return };
    let title = "invariants of the abstract specification";
    let own = out.fresh_child(node, IMAGE, title, program.module.facts[about.0].span);
    let known = library.invariants_of(specification, tier::FACTS);
    let before = library.raw_invariants_of(specification).collect();
    let kind = ObligationKind::Implication;
    let conjuncts = kept.iter().map(|leaf| {
        let implied = by_leaves(program, out, library, about.0, own, &leaf.raw, &known, &kind, &before);
        let claimed = Claim::Invariant { specification: specification.clone(), invariant: leaf.raw.clone() };
        let mut way = [Alternative::of(IMAGE, own, implied)];
        add_to_claim(program, out, library, about.0, own, &claimed, &mut way);
        let [Alternative { obligations, .. }] = way;
        for obligation in &obligations {
            out.tree.obligations[*obligation].worth = Worth::Likely;
        }
        let (name, span) = (leaf.name.clone(), leaf.span);
        Conjunct { name, span, obligations, supports: Vec::new(), is_typing: false }
    });
    let conjuncts: Vec<Conjunct> = conjuncts.collect();
    let all: Vec<ObligationIdx> = conjuncts.iter().flat_map(|own| own.obligations.iter().copied()).collect();
    let whole = all_of(out, own, &all, span);
    let texts = kept.iter().map(|leaf| print::formula(program, &leaf.raw)).collect();
    library.add_found(kept, Source::Obligation(whole), &specification.key);
    out.tree.found.push(FoundInvariants { about, conjuncts, texts, whole });
}

/// Adds a trivially true obligation that depends on all the given ones.
fn all_of(out: &mut Output, node: NodeId, obligations: &[ObligationIdx], span: Span) -> ObligationIdx {
    let draft = Draft {
        kind: ObligationKind::Implication,
        hypotheses: Vec::new(),
        goal: expr::bool(true, span),
        rests_on: obligations.iter().copied().map(Source::Obligation).collect(),
        closed: Some(Closed { means: Means::Rewriting, used: Vec::new() }),
        span,
        action: None,
        claim: None,
    };
    out.obligation(node, "all", "conjunction of all conjuncts", draft)
}

/// Returns the distinct candidate conjuncts for a specification. Those from the source precede the inferred
/// type invariants.
fn candidates(program: &Program, specification: &Specification) -> Vec<Leaf> {
    let module = &program.module;
    let initial = |id: OperatorId| {
        specification.init.iter().any(|own| matches!(own.kind, ExprKind::Apply(known, _, _) if known == id))
    };
    let mut formulas: Vec<Expr> = module
        .operators
        .iter_enumerated()
        .filter(|(id, operator)| !initial(*id) && is_predicate(program, *id, operator))
        .map(|(id, _)| program.applied(id, Time::Now))
        .collect();
    for fact in module.facts.iter().filter(|fact| fact.kind == FactKind::Theorem) {
        match claim(program, &fact.statement) {
            Ok(Claim::Invariant { specification: own, invariant }) if own.key == specification.key => {
                formulas.push(invariant);
            }
            Ok(Claim::Formula(formula)) => formulas.extend(preserved(program, &formula)),
            Ok(_) | Err(_) => {}
        }
    }
    let mut all = match formulas.first().map(|formula| formula.span) {
        Some(span) => leaves(program, &expr::and(formulas, span)),
        None => Vec::new(),
    };
    let mut typed = typing(program, specification);
    for (id, formula) in places(program, specification) {
        let name = &program.module.variables[id].name;
        match typed.iter_mut().find(|(known, _)| known == name) {
            Some((_, known)) => *known = expr::and([known.clone(), formula], known.span),
            None => typed.push((name.clone(), formula)),
        }
    }
    for (variable, formula) in typed {
        let parts = leaves(program, &formula).into_iter().enumerate();
        all.extend(
            parts.map(|(position, leaf)| Leaf { name: format!("{variable}.{}", position + 1), ..leaf }),
        );
    }
    let mut seen = BTreeSet::new();
    all.retain(|leaf| {
        let is_said = !expr::is_bool(&leaf.formula, true) && !is_constant(program, &leaf.formula);
        is_said && seen.insert(key(&leaf.formula))
    });
    all
}

/// Returns the invariants of the abstract specifications that this one is stated to refine. If the refinement
/// holds, they are invariants of this specification, too.
fn images(program: &Program, specification: &Specification) -> Vec<Leaf> {
    let claims = |formulas: Vec<Expr>| formulas.into_iter().filter_map(|own| claim(program, &own).ok());
    let of_module = program.module.facts.iter().filter(|fact| fact.kind == FactKind::Theorem);
    let refined: Vec<Key> = claims(of_module.map(|fact| fact.statement.clone()).collect())
        .filter_map(|claimed| match claimed {
            Claim::Refinement { specification: own, conclusion, .. } if own.key == specification.key => {
                conclusion
            }
            _ => None,
        })
        .collect();
    if refined.is_empty() {
        return Vec::new();
    }
    let inherited = program.module.inherited.iter().filter(|own| own.kind == FactKind::Theorem);
    let invariants = claims(inherited.map(|own| program.unfold(own.operator, &[], Time::Now)).collect())
        .filter_map(|claimed| match claimed {
            Claim::Invariant { specification: of, invariant } if refined.contains(&of.key) => Some(invariant),
            _ => None,
        });
    let said = invariants.flat_map(|invariant| leaves(program, &invariant)).map(|leaf| leaf.raw);
    let said: Vec<Expr> = said.filter_map(|said| uncounted(program, said)).collect();
    let Some(span) = said.first().map(|said| said.span) else { return Vec::new() };
    let numbered = leaves(program, &expr::and(said, span)).into_iter().enumerate();
    numbered.map(|(position, leaf)| Leaf { name: format!("{IMAGE}.{}", position + 1), ..leaf }).collect()
}

/// Eliminates `Cardinality` and `IsFiniteSet`, which solvers handle poorly. `Cardinality(S) <= 1` becomes
/// `\A x, y \in S : x = y`; any other use gives `None`.
fn uncounted(program: &Program, formula: Expr) -> Option<Expr> {
    use ExprKind as K;
    let span = formula.span;
    if let K::Compare(Comparison::LessEqual, size, one) = &formula.kind
        && let (K::Cardinality(set), K::Int(1)) = (&size.kind, &one.kind)
        && let Sort::Set(element) = &set.sort
    {
        let names = ["x", "y"].map(|name| program.fresh(name, (**element).clone(), span));
        let binders = names.map(|local| Binder { local, domain: Some(set.clone()) });
        let [one, other] = names.map(|local| expr::local(local, (**element).clone(), span));
        return Some(expr::quantifier(Quantifier::Forall, binders.to_vec(), expr::equal(&one, &other)));
    }
    let counts = expr::any(&formula, &mut |part| matches!(part.kind, K::IsFinite(_) | K::Cardinality(_)));
    (!counts).then_some(formula)
}

/// Whether an operator is a user-written state predicate without parameters.
fn is_predicate(program: &Program, id: OperatorId, operator: &Operator) -> bool {
    let is_own = !operator.name.contains(['.', '!', '[']) && program.twin_of(id).is_none();
    is_own
        && operator.params.is_empty()
        && !operator.recursive
        && operator.body.sort == Sort::Bool
        && !program.is_action(id)
        && !program.support(id, Time::Now).is_empty()
        && !is_temporal(program, &operator.body)
}

/// Returns the state predicates among the premises of an action lemma: `J` in `J /\ [Next]_v => J'`.
fn preserved(program: &Program, formula: &Expr) -> Vec<Expr> {
    let ExprKind::Implies(premise, conclusion) = &formula.kind else { return Vec::new() };
    if !expr::mentions_next(program, conclusion) {
        return Vec::new();
    }
    let premises = expr::conjuncts(premise).into_iter();
    premises.filter(|premise| !expr::mentions_next(program, premise)).collect()
}

/// Derives candidate type invariants from the initial predicate, by variable: domains of functions,
/// membership in `Nat`, and membership in constant sets.
fn typing(program: &Program, specification: &Specification) -> Vec<(String, Expr)> {
    let Some(span) = specification.init.first().map(|state| state.span) else { return Vec::new() };
    let init = expr::prime(program, &expr::and(specification.init.iter().cloned(), span));
    let mut found = Vec::new();
    for branch in branches(program, &init).into_iter().take(1) {
        for (variable, value) in &branch.next {
            let symbol = &program.module.variables[*variable];
            let own = ExprKind::Variable(*variable, Time::Now);
            let own = Expr::new(own, symbol.sort.clone(), symbol.span);
            let mut of_value = Vec::new();
            shape(program, &own, &rewrite_closed(program, value), &mut of_value);
            let is_rigid = |formula: &Expr| expr::free_locals(formula).is_empty();
            of_value.retain(is_rigid);
            if !of_value.is_empty() {
                found.push((symbol.name.clone(), expr::and(of_value, symbol.span)));
            }
        }
        let lies = branch.guards.iter().filter_map(|guard| match &guard.kind {
            ExprKind::In(element, set) if is_constant(program, set) => match element.kind {
                ExprKind::Variable(id, Time::Next) => Some((id, element, set)),
                _ => None,
            },
            _ => None,
        });
        for (id, element, set) in lies.filter(|(_, _, set)| expr::free_locals(set).is_empty()) {
            let own = ExprKind::Variable(id, Time::Now);
            let own = Expr::new(own, element.sort.clone(), element.span);
            found.push((program.module.variables[id].name.clone(), expr::is_in(&own, set)));
        }
    }
    found
}

/// Collects the properties of an initial value that updates of its components are likely to preserve.
fn shape(program: &Program, own: &Expr, value: &Expr, into: &mut Vec<Expr>) {
    let span = own.span;
    match &value.kind {
        ExprKind::Function(binder, body) => {
            let Some(domain) = binder.domain.as_ref().filter(|domain| is_constant(program, domain)) else {
                return;
            };
            let own_domain = Expr::new(ExprKind::Domain(own.clone()), domain.sort.clone(), span);
            into.push(expr::equal(&own_domain, domain));
            let name = program.rigid(binder.local);
            let ExprKind::Local(local) = name.kind else { return };
            let at = Expr::new(ExprKind::Index(own.clone(), name), body.sort.clone(), span);
            let mut inner = Vec::new();
            shape(program, &at, body, &mut inner);
            let binder = Binder { local, domain: Some(domain.clone()) };
            let of_all = |part| expr::quantifier(Quantifier::Forall, vec![binder.clone()], part);
            into.extend(inner.into_iter().map(of_all));
        }
        ExprKind::Int(number) if *number >= 0 => {
            let naturals = Sort::Set(Sort::Int.into());
            into.push(expr::is_in(own, &Expr::new(ExprKind::Builtin(BuiltinSet::Nat), naturals, span)));
        }
        ExprKind::Sequence(_) => into.push(expr::formula(ExprKind::IsSequence(own.clone()), span)),
        ExprKind::Record(_, _, values) => {
            // If a record sort has several shapes, a field is defined only for some of them.
            let Sort::Record(id) = &value.sort else { return };
            if program.module.sorts.records[*id].shapes.len() > 1 {
                return;
            }
            for (field, part) in program.module.sorts.records[*id].shapes[0].clone().into_iter().zip(values) {
                let at = Expr::new(ExprKind::Field(own.clone(), field), part.sort.clone(), span);
                shape(program, &at, part, into);
            }
        }
        _ => {}
    }
}
