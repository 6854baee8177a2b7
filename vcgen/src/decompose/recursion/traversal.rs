//! The ways in which a recursion visits each element of a finite set once: it removes members from a set, counts up
//! or down, or removes items from one end of a sequence.
//!
//! Sound: where the guard holds, the stop condition is false of each value of the parameter that has elements
//! left, and true of the one that has none. Each call removes exactly the element that its item comes from.

use lang::sort::Sort;
use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{Binder, Comparison, Expr, ExprKind as K, LocalId, Quantifier};

use crate::expr::{self, at_most, plus, range};
use crate::program::Program;
use crate::rewrite::{Known, rewrite, rewrite_closed};

/// The order in which a recursion visits a range.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Direction {
    Up,
    Down,
}

/// How a recursion consumes one of its parameters. All expressions are in terms of the parameters.
pub(super) struct Traversal {
    /// The elements that are left.
    pub(super) set: Expr,
    /// The condition under which the recursion visits them, besides their finiteness.
    pub(super) guard: Expr,
    /// The order, if the elements are a range.
    pub(super) direction: Option<Direction>,
    /// The term of the body that denotes the current item.
    current: Expr,
    /// The value of the parameter at the end, if it is a number.
    last: Option<Expr>,
    /// The sequence, if the elements are its indices. Otherwise they are the items themselves.
    sequence: Option<Expr>,
}

impl Traversal {
    /// Matches a recursion that stops if `is_done`, and otherwise passes `next` for `param`.
    pub(super) fn of(program: &Program, param: &Expr, is_done: &Expr, next: &Expr) -> Option<Self> {
        match &param.sort {
            Sort::Set(_) => Self::of_set(param, is_done, next),
            Sort::Int => Self::of_counter(program, param, is_done, next),
            Sort::Function(index, item) if **index == Sort::Int => {
                Self::of_sequence(program, param, item, is_done, next)
            }
            _ => None,
        }
    }

    /// A term about the current item, for any element instead, with the variable that stands for this. Returns `None`
    /// if the term depends on the parameter in another way.
    pub(super) fn at_any_element(
        &self,
        program: &Program,
        term: &Expr,
        param: LocalId,
    ) -> Option<(LocalId, Expr)> {
        let Sort::Set(sort) = &self.set.sort else { return None };
        let element = program.fresh("x", (**sort).clone(), term.span);
        let placeholder = program.fresh("item", self.current.sort.clone(), term.span);
        let term = expr::replace(term, &self.current, &program.local_expr(placeholder));
        if expr::mentions_free(&term, param) {
            return None;
        }

        let mut item = program.local_expr(element);
        if let Some(sequence) = &self.sequence {
            item = expr::item_at(sequence, &item, &self.current.sort);
        }
        Some((element, expr::substitute_one(program, &term, placeholder, &item)))
    }

    /// The value of a term in the last call, as far as the parameter is known there.
    pub(super) fn at_end(&self, program: &Program, term: &Expr, param: LocalId) -> Expr {
        self.last
            .as_ref()
            .map_or_else(|| term.clone(), |last| expr::substitute_one(program, term, param, last))
    }

    /// The guard of a recursive function with this domain, and the set that must be finite for it to be defined.
    pub(super) fn guard_in(
        &self,
        program: &Program,
        param: &Expr,
        domain: &Expr,
    ) -> Option<(Expr, Option<Expr>)> {
        // A counter cannot leave a range that ends where it stops.
        if let (K::Range(low, high), Some(last)) = (&domain.kind, &self.last)
            && is_alpha_equivalent(last, if self.direction == Some(Direction::Down) { low } else { high })
        {
            return Some((expr::is_in(param, domain), None));
        }

        let (stays, superset) = self.stays_in(program, param, domain)?;
        Some((expr::and([self.guard.clone(), stays], param.span), superset))
    }

    /// The condition that the parameter stays in the domain of a recursive function, which is defined only if the
    /// recursion ends for its whole domain.
    fn stays_in(&self, program: &Program, param: &Expr, domain: &Expr) -> Option<(Expr, Option<Expr>)> {
        let subset =
            |part: &Expr, whole: &Expr| expr::formula(K::SubsetEq(part.clone(), whole.clone()), param.span);
        match (&self.last, &domain.kind) {
            (Some(last), _) => {
                let K::Local(counter) = param.kind else { return None };
                let ends = expr::and(
                    [self.guard.clone(), subset(&self.set, domain), expr::is_in(last, domain)],
                    param.span,
                );
                let any = Binder { local: program.fresh_like(counter), domain: Some(domain.clone()) };
                let ends = expr::substitute_one(program, &ends, counter, &program.local_expr(any.local));
                Some((expr::and([expr::is_in(param, domain), expr::for_all(&[any], ends)], param.span), None))
            }
            (None, K::SequenceSet(_)) => Some((expr::is_in(param, domain), None)),
            (None, K::Powerset(whole)) => Some((subset(param, whole), Some(whole.clone()))),
            (None, K::SetFilter(Binder { local, domain: Some(subsets) }, condition)) => {
                let (K::Powerset(whole), K::IsFinite(of)) = (&subsets.kind, &condition.kind) else {
                    return None;
                };
                matches!(of.kind, K::Local(id) if id == *local).then(|| (subset(param, whole), None))
            }
            (None, _) => None,
        }
    }

    fn of_set(set: &Expr, is_done: &Expr, next: &Expr) -> Option<Self> {
        let K::Minus(whole, one) = &next.kind else { return None };
        let K::SetEnum(taken) = &one.kind else { return None };
        let [current] = taken.as_slice() else { return None };

        let is_traversal =
            is_alpha_equivalent(whole, set) && is_empty(is_done, set) && is_any_member(current, set);
        is_traversal.then(|| Self {
            set: set.clone(),
            guard: expr::bool(true, set.span),
            direction: None,
            current: current.clone(),
            last: None,
            sequence: None,
        })
    }

    fn of_counter(program: &Program, counter: &Expr, is_done: &Expr, next: &Expr) -> Option<Self> {
        let is_next = |step| {
            is_alpha_equivalent(
                &rewrite_closed(program, next),
                &rewrite_closed(program, &plus(counter, step)),
            )
        };
        let step = [-1, 1].into_iter().find(|step| is_next(*step))?;

        let is_counter = |side: &Expr| is_alpha_equivalent(side, counter);
        let last = match &is_done.kind {
            K::Equal(left, right) if is_counter(left) => right.clone(),
            K::Equal(left, right) if is_counter(right) => left.clone(),
            K::Compare(comparison, low, high) => {
                let (ahead, bound) = if step < 0 { (low, high) } else { (high, low) };
                let last = if *comparison == Comparison::Less { plus(bound, step) } else { bound.clone() };
                is_counter(ahead).then_some(last)?
            }
            _ => return None,
        };
        if expr::any(&last, &mut { is_counter }) {
            return None;
        }

        let (set, guard, direction) = if step < 0 {
            (range(&plus(&last, 1), counter), at_most(&last, counter), Direction::Down)
        } else {
            (range(counter, &plus(&last, -1)), at_most(counter, &last), Direction::Up)
        };
        Some(Self {
            set,
            guard,
            direction: Some(direction),
            current: counter.clone(),
            last: Some(last),
            sequence: None,
        })
    }

    fn of_sequence(
        program: &Program,
        sequence: &Expr,
        item: &Sort,
        is_done: &Expr,
        next: &Expr,
    ) -> Option<Self> {
        let span = sequence.span;
        let (one, length) = (expr::number(1, span), expr::length(sequence));
        let at = |index: &Expr| expr::item_at(sequence, index, item);
        let guard = expr::formula(K::IsSequence(sequence.clone()), span);

        let mut known = Known::default();
        known.assume(&guard);
        let is_same = |known: &Known, left: &Expr, right: &Expr| {
            is_alpha_equivalent(&rewrite(program, known, left), &rewrite(program, known, right))
        };
        let empty = Expr::new(K::Sequence(Vec::new()), sequence.sort.clone(), span);
        let zero = expr::number(0, span);
        let tests = [expr::equal(sequence, &empty), expr::equal(&length, &zero), at_most(&length, &zero)];
        if !tests.iter().any(|test| is_same(&known, test, is_done)) {
            return None;
        }

        let has_items = rewrite(program, &known, &expr::and(tests.iter().map(expr::not), span));
        known.assume(&has_items);
        let local = program.fresh("i", Sort::Int, span);
        let rest = |index: &Expr| {
            let binder = Binder { local, domain: Some(range(&one, &plus(&length, -1))) };
            Expr::new(K::Function(binder, at(index)), sequence.sort.clone(), span)
        };
        let index = program.local_expr(local);
        let ends = [(rest(&plus(&index, 1)), &one, Direction::Up), (rest(&index), &length, Direction::Down)];
        let (_, end, direction) = ends.into_iter().find(|(rest, ..)| is_same(&known, rest, next))?;

        Some(Self {
            set: range(&one, &length),
            guard,
            direction: Some(direction),
            current: at(end),
            last: None,
            sequence: Some(sequence.clone()),
        })
    }
}

/// Matches `S = {}` and its rewritten form `\A x \in S : FALSE`.
fn is_empty(condition: &Expr, set: &Expr) -> bool {
    let is_the_set = |e: &Expr| is_alpha_equivalent(e, set);
    if let K::Quantifier(Quantifier::Forall, binders, body) = &condition.kind {
        let over = |binder: &Binder| binder.domain.as_ref().is_some_and(is_the_set);
        return expr::is_bool(body, false) && matches!(binders.as_slice(), [binder] if over(binder));
    }
    let K::Equal(left, right) = &condition.kind else { return false };
    let is_none = |e: &Expr| matches!(&e.kind, K::SetEnum(items) if items.is_empty());
    (is_the_set(left) && is_none(right)) || (is_none(left) && is_the_set(right))
}

/// Matches the choice of an arbitrary element: `CHOOSE x \in S : TRUE` or `CHOOSE x : x \in S`.
fn is_any_member(taken: &Expr, set: &Expr) -> bool {
    let K::Choose(binder, condition) = &taken.kind else { return false };
    match (&binder.domain, &condition.kind) {
        (Some(domain), K::Bool(true)) => is_alpha_equivalent(domain, set),
        (None, K::In(element, of)) => {
            is_alpha_equivalent(of, set) && matches!(element.kind, K::Local(id) if id == binder.local)
        }
        _ => false,
    }
}
