//! The out-of-sort cases of a lemma: in TLA+, an unbounded variable ranges over all values, not only those of
//! its sort.
//!
//! `\A x : P(x)` is proved for the values of the sort, and separately for all others. Such an `x` equals no
//! defined term and lies in no defined set. If `P` uses `x` in any other way, the split does not apply.

use std::cell::Cell;

use lang::sort::Sort;
use lang::typed::{Binder, BuiltinSet, Expr, ExprKind, LocalId, Quantifier};

use crate::expr;
use crate::program::Program;

/// The number of cases is exponential in the number of variables.
const MAX_NAMES: usize = 3;

/// The lemma for values inside the sorts, and its cases for values outside them. `None` if it has no
/// unbounded variable of a suitable sort, or uses one other than in a comparison.
pub(super) fn cases(program: &Program, claim: &Expr) -> Option<(Expr, Vec<Expr>)> {
    let mut names = Vec::new();
    let within = bounded(program, claim, &mut names);
    if names.is_empty() || names.len() > MAX_NAMES {
        return None;
    }
    let subsets = 1..1_usize << names.len();
    let outside = subsets.map(|subset| {
        let is_chosen = |position: &usize| subset >> position & 1 == 1;
        let gone: Vec<LocalId> = (0..names.len()).filter(is_chosen).map(|position| names[position]).collect();
        let without = OutOfSortCase { program, gone, is_known: Cell::new(true) };
        let formula = without.formula(&within);
        without.is_known.get().then_some(formula)
    });
    let outside = outside.collect::<Option<Vec<Expr>>>()?;
    Some((within, outside))
}

/// Bounds the unbounded integer and string variables of a lemma by `Int` and `STRING`.
fn bounded(program: &Program, claim: &Expr, names: &mut Vec<LocalId>) -> Expr {
    match &claim.kind {
        ExprKind::And(items) => expr::and(items.iter().map(|item| bounded(program, item, names)), claim.span),
        ExprKind::Implies(premise, conclusion) => {
            expr::implies(premise, &bounded(program, conclusion, names))
        }
        ExprKind::Quantifier(Quantifier::Forall, binders, body) => {
            let binders = binders.iter().map(|binder| {
                let sort = program.sort_of(binder.local);
                let all = match (&binder.domain, &sort) {
                    (None, Sort::Int) => BuiltinSet::Int,
                    (None, Sort::Str) => BuiltinSet::String,
                    _ => return binder.clone(),
                };
                names.push(binder.local);
                let all = Expr::new(ExprKind::Builtin(all), Sort::Set(sort.into()), claim.span);
                Binder { domain: Some(all), ..binder.clone() }
            });
            let binders = binders.collect();
            expr::quantifier(Quantifier::Forall, binders, bounded(program, body, names))
        }
        ExprKind::Apply(operator, args, time) if !program.is_opaque(*operator) => {
            bounded(program, &program.unfold(*operator, args, *time), names)
        }
        _ => claim.clone(),
    }
}

/// One case: these variables lie outside their sorts.
struct OutOfSortCase<'p> {
    program: &'p Program,
    gone: Vec<LocalId>,
    /// Whether every atom that mentions them has a known truth value.
    is_known: Cell<bool>,
}

impl OutOfSortCase<'_> {
    fn is_out_of_sort(&self, e: &Expr) -> bool {
        matches!(e.kind, ExprKind::Local(id) if self.gone.contains(&id))
    }

    /// Bound occurrences count, since the quantifier of such a variable may lie below a premise.
    fn mentions(&self, e: &Expr) -> bool {
        expr::any(e, &mut |node| self.is_out_of_sort(node))
    }

    /// A formula or a term in this case.
    fn formula(&self, e: &Expr) -> Expr {
        if !self.mentions(e) && !matches!(e.kind, ExprKind::Quantifier(..)) {
            return e.clone();
        }
        match &e.kind {
            ExprKind::Quantifier(quantifier, binders, body) => {
                let left = binders.iter().filter(|binder| !self.gone.contains(&binder.local));
                let left = left.map(|binder| {
                    let domain = binder.domain.as_ref().map(|domain| self.formula(domain));
                    Binder { domain, ..binder.clone() }
                });
                expr::quantifier(*quantifier, left.collect(), self.formula(body))
            }
            ExprKind::Equal(left, right) if self.is_out_of_sort(left) && !self.mentions(right) => {
                never(right)
            }
            ExprKind::Equal(left, right) if self.is_out_of_sort(right) && !self.mentions(left) => never(left),
            ExprKind::In(element, set) if self.is_out_of_sort(element) => self.member(e, set),
            ExprKind::Apply(operator, args, time)
                if !self.program.is_recursive(*operator)
                    && args.iter().all(|arg| self.is_out_of_sort(arg) || !self.mentions(arg)) =>
            {
                self.formula(&self.program.unfold(*operator, args, *time))
            }
            ExprKind::Local(_) => self.unknown(e),
            _ => expr::map_children(e, &mut |child| self.formula(child)),
        }
    }

    /// The membership `e` of such a variable in a set.
    fn member(&self, e: &Expr, set: &Expr) -> Expr {
        match &set.kind {
            ExprKind::SetEnum(items) if !self.mentions(set) => expr::or(items.iter().map(never), e.span),
            ExprKind::Builtin(_) => expr::bool(false, e.span),
            ExprKind::Variable(..) => never(set),
            ExprKind::Range(..) if !self.mentions(set) => expr::bool(false, e.span),
            ExprKind::Union(left, right) => expr::or([self.member(e, left), self.member(e, right)], e.span),
            ExprKind::Minus(of, _) => self.member(e, of),
            _ => self.unknown(e),
        }
    }

    fn unknown(&self, e: &Expr) -> Expr {
        self.is_known.set(false);
        e.clone()
    }
}

/// `FALSE`, in a form whose well-definedness demands that `value` is defined under either polarity.
fn never(value: &Expr) -> Expr {
    let set = |kind| Expr::new(kind, Sort::Set(value.sort.clone().into()), value.span);
    let none = set(ExprKind::SetEnum(Vec::new()));
    expr::is_in(value, &set(ExprKind::Intersect(none, set(ExprKind::SetEnum(vec![value.clone()])))))
}
