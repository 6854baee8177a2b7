//! Sufficient conditions for existentials whose witness a solver cannot construct.
//!
//! Some ask for a [greatest or least](ordering) member of a set. Also, `\E n \in Nat : n \notin S` and
//! `\E n \in Nat : \A x \in S : e(x) < n` hold for every finite set: every sufficiently large number is a witness.
//! And a finite set has a subset of each smaller size.
//!
//! If such a formula is a goal or the condition of a `CHOOSE`, it is replaced by its disjunction with the sufficient
//! condition, which is equivalent.

mod ordering;

use lang::sort::Sort;
use lang::typed::{Binder, BuiltinSet, Comparison, Expr, ExprKind, LocalId, Quantifier};

use self::ordering::Extreme;
use crate::expr;
use crate::program::Program;
use crate::rewrite::rewrite_closed;

/// Two formulas that together imply `\E x \in S : P`, if it asks for a greatest or least element, for a
/// large number, or for a subset of some size.
pub(crate) fn sufficient_conditions(program: &Program, binder: &Binder, body: &Expr) -> Option<[Expr; 2]> {
    if let Some(conditions) = conditions_of_construction(program, binder, body) {
        return Some(conditions);
    }

    let extreme = Extreme::of(program, binder, body)?;
    let (set, span) = (&extreme.set, body.span);
    let mut suffices = vec![expr::formula(ExprKind::IsFinite(set.clone()), span)];
    // Finiteness is hard to prove for a set that depends on a bound variable, and easier for the sets that it
    // is built from.
    let of_sources = has_finite_sources(set);
    if expr::free_locals(&of_sources).len() < expr::free_locals(set).len() {
        suffices.push(of_sources);
    }
    if let ExprKind::Domain(function) = &set.kind
        && set.sort == Sort::Set(Sort::Int.into())
    {
        suffices.push(expr::formula(ExprKind::IsSequence(function.clone()), span));
    }
    if extreme.is_least {
        suffices.push(extreme.is_bounded_by(&Expr::new(ExprKind::Int(0), Sort::Int, span)));
    }
    Some([extreme.has_witness_if_bounded(), expr::or(suffices, span)])
}

/// The greatest or least element that an existential asks for, if that is what its sufficient conditions are about.
pub(crate) fn extreme(program: &Program, binder: &Binder, body: &Expr) -> Option<Extreme> {
    Extreme::of(program, binder, body).filter(|_| conditions_of_construction(program, binder, body).is_none())
}

/// The sufficient conditions for a witness that is no extreme.
fn conditions_of_construction(program: &Program, binder: &Binder, body: &Expr) -> Option<[Expr; 2]> {
    if let Some(conditions) = subset_of_size(binder, body) {
        return Some(conditions);
    }
    if let Some(condition) = crate::function_witnesses::sufficient_condition(program, binder, body) {
        return Some([expr::bool(true, body.span), condition]);
    }

    let sets = exceeded_sets(program, binder, body)?;
    let is_finite = |set: &Expr| {
        expr::or(
            [expr::formula(ExprKind::IsFinite(set.clone()), set.span), has_finite_sources(set)],
            set.span,
        )
    };
    Some([expr::bool(true, body.span), expr::and(sets.iter().map(is_finite), body.span)])
}

/// `\E x \in S : P` in the form that is easiest for a solver. For a greatest element, it asks for a bound
/// instead: the negation of the original yields a greater element for each element, which is a matching loop.
pub(crate) fn exists(program: &Program, binder: &Binder, body: &Expr) -> Expr {
    let span = body.span;
    let plain = expr::quantifier(Quantifier::Exists, vec![binder.clone()], body.clone());
    let Some([has_some, is_finite]) = sufficient_conditions(program, binder, body) else { return plain };
    let Some(extreme) = extreme(program, binder, body) else {
        return expr::and([has_some, expr::or([is_finite, plain], span)], span);
    };

    let bound = Binder { local: program.fresh("bound", Sort::Int, span), domain: None };
    let is_bounded = extreme.is_bounded_by(&program.local_expr(bound.local));
    let has_bound = expr::quantifier(Quantifier::Exists, vec![bound], is_bounded);
    let suffices = expr::and([has_some, expr::or([is_finite, has_bound], span)], span);
    if extreme.is_exact() { suffices } else { expr::or([suffices, plain], span) }
}

/// For `\E T \in SUBSET S : IsFiniteSet(T) /\ Cardinality(T) = k`: that `k` lies in `0..Cardinality(S)`.
fn subset_of_size(binder: &Binder, body: &Expr) -> Option<[Expr; 2]> {
    let ExprKind::Powerset(set) = &binder.domain.as_ref()?.kind else { return None };
    let is_subset = |e: &Expr| matches!(e.kind, ExprKind::Local(id) if id == binder.local);
    let mut parts = expr::conjuncts(body);
    parts.retain(|part| !matches!(&part.kind, ExprKind::IsFinite(of) if is_subset(of)));
    let [only] = parts.as_slice() else { return None };
    let ExprKind::Equal(counted, size) = &only.kind else { return None };
    if !matches!(&counted.kind, ExprKind::Cardinality(of) if is_subset(of))
        || expr::mentions_free(size, binder.local)
    {
        return None;
    }
    let number = |kind| Expr::new(kind, Sort::Int, body.span);
    let at_most = |low, high| expr::formula(ExprKind::Compare(Comparison::LessEqual, low, high), body.span);
    let fits = at_most(size.clone(), number(ExprKind::Cardinality(set.clone())));
    let is_finite = expr::formula(ExprKind::IsFinite(set.clone()), body.span);
    Some([at_most(number(ExprKind::Int(0)), size.clone()), expr::and([is_finite, fits], body.span)])
}

/// The sets that must be finite, if `\E n \in Nat : P` then holds of every sufficiently large `n`.
fn exceeded_sets(program: &Program, binder: &Binder, body: &Expr) -> Option<Vec<Expr>> {
    if program.sort_of(binder.local) != Sort::Int || !expr::mentions_free(body, binder.local) {
        return None;
    }
    let sets = LargeNumber(binder.local).finite_sets_for(body, true).filter(|sets| !sets.is_empty())?;
    binder.domain.as_ref().is_none_or(|set| is_unbounded(&rewrite_closed(program, set))).then_some(sets)
}

fn is_unbounded(set: &Expr) -> bool {
    matches!(set.kind, ExprKind::Builtin(BuiltinSet::Nat | BuiltinSet::Int))
}

/// An integer variable that is taken to be sufficiently large.
#[derive(Clone, Copy)]
struct LargeNumber(LocalId);

impl LargeNumber {
    /// The sets that must be finite for a formula to have this truth value from some number on; `None` if it
    /// need not. Finitely many such formulas have their values together from the greatest of their numbers on.
    fn finite_sets_for(self, formula: &Expr, value: bool) -> Option<Vec<Expr>> {
        let is_number = |e: &Expr| matches!(e.kind, ExprKind::Local(id) if id == self.0);
        let is_fixed = |e: &Expr| !expr::mentions_free(e, self.0);
        let exceeds = |high: &Expr, low: &Expr| is_number(high) && is_fixed(low);
        let junction = |parts: &[(&Expr, bool)], needs_all: bool| {
            let mut sets = parts.iter().map(|(part, value)| self.finite_sets_for(part, *value));
            if needs_all { Some(sets.collect::<Option<Vec<_>>>()?.concat()) } else { sets.find_map(|it| it) }
        };
        match &formula.kind {
            ExprKind::Not(inner) => self.finite_sets_for(inner, !value),
            ExprKind::And(items) | ExprKind::Or(items) => {
                let parts: Vec<(&Expr, bool)> = items.iter().map(|item| (item, value)).collect();
                junction(&parts, matches!(formula.kind, ExprKind::And(_)) == value)
            }
            ExprKind::Implies(premise, conclusion) => {
                junction(&[(premise, !value), (conclusion, value)], !value)
            }
            ExprKind::Compare(_, low, high) => {
                (if value { exceeds(high, low) } else { exceeds(low, high) }).then(Vec::new)
            }
            ExprKind::Equal(left, right) => {
                (!value && (exceeds(left, right) || exceeds(right, left))).then(Vec::new)
            }
            ExprKind::In(element, set) if exceeds(element, set) => {
                if value {
                    is_unbounded(set).then(Vec::new)
                } else {
                    Some(vec![set.clone()])
                }
            }
            ExprKind::Quantifier(quantifier, binders, body)
                if (*quantifier == Quantifier::Forall) == value =>
            {
                let mut sets = self.finite_sets_for(body, value)?;
                for binder in binders {
                    sets.push(binder.domain.clone().filter(is_fixed)?);
                }
                let is_closed = |set: &Expr| binders.iter().all(|it| !expr::mentions_free(set, it.local));
                sets.iter().all(is_closed).then_some(sets)
            }
            _ => None,
        }
    }
}

/// The formula that the sets are finite of which `set` is a subset, an image or a union.
fn has_finite_sources(set: &Expr) -> Expr {
    match (&set.kind, set.binders()) {
        (ExprKind::SetEnum(_), _) => expr::bool(true, set.span),
        (ExprKind::Minus(of, _), _)
        | (ExprKind::SetMap(..) | ExprKind::SetFilter(..), [Binder { domain: Some(of), .. }]) => {
            has_finite_sources(of)
        }
        (ExprKind::Union(left, right), _) => expr::and([left, right].map(has_finite_sources), set.span),
        _ => expr::formula(ExprKind::IsFinite(set.clone()), set.span),
    }
}
