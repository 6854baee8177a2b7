//! Sufficient conditions for the existence of greatest and least elements.
//!
//! `\E m \in S : \A x \in S : e(x) =< e(m)` holds for every finite nonempty set. With `>=`, it also holds for
//! every nonempty set on which `e` is nonnegative. If such a formula is a goal or the condition of a
//! `CHOOSE`, it is replaced by its disjunction with the sufficient condition, which is equivalent.
//!
//! Likewise, `\E n \in Nat : n \notin S` and `\E n \in Nat : \A x \in S : e(x) < n` hold for every finite
//! set: every sufficiently large number is a witness. And a finite set has a subset of each smaller size.

use lang::sort::Sort;
use lang::typed::{Binder, BuiltinSet, Comparison, Expr, ExprKind, LocalId, Quantifier};

use crate::alpha::is_alpha_equivalent;
use crate::expr;
use crate::program::Program;
use crate::rewrite::rewrite_closed;

/// A formula that asks for the element of a set that maximizes or minimizes an integer expression.
struct Extreme {
    set: Expr,
    /// The variable that ranges over the set, and which `number` mentions.
    element: Binder,
    number: Expr,
    is_least: bool,
}

/// Two formulas that together imply `\E x \in S : P`, if it asks for a greatest or least element, for a
/// large number, or for a subset of some size.
pub(crate) fn sufficient_conditions(program: &Program, binder: &Binder, body: &Expr) -> Option<[Expr; 2]> {
    if let Some(conditions) = subset_of_size(binder, body) {
        return Some(conditions);
    }
    if let Some(condition) = crate::function_witnesses::sufficient_condition(program, binder, body) {
        return Some([expr::bool(true, body.span), condition]);
    }
    if let Some(sets) = exceeded_sets(program, binder, body) {
        let is_finite = |set: &Expr| {
            expr::or(
                [expr::formula(ExprKind::IsFinite(set.clone()), set.span), has_finite_sources(set)],
                set.span,
            )
        };
        return Some([expr::bool(true, body.span), expr::and(sets.iter().map(is_finite), body.span)]);
    }
    let Extreme { set, element, number, is_least } =
        match_extreme(program, binder, body).or_else(|| match_rewritten_extreme(program, binder, body))?;
    let span = body.span;
    let has_some = expr::quantifier(Quantifier::Exists, vec![element.clone()], expr::bool(true, span));
    let finite = expr::formula(ExprKind::IsFinite(set.clone()), span);
    // Finiteness is hard to prove for a set that depends on a bound variable, and easier for the sets that it
    // is built from.
    let of_sources = Some(has_finite_sources(&set))
        .filter(|finiteness| expr::free_locals(finiteness).len() < expr::free_locals(&set).len());
    let mut suffices = vec![finite];
    suffices.extend(of_sources);
    if is_least {
        let zero = Expr::new(ExprKind::Int(0), Sort::Int, span);
        let natural = expr::formula(ExprKind::Compare(Comparison::LessEqual, zero, number), span);
        suffices.push(expr::quantifier(Quantifier::Forall, vec![element], natural));
    }
    Some([has_some, expr::or(suffices, span)])
}

/// `\E x \in S : P` in the form that is easiest for a solver. For a greatest element, it asks for a bound
/// instead: the negation of the original yields a greater element for each element, which is a matching loop.
pub(crate) fn exists(program: &Program, binder: &Binder, body: &Expr) -> Expr {
    let plain = expr::quantifier(Quantifier::Exists, vec![binder.clone()], body.clone());
    let Some([has_some, is_finite]) = sufficient_conditions(program, binder, body) else { return plain };
    let otherwise = boundedness(program, binder, body).unwrap_or(plain);
    expr::and([has_some, expr::or([is_finite, otherwise], body.span)], body.span)
}

/// The formula that the maximized or minimized expression is bounded, which suffices just as finiteness does.
fn boundedness(program: &Program, binder: &Binder, body: &Expr) -> Option<Expr> {
    let Extreme { element, number, is_least, .. } = match_extreme(program, binder, body)?;
    let bound = Binder { local: program.fresh("bound", Sort::Int, body.span), domain: None };
    let name = program.local_expr(bound.local);
    let (low, high) = if is_least { (name, number) } else { (number, name) };
    let within = expr::formula(ExprKind::Compare(Comparison::LessEqual, low, high), body.span);
    Some(expr::quantifier(Quantifier::Exists, vec![bound], expr::for_all(&[element], within)))
}

/// For a greatest element: a new variable, and the formula that the maximized expression can exceed it.
pub(crate) fn exceeds_bound(program: &Program, binder: &Binder, body: &Expr) -> Option<(LocalId, Expr)> {
    let Extreme { element, number, .. } = match_extreme(program, binder, body)
        .or_else(|| match_rewritten_extreme(program, binder, body))
        .filter(|extreme| !extreme.is_least)?;
    let bound = program.fresh("bound", Sort::Int, body.span);
    let exceeds =
        expr::formula(ExprKind::Compare(Comparison::Less, program.local_expr(bound), number), body.span);
    Some((bound, expr::quantifier(Quantifier::Exists, vec![element], exceeds)))
}

/// The parts of a sufficient condition for `\E x \in S : A(x) /\ \A y \in S : B(x, y) => e(y) =< e(x)`, which
/// asks for the greatest element of its class, such as the latest vote for a slot.
///
/// The *class* of `x` is the set of the `y` with `B(x, y)`. If `e` is bounded on the members with `A`, one of
/// them maximizes it. That one is a witness, provided that a greater element of its class would have `A` too.
pub(crate) struct ClassMaximum {
    /// Some member has `A`, and so does every greater element of the class of one that has it.
    pub(crate) is_closed: Expr,
    pub(crate) is_finite: Expr,
    /// A new variable.
    pub(crate) bound: LocalId,
    /// `e` is at most `bound` on the members with `A`.
    pub(crate) is_bounded: Expr,
}

impl ClassMaximum {
    pub(crate) fn of(program: &Program, binder: &Binder, body: &Expr) -> Option<Self> {
        let (set, span) = (binder.domain.as_ref()?, body.span);
        let (all, others): (Vec<Expr>, Vec<Expr>) = expr::conjuncts(body)
            .into_iter()
            .partition(|part| matches!(part.kind, ExprKind::Quantifier(Quantifier::Forall, ..)));
        let [all] = all.as_slice() else { return None };
        let ExprKind::Quantifier(_, inner, first) = &all.kind else { return None };
        let ([rival], mut compared, mut premises) = (inner.as_slice(), first, Vec::new()) else {
            return None;
        };
        while let ExprKind::Implies(premise, conclusion) = &compared.kind {
            premises.push(premise.clone());
            compared = conclusion;
        }
        let ExprKind::Compare(Comparison::LessEqual, low, high) = &compared.kind else { return None };
        let in_class = expr::and(premises, span);
        let of_rival =
            |e: &Expr| expr::substitute_one(program, e, binder.local, &program.local_expr(rival.local));
        if !rival.domain.as_ref().is_some_and(|it| is_alpha_equivalent(it, set))
            || !expr::mentions_free(&in_class, binder.local)
            || expr::mentions_free(high, rival.local)
            || !is_alpha_equivalent(&of_rival(high), low)
        {
            return None;
        }
        let wanted = expr::and(others, span);
        let compare = |comparison, a: &Expr, b: &Expr| {
            expr::formula(ExprKind::Compare(comparison, a.clone(), b.clone()), span)
        };
        let is_beaten = expr::and([wanted.clone(), in_class, compare(Comparison::Less, high, low)], span);
        let passes_on =
            expr::for_all(&[binder.clone(), rival.clone()], expr::implies(&is_beaten, &of_rival(&wanted)));
        let bound = program.fresh("bound", Sort::Int, span);
        let within =
            expr::implies(&wanted, &compare(Comparison::LessEqual, high, &program.local_expr(bound)));
        Some(Self {
            is_closed: expr::and(
                [expr::quantifier(Quantifier::Exists, vec![binder.clone()], wanted), passes_on],
                span,
            ),
            is_finite: expr::formula(ExprKind::IsFinite(set.clone()), span),
            bound,
            is_bounded: expr::for_all(std::slice::from_ref(binder), within),
        })
    }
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

fn match_extreme(program: &Program, binder: &Binder, body: &Expr) -> Option<Extreme> {
    let is = |e: &Expr, of: &Binder| matches!(e.kind, ExprKind::Local(id) if id == of.local);
    let mut domain = binder.domain.clone();
    let mut others = Vec::new();
    for part in expr::conjuncts(body) {
        match &part.kind {
            ExprKind::In(element, set) if domain.is_none() && is(element, binder) => {
                domain = Some(set.clone());
            }
            _ => others.push(part),
        }
    }
    let (Some(set), [all]) = (domain, others.as_slice()) else { return None };
    let ExprKind::Quantifier(Quantifier::Forall, inner, compared) = &all.kind else { return None };
    let [element] = inner.as_slice() else { return None };
    let ExprKind::Compare(Comparison::LessEqual, low, high) = &compared.kind else { return None };
    if !element.domain.as_ref().is_some_and(|of_witness| is_alpha_equivalent(of_witness, &set))
        || expr::mentions_free(&set, binder.local)
    {
        return None;
    }
    let (of_witness, number, is_least) =
        match (expr::mentions_free(low, binder.local), expr::mentions_free(high, binder.local)) {
            (true, false) => (low, high, true),
            (false, true) => (high, low, false),
            _ => return None,
        };
    let name = expr::local(binder.local, program.sort_of(binder.local), body.span);
    let same = expr::substitute_one(program, number, element.local, &name);
    is_alpha_equivalent(&same, of_witness).then(|| Extreme {
        set,
        element: element.clone(),
        number: number.clone(),
        is_least,
    })
}

/// Recognizes a greatest or least number after rewriting has split `\A x \in S`, for an image or a union `S`.
fn match_rewritten_extreme(program: &Program, binder: &Binder, body: &Expr) -> Option<Extreme> {
    let (set, witness) = (binder.domain.as_ref()?, program.local_expr(binder.local));
    // For an empty set the pattern is `TRUE`, which would match the nonemptiness condition itself and loop.
    if witness.sort != Sort::Int
        || !expr::mentions_free(body, binder.local)
        || !matches!(
            set.kind,
            ExprKind::SetMap(..) | ExprKind::SetFilter(..) | ExprKind::Union(..) | ExprKind::Minus(..)
        )
    {
        return None;
    }
    let element = Binder { local: program.fresh_like(binder.local), domain: Some(set.clone()) };
    let number = program.local_expr(element.local);
    let matches_body = |low: &Expr, high: &Expr| {
        let compared =
            expr::formula(ExprKind::Compare(Comparison::LessEqual, low.clone(), high.clone()), body.span);
        is_alpha_equivalent(
            &rewrite_closed(program, &expr::for_all(std::slice::from_ref(&element), compared)),
            body,
        )
    };
    let is_least = matches_body(&witness, &number);
    (is_least || matches_body(&number, &witness)).then(|| Extreme {
        set: set.clone(),
        element,
        number,
        is_least,
    })
}
