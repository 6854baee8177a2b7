//! Reduces a membership to a formula that implies it, by the typing rules of the constructors.

use super::bounds::Bound;
use super::integers::start;
use super::typing::variants;
use super::{Call, Simplifier};
use crate::binding::open;
use crate::logic::{and, binder, domain, equal, implies, is_integer, last_index, member, not, or, truth};
use crate::smt::{instances, tuple_length};
use crate::term::{Op, SetOp, Term};

impl Simplifier {
    /// A formula that implies `value \in set`.
    ///
    /// - Premises: the result.
    /// - Side conditions:
    ///   1. An application is replaced by the value of its function only together with the demand that the
    ///      key is in the domain.
    /// - Conclusion: `value \in set`.
    /// - Soundness: a value is in a union if it is in one of its [`variants`]. For the rest, see
    ///   [`typing_rule`] and [`Self::by_bounds`].
    pub(super) fn belongs(&mut self, value: &Term, set: &Term) -> Term {
        let stated = member(value, set);
        if self.is_known(&stated) {
            return truth(true);
        }
        self.remembered_term(Call::Belongs { value: value.clone(), set: set.clone() }, stated, |this| {
            let value = this.head(value);
            this.by_constructor(&value, set)
        })
    }

    /// The rules of [`Self::belongs`], for a value whose root is reduced.
    fn by_constructor(&mut self, value: &Term, set: &Term) -> Term {
        let sets = variants(set);
        if sets.iter().any(|variant| variant.op == Op::Set(SetOp::Singleton) && variant.args[0] == *value) {
            return truth(true);
        }
        match (&value.op, &value.args[..]) {
            (Op::If, _) => self.in_both_cases(value, &|this, branch| this.belongs(branch, set)),
            (Op::Apply, [function, key]) if matches!(function.op, Op::Except | Op::Function) => {
                // Side condition 1 of `belongs` is the first conjunct.
                let is_inside = self.in_domain(key, function);
                let result = self.inside_domain(function, key);
                and([is_inside, self.belongs(&result, set)])
            }
            (Op::Except | Op::Function | Op::Record(_) | Op::Set(_), _) => {
                or(sets.iter().map(|variant| self.constructed(value, variant)))
            }
            _ => {
                let value = self.simplified(value);
                self.by_bounds(&value, set).unwrap_or_else(|| self.constructed(&value, set))
            }
        }
    }

    /// A formula that implies `value \in set`: what the premises of a typing rule need, or else the
    /// membership.
    fn constructed(&mut self, value: &Term, set: &Term) -> Term {
        match typing_rule(value, set) {
            Some(premises) => self.sufficient(&and(premises)),
            None => member(&self.simplified(value), set),
        }
    }

    /// A formula that implies `value \in set`, from the bounds of a simplified value.
    ///
    /// - Premises: the condition of a bound, and `value \notin {c}` or `c \in set` for each of its sets that is not
    ///   within `set`.
    /// - Side conditions:
    ///   1. The premises are left out only if the value is an integer, and not below the start of a variant
    ///      of `set`.
    /// - Conclusion: `value \in set`.
    /// - Soundness: the value is in one of the sets of the bound, and the premises exclude all that are not
    ///   within `set`, or say that they are.
    fn by_bounds(&mut self, value: &Term, set: &Term) -> Option<Term> {
        let mut conditions = Vec::new();
        for Bound { condition, mut sets } in self.bounds(value) {
            sets.retain(|bounding| !self.is_within(bounding, set));
            // The solver could hardly exclude a larger set than a singleton.
            if sets.iter().all(|other| other.op == Op::Set(SetOp::Singleton)) {
                let exclusions = sets.iter().map(|other| self.unless_listed(value, other, set));
                conditions.push(and([condition].into_iter().chain(exclusions.collect::<Vec<_>>())));
            }
        }

        let lowest_start = variants(set).iter().filter_map(start).min();
        if conditions.contains(&truth(true)) {
            return Some(truth(true));
        }
        // Side condition 1 fails if the value may not be an integer, since `None` is less than every bound.
        if lowest_start.is_some() && self.least(value) >= lowest_start {
            return Some(truth(true));
        }
        // The solver is good at scalars, and may know other reasons.
        (!conditions.is_empty() && variants(set).iter().any(is_compound)).then(|| or(conditions))
    }

    /// The premise of [`Self::by_bounds`] for a singleton. A marker such as `Nil` is outside the set, so the value must differ
    /// from it; but a constructed member may well be the value.
    fn unless_listed(&mut self, value: &Term, singleton: &Term, set: &Term) -> Term {
        let (listed, differs) = (&singleton.args[0], not(&member(value, singleton)));
        if listed.args.is_empty() { differs } else { or([differs, self.belongs(listed, set)]) }
    }
}

/// Whether the members of a set are functions or sets, by its constructor.
fn is_compound(set: &Term) -> bool {
    matches!(set.op, Op::Set(SetOp::Functions | SetOp::Records(_) | SetOp::Sequences | SetOp::Powerset))
}

/// Formulas that together imply `value \in set`, if a rule applies to their constructors.
///
/// The rules for `SUBSET S`, `{x \in S : P(x)}` and `S \ T` are the definitions of these sets.
fn typing_rule(value: &Term, set: &Term) -> Option<Vec<Term>> {
    let Op::Set(kind) = &set.op else { return None };
    match (&value.op, kind) {
        (_, SetOp::Filter) => Some(vec![member(value, &set.args[0]), open(&set.args[1], value)]),
        (_, SetOp::Difference) => Some(vec![member(value, &set.args[0]), not(&member(value, &set.args[1]))]),
        (Op::Set(_), SetOp::Powerset) => {
            let is_member = |x: &Term| member(x, &set.args[0]);
            Some(vec![instances(value, &is_member).unwrap_or_else(|| binder(Op::Forall, value, is_member))])
        }
        (Op::Except, _) => update_rule(value, set),
        (Op::Record(_), _) => record_rule(value, set),
        (Op::Function, _) => function_rule(value, set),
        _ => None,
    }
}

/// The typing rules of an update.
///
/// - Premises: `f \in set`, and for `[S -> T]` that `k \in S => v \in T`, for `Seq(T)` that
///   `k \in DOMAIN f => v \in T`, and for a set of records that `k = a => v \in T` for each field `a : T`.
/// - Side conditions: none.
/// - Conclusion: `[f EXCEPT ![k] = v] \in set`.
/// - Soundness: the update has the domain of `f`, and at most one other value, which is `v` at `k`.
fn update_rule(update: &Term, set: &Term) -> Option<Vec<Term>> {
    let [function, key, value] = &update.args[..] else { return None };
    match (&set.op, &set.args[..]) {
        (Op::Set(SetOp::Functions), [keys, values]) => {
            Some(vec![member(function, set), implies(&member(key, keys), member(value, values))])
        }
        (Op::Set(SetOp::Sequences), [items]) => {
            Some(vec![member(function, set), implies(&member(key, &domain(function)), member(value, items))])
        }
        (Op::Set(SetOp::Records(names)), field_sets) => {
            let fields = names.iter().zip(field_sets);
            let fields = fields.map(|(name, values)| implies(&equal(key, name), member(value, values)));
            Some(fields.chain([member(function, set)]).collect())
        }
        _ => None,
    }
}

/// The typing rules of a record or tuple.
///
/// - Premises: each field is in the set for its key, or in `T` for `Seq(T)`.
/// - Side conditions:
///   1. A set of records has the same keys.
///   2. For `Seq(T)`, the keys are those of a tuple.
/// - Conclusion: the record is in the set.
/// - Soundness: it is a function with the right domain and values.
fn record_rule(record: &Term, set: &Term) -> Option<Vec<Term>> {
    let Op::Record(own_keys) = &record.op else { return None };
    match &set.op {
        Op::Set(SetOp::Records(keys)) => {
            let fields = record.args.iter().zip(&set.args).map(|(field, values)| member(field, values));
            // Side condition 1 becomes the premise `FALSE` if it fails.
            Some(fields.chain([truth(own_keys == keys)]).collect())
        }
        // Side condition 2 excludes field names.
        Op::Set(SetOp::Sequences) if tuple_length(own_keys).is_some() => {
            Some(record.args.iter().map(|item| member(item, &set.args[0])).collect())
        }
        _ => None,
    }
}

/// The typing rules of `[x \in D |-> e(x)]`.
///
/// - Premises: each `e(x)` is in the set for its key. For `[S -> T]` also `D = S`, for `Seq(T)` also
///   `n \in Int`, and for a product also that `n` is its number of factors.
/// - Side conditions:
///   1. For `Seq(T)` and for a product, `D` is `1..n`.
/// - Conclusion: the function is in the set.
/// - Soundness: it has the right domain and values. For a negative `n`, it is the empty sequence.
fn function_rule(function: &Term, set: &Term) -> Option<Vec<Term>> {
    let [keys, body] = &function.args[..] else { return None };
    let maps_into = |values: &Term| binder(Op::Forall, keys, |x| member(&open(body, x), values));
    // Side condition 1 is checked by `last_index`.
    match (&set.op, last_index(keys)) {
        (Op::Set(SetOp::Functions), _) => Some(vec![equal(keys, &set.args[0]), maps_into(&set.args[1])]),
        (Op::Set(SetOp::Sequences), Some(length)) => Some(vec![is_integer(length), maps_into(&set.args[0])]),
        (Op::Set(SetOp::Records(indices)), Some(length)) => {
            // Field names have no length, which makes this premise `FALSE`.
            let has_length = tuple_length(indices).map_or_else(|| truth(false), |last| equal(length, &last));
            let items =
                indices.iter().zip(&set.args).map(|(index, values)| member(&open(body, index), values));
            Some(items.chain([has_length]).collect())
        }
        _ => None,
    }
}
