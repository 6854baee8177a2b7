//! Relates two selections of which one reads a prefix or a suffix of what the other reads. This gives the laws of
//! `SelectSeq` for `Append`, `Tail`, `\o` and `SubSeq`, however those are written. They are stated for the calls in a
//! goal only: for any two calls they would swamp the solver.
//!
//! A selection is the concatenation of `<<e(j)>>` or `<<>>` for its numbers `j`. If those pieces of the shorter one
//! are the first or the last pieces of the longer one, its result is a prefix or a suffix of the other result. The
//! rest is nothing if the numbers of pieces are equal, and the remaining piece if they differ by one.

use std::collections::BTreeMap;

use lang::sort::Sort;
use lang::typed::{Arithmetic, Binder, Comparison, Expr, ExprKind as K, LocalId, OperatorId, Time};

use super::Selection;
use crate::alpha::is_alpha_equivalent;
use crate::expr;
use crate::program::Program;

/// A selection for some values of its parameters.
pub(crate) struct SelectionCall<'a> {
    program: &'a Program,
    /// The parameters that are arbitrary.
    binders: Vec<Binder>,
    guard: Expr,
    /// The function `F`, its last number, and `t` and `e` at the number `index`.
    function: Expr,
    last: Expr,
    test: Expr,
    item: Expr,
    index: LocalId,
}

/// Where the pieces of the shorter selection lie among those of the longer one.
#[derive(Clone, Copy)]
enum End {
    Front,
    Back,
}

impl<'a> SelectionCall<'a> {
    /// The call with the arguments that `args` gives for a position and a sort; the others are arbitrary. `read`
    /// gives a part of the definition its meaning at the time of the call. `None` if the operator is no selection.
    pub(crate) fn new(
        program: &'a Program,
        operator: OperatorId,
        args: &dyn Fn(usize, &Sort) -> Option<Expr>,
        read: &dyn Fn(&Expr) -> Expr,
    ) -> Option<Self> {
        let recursion = program.recursion(operator)?;
        let Selection { index, last, test, item, .. } = recursion.selection.as_ref()?;

        let (mut binders, mut map) = (Vec::new(), BTreeMap::new());
        for (position, param) in program.module.operators[operator].params.iter().enumerate() {
            let value = args(position, &program.sort_of(*param)).unwrap_or_else(|| {
                let local = program.fresh_like(*param);
                binders.push(Binder { local, domain: None });
                program.local_expr(local)
            });
            map.insert(*param, value);
        }

        // No argument can mention a fresh index.
        let own_index = program.fresh_like(*index);
        map.insert(*index, program.local_expr(own_index));
        let copy = |part: &Expr| expr::substitute(program, &read(part), &map);

        Some(Self {
            program,
            binders,
            guard: copy(&recursion.equations.first()?.guard),
            function: copy(&program.applied(operator, Time::Now)),
            last: copy(last),
            test: copy(test),
            item: copy(item),
            index: own_index,
        })
    }

    /// The laws that relate this call to `any` call; `None` if their items have different sorts.
    pub(crate) fn compare(&self, any: &Self) -> Option<Expr> {
        if self.item.sort != any.item.sort {
            return None;
        }

        let span = self.item.span;
        let guards = expr::and([self.guard.clone(), any.guard.clone()], span);
        let laws =
            [End::Front, End::Back].into_iter().flat_map(|end| [self.law(any, end), any.law(self, end)]);
        let laws = laws.map(|law| expr::for_all(&any.binders, expr::implies(&guards, &law)));
        Some(expr::with_fresh_binders(self.program, &expr::and(laws, span)))
    }

    /// What holds if the pieces of `shorter` lie at one end of this selection's.
    fn law(&self, shorter: &Self, end: End) -> Expr {
        let span = self.item.span;
        let (whole, part) = (self.result(), shorter.result());
        let (whole_length, part_length) = (length(&whole), length(&part));
        let [zero, one] = [0, 1].map(|value| number(value, &self.last));
        let one_more = arithmetic(Arithmetic::Add, &shorter.last, &one);

        let (piece, j) = self.any_number_up_to(&shorter.last);
        let (own_test, own_item) = self.piece(&end.align(&j, &self.last, &shorter.last));
        let (test, item) = shorter.piece(&j);
        let same_test = expr::formula(K::Iff(own_test, test.clone()), span);
        let same_piece = expr::and([same_test, expr::implies(&test, &expr::equal(&own_item, &item))], span);

        // For equally many pieces the law of the front suffices, and with both the solver would go round.
        let (fewest, remaining, place) = match end {
            End::Front => (&shorter.last, &self.last, &whole_length),
            End::Back => (&one_more, &one, &one),
        };
        let premises =
            [at_most(&zero, &shorter.last), at_most(fewest, &self.last), expr::for_all(&[piece], same_piece)];

        let (is_selected, added) = self.piece(remaining);
        let has_same_length = expr::equal(&whole_length, &part_length);
        let is_one_longer = expr::equal(&whole_length, &arithmetic(Arithmetic::Add, &part_length, &one));
        let has_item = expr::and([is_one_longer, expr::equal(&self.at(&whole, place), &added)], span);
        let rest = expr::formula(K::If(is_selected, has_item, has_same_length.clone()), span);

        let conclusions = [
            at_most(&part_length, &whole_length),
            self.has_items(shorter, end),
            expr::implies(&expr::equal(&self.last, &shorter.last), &has_same_length),
            expr::implies(&expr::equal(&self.last, &one_more), &rest),
        ];
        expr::implies(&expr::and(premises, span), &expr::and(conclusions, span))
    }

    /// That the result of `shorter` lies at one end of this one. The bound position is one in the arbitrary call,
    /// whose items thus trigger the law.
    fn has_items(&self, shorter: &Self, end: End) -> Expr {
        let (whole, part) = (self.result(), shorter.result());
        let (from, to) = if self.binders.is_empty() { (&part, &whole) } else { (&whole, &part) };

        let (position, k) = self.any_number_up_to(&length(from));
        let other = end.align(&k, &length(to), &length(from));
        let shared = expr::range(&number(1, to), &length(to));
        let is_same = expr::equal(&self.at(from, &k), &self.at(to, &other));
        expr::for_all(&[position], expr::implies(&expr::is_in(&other, &shared), &is_same))
    }

    /// `F[n]` for the last number `n`.
    fn result(&self) -> Expr {
        let sort = Sort::Function(Sort::Int.into(), self.item.sort.clone().into());
        Expr::new(K::Index(self.function.clone(), self.last.clone()), sort, self.item.span)
    }

    /// `t(j)` and `e(j)`.
    fn piece(&self, j: &Expr) -> (Expr, Expr) {
        let at = |part| expr::substitute_one(self.program, part, self.index, j);
        (at(&self.test), at(&self.item))
    }

    fn at(&self, sequence: &Expr, position: &Expr) -> Expr {
        Expr::new(K::Index(sequence.clone(), position.clone()), self.item.sort.clone(), sequence.span)
    }

    fn any_number_up_to(&self, last: &Expr) -> (Binder, Expr) {
        let local = self.program.fresh("k", Sort::Int, last.span);
        (Binder { local, domain: Some(expr::range(&number(1, last), last)) }, self.program.local_expr(local))
    }
}

impl End {
    /// The position among `n_target` that corresponds to one among `n_source`, if the two are flush at this end.
    fn align(self, position: &Expr, n_target: &Expr, n_source: &Expr) -> Expr {
        match self {
            Self::Front => position.clone(),
            Self::Back => {
                arithmetic(Arithmetic::Add, position, &arithmetic(Arithmetic::Subtract, n_target, n_source))
            }
        }
    }
}

/// The calls of selections in a formula that mention none of its bound variables.
pub(crate) fn closed_calls(program: &Program, formula: &Expr) -> Vec<Expr> {
    let free = expr::free_locals(formula);
    let mut calls: Vec<Expr> = Vec::new();

    expr::any(formula, &mut |node| {
        if let K::Apply(operator, ..) = node.kind
            && program.is_selection(operator)
            && expr::free_locals(node).iter().all(|local| free.contains(local))
            && !calls.iter().any(|known| is_alpha_equivalent(known, node))
        {
            calls.push(node.clone());
        }
        false
    });
    calls
}

fn number(value: i128, near: &Expr) -> Expr {
    Expr::new(K::Int(value), Sort::Int, near.span)
}

fn length(sequence: &Expr) -> Expr {
    Expr::new(K::Len(sequence.clone()), Sort::Int, sequence.span)
}

fn arithmetic(operation: Arithmetic, left: &Expr, right: &Expr) -> Expr {
    Expr::new(K::Arithmetic(operation, left.clone(), right.clone()), Sort::Int, left.span)
}

fn at_most(low: &Expr, high: &Expr) -> Expr {
    expr::formula(K::Compare(Comparison::LessEqual, low.clone(), high.clone()), low.span)
}
