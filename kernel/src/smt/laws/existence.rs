//! The laws of existential formulas whose witness is no term of the query: a set, a function, or a large number.

use indexmap::IndexMap;

use super::witnesses::mentions;
use crate::binding::{bind, open_fresh, substitute};
use crate::logic::{and, binary, binder, equal, implies, is_integer, less, member, or, truth, unary};
use crate::smt::definitions::called_body;
use crate::term::{Op, SetOp, Term};

/// A formula that implies `\E x \in set : body`, and that needs no such witness; `None` if no law applies.
pub(in crate::smt) fn reason(set: &Term, body: &Term) -> Option<Term> {
    let (witness, condition) = open_fresh(body);
    match set.op {
        Op::Set(SetOp::Nat | SetOp::Int) => holds_of_large_numbers(&witness, &condition),
        Op::Set(SetOp::Functions) => {
            Pointwise::of(&witness, &condition, Op::Apply).map(|it| it.has_function(set))
        }
        Op::Set(SetOp::Powerset) => Pointwise::of(&witness, &condition, Op::In).map(|it| it.has_subset(set)),
        _ => None,
    }
}

/// A formula that implies that some natural number `n` satisfies a condition.
///
/// - Premises: there are finitely many [obstacles](Obstacles), and the condition holds of each natural number that exceeds
///   those among them that are integers.
/// - Side conditions: none.
/// - Conclusion: it holds of some natural number.
/// - Soundness: some natural number exceeds any finite set of integers. That is so for any obstacles, so they are only guessed.
fn holds_of_large_numbers(n: &Term, condition: &Term) -> Option<Term> {
    let Obstacles { are_finite, are_passed } = Obstacles::of(condition, n)?;
    let of_large = bind(n, &implies(&are_passed, condition.clone()));
    Some(and([are_finite, binary(Op::Forall, &Term::leaf(Op::Set(SetOp::Nat)), &of_large)]))
}

/// The values with which a condition compares a number `n`. None of them depends on `n`.
struct Obstacles {
    /// A formula which implies that they are finitely many.
    are_finite: Term,
    /// The formula that `n` exceeds those that are integers.
    are_passed: Term,
}

impl Obstacles {
    /// The obstacles in a formula; `None` if it has none.
    fn of(formula: &Term, n: &Term) -> Option<Self> {
        match (&formula.op, &formula.args[..]) {
            (Op::Call(_), _) => Self::of(&called_body(formula), n),
            (Op::And | Op::Or | Op::Not | Op::Label(_), parts) => {
                parts.iter().filter_map(|part| Self::of(part, n)).reduce(|first, second| Self {
                    are_finite: and([first.are_finite, second.are_finite]),
                    are_passed: and([first.are_passed, second.are_passed]),
                })
            }
            (Op::Forall | Op::Exists, [set, body]) => {
                let (x, inner) = open_fresh(body);
                Self::of(&inner, n)?.for_each(&x, set, n)
            }
            (Op::In, [item, set]) if item == n => {
                let x = Term::fresh("x");
                Self::one(&x, n)?.for_each(&x, set, n)
            }
            (Op::Equal | Op::Less | Op::LessEqual, [left, right]) if left == n => Self::one(right, n),
            (Op::Equal | Op::Less | Op::LessEqual, [left, right]) if right == n => Self::one(left, n),
            _ => None,
        }
    }

    /// One value, unless it depends on `n`.
    fn one(value: &Term, n: &Term) -> Option<Self> {
        let are_passed = implies(&is_integer(value), less(value, n));
        (!mentions(value, n)).then(|| Self { are_finite: truth(true), are_passed })
    }

    /// The obstacles for all values of `x` in a set, unless that depends on `n` or is no value.
    fn for_each(self, x: &Term, set: &Term, n: &Term) -> Option<Self> {
        let all = |formula: &Term| binary(Op::Forall, set, &bind(x, formula));
        (set.is_value() && !mentions(set, n)).then(|| Self {
            are_finite: and([unary(Op::IsFinite, set), all(&self.are_finite)]),
            are_passed: all(&self.are_passed),
        })
    }
}

/// A condition `\A x \in D : P(x, w[key(x)])` on a function `w`, or `\A x \in D : P(x, key(x) \in w)` on a set.
struct Pointwise {
    /// `D`
    domain: Term,
    /// The fresh constant for `x`.
    x: Term,
    /// `key(x)`
    key: Term,
    /// `w[key(x)]` or `key(x) \in w`
    entry: Term,
    /// `P`
    body: Term,
}

impl Pointwise {
    /// Reads a condition on a witness, which it accesses with [`Op::Apply`] or [`Op::In`].
    ///
    /// - Side conditions:
    ///   1. The entry mentions no variable that is bound in `P`.
    ///   2. The witness occurs only in that entry, and not in its key.
    fn of(witness: &Term, condition: &Term, access: Op) -> Option<Self> {
        let condition = condition.unlabeled();
        let (Op::Forall, [domain, inner]) = (&condition.op, &condition.args[..]) else {
            let is_call = matches!(condition.op, Op::Call(_));
            return is_call.then(|| Self::of(witness, &called_body(condition), access))?;
        };
        let (x, body) = open_fresh(inner);
        let position = usize::from(access == Op::In);
        // Side condition 1 is checked here.
        let is_entry =
            |term: &Term| term.op == access && term.args[position] == *witness && term.n_loose == 0;
        let entry = body.subterms().into_iter().find(is_entry)?;
        let this = Self { domain: domain.clone(), x, key: entry.args[1 - position].clone(), entry, body };

        // Side condition 2 is checked with any other entry.
        let other = if this.entry.is_formula() { truth(true) } else { Term::fresh("z") };
        let is_elsewhere = [domain, &this.key, &this.with(&other)].iter().any(|it| mentions(it, witness));
        (!is_elsewhere).then_some(this)
    }

    /// `P` with another entry.
    fn with(&self, entry: &Term) -> Term {
        substitute(&self.body, &IndexMap::from([(self.entry.clone(), entry.clone())]))
    }

    /// `\A x \in D : formula`
    fn all(&self, formula: &Term) -> Term {
        binary(Op::Forall, &self.domain, &bind(&self.x, formula))
    }

    /// The formula that an entry for the key `y` suits each `x` with that key.
    fn suits(&self, y: &Term, entry: &Term) -> Term {
        self.all(&implies(&equal(&self.key, y), self.with(entry)))
    }

    /// A formula that implies that a member of `[A -> B]` satisfies the condition.
    ///
    /// - Premises: each key is in `A`, and for each member of `A` some member of `B` is a suitable entry.
    /// - Side conditions: those of [`Self::of`].
    /// - Conclusion: there is such a function.
    /// - Soundness: take the function that chooses a suitable entry for each member of `A`.
    fn has_function(&self, functions: &Term) -> Term {
        let from = &functions.args[0];
        let to = &functions.args[1];
        let has_entries = binder(Op::Forall, from, |y| binder(Op::Exists, to, |z| self.suits(y, z)));
        and([self.all(&member(&self.key, from)), has_entries])
    }

    /// A formula that implies that a member of `SUBSET A` satisfies the condition.
    ///
    /// - Premises: `TRUE` or `FALSE` suits each member of `A`, and `FALSE` suits each other key.
    /// - Side conditions: those of [`Self::of`].
    /// - Conclusion: there is such a set.
    /// - Soundness: take the members of `A` that `TRUE` suits.
    fn has_subset(&self, subsets: &Term) -> Term {
        let whole = &subsets.args[0];
        let has_entries =
            binder(Op::Forall, whole, |y| or([true, false].map(|it| self.suits(y, &truth(it)))));
        and([self.all(&or([member(&self.key, whole), self.with(&truth(false))])), has_entries])
    }
}
