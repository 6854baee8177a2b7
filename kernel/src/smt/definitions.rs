//! The definitions of the TLA+ constructors of sets, as rules that rewrite memberships and quantifiers, and
//! the expansion of calls.

use std::rc::Rc;

use indexmap::IndexSet;

use crate::binding::open;
use crate::logic::{
    and, apply, at_most, binary, binder, bounded_sequences, cases, domain, enumeration, equal, implies, int,
    is_integer, is_natural, listed, make, member, not, or, range, truth, unary,
};
use crate::term::{Op, SetOp, Term};

/// A quantifier over a literal range `a..b` of at most this many numbers is expanded to a conjunction.
const MAX_ENUMERATED: i128 = 8;

/// Expands `x \in set` by the definition of the set's constructor; `None` if it has none. `is_positive`
/// selects between equivalent forms, for a hypothesis or for a goal. The encoder handles `Nat`, `Int` and
/// `STRING`.
///
/// - Premises: none.
/// - Side conditions: none.
/// - Conclusion: the result is equivalent to `x \in set`.
/// - Soundness: each case is the definition of its constructor in TLA+, and holds for all values of the
///   operands. In particular, `a..b` is `{i \in Int : a =< i /\ i =< b}` even if `a` or `b` is not a number.
pub(super) fn membership(x: &Term, set: &Term, is_positive: bool) -> Option<Term> {
    let args = &set.args;
    let kind = match &set.op {
        Op::If => return Some(cases(&args[0], member(x, &args[1]), member(x, &args[2]))),
        Op::Set(kind) => kind,
        _ => return None,
    };
    Some(match kind {
        SetOp::Nat | SetOp::Int | SetOp::Strings => return None,
        SetOp::Empty => truth(false),
        SetOp::Singleton => equal(x, &args[0]),
        SetOp::Union => or([member(x, &args[0]), member(x, &args[1])]),
        SetOp::Intersection => and([member(x, &args[0]), member(x, &args[1])]),
        SetOp::Difference => and([member(x, &args[0]), not(&member(x, &args[1]))]),
        SetOp::Filter => and([member(x, &args[0]), open(&args[1], x)]),
        SetOp::Image => binder(Op::Exists, &args[0], |y| equal(x, &open(&args[1], y))),
        SetOp::BigUnion => {
            // A hypothesis also gets the equivalent membership in a set of sequences, which has the length.
            let as_sequence = match bounded_sequences(set) {
                Some(sequences) if is_positive => member(x, &sequences),
                _ => truth(true),
            };
            and([binder(Op::Exists, &args[0], |part| member(x, part)), as_sequence])
        }
        SetOp::Powerset => binary(Op::Subset, x, &args[0]),
        SetOp::Range => and([is_integer(x), and([at_most(&args[0], x), at_most(x, &args[1])])]),
        SetOp::Functions => is_function_between(x, &args[0], &args[1]),
        SetOp::Sequences => {
            let length = unary(Op::Len, x);
            and([is_natural(&length), is_function_between(x, &range(&int(1), &length), &args[0])])
        }
        SetOp::Records(keys) => {
            let fields = and(keys.iter().zip(args).map(|(key, values)| member(&apply(x, key), values)));
            and([has_keys(x, keys, is_positive), fields])
        }
    })
}

/// The definition of `function \in [from -> to]`.
fn is_function_between(function: &Term, from: &Term, to: &Term) -> Term {
    let has_values = binder(Op::Forall, from, |y| member(&apply(function, y), to));
    and([unary(Op::IsFunction, function), equal(&domain(function), from), has_values])
}

/// The formula that a value is a function whose domain has exactly these keys.
///
/// - Premises: none.
/// - Side conditions:
///   1. A record with other keys is rejected outright only if both lists have only strings.
/// - Conclusion: the result is equivalent to that statement, in the form for a hypothesis or for a goal.
/// - Soundness: lists of keys are sorted and distinct, so different lists of strings are different sets. A
///   value is a function on the keys if and only if it equals the record of its values at them.
fn has_keys(value: &Term, keys: &Rc<[Term]>, is_positive: bool) -> Term {
    if let Op::Record(own_keys) = &value.op {
        if own_keys == keys {
            return truth(true);
        }
        // Side condition 1 is needed because TLA+ does not say that an index differs from a field name.
        if own_keys.iter().chain(keys.iter()).all(|key| matches!(key.op, Op::Str(_))) {
            return truth(false);
        }
    }
    if is_positive {
        equal(value, &make(Op::Record(keys.clone()), keys.iter().map(|key| apply(value, key)).collect()))
    } else {
        is_function_on(value, &key_set(keys))
    }
}

/// The formula that a value is a function with this domain.
pub(super) fn is_function_on(value: &Term, keys: &Term) -> Term {
    and([unary(Op::IsFunction, value), equal(&domain(value), keys)])
}

/// Expands `\A x \in set : body(x)` by the definition of the set's constructor; `None` if no rule applies.
/// For example, a quantifier over `S \cup T` becomes one over `S` and one over `T`.
///
/// - Premises: none.
/// - Side conditions:
///   1. The body has no temporal operator, which the caller must ensure.
///   2. A range is enumerated only if both its bounds are literals.
/// - Conclusion: the result is equivalent to the quantified formula.
/// - Soundness: each case follows from [`membership`] by first-order logic. Side condition 1 allows a member
///   that depends on the state to be substituted for `x`.
pub(crate) fn instances(set: &Term, body: &dyn Fn(&Term) -> Term) -> Option<Term> {
    let args = &set.args;
    let over = |set: &Term| binder(Op::Forall, set, body);
    Some(match &set.op {
        Op::If => and([implies(&args[0], over(&args[1])), or([args[0].clone(), over(&args[2])])]),
        Op::Set(SetOp::Empty) => truth(true),
        Op::Set(SetOp::Singleton) => body(&args[0]),
        Op::Set(SetOp::Union) => and([over(&args[0]), over(&args[1])]),
        Op::Set(SetOp::Intersection) => {
            binder(Op::Forall, &args[0], |x| implies(&member(x, &args[1]), body(x)))
        }
        Op::Set(SetOp::Difference) => {
            binder(Op::Forall, &args[0], |x| implies(&not(&member(x, &args[1])), body(x)))
        }
        Op::Set(SetOp::Filter) => binder(Op::Forall, &args[0], |x| implies(&open(&args[1], x), body(x))),
        Op::Set(SetOp::Image) => binder(Op::Forall, &args[0], |x| body(&open(&args[1], x))),
        Op::Set(SetOp::BigUnion) => binder(Op::Forall, &args[0], over),
        // Side condition 2 is checked here.
        Op::Set(SetOp::Range) => match (&args[0].op, &args[1].op) {
            (Op::Int(low), Op::Int(high)) if high.saturating_sub(*low) < MAX_ENUMERATED => {
                and((*low..=*high).map(|value| body(&int(value))))
            }
            _ => return None,
        },
        _ => return None,
    })
}

/// The formula that an [`Op::Call`] stands for: the body of its predicate, with the arguments substituted.
pub(crate) fn called_body(call: &Term) -> Term {
    let (_, body) = open_all(&call.args[0], |_, position| call.args[position + 1].clone());
    body
}

/// Instantiates the nested binders of a predicate with the values that `value` gives for each binder and its
/// position. Returns those values and the body.
pub(super) fn open_all(predicate: &Term, value: impl Fn(&Term, usize) -> Term) -> (Vec<Term>, Term) {
    let mut values = Vec::new();
    let mut body = predicate.clone();
    while matches!(body.op, Op::Bind(_)) {
        let next = value(&body, values.len());
        body = open(&body, &next);
        values.push(next);
    }
    (values, body)
}

/// Whether a formula bounds the size of a set from below, as `Cardinality(S) < 2 * Cardinality(Q)` does that of `Q`.
pub fn is_threshold(formula: &Term) -> bool {
    fn has_size(number: &Term) -> bool {
        number.op == Op::Cardinality
            || (matches!(number.op, Op::Arithmetic(_)) && number.args.iter().any(has_size))
    }
    matches!(formula.op, Op::Less | Op::LessEqual) && has_size(&formula.args[1])
}

/// Whether an operator is `\div` or `%`, which TLA+ defines only for positive divisors.
pub(super) fn is_division(op: &Op) -> bool {
    matches!(op, Op::Arithmetic("div" | "mod"))
}

/// The distinct members of a set that lists only strings, such as the domain of a record.
pub(super) fn strings(set: &Term) -> Option<IndexSet<Term>> {
    let items = listed(set)?;
    items.iter().all(|item| matches!(item.op, Op::Str(_))).then(|| items.into_iter().collect())
}

/// The length of a tuple with these keys; `None` for the field names of a record.
pub(crate) fn tuple_length(keys: &Rc<[Term]>) -> Option<Term> {
    // The keys are either strings or the numbers from 1 on.
    match keys.last() {
        None => Some(int(0)),
        Some(last) => matches!(last.op, Op::Int(_)).then(|| last.clone()),
    }
}

/// The domain of a record or tuple with these keys.
pub(super) fn key_set(keys: &Rc<[Term]>) -> Term {
    tuple_length(keys).map_or_else(|| enumeration(keys), |length| range(&int(1), &length))
}
