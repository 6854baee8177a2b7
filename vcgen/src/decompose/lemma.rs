//! Proof rules that need no induction over behaviors: for lemmas, and for invariants implied by earlier ones.
//!
//! A lemma that quantifies over natural numbers, finite sets or sequences is also attempted by induction on
//! them.
//!
//! Each rule yields an *alternative*: one way to prove the theorem.

mod calls;
mod induction_variable;
mod sequences;

use lang::sort::Sort;
use lang::typed::{Arithmetic, Binder, BuiltinSet, Comparison, Expr, ExprKind, Proof, Quantifier};

use self::sequences::{ENDS, over_sequences, sequence_induction, structural_induction};
use super::Specification;
use super::facts::FactLibrary;
use super::implication::{Implication, implication_obligations};
use super::step_context::tier;
use super::tree_builder::TreeBuilder;
use crate::expr;
use crate::obligation::{Alternative, Hypothesis, NodeId, ObligationIdx, ObligationKind};
use crate::program::Program;
use crate::rewrite::rewrite_closed;

/// Builds the alternative that derives an invariant from earlier invariants of the same specification.
pub(crate) fn prove_from_invariants(
    program: &Program,
    out: &mut TreeBuilder,
    library: &FactLibrary,
    index: usize,
    node: NodeId,
    specification: &Specification,
    invariant: &Expr,
) -> Alternative {
    let span = program.module.facts[index].span;
    let child = out.child(node, "implied", "follows from earlier invariants", span);
    let invariants = library.invariants_of(specification, tier::ALL);
    let before = library.raw_invariants_of(specification).collect();
    let kind = ObligationKind::Implication;
    let obligations = implication_obligations(
        program,
        out,
        library,
        index,
        child,
        Implication { formula: invariant, premises: &invariants, kind: &kind, before: &before },
    );
    Alternative::of("implied", child, obligations)
}

/// Adds the alternatives for a lemma without temporal operators: a direct proof, then the applicable
/// inductions.
pub(crate) fn add_lemma_alternatives(
    program: &Program,
    out: &mut TreeBuilder,
    library: &FactLibrary,
    index: usize,
    node: NodeId,
    formula: &Expr,
    into: &mut Vec<Alternative>,
) {
    let fact = &program.module.facts[index];
    let demanded = match &fact.proof {
        Proof::By(hints) => {
            let inductions = ["NatInduction", "SetInduction"];
            hints.strategies.iter().any(|strategy| inductions.contains(&strategy.name.as_str()))
        }
        Proof::None | Proof::Omitted(_) | Proof::Structured(_) => false,
    };
    let natural = over_naturals(program, formula);
    let finite = over_finite_sets(program, formula);
    let sequential = over_sequences(program, formula);
    let is_plain = natural.is_some() || finite.is_some() || sequential.is_some();
    // A recursive call may decrease its argument by more than one, so strong induction is tried as well.
    let is_recursive = program.recursive().next().is_some() && mentions_recursion(program, formula);
    let (natural, finite) = if is_recursive && !is_plain {
        (
            induction_variable::natural_variable(program, formula),
            induction_variable::finite_set_variable(program, formula),
        )
    } else {
        (natural, finite)
    };
    let inductive = natural.is_some() || finite.is_some() || sequential.is_some();
    if !(demanded && inductive) {
        let child = if is_plain { out.child(node, "direct", "without induction", fact.span) } else { node };
        let obligations = implication_obligations(
            program,
            out,
            library,
            index,
            child,
            Implication { formula, premises: &[], kind: &ObligationKind::Implication, before: &[].into() },
        );
        into.push(Alternative::of("direct", child, obligations));
    }
    if let Some(step) = calls::induction_step(program, formula) {
        let child = out.child(node, "calls", "induction along the recursive calls", fact.span);
        let step = Implication {
            formula: &step,
            premises: &[],
            kind: &ObligationKind::Induction,
            before: &[].into(),
        };
        let obligations = implication_obligations(program, out, library, index, child, step);
        into.push(Alternative::of("recursion induction", child, obligations));
    }
    if let Some((binder, body)) = natural {
        let child = out.child(node, "induction", "induction over the naturals", fact.span);
        let obligations = natural_induction(program, out, library, index, child, &binder, &body);
        into.push(Alternative::of("natural induction", child, obligations).on(binder.local));
        if is_recursive {
            let child = out.child(node, "strong", "strong induction over the naturals", fact.span);
            let obligations = strong_natural_induction(program, out, library, index, child, &binder, &body);
            into.push(Alternative::of("strong induction", child, obligations).on(binder.local));
        }
    }
    if let Some((binder, body)) = finite {
        let child = out.child(node, "increments", "induction over finite sets", fact.span);
        let obligations = set_induction(program, out, library, index, child, &binder, &body);
        into.push(Alternative::of("set induction", child, obligations).on(binder.local));
        if is_recursive {
            let child = out.child(node, "parts", "strong induction over finite sets", fact.span);
            let obligations = strong_set_induction(program, out, library, index, child, &binder, &body);
            into.push(Alternative::of("strong set induction", child, obligations).on(binder.local));
        }
    }
    if let Some((binder, body)) = sequential.filter(|_| is_recursive) {
        let child = out.child(node, "shorter", "induction over sequences", fact.span);
        let obligations = sequence_induction(program, out, library, index, child, &binder, &body);
        into.push(Alternative::of("sequence induction", child, obligations).on(binder.local));
        for (name, end) in ENDS {
            let child = out.child(node, name, "induction over sequences, other variables fixed", fact.span);
            let (premises, goal) = structural_induction(program, &binder, &body, end);
            let obligations = implication_obligations(
                program,
                out,
                library,
                index,
                child,
                Implication {
                    formula: &goal,
                    premises: &premises,
                    kind: &ObligationKind::Induction,
                    before: &[].into(),
                },
            );
            into.push(Alternative::of("sequence induction", child, obligations).on(binder.local));
        }
    }
}

/// Matches `\A S \in D : IsFiniteSet(S) /\ R(S) => P(S)` on its first binder. Returns the binder and the
/// induction predicate `S \in D => (R(S) => P(S))`.
fn over_finite_sets(program: &Program, formula: &Expr) -> Option<(Binder, Expr)> {
    let ExprKind::Quantifier(Quantifier::Forall, binders, body) = &formula.kind else { return None };
    let (first, rest) = binders.split_first()?;
    let ExprKind::Implies(premise, conclusion) = &body.kind else { return None };
    let is_finite = |premise: &Expr| match &premise.kind {
        ExprKind::IsFinite(set) => matches!(set.kind, ExprKind::Local(id) if id == first.local),
        _ => false,
    };
    let premises = expr::conjuncts(premise);
    if !premises.iter().any(is_finite) {
        return None;
    }
    let others = expr::and(premises.into_iter().filter(|premise| !is_finite(premise)), premise.span);
    let predicate = expr::quantifier(Quantifier::Forall, rest.to_vec(), expr::implies(&others, conclusion));
    let variable = program.local_expr(first.local);
    let predicate = match &first.domain {
        Some(domain) => expr::implies(&expr::is_in(&variable, domain), &predicate),
        None => predicate,
    };
    Some((first.clone(), predicate))
}

/// Induction on finite sets: proves `P({})`, and `P(S \cup {x})` from `P(S)` for a finite `S` without `x`.
fn set_induction(
    program: &Program,
    out: &mut TreeBuilder,
    library: &FactLibrary,
    index: usize,
    node: NodeId,
    binder: &Binder,
    body: &Expr,
) -> Vec<ObligationIdx> {
    let span = body.span;
    let sort = program.sort_of(binder.local);
    let Sort::Set(element) = &sort else { return Vec::new() };
    let set = |kind| Expr::new(kind, sort.clone(), span);
    let at = |value: &Expr| expr::substitute_one(program, body, binder.local, value);
    let kind = ObligationKind::Induction;
    let base = out.child(node, "base", "the empty set", span);
    let empty = set(ExprKind::SetEnum(Vec::new()));
    let mut obligations = implication_obligations(
        program,
        out,
        library,
        index,
        base,
        Implication { formula: &at(&empty), premises: &[], kind: &kind, before: &[].into() },
    );
    let smaller = program.fresh_constant(binder.local);
    let added = expr::local(program.fresh("x", (**element).clone(), span), (**element).clone(), span);
    let larger = set(ExprKind::Union(smaller.clone(), set(ExprKind::SetEnum(vec![added.clone()]))));
    let premises = [
        Hypothesis::local("finite", expr::formula(ExprKind::IsFinite(smaller.clone()), span)),
        Hypothesis::local("new element", expr::not(&expr::is_in(&added, &smaller))),
        Hypothesis::local("induction", rewrite_closed(program, &at(&smaller))),
    ];
    let step = out.child(node, "step", "one more element", span);
    obligations.extend(implication_obligations(
        program,
        out,
        library,
        index,
        step,
        Implication { formula: &at(&larger), premises: &premises, kind: &kind, before: &[].into() },
    ));
    obligations
}

/// Strong induction on finite sets: proves `P(S)` from `P(T)` for all proper subsets `T` of `S`. Strict
/// inclusion is well founded on finite sets.
fn strong_set_induction(
    program: &Program,
    out: &mut TreeBuilder,
    library: &FactLibrary,
    index: usize,
    node: NodeId,
    binder: &Binder,
    body: &Expr,
) -> Vec<ObligationIdx> {
    let span = body.span;
    let sort = program.sort_of(binder.local);
    let Sort::Set(element) = &sort else { return Vec::new() };
    let at = |value: &Expr| expr::substitute_one(program, body, binder.local, value);
    let set = program.fresh_constant(binder.local);
    let local = program.fresh_like(binder.local);
    let part = expr::local(local, sort.clone(), span);
    let lost = program.fresh("x", (**element).clone(), span);
    let name = expr::local(lost, (**element).clone(), span);
    let is_lost = expr::not(&expr::is_in(&name, &part));
    let lacks = Binder { local: lost, domain: Some(set.clone()) };
    let smaller = [
        expr::formula(ExprKind::SubsetEq(part.clone(), set.clone()), span),
        expr::quantifier(Quantifier::Exists, vec![lacks], is_lost),
    ];
    let hypothesis = expr::implies(&expr::and(smaller, span), &at(&part));
    let hypothesis = expr::quantifier(Quantifier::Forall, vec![Binder { local, domain: None }], hypothesis);
    let premises = [
        Hypothesis::local("finite", expr::formula(ExprKind::IsFinite(set.clone()), span)),
        Hypothesis::local("induction", prenex(&rewrite_closed(program, &hypothesis))),
    ];
    implication_obligations(
        program,
        out,
        library,
        index,
        node,
        Implication {
            formula: &at(&set),
            premises: &premises,
            kind: &ObligationKind::Induction,
            before: &[].into(),
        },
    )
}

/// Converts `\A x : P => (\A y \in S : Q => R)` to the prenex form `\A x, y : P /\ y \in S /\ Q => R`, so
/// that `R` can provide the triggers. Bound variables are distinct, so none is captured.
fn prenex(formula: &Expr) -> Expr {
    let (mut binders, mut premises) = (Vec::new(), Vec::new());
    let mut inner = formula.clone();
    loop {
        inner = match &inner.kind {
            ExprKind::Quantifier(Quantifier::Forall, inner_binders, body) => {
                for binder in inner_binders {
                    let name = Binder { local: binder.local, domain: None };
                    premises.extend(binder.domain.as_ref().map(|domain| {
                        expr::is_in(&expr::local(binder.local, element_sort(domain), domain.span), domain)
                    }));
                    binders.push(name);
                }
                body.clone()
            }
            ExprKind::Implies(premise, conclusion) => {
                premises.push(premise.clone());
                conclusion.clone()
            }
            _ => break,
        };
    }
    let held = expr::implies(&expr::and(premises, formula.span), &inner);
    expr::quantifier(Quantifier::Forall, binders, held)
}

fn element_sort(set: &Expr) -> Sort {
    match &set.sort {
        Sort::Set(element) => element.as_ref().clone(),
        other => other.clone(),
    }
}

/// Whether a formula mentions a recursive operator after rewriting has unfolded its definitions.
fn mentions_recursion(program: &Program, formula: &Expr) -> bool {
    expr::any(
        &rewrite_closed(program, formula),
        &mut |node| matches!(node.kind, ExprKind::Apply(operator, _, _) if program.is_recursive(operator)),
    )
}

/// Matches `\A n \in Nat : P(n)` on its first binder. Returns the binder and `P(n)`.
fn over_naturals(program: &Program, formula: &Expr) -> Option<(Binder, Expr)> {
    let ExprKind::Quantifier(Quantifier::Forall, binders, body) = &formula.kind else { return None };
    let (first, rest) = binders.split_first()?;
    let domain = rewrite_closed(program, first.domain.as_ref()?);
    if !matches!(domain.kind, ExprKind::Builtin(BuiltinSet::Nat)) {
        return None;
    }
    Some((first.clone(), expr::quantifier(Quantifier::Forall, rest.to_vec(), body.clone())))
}

/// Induction on the natural numbers: proves `P(0)`, and `P(n + 1)` from `P(n)`.
fn natural_induction(
    program: &Program,
    out: &mut TreeBuilder,
    library: &FactLibrary,
    index: usize,
    node: NodeId,
    binder: &Binder,
    body: &Expr,
) -> Vec<ObligationIdx> {
    let span = body.span;
    let int = |value| Expr::new(ExprKind::Int(value), Sort::Int, span);
    let at = |value: &Expr| expr::substitute_one(program, body, binder.local, value);
    let kind = ObligationKind::Induction;
    let base = out.child(node, "base", "0", span);
    let mut obligations = implication_obligations(
        program,
        out,
        library,
        index,
        base,
        Implication { formula: &at(&int(0)), premises: &[], kind: &kind, before: &[].into() },
    );
    let n = program.fresh_constant(binder.local);
    let next = Expr::new(ExprKind::Arithmetic(Arithmetic::Add, n.clone(), int(1)), Sort::Int, span);
    let natural =
        expr::is_in(&n, &Expr::new(ExprKind::Builtin(BuiltinSet::Nat), Sort::Set(Sort::Int.into()), span));
    let premises = [
        Hypothesis::local("natural", natural),
        Hypothesis::local("induction", rewrite_closed(program, &at(&n))),
    ];
    let step = out.child(node, "step", "from n to n + 1", span);
    obligations.extend(implication_obligations(
        program,
        out,
        library,
        index,
        step,
        Implication { formula: &at(&next), premises: &premises, kind: &kind, before: &[].into() },
    ));
    obligations
}

/// Strong induction on the natural numbers: proves `P(n)` from `P(m)` for all `m < n`.
fn strong_natural_induction(
    program: &Program,
    out: &mut TreeBuilder,
    library: &FactLibrary,
    index: usize,
    node: NodeId,
    binder: &Binder,
    body: &Expr,
) -> Vec<ObligationIdx> {
    let span = body.span;
    let naturals = Expr::new(ExprKind::Builtin(BuiltinSet::Nat), Sort::Set(Sort::Int.into()), span);
    let at = |value: &Expr| expr::substitute_one(program, body, binder.local, value);
    let n = program.fresh_constant(binder.local);
    let local = program.fresh_like(binder.local);
    let m = expr::local(local, Sort::Int, span);
    let less = expr::formula(ExprKind::Compare(Comparison::Less, m.clone(), n.clone()), span);
    let hypothesis = expr::implies(&less, &at(&m));
    let below = Binder { local, domain: Some(naturals.clone()) };
    let hypothesis = expr::quantifier(Quantifier::Forall, vec![below], hypothesis);
    let premises = [
        Hypothesis::local("natural", expr::is_in(&n, &naturals)),
        Hypothesis::local("induction", prenex(&rewrite_closed(program, &hypothesis))),
    ];
    implication_obligations(
        program,
        out,
        library,
        index,
        node,
        Implication {
            formula: &at(&n),
            premises: &premises,
            kind: &ObligationKind::Induction,
            before: &[].into(),
        },
    )
}
