//! Invariants that nobody claimed: state predicates that the module defines, and where variables lie.
//!
//! A claim is often not inductive, while a predicate that is stands a few lines above it. Here all that may help is
//! a candidate, conjunct by conjunct. Whoever asks solvers drops those that fail, until what is left is inductive,
//! and then it is proved like any invariant: all of it together, so that what uses a conjunct rests on all of them.
//!
//! Invariant: the candidates and their names depend on the module alone, so that what was dropped stays dropped when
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

/// What those are called that follow from what is refined.
const IMAGE: &str = "image";

/// What may be invariants, as far as anybody knows.
#[derive(Clone, Debug)]
pub struct Candidates {
    /// The module with all names that they bind.
    pub module: Module,
    /// Those of each specification that open theorems are about.
    pub of_each: Vec<Candidate>,
}

/// What may be invariants of one specification.
#[derive(Clone, Debug)]
pub struct Candidate {
    /// The first theorem that may use them, and the position of the specification among those that it is about.
    pub about: About,
    /// What holds of initial states.
    pub init: Vec<Expr>,
    /// `[Next]_vars`: each holds of every step.
    pub next: Vec<(Expr, Expr)>,
    /// Whether some states are left out though steps come to them.
    pub is_partial: bool,
    /// Their names, and what they say.
    pub said: Vec<(String, Expr)>,
    /// The names of those that the theorem itself claims.
    pub claimed: BTreeSet<String>,
    /// What theorems before this one claim of the same specification, with the positions of these.
    pub earlier: Vec<(usize, Expr)>,
}

/// A theorem, as a position in `typed::Module::facts`, and the position of a specification among those that it is about.
pub type About = (usize, usize);

/// Says for which of these theorems, which are not proved, invariants may be found: the first about each
/// specification of which the module has more to say.
pub fn worth_a_search(decomposition: &Decomposition, unproved: &BTreeSet<usize>) -> Candidates {
    // Names that are made here are nobody else's.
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

/// The specifications that claims are about, each once.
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

/// Proves the candidates that were not dropped, and makes them known of the specification.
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

/// What is inductive, all of it together.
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
        "invariants that the module defines",
        program.module.facts[index].span,
    );
    let texts = kept.iter().map(|leaf| print::formula(program, &leaf.raw)).collect();
    // What follows from guesses does so here only, and whether they hold is found out before all else is tried.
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

/// What has to be true if the specification refines others, as far as it follows from what is known of it.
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
    let title = "invariants of what is refined";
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

/// An obligation that rests on all of these.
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
    out.obligation(node, "all", "all of them together", draft)
}

/// What may be an invariant of the specification, each conjunct once: what somebody wrote comes first.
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

/// What abstract modules claim of the specifications that this one is claimed to refine: if it does, that is true of it,
/// too.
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

/// The same without sizes, of which solvers know little, if that can be said: a set that has one element at most has
/// elements that are the same.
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

/// Whether an operator is a state predicate without parameters that somebody wrote.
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

/// What a lemma about a step says of the state before: `J` of `J /\ [Next]_v => J'`.
fn preserved(program: &Program, formula: &Expr) -> Vec<Expr> {
    let ExprKind::Implies(premise, conclusion) = &formula.kind else { return Vec::new() };
    if !expr::mentions_next(program, conclusion) {
        return Vec::new();
    }
    let premises = expr::conjuncts(premise).into_iter();
    premises.filter(|premise| !expr::mentions_next(program, premise)).collect()
}

/// What the initial predicate says of the domains of functions and of where numbers lie, by variable.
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

/// What of a value may stay true as long as its parts are changed one by one.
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
            // Of records of several shapes a field is known only where the shape is.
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
