//! The laws of a finite sum, for a recursive definition `Sum(p) == IF done THEN b ELSE e + Sum(next)` that visits each
//! element of a set once. It removes an arbitrary member from the set `p`, counts `p` up or down to a bound, or takes
//! the `Tail` of the sequence `p`, whose indices are then the set.
//!
//! Sound: if the set is finite, the recursion ends. If also `b` and each `e` are integers, its value is `b` plus the
//! sum of all `e`, whatever the order, since addition of integers is commutative and associative. The laws are
//! those of finite sums of integers. The definition holds in every state, so they hold for all values of the
//! state variables too.

use indexmap::IndexMap;

use super::{Part, Statement};
use crate::binding::{name_of, open, open_fresh, substitute};
use crate::logic::{
    and, apply, binary, binder, domain, enumeration, equal, forall, implies, int, is_integer, is_natural,
    make, member, not, or, truth, unary,
};
use crate::term::{Op, SetOp, Term};

/// A sum, in terms of its variables.
#[derive(Clone)]
struct Sum {
    /// The parameters of the definition.
    variables: Vec<Term>,
    set: Term,
    /// The recursive call with these variables as its arguments.
    value: Term,
    /// The condition under which `value` has a defining equation, besides the finiteness of `set`.
    guard: Term,
    base: Term,
    /// The term that is added for `element`.
    summand: Term,
    element: Term,
}

/// The laws of the definition `call == body` with these parameters, if it is a sum: those of equality, and those
/// of order.
pub(crate) fn sum_laws(
    call: &Term,
    params: &[Term],
    body: &Term,
    is_function: bool,
) -> Option<[Statement; 2]> {
    let sum = match (&body.op, &body.args[..]) {
        // `sum[S \in SUBSET D] == ...` is defined if `D` is finite.
        (Op::Function, [domain, value]) if is_function && domain.op == Op::Set(SetOp::Powerset) => {
            let ((set, body), whole) = (open_fresh(value), &domain.args[0]);
            let guard = and([unary(Op::IsFinite, whole), binary(Op::Subset, &set, whole)]);
            let variables = [params, std::slice::from_ref(&set)].concat();
            Sum::recognize(&call.op, &apply(call, &set), &variables, &set, &body, &guard)
                .filter(|it| it.set == set)
        }
        _ if is_function => None,
        _ => {
            params.iter().find_map(|param| Sum::recognize(&call.op, call, params, param, body, &truth(true)))
        }
    }?;

    let (first, second) = (sum.renamed(), sum.renamed());
    let statement = |kind: &str, laws: [Term; 2]| {
        let conclusions = laws.map(|formula| Part { name: String::new(), is_always: false, formula }).into();
        Statement { name: format!("{kind} {}", name_of(call)), conclusions, ..Statement::default() }
    };
    Some([
        statement(
            "sum",
            [
                law(&[&first], first.is_number()),
                law(&[&first, &second], and([first.differs_little(&second), first.is_shifted(&second)])),
            ],
        ),
        statement(
            "order",
            [law(&[&first], first.is_bounded()), law(&[&first, &second], first.is_at_most(&second))],
        ),
    ])
}

/// A formula about some sums, for all values of their variables for which they are defined.
fn law(sums: &[&Sum], formula: Term) -> Term {
    let variables: Vec<Term> = sums.iter().flat_map(|sum| sum.variables.clone()).collect();
    let body = implies(&and(sums.iter().map(|sum| sum.is_defined())), formula);
    let triggers = sums.iter().map(|sum| sum.value.clone());
    forall(&variables, Term::new(Op::Trigger, [body].into_iter().chain(triggers).collect()))
}

impl Sum {
    /// Matches `value == body` as a sum that traverses `param`. `operator` is that of the recursive definition.
    fn recognize(
        operator: &Op,
        value: &Term,
        variables: &[Term],
        param: &Term,
        body: &Term,
        guard: &Term,
    ) -> Option<Self> {
        let (Op::If, [condition, then, otherwise]) = (&body.op, &body.args[..]) else { return None };
        let is_recursive = |term: &Term| term.subterms().iter().any(|it| it.op == *operator);
        let (is_done, base, step) = if is_recursive(then) {
            (not(condition), otherwise, then)
        } else {
            (condition.clone(), then, otherwise)
        };

        let (element, item) = (Term::fresh("x"), Term::fresh("item"));
        step.subterms().into_iter().filter(|it| it.n_loose == 0).find_map(|next| {
            let traversal = Traversal::of(param, &is_done, &next, &element)?;
            let added = summand(step, &replace(value, param, &next))?;
            let added = replace(&added, &traversal.current, &item);

            let is_closed = |term: &Term| !is_recursive(term) && !term.subterms().contains(param);
            let guard = and([guard.clone(), traversal.guard]);
            (is_closed(&added) && is_closed(base) && !is_recursive(&guard)).then(|| Self {
                variables: variables.to_vec(),
                set: traversal.set,
                value: value.clone(),
                guard,
                base: base.clone(),
                summand: replace(&added, &item, &traversal.item),
                element: element.clone(),
            })
        })
    }

    /// A copy with new variables, which also replace the state variables.
    fn renamed(&self) -> Self {
        let of_state = self.value.subterms().into_iter().filter(|it| matches!(it.op, Op::Variable(..)));
        let old = self.variables.iter().cloned().chain(of_state);
        let renaming: IndexMap<Term, Term> = old.map(|it| (it.clone(), Term::fresh(name_of(&it)))).collect();
        let rename = |term: &Term| substitute(term, &renaming);
        Self {
            variables: renaming.values().cloned().collect(),
            set: rename(&self.set),
            value: rename(&self.value),
            guard: rename(&self.guard),
            base: rename(&self.base),
            summand: rename(&self.summand),
            element: self.element.clone(),
        }
    }

    fn summand(&self, element: &Term) -> Term {
        substitute(&self.summand, &IndexMap::from([(self.element.clone(), element.clone())]))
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

/// How a recursion consumes a parameter.
struct Traversal {
    /// The elements that are left, if `guard` holds.
    set: Term,
    guard: Term,
    /// The term of the body that denotes the current item, and the item of any element.
    current: Term,
    item: Term,
}

impl Traversal {
    /// Matches a recursion that stops if `is_done`, and otherwise passes `next` for `param`.
    fn of(param: &Term, is_done: &Term, next: &Term, element: &Term) -> Option<Self> {
        let (one, item) = (int(1), element.clone());
        let range = |low: &Term, high: &Term| binary(Op::Set(SetOp::Range), low, high);
        let tests = |term: &Term, end: &Term| [equal(term, end), equal(end, term)].contains(is_done);

        if next.op == Op::Set(SetOp::Difference) && next.args[1].op == Op::Set(SetOp::Singleton) {
            let current = next.args[1].args[0].clone();
            let is_traversal =
                next.args[0] == *param && is_any_member(&current, param) && tests(param, &enumeration(&[]));
            return is_traversal.then(|| Self { set: param.clone(), guard: truth(true), current, item });
        }

        let length = unary(Op::Len, param);
        let empty = make(Op::Record([].into()), Vec::new());
        if next.op == Op::If && (tests(param, &empty) || tests(&length, &int(0))) {
            let (condition, tail) = (&next.args[0], &next.args[1]);
            let is_tail = *condition == not(&equal(param, &empty))
                && tail.op == Op::Function
                && tail.args[0] == range(&one, &arithmetic("-", &length, &one))
                && open(&tail.args[1], element) == apply(param, &arithmetic("+", element, &one));
            let set = range(&one, &length);
            let guard = and([unary(Op::IsFunction, param), is_natural(&length), equal(&domain(param), &set)]);
            return is_tail.then(|| Self {
                set,
                guard,
                current: apply(param, &one),
                item: apply(param, element),
            });
        }

        let bound = is_done.args.iter().find(|it| !it.subterms().contains(param))?;
        let (set, low, high) = if *next == arithmetic("-", param, &one)
            && (tests(param, bound) || *is_done == at_most(param, bound))
        {
            (range(&arithmetic("+", bound, &one), param), bound, param.clone())
        } else if *next == arithmetic("+", param, &one) && *is_done == binary(Op::Less, bound, param) {
            (range(param, bound), param, arithmetic("+", bound, &one))
        } else {
            return None;
        };
        let guard = and([is_integer(param), is_integer(bound), at_most(low, &high)]);
        Some(Self { set, guard, current: param.clone(), item })
    }
}

/// What `step` adds to `call`, in each of its cases.
fn summand(step: &Term, call: &Term) -> Option<Term> {
    match (&step.op, &step.args[..]) {
        _ if step == call => Some(int(0)),
        (Op::Arithmetic("+"), [added, rest] | [rest, added]) if rest == call => Some(added.clone()),
        (Op::If, [condition, then, otherwise]) => {
            Some(make(Op::If, vec![condition.clone(), summand(then, call)?, summand(otherwise, call)?]))
        }
        _ => None,
    }
}

fn replace(term: &Term, old: &Term, new: &Term) -> Term {
    substitute(term, &IndexMap::from([(old.clone(), new.clone())]))
}

/// Whether a term is `CHOOSE x \in set : TRUE` or `CHOOSE x : x \in set`.
fn is_any_member(term: &Term, set: &Term) -> bool {
    if term.op != Op::Choose || term.n_loose > 0 {
        return false;
    }
    let (x, condition) = open_fresh(&term.args[1]);
    and([member(&x, &term.args[0]), condition]) == member(&x, set)
}

fn arithmetic(operator: &'static str, left: &Term, right: &Term) -> Term {
    binary(Op::Arithmetic(operator), left, right)
}

fn at_most(left: &Term, right: &Term) -> Term {
    binary(Op::LessEqual, left, right)
}

/// Equality of integers, in the form that the solver's arithmetic sees.
fn same_number(left: &Term, right: &Term) -> Term {
    and([at_most(left, right), at_most(right, left)])
}
