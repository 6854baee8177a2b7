//! The laws that say when a `CHOOSE` has a witness, and when a set has a greatest or a least member.

use indexmap::IndexMap;

use crate::binding::{open_fresh, substitute};
use crate::logic::{
    and, at_most, binder, implies, int, is_integer, less, make, member, not, or, range, truth, unary,
};
use crate::term::{Op, SetOp, Term};

/// For `CHOOSE x \in S : A(x) /\ U(x)`, where `U` compares a key of `x`, a formula that implies that it has a
/// witness. It may also be that of [`has_greatest`]. The *candidates* are the members of `S` that satisfy `A`.
///
/// - Premises: there is a candidate; the keys of the candidates are integers; `S` is finite or these keys are
///   bounded above; and each candidate with the greatest key satisfies the condition. Likewise for the least
///   key.
/// - Side conditions:
///   1. The choice is bounded by a set.
///   2. The last premise is left out only if the condition is exactly `\A y \in S : key(y) =< key(x)`, or
///      that with `~` and `<`.
/// - Conclusion: the choice has a witness.
/// - Soundness: a set of integers that is not empty, and is finite or bounded above, has a greatest member.
///   That holds for any key and any `A`, so both are only guessed.
pub(in crate::smt) fn has_extreme(choice: &Term) -> Option<Term> {
    let set = &choice.args[0];
    // Side condition 1 is needed because the premises treat the domain as a value.
    if set.op == Op::Anything {
        return None;
    }
    let (x, condition) = open_fresh(&choice.args[1]);
    let has_greatest = has_greatest(set, &x, &condition);
    let Some(order) = guess_order(&condition, &x, true) else {
        return has_greatest.map(|premise| or([make(Op::Exists, choice.args.clone()), premise]));
    };
    let conjuncts = if condition.op == Op::And { condition.args.clone() } else { vec![condition.clone()] };
    let test = and(conjuncts.into_iter().filter(|conjunct| guess_order(conjunct, &x, true).is_none()));
    let candidates = Candidates { set, x, test, order };

    let has_best = candidates.has_best();
    // Side condition 2 is checked by `says_best`.
    if candidates.says_best(&condition) {
        return Some(has_best);
    }
    let best_suffices = candidates.all(|candidate| {
        implies(&candidates.is_bound(&candidates.key(candidate)), candidates.at(&condition, candidate))
    });
    let reasons = [make(Op::Exists, choice.args.clone()), and([has_best, best_suffices])];
    Some(or(reasons.into_iter().chain(has_greatest)))
}

/// For `\E x \in set : body`, where the body compares a key of `x` with others, a true formula that says when some member has
/// the greatest or the least key.
///
/// - Premises: the set is not empty, and its keys are integers that are finitely many or bounded.
/// - Side conditions:
///   1. The quantifier is bounded by a set.
/// - Conclusion: the key of some member is a bound.
/// - Soundness: as for [`has_extreme`].
pub(in crate::smt) fn extreme(set: &Term, body: &Term) -> Option<Term> {
    let (x, condition) = open_fresh(body);
    // Side condition 1 is checked here.
    let order = guess_order(&condition, &x, true).filter(|_| set.op != Op::Anything)?;
    let members = Candidates { set, x, test: truth(true), order };
    Some(implies(&members.has_best(), binder(Op::Exists, set, |best| members.is_bound(&members.key(best)))))
}

/// For `CHOOSE x \in S : \A y \in S : R(x, y)`, a formula that implies that it has a witness. `R` may be any order, such
/// as a lexicographic one.
///
/// - Premises: `S` is finite and not empty, and `R` is total and transitive on it.
/// - Side conditions:
///   1. The condition is a universal quantifier over the same set.
/// - Conclusion: the choice has a witness.
/// - Soundness: by induction on `S`. Totality includes `R(x, x)`. Of a new member and the witness for the others, one is
///   related to the other, and so by transitivity to all.
fn has_greatest(set: &Term, x: &Term, condition: &Term) -> Option<Term> {
    // Side condition 1 is checked here.
    if condition.op != Op::Forall || condition.args[0] != *set {
        return None;
    }
    let (y, relation) = open_fresh(&condition.args[1]);
    let related = |a: &Term, b: &Term| {
        substitute(&relation, &IndexMap::from([(x.clone(), a.clone()), (y.clone(), b.clone())]))
    };
    let all = |body: &dyn Fn(&Term) -> Term| binder(Op::Forall, set, body);

    let is_total = all(&|a| all(&|b| or([related(a, b), related(b, a)])));
    let is_transitive =
        all(&|a| all(&|b| all(&|c| implies(&and([related(a, b), related(b, c)]), related(a, c)))));
    Some(and([unary(Op::IsFinite, set), not(&all(&|_| truth(false))), is_total, is_transitive]))
}

/// The order in which a choice seems to seek an extreme.
struct Order {
    /// The term that is compared, which mentions the variable of the choice.
    key: Term,
    /// Whether the greatest key is sought, rather than the least.
    seeks_greatest: bool,
}

/// The members `x` of a set that pass a test, ordered by a key.
struct Candidates<'a> {
    /// The set.
    set: &'a Term,
    /// The fresh constant that stands for a member in the test and in the key.
    x: Term,
    /// The test.
    test: Term,
    /// The order.
    order: Order,
}

impl Candidates<'_> {
    /// A term with an element in place of `x`.
    fn at(&self, term: &Term, element: &Term) -> Term {
        substitute(term, &IndexMap::from([(self.x.clone(), element.clone())]))
    }

    /// The key of an element.
    fn key(&self, element: &Term) -> Term {
        self.at(&self.order.key, element)
    }

    /// The formula that all candidates satisfy `body`.
    fn all(&self, body: impl FnOnce(&Term) -> Term) -> Term {
        binder(Op::Forall, self.set, |element| implies(&self.at(&self.test, element), body(element)))
    }

    /// The two sides of the `=<` which says that the key of an element does not pass a limit.
    fn sides(&self, element: &Term, limit: &Term) -> [Term; 2] {
        let key = self.key(element);
        if self.order.seeks_greatest { [key, limit.clone()] } else { [limit.clone(), key] }
    }

    /// The formula that no key of a candidate passes a limit.
    fn is_bound(&self, limit: &Term) -> Term {
        self.all(|candidate| Term::new(Op::LessEqual, self.sides(candidate, limit).into()))
    }

    /// A formula that implies that the key of some candidate is a bound.
    fn has_best(&self) -> Term {
        let has_bound = binder(Op::Exists, &Term::leaf(Op::Set(SetOp::Int)), |limit| self.is_bound(limit));
        let has_candidate = not(&self.all(|_| truth(false)));
        let has_integer_keys = self.all(|candidate| is_integer(&self.key(candidate)));
        // The bound 0 is a special case that the solver would not guess.
        let is_limited = or([unary(Op::IsFinite, self.set), self.is_bound(&int(0)), has_bound]);
        and([has_candidate, has_integer_keys, is_limited])
    }

    /// Whether the condition of the choice says exactly that the key of `x` is a bound for the whole set.
    /// Such a condition has no other conjunct, so every member is a candidate.
    fn says_best(&self, condition: &Term) -> bool {
        if condition.op != Op::Forall || condition.args[0] != *self.set {
            return false;
        }
        let (y, comparison) = open_fresh(&condition.args[1]);
        let [low, high] = self.sides(&y, &self.order.key);
        comparison == at_most(&low, &high) || comparison == not(&less(&high, &low))
    }
}

/// The order that a formula with this truth value suggests, by comparing a term in `x` with bound variables.
/// The key is closed, and nothing else is trusted of the result.
fn guess_order(formula: &Term, x: &Term, value: bool) -> Option<Order> {
    match (&formula.op, &formula.args[..]) {
        (Op::Less | Op::LessEqual, [low, high]) if is_key(high, low, x) => {
            Some(Order { key: high.clone(), seeks_greatest: value })
        }
        (Op::Less | Op::LessEqual, [low, high]) if is_key(low, high, x) => {
            Some(Order { key: low.clone(), seeks_greatest: !value })
        }
        (Op::Not, [inner]) => guess_order(inner, x, !value),
        (Op::Forall | Op::Exists, [domain, body]) => guess_order(&body.args[0], x, value).or_else(|| {
            // A quantifier over the numbers after `x` suggests the greatest `x`, and one over those before it
            // the least.
            let is_beside_x = domain.op == Op::Set(SetOp::Range) && mentions(domain, x);
            is_beside_x.then(|| Order { key: x.clone(), seeks_greatest: mentions(&domain.args[0], x) })
        }),
        (Op::And | Op::Or | Op::Label(_), parts) => {
            parts.iter().rev().find_map(|part| guess_order(part, x, value))
        }
        _ => None,
    }
}

/// Whether one side of a comparison is about `x` alone, and the other about a bound variable alone.
fn is_key(side: &Term, other: &Term, x: &Term) -> bool {
    side.n_loose == 0 && other.n_loose > 0 && mentions(side, x) && !mentions(other, x)
}

/// Whether `x` occurs in a term.
pub(super) fn mentions(term: &Term, x: &Term) -> bool {
    term.subterms().contains(x)
}

/// For `CHOOSE x \in SUBSET S : Cardinality(x) = n`, a formula that implies that it has a witness.
///
/// - Premises: `S` is finite, and `n \in 0..Cardinality(S)`.
/// - Side conditions:
///   1. The domain of the choice is a power set.
///   2. The condition is an equation for the size of `x` itself.
///   3. `n` does not mention `x`.
/// - Conclusion: the choice has a witness.
/// - Soundness: a finite set has a subset of each size up to its own, by induction on that size.
pub(in crate::smt) fn has_subset(choice: &Term) -> Option<Term> {
    let sets = &choice.args[0];
    let condition = &choice.args[1].args[0];
    // Side condition 1 is checked here.
    let (Op::Set(SetOp::Powerset), [set]) = (&sets.op, &sets.args[..]) else { return None };
    // Side condition 2 is checked under the binder, where `x` is the index 0.
    let (Op::Equal, [size, wanted]) = (&condition.op, &condition.args[..]) else { return None };
    if *size != unary(Op::Cardinality, &Term::leaf(Op::Bound(0))) {
        return None;
    }
    // Side condition 3 lets `n` leave the scope of `x`.
    if wanted.n_loose > 0 {
        return None;
    }

    let fits = member(wanted, &range(&int(0), &unary(Op::Cardinality, set)));
    Some(or([make(Op::Exists, choice.args.clone()), and([unary(Op::IsFinite, set), fits])]))
}
