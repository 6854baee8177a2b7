//! Describes a [fold](super::folds) that selects items, as `SelectSeq` does: its base is `<<>>`, and the piece of the
//! `j`th of its `n` elements is `<<e(j)>>` if `t(j)` holds, and otherwise `<<>>`.
//!
//! By induction on `n`, the result is the sequence of `e(j)` for the `j \in 1..n` with `t(j)`, in increasing
//! order. A solver cannot do that induction, so its result is stated beside the definition.

pub(crate) mod comparison;

use lang::sort::Sort;
use lang::typed::{Arithmetic, Binder, Expr, ExprKind as K, LocalId, OperatorId, Quantifier, Time};

use super::folds::Fold;
use super::sums::SumDefinition;
use crate::expr::{self, at_most, item_at, less, number};
use crate::program::Program;
use crate::rewrite::rewrite_closed;

/// What is known of such a fold, in terms of the operator's parameters.
#[derive(Clone, Debug)]
pub(crate) struct Selection {
    /// That the result is a sequence of at most `n` items, and which those are.
    pub(crate) size: Expr,
    pub(crate) items: Expr,
    /// Its length, as a count.
    pub(crate) length: SumDefinition,
    /// The call that is compared with others, and its variables.
    variables: Vec<LocalId>,
    call: Pieces,
}

/// A call of a selection, and the pieces of its result.
#[derive(Clone, Debug)]
struct Pieces {
    result: Expr,
    guard: Expr,
    /// `n`, `j`, `t(j)` and `e(j)`.
    count: Expr,
    index: LocalId,
    test: Expr,
    item: Expr,
}

impl Selection {
    /// The description of an operator's fold, if that selects items.
    pub(super) fn of(program: &Program, operator: OperatorId, fold: &Fold) -> Option<Self> {
        let K::Range(low, high) = &fold.set.kind else { return None };
        let ((_, None), (test, Some(item))) = (test_and_item(&fold.base)?, test_and_item(&fold.piece)?)
        else {
            return None;
        };

        let span = item.span;
        let counted = K::If(test.clone(), number(1, span), number(0, span));
        let length = SumDefinition::with_summand(fold, Expr::new(counted, Sort::Int, span), number(0, span));

        // The elements are numbered from 1.
        let offset = rewrite_closed(program, &expr::plus(low, -1));
        let shifted = |operation, e: &Expr| match offset.kind {
            K::Int(0) => e.clone(),
            _ => expr::arithmetic(operation, e, &offset),
        };
        let element = shifted(Arithmetic::Add, &program.local_expr(fold.element));
        let numbered = |part: &Expr| expr::substitute_one(program, part, fold.element, &element);

        let (applied, definition) =
            (program.applied(operator, Time::Now), &program.module.operators[operator]);
        let argument =
            definition.body.binders().first().filter(|_| fold.variables.len() > definition.params.len());
        let call = Pieces {
            result: match argument {
                Some(binder) => item_at(&applied, &program.local_expr(binder.local), &fold.piece.sort),
                None => applied,
            },
            guard: fold.guard.clone(),
            count: shifted(Arithmetic::Subtract, high),
            index: fold.element,
            test: numbered(&test),
            item: numbered(&item),
        };

        let for_all_calls =
            |law: Expr| expr::for_all(argument.cloned().as_slice(), expr::implies(&call.guard, &law));
        let size = expr::and(call.size().map(for_all_calls), span);
        let items =
            for_all_calls(expr::and([call.rejected_items(program), call.selected_items(program)], span));

        // Of a function on a range, only the call that visits the whole range is compared with others.
        let (variables, call) = match argument.and_then(|it| Some((it.local, &it.domain.as_ref()?.kind))) {
            Some((param, K::Range(first, last))) => {
                let start = if expr::mentions_free(high, param) { last } else { first };
                (
                    definition.params.clone(),
                    call.map(|part| expr::substitute_one(program, part, param, start)),
                )
            }
            _ => (fold.variables.clone(), call),
        };
        Some(Self { size, items, length, variables, call })
    }
}

/// When a piece has an item, and which; `None` if it may have several.
fn test_and_item(piece: &Expr) -> Option<(Expr, Option<Expr>)> {
    let span = piece.span;
    match &piece.kind {
        K::Sequence(items) if items.len() <= 1 => {
            Some((expr::bool(items.len() == 1, span), items.first().cloned()))
        }
        K::If(condition, then, otherwise) => {
            let ((first_test, first), (second_test, second)) =
                (test_and_item(then)?, test_and_item(otherwise)?);
            let cases = [[condition.clone(), first_test], [expr::not(condition), second_test]];
            let item = match (first, second) {
                (Some(first), Some(second)) => {
                    let sort = first.sort.clone();
                    Some(Expr::new(K::If(condition.clone(), first, second), sort, span))
                }
                (first, second) => first.or(second),
            };
            Some((expr::or(cases.map(|case| expr::and(case, span)), span), item))
        }
        _ => None,
    }
}

impl Pieces {
    fn map(&self, change: impl Fn(&Expr) -> Expr) -> Self {
        let Self { result, guard, count, index, test, item } = self;
        let [result, guard, count, test, item] = [result, guard, count, test, item].map(change);
        Self { result, guard, count, index: *index, test, item }
    }

    /// `t(j)` and `e(j)`.
    fn piece(&self, program: &Program, j: &Expr) -> (Expr, Expr) {
        let at = |part| expr::substitute_one(program, part, self.index, j);
        (at(&self.test), at(&self.item))
    }

    fn length(&self) -> Expr {
        expr::length(&self.result)
    }

    /// The item of the result at a position.
    fn at(&self, position: &Expr) -> Expr {
        item_at(&self.result, position, &self.item.sort)
    }

    fn size(&self) -> [Expr; 2] {
        let (length, span) = (self.length(), self.item.span);
        [
            expr::and([at_most(&number(0, span), &length), at_most(&length, &self.count)], span),
            expr::formula(K::IsSequence(self.result.clone()), span),
        ]
    }

    /// The result is shorter by the number of rejected items, of which the first two are named.
    fn rejected_items(&self, program: &Program) -> Expr {
        let span = self.item.span;
        let [(first, j), (second, k)] = [(); 2].map(|()| any_number_up_to(program, &self.count));
        let is_rejected = |j: &Expr| expr::not(&self.piece(program, j).0);

        let lacks_two = less(&expr::plus(&self.length(), 1), &self.count);
        let is_second = expr::and([is_rejected(&k), less(&j, &k)], span);
        let rejected = expr::and([is_rejected(&j), expr::implies(&lacks_two, &is_second)], span);
        let rejected = expr::quantifier(Quantifier::Exists, vec![first, second], rejected);
        expr::implies(&less(&self.length(), &self.count), &rejected)
    }

    /// An increasing function `source` maps the positions of the result to the selected numbers.
    /// Its inverse is `target`.
    fn selected_items(&self, program: &Program) -> Expr {
        let (length, span) = (self.length(), self.item.span);
        let mappings = ["source", "target"].map(|name| Binder {
            local: program.fresh(name, Sort::Function(Sort::Int.into(), Sort::Int.into()), span),
            domain: None,
        });
        let source = |k: &Expr| item_at(&program.local_expr(mappings[0].local), k, &Sort::Int);
        let target = |j: &Expr| item_at(&program.local_expr(mappings[1].local), j, &Sort::Int);
        let is_shorter = less(&length, &self.count);

        let (position, k) = any_number_up_to(program, &length);
        let j = source(&k);
        let (test, item) = self.piece(program, &j);
        let selected = [
            expr::is_in(&j, &up_to(&self.count)),
            test,
            expr::equal(&self.at(&k), &item),
            expr::equal(&target(&j), &k),
            expr::or([is_shorter.clone(), expr::equal(&j, &k)], span),
        ];
        let only_selected = expr::for_all(std::slice::from_ref(&position), expr::and(selected, span));

        let (later, l) = any_number_up_to(program, &length);
        let is_ordered =
            expr::for_all(&[position, later], expr::implies(&less(&k, &l), &less(&j, &source(&l))));

        let (number, j) = any_number_up_to(program, &self.count);
        let (k, (test, item)) = (target(&j), self.piece(program, &j));
        let kept = [
            expr::is_in(&k, &up_to(&length)),
            expr::equal(&self.at(&k), &item),
            expr::equal(&source(&k), &j),
        ];
        let cases = [expr::implies(&test, &expr::and(kept, span)), expr::or([test, is_shorter], span)];
        let all_selected = expr::for_all(&[number], expr::and(cases, span));

        let laws = expr::and([only_selected, is_ordered, all_selected], span);
        expr::quantifier(Quantifier::Exists, mappings.to_vec(), laws)
    }
}

fn up_to(last: &Expr) -> Expr {
    expr::range(&number(1, last.span), last)
}

fn any_number_up_to(program: &Program, last: &Expr) -> (Binder, Expr) {
    let local = program.fresh("k", Sort::Int, last.span);
    (Binder { local, domain: Some(up_to(last)) }, program.local_expr(local))
}
