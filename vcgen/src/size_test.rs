//! Comparisons of a set comprehension's size with 0, 1 or 2, such as `Cardinality({v \in V : Chosen(v)}) =< 1`.
//!
//! For a finite set each is equivalent to a first-order formula about its members. A solver proves that formula
//! far sooner than one about the sizes of Venn regions, whose axioms repeat the comprehension many times.

use lang::sort::Sort;
use lang::typed::{Binder, Comparison, Expr, ExprKind as K, Quantifier};

use crate::expr;
use crate::program::Program;

/// A comparison that distinguishes only between no member, one member, and several.
pub(crate) struct SizeTest<'e> {
    /// The set that is counted.
    pub(crate) set: &'e Expr,
    /// The truth of the comparison for 0, 1, and more members.
    truths: [bool; 3],
}

impl<'e> SizeTest<'e> {
    /// Recognizes the comparison of any set's size with a small literal.
    pub(crate) fn of(formula: &'e Expr) -> Option<Self> {
        let (left, right, holds): (_, _, fn(&i128, &i128) -> bool) = match &formula.kind {
            K::Compare(Comparison::Less, left, right) => (left, right, i128::lt),
            K::Compare(Comparison::LessEqual, left, right) => (left, right, i128::le),
            K::Equal(left, right) => (left, right, i128::eq),
            _ => return None,
        };
        let sizes = [0, 1, 2, 3];
        let (set, truths) = match (&left.kind, &right.kind) {
            (K::Cardinality(set), K::Int(bound @ 0..=2)) => (set, sizes.map(|size| holds(&size, bound))),
            (K::Int(bound @ 0..=2), K::Cardinality(set)) => (set, sizes.map(|size| holds(bound, &size))),
            _ => return None,
        };
        let [none, one, two, more] = truths;
        (two == more).then_some(Self { set, truths: [none, one, more] })
    }

    /// Whether large finite sets pass the test.
    pub(crate) fn admits_many(&self) -> bool {
        self.truths[2]
    }

    /// The first-order formula that is equivalent to the test if the set is finite. For an infinite set it has the
    /// value of [`Self::admits_many`].
    pub(crate) fn about_members(&self, program: &Program) -> Option<Expr> {
        let span = self.set.span;
        let is_empty = for_members::<1>(program, self.set, |_| expr::bool(false, span))?;
        let at_most_one = at_most_one(program, self.set)?;
        let exactly_one = expr::and([expr::not(&is_empty), at_most_one.clone()], span);
        let [none, one, many] = self.truths;
        let differs = match (none != many, one != many) {
            (false, false) => expr::bool(false, span),
            (true, false) => is_empty,
            (false, true) => exactly_one,
            (true, true) => at_most_one,
        };
        Some(if many { expr::not(&differs) } else { differs })
    }
}

/// `\A x, y \in S : x = y`.
pub(crate) fn at_most_one(program: &Program, set: &Expr) -> Option<Expr> {
    for_members(program, set, |[one, other]| expr::equal(&one, &other))
}

fn for_members<const N: usize>(
    program: &Program,
    set: &Expr,
    body: impl FnOnce([Expr; N]) -> Expr,
) -> Option<Expr> {
    let Sort::Set(element) = &set.sort else { return None };
    let names: [_; N] =
        std::array::from_fn(|at| program.fresh(["x", "y"][at], (**element).clone(), set.span));
    let binders = names.map(|local| Binder { local, domain: Some(set.clone()) });
    Some(expr::quantifier(Quantifier::Forall, binders.to_vec(), body(names.map(|it| program.local_expr(it)))))
}

/// The set that a comprehension ranges over, whose finiteness implies its own. `None` for other sets, and
/// for those with a few listed elements.
pub(crate) fn comprehension_base(set: &Expr) -> Option<&Expr> {
    let domain = match &set.kind {
        K::SetFilter(binder, _) => binder.domain.as_ref()?,
        K::SetMap(_, binders) if binders.len() == 1 => binders[0].domain.as_ref()?,
        K::Minus(left, _) => return comprehension_base(left),
        _ => return None,
    };
    comprehension_base(domain).or(Some(domain)).filter(|base| !is_listed(base))
}

/// Whether rewriting can count a set element by element.
fn is_listed(set: &Expr) -> bool {
    match &set.kind {
        K::If(_, then, otherwise) => is_listed(then) && is_listed(otherwise),
        K::SetFilter(Binder { domain: Some(domain), .. }, _) => is_listed(domain),
        kind => matches!(kind, K::SetEnum(_)),
    }
}
