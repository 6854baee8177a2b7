//! The laws of a finite sum: a [fold](super::folds) that adds.

use indexmap::IndexMap;

use super::folds::{Fold, Laws, law};
use crate::logic::{
    and, apply, arithmetic, at_most, binder, equal, forall, implies, int, is_integer, make, member, not, or,
    range, same_number, triggered, truth, unary,
};
use crate::term::{Op, SetOp, Term};

/// The laws of equality, and those of order.
///
/// # Premises
///
/// The fold adds: under its guard and for a finite set, its value is the result of adding each piece to the
/// base, in some order.
///
/// # Side conditions
///
/// These are not checked here, but are the antecedent of each law, for each sum that it mentions.
///
/// 1. The guard of the fold holds.
/// 2. The set is finite.
/// 3. The base and all summands are integers.
///
/// # Conclusion
///
/// [`Sum::is_number`], [`Sum::is_bounded`] and [`Sum::is_within_products`] hold of any call. [`Sum::differs_little`], [`Sum::is_shifted`]
/// and [`Sum::is_at_most`] hold of any two calls, and [`Sum::differs_at`] does for any value too.
/// [`parts_law`] is about any three calls, and [`union_law`] and [`tail_law`] are about calls whose sets have a certain form.
///
/// # Soundness
///
/// Addition of integers is commutative and associative, so the value is the base plus the sum of all summands,
/// whatever the order. Each law is a property of finite sums of integers.
pub(super) fn sum_laws(fold: &Fold) -> Vec<Laws> {
    let first = Sum { fold: fold.renamed() };
    let second = Sum { fold: fold.renamed() };
    let of_one = |formula| law(&[&first.fold], &first.is_defined(), formula);
    let of_two =
        |formula| law(&[&first.fold, &second.fold], &and([first.is_defined(), second.is_defined()]), formula);

    let are_related = and([first.differs_little(&second), first.is_shifted(&second)]);
    let mut laws = vec![
        Laws { kind: "sum", formulas: vec![of_one(first.is_number()), of_two(are_related)] },
        Laws { kind: "order", formulas: vec![of_one(first.is_bounded()), of_two(first.is_at_most(&second))] },
        Laws { kind: "product", formulas: vec![of_one(first.is_within_products())] },
        Laws { kind: "parts", formulas: vec![of_one(first.is_number()), parts_law(fold)] },
    ];

    laws[0].formulas.extend(union_law(fold).into_iter().chain(tail_law(fold)));

    let updates: Vec<Term> = first.fold.variables.iter().filter_map(|it| update_law(&first, it)).collect();
    if !updates.is_empty() {
        laws.push(Laws { kind: "update", formulas: [vec![of_one(first.is_number())], updates].concat() });
    }
    laws
}

/// [`Sum::differs_at`] for a call, and the same call with `[function EXCEPT ![k] = v]` for one of its variables; none
/// unless the summand applies that. Only the second call is its trigger, so it does not compare all pairs of sums.
fn update_law(before: &Sum, function: &Term) -> Option<Term> {
    let [key, value] = ["k", "v"].map(Term::fresh);
    let update = make(Op::Except, vec![function.clone(), key.clone(), value.clone()]);
    let after = Sum { fold: before.fold.with(&IndexMap::from([(function.clone(), update)])) };

    let formula = implies(&and([before.is_defined(), after.is_defined()]), before.differs_at(&after, &key));
    let variables = [&before.fold.variables[..], &[key, value]].concat();
    let is_applied = before.fold.piece.subterms().contains(&apply(function, &before.fold.element));
    is_applied.then(|| forall(&variables, triggered(&after.fold.value, formula)))
}

/// For any three calls over sets `A \cup B`, `A` and `B`: if each weight in the first is that in the second plus that in
/// the third, so is the total. None unless the set is a variable of the fold.
fn union_law(fold: &Fold) -> Option<Term> {
    let [left, right] = [(); 2].map(|()| Sum { fold: fold.renamed() });
    let union = make(Op::Set(SetOp::Union), vec![left.fold.set.clone(), right.fold.set.clone()]);
    let whole = Sum::over(fold, union)?;

    let adds_up =
        |of: &dyn Fn(&Sum) -> Term| same_number(&of(&whole), &arithmetic("+", &of(&left), &of(&right)));
    let formula = implies(&whole.all(|x| adds_up(&|sum| sum.weight(x))), adds_up(&Sum::total));
    let are_defined = and([&whole, &left, &right].map(Sum::is_defined));
    Some(law(&[&whole.fold, &left.fold, &right.fold], &are_defined, formula))
}

/// For any three calls: if the weights in two of them together are at most those in the third, so are the totals.
fn parts_law(fold: &Fold) -> Term {
    let sums = [(); 3].map(|()| Sum { fold: fold.renamed() });
    let [left, right, whole] = &sums;
    let fits = |of: &dyn Fn(&Sum) -> Term| at_most(&arithmetic("+", &of(left), &of(right)), &of(whole));

    let weights_fit = and(sums.iter().map(|it| it.all(|x| fits(&|sum| sum.weight(x)))));
    let are_defined = and(sums.iter().map(Sum::is_defined));
    law(&sums.each_ref().map(|it| &it.fold), &are_defined, implies(&weights_fit, fits(&Sum::total)))
}

/// [`Sum::is_shifted`] for any two calls over sets `1..n`. None unless the set is a variable of the fold.
fn tail_law(fold: &Fold) -> Option<Term> {
    let over_indices = || {
        let length = Term::fresh("n");
        let mut sum = Sum::over(fold, range(&int(1), &length))?;
        sum.fold.variables.push(length);
        Some(sum)
    };
    let (whole, tail) = (over_indices()?, over_indices()?);
    let lengths = [&whole, &tail].map(|it| is_integer(&it.fold.set.args[1]));
    let are_defined = and([whole.is_defined(), tail.is_defined()].into_iter().chain(lengths));
    Some(law(&[&whole.fold, &tail.fold], &are_defined, whole.is_shifted(&tail)))
}

/// A call of a fold that adds. Its methods build terms and formulas about that call.
struct Sum {
    /// The fold, with variables of its own.
    fold: Fold,
}

impl Sum {
    /// A call with fresh variables, but with this term for the one that is its set, if there is one.
    fn over(fold: &Fold, set: Term) -> Option<Self> {
        let mut fold = fold.renamed();
        let position = fold.variables.iter().position(|it| *it == fold.set)?;
        let variable = fold.variables.remove(position);
        Some(Self { fold: fold.with(&IndexMap::from([(variable, set)])) })
    }

    /// The piece of an element.
    fn summand(&self, element: &Term) -> Term {
        self.fold.at(&self.fold.piece, element)
    }

    /// The contribution of any value: its summand if it is a member, and otherwise 0.
    fn weight(&self, x: &Term) -> Term {
        make(Op::If, vec![member(x, &self.fold.set), self.summand(x), int(0)])
    }

    /// The sum without its base.
    fn total(&self) -> Term {
        arithmetic("-", &self.fold.value, &self.fold.base)
    }

    /// The total without the weights of two different values.
    fn total_without(&self, a: &Term, b: &Term) -> Term {
        arithmetic("-", &self.total(), &arithmetic("+", &self.weight(a), &self.weight(b)))
    }

    /// `\A x \in set : formula(x)`
    fn all(&self, formula: impl Fn(&Term) -> Term) -> Term {
        binder(Op::Forall, &self.fold.set, formula)
    }

    /// The antecedent of each law.
    fn is_defined(&self) -> Term {
        // Side conditions 1 and 2: the recursion ends.
        let guard = self.fold.guard.clone();
        let is_finite = unary(Op::IsFinite, &self.fold.set);
        // Side condition 3: `+` is unspecified on other values.
        let has_integer_base = is_integer(&self.fold.base);
        let has_integer_summands = self.all(|x| is_integer(&self.summand(x)));
        and([guard, is_finite, has_integer_base, has_integer_summands])
    }

    /// It is an integer, and equals its base if all summands are 0.
    fn is_number(&self) -> Term {
        let are_zero = self.all(|x| same_number(&self.summand(x), &int(0)));
        and([is_integer(&self.fold.value), implies(&are_zero, equal(&self.fold.value, &self.fold.base))])
    }

    /// Summands of one sign bound it, and equal summands make it a product.
    fn is_bounded(&self) -> Term {
        let is_product = self.is_product();
        and([self.is_beyond_summands(at_most), self.is_beyond_summands(|a, b| at_most(b, a)), is_product])
    }

    /// If 0 precedes each summand in an order, which is `=<` or `>=`, then 0 and each summand precede the total.
    fn is_beyond_summands(&self, order: fn(&Term, &Term) -> Term) -> Term {
        let total = self.total();
        let bounds = and([order(&int(0), &total), self.all(|x| order(&self.summand(x), &total))]);
        implies(&self.all(|x| order(&int(0), &self.summand(x))), bounds)
    }

    /// Its greatest summand times the size of the set exceeds the total by at least what any one summand lacks. Likewise for
    /// the least summand. A finite set of integers has both, unless it is empty.
    fn is_within_products(&self) -> Term {
        let has_extreme = |order: fn(&Term, &Term) -> Term| {
            binder(Op::Exists, &self.fold.set, |extreme| {
                let bound = self.summand(extreme);
                let product = arithmetic("*", &unary(Op::Cardinality, &self.fold.set), &bound);
                self.all(|x| {
                    let leveled = arithmetic("+", &self.total(), &arithmetic("-", &bound, &self.summand(x)));
                    and([order(&self.summand(x), &bound), order(&leveled, &product)])
                })
            })
        };
        or([self.all(|_| truth(false)), and([has_extreme(at_most), has_extreme(|a, b| at_most(b, a))])])
    }

    /// If all summands equal that of some member, the total is that summand times the size of the set.
    fn is_product(&self) -> Term {
        self.all(|x| {
            let product = arithmetic("*", &unary(Op::Cardinality, &self.fold.set), &self.summand(x));
            let are_equal = self.all(|y| equal(&self.summand(x), &self.summand(y)));
            implies(&are_equal, same_number(&self.total(), &product))
        })
    }

    /// If the weights in two sums differ for at most two values, the totals differ as these weights do.
    ///
    /// The law names two different values `a` and `b`, so that the solver need not find them. Either the weights
    /// differ nowhere else, and the rest of both totals is the same, or they differ at `a`, at `b` and at a third
    /// value. Such values exist: take two where the weights differ, and arbitrary ones if there are fewer.
    fn differs_little(&self, other: &Self) -> Term {
        let a = Term::fresh("a");
        let b = Term::fresh("b");
        let differs = |x: &Term| not(&same_number(&self.weight(x), &other.weight(x)));
        let is_covered = |x: &Term| or([equal(x, &a), equal(x, &b), not(&differs(x))]);
        let are_all = and([self.all(is_covered), other.all(is_covered)]);

        let have_same_rest = same_number(&self.total_without(&a, &b), &other.total_without(&a, &b));
        let has_equation = and([are_all.clone(), have_same_rest]);
        let has_third = and([differs(&a), differs(&b), not(&are_all)]);
        let witnesses = and([not(&equal(&a, &b)), or([has_equation, has_third])]);
        not(&forall(&[a, b], not(&witnesses)))
    }

    /// If the weights in two sums differ at most for one value, the totals differ as its weights do.
    fn differs_at(&self, other: &Self, key: &Term) -> Term {
        let is_covered = |x: &Term| or([equal(x, key), same_number(&self.weight(x), &other.weight(x))]);
        let rest = |sum: &Self| arithmetic("-", &sum.total(), &sum.weight(key));
        implies(&and([self.all(is_covered), other.all(is_covered)]), same_number(&rest(self), &rest(other)))
    }

    /// If another sum over a range has the same summands from the second on, the totals differ by the first.
    /// This relates a sum over a sequence to that over its `Tail`.
    fn is_shifted(&self, other: &Self) -> Term {
        // Both are copies of one fold, so both sets are ranges or neither is.
        let (Op::Set(SetOp::Range), [low, high], [other_low, other_high]) =
            (&self.fold.set.op, &self.fold.set.args[..], &other.fold.set.args[..])
        else {
            return truth(true);
        };
        let next = |x: &Term| arithmetic("+", x, &int(1));
        let is_rest = and([
            at_most(low, high),
            same_number(low, other_low),
            same_number(high, &next(other_high)),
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
