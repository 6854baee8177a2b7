//! The laws of a finite sum: a [fold](super::folds) that adds.
//!
//! Sound: if the base and each piece are integers, the value is the base plus the sum of all pieces, whatever the
//! order, since addition of integers is commutative and associative. The laws are those of finite sums of integers.

use std::ops::Deref;

use super::folds::{Fold, law};
use crate::logic::{
    and, arithmetic, at_most, binder, equal, forall, implies, int, is_integer, make, member, not, or,
    same_number, truth, unary,
};
use crate::term::{Op, SetOp, Term};

/// The laws of equality, and those of order.
pub(super) fn sum_laws(fold: &Fold) -> [(&'static str, Vec<Term>); 2] {
    let (first, second) = (Sum(fold.renamed()), Sum(fold.renamed()));
    let of_one = |formula| law(&[&first], &first.is_defined(), formula);
    let of_two = |formula| law(&[&first, &second], &and([first.is_defined(), second.is_defined()]), formula);

    let are_related = and([first.differs_little(&second), first.is_shifted(&second)]);
    [
        ("sum", vec![of_one(first.is_number()), of_two(are_related)]),
        ("order", vec![of_one(first.is_bounded()), of_two(first.is_at_most(&second))]),
    ]
}

struct Sum(Fold);

impl Deref for Sum {
    type Target = Fold;

    fn deref(&self) -> &Fold {
        &self.0
    }
}

impl Sum {
    fn summand(&self, element: &Term) -> Term {
        self.at(&self.piece, element)
    }

    /// The contribution of any value: its summand if it is a member, and otherwise 0.
    fn weight(&self, x: &Term) -> Term {
        make(Op::If, vec![member(x, &self.set), self.summand(x), int(0)])
    }

    /// The sum without its base.
    fn total(&self) -> Term {
        arithmetic("-", &self.value, &self.base)
    }

    fn all(&self, formula: impl Fn(&Term) -> Term) -> Term {
        binder(Op::Forall, &self.set, formula)
    }

    fn is_defined(&self) -> Term {
        let has_numbers = self.all(|x| is_integer(&self.summand(x)));
        and([self.guard.clone(), unary(Op::IsFinite, &self.set), is_integer(&self.base), has_numbers])
    }

    /// It is an integer, and equals its base if all summands are 0.
    fn is_number(&self) -> Term {
        let are_zero = self.all(|x| same_number(&self.summand(x), &int(0)));
        and([is_integer(&self.value), implies(&are_zero, equal(&self.value, &self.base))])
    }

    /// Summands of one sign bound it, and equal summands make it a product.
    fn is_bounded(&self) -> Term {
        let is_bounded = |order: &dyn Fn(&Term, &Term) -> Term| {
            let bounds =
                and([order(&int(0), &self.total()), self.all(|x| order(&self.summand(x), &self.total()))]);
            implies(&self.all(|x| order(&int(0), &self.summand(x))), bounds)
        };
        let is_product = self.all(|x| {
            let product = arithmetic("*", &unary(Op::Cardinality, &self.set), &self.summand(x));
            implies(
                &self.all(|y| equal(&self.summand(x), &self.summand(y))),
                same_number(&self.total(), &product),
            )
        });
        and([is_bounded(&at_most), is_bounded(&|a, b| at_most(b, a)), is_product])
    }

    /// If the weights in two sums differ for at most two values, the totals differ as these weights do.
    fn differs_little(&self, other: &Self) -> Term {
        let (a, b) = (Term::fresh("a"), Term::fresh("b"));
        let differs = |x: &Term| not(&same_number(&self.weight(x), &other.weight(x)));
        let is_covered = |x: &Term| or([equal(x, &a), equal(x, &b), not(&differs(x))]);
        let are_all = and([self.all(is_covered), other.all(is_covered)]);
        let rest =
            |sum: &Self| arithmetic("-", &sum.total(), &arithmetic("+", &sum.weight(&a), &sum.weight(&b)));

        let has_equation = and([are_all.clone(), same_number(&rest(self), &rest(other))]);
        let has_third = and([differs(&a), differs(&b), not(&are_all)]);
        let witnesses = and([not(&equal(&a, &b)), or([has_equation, has_third])]);
        not(&forall(&[a.clone(), b.clone()], not(&witnesses)))
    }

    /// If another sum over a range has the same summands from the second on, the totals differ by the first.
    fn is_shifted(&self, other: &Self) -> Term {
        if self.set.op != Op::Set(SetOp::Range) {
            return truth(true);
        }
        let ([low, high], next) =
            ([0, 1].map(|at| &self.set.args[at]), |x: &Term| arithmetic("+", x, &int(1)));
        let is_rest = and([
            at_most(low, high),
            same_number(low, &other.set.args[0]),
            same_number(high, &next(&other.set.args[1])),
            other.all(|x| equal(&other.summand(x), &self.summand(&next(x)))),
        ]);
        implies(&is_rest, same_number(&self.total(), &arithmetic("+", &self.summand(low), &other.total())))
    }

    /// Smaller weights give a smaller total.
    fn is_at_most(&self, other: &Self) -> Term {
        let is_lighter = |x: &Term| at_most(&self.weight(x), &other.weight(x));
        implies(&and([self.all(is_lighter), other.all(is_lighter)]), at_most(&self.total(), &other.total()))
    }
}
