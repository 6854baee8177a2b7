//! Finds sets that contain a value, from the assumed memberships. As a part of such a set, [`Op::Anything`] stands for
//! a set that is large enough.

use std::mem::discriminant;

use indexmap::IndexMap;

use super::Simplifier;
use crate::binding::{open_fresh, substitute};
use crate::logic::{
    and, apply, binary, bounded_sequences, domain, enumeration, equal, int, make, member, not, truth, unary,
};
use crate::term::{Op, SetOp, Term};

/// `\A variables : premises => value \in set`, which the assumed formula `source` implies.
#[derive(Clone)]
pub(super) struct Typing {
    variables: Vec<Term>,
    premises: Vec<Term>,
    value: Term,
    set: Term,
    source: Term,
}

/// If the condition is true, a value is in one of these sets.
#[derive(Clone, PartialEq)]
pub(super) struct Bound {
    pub(super) condition: Term,
    pub(super) sets: Vec<Term>,
}

impl Typing {
    pub(super) fn stated_by(formula: &Term, source: &Term) -> Vec<Self> {
        let formula = formula.unlabeled();
        let fact =
            |(value, set)| Self { variables: vec![], premises: vec![], value, set, source: source.clone() };
        let guarded = |body: &Term, premise: Term| {
            let mut all = Self::stated_by(body, source);
            for it in &mut all {
                it.premises.push(premise.clone());
            }
            all
        };

        match (&formula.op, &formula.args[..]) {
            (Op::And, items) => items.iter().flat_map(|it| Self::stated_by(it, source)).collect(),
            (Op::Trigger, [body, ..]) => Self::stated_by(body, source),
            (Op::Or, [unless, body]) => guarded(body, not(unless)),
            (Op::Forall, [set, binder]) => {
                let (x, body) = open_fresh(binder);
                let mut all = guarded(&body, member(&x, set));
                for it in &mut all {
                    it.variables.push(x.clone());
                }
                all
            }
            _ => as_membership(formula).map(fact).into_iter().collect(),
        }
    }

    /// Extends the values of the variables so that a part of its value becomes the term.
    fn matches(&self, pattern: &Term, term: &Term, values: &mut IndexMap<Term, Term>) -> bool {
        if self.variables.contains(pattern) {
            return term.is_value() && values.entry(pattern.clone()).or_insert_with(|| term.clone()) == term;
        }
        if self.variables.is_empty() {
            return pattern == term;
        }
        let is_atom = matches!(pattern.op, Op::Symbol(..) | Op::Variable(..) | Op::Str(_) | Op::Int(_));
        (&pattern.op, pattern.args.len()) == (&term.op, term.args.len())
            && (is_atom || matches!(pattern.op, Op::Apply | Op::Domain | Op::Len))
            && pattern.args.iter().zip(&term.args).all(|(a, b)| self.matches(a, b, values))
    }
}

/// The `x` and `S` of an equivalent formula `x \in S`. `f = [k \in D |-> f[k]]` says that `f` is a function on `D`.
pub(super) fn as_membership(formula: &Term) -> Option<(Term, Term)> {
    let ([value, other], anything) = (formula.args.first_chunk()?, Term::leaf(Op::Anything));
    let set = match (&formula.op, &other.op) {
        (Op::In, _) => other.clone(),
        (Op::Subset, _) => unary(Op::Set(SetOp::Powerset), other),
        (Op::Equal, Op::Function) if other.args[1].args[0] == apply(value, &Term::leaf(Op::Bound(0))) => {
            binary(Op::Set(SetOp::Functions), &other.args[0], &anything)
        }
        (Op::Equal, Op::Record(keys))
            if !keys.is_empty() && keys.iter().zip(&other.args).all(|(key, it)| *it == apply(value, key)) =>
        {
            make(Op::Set(SetOp::Records(keys.clone())), vec![anything; keys.len()])
        }
        (Op::Equal, _) if other.args.is_empty() => enumeration(std::slice::from_ref(other)),
        _ => return None,
    };
    Some((value.clone(), set))
}

/// Sets whose union is this one.
pub(super) fn variants(set: &Term) -> Vec<Term> {
    match set.op {
        Op::Set(SetOp::Union | SetOp::Empty) => set.args.iter().flat_map(variants).collect(),
        _ => vec![bounded_sequences(set).unwrap_or_else(|| set.clone())],
    }
}

impl Simplifier {
    /// The bounds of a simplified value, without the sets that cannot contain it.
    pub(super) fn bounds(&mut self, value: &Term) -> Vec<Bound> {
        let key = ("bounds", [value.clone(), value.clone()]);
        let mut bounds = self.stated_bounds(value);
        bounds.extend(self.remembered(|it| &mut it.bounds, key, Vec::new(), |it| it.derived_bounds(value)));

        for Bound { condition, sets } in bounds.clone() {
            let wider: Vec<Term> = sets.iter().flat_map(|it| variants(&self.superset(it))).collect();
            bounds.extend((wider != sets).then_some(Bound { condition, sets: wider }));
        }
        for it in &mut bounds {
            it.sets.retain(|set| !self.is_outside(value, set));
            if self.is_known(&it.condition) {
                it.condition = truth(true);
            }
        }
        bounds
    }

    /// The bounds that formulas without premises state.
    fn stated_bounds(&mut self, value: &Term) -> Vec<Bound> {
        let stated = || self.typings.iter().filter(|it| it.premises.is_empty() && it.value == *value);
        self.used.extend(stated().map(|it| it.source.clone()));
        stated().map(|it| Bound { condition: truth(true), sets: variants(&it.set) }).collect()
    }

    fn derived_bounds(&mut self, value: &Term) -> Vec<Bound> {
        let mut bounds = match (&value.op, &value.args[..]) {
            (Op::Apply, [function, key]) => {
                self.bounds(function).iter().filter_map(|it| self.component(function, it, key)).collect()
            }
            (Op::Choose, [set, test]) => {
                let is_any = test.args[0] == truth(true) && set.op != Op::Anything;
                let condition = if is_any { not(&equal(set, &enumeration(&[]))) } else { member(value, set) };
                vec![Bound { condition, sets: variants(set) }]
            }
            _ => Vec::new(),
        };

        for position in 0..self.typings.len() {
            let (typing, mut values) = (&self.typings[position], IndexMap::new());
            if !typing.premises.is_empty()
                && typing.matches(&typing.value, value, &mut values)
                && values.len() == typing.variables.len()
            {
                let Typing { premises, set, source, .. } = typing.clone();
                // The bound of a variable goes first, so that a premise is tried only on members of that set.
                if premises.iter().rev().all(|it| self.sufficient(&substitute(it, &values)) == truth(true)) {
                    self.used.insert(source);
                    bounds.push(Bound { condition: truth(true), sets: variants(&substitute(&set, &values)) });
                }
            }
        }
        bounds
    }

    /// A bound of `function[key]`, from one of the function. Its condition implies that the key is in the domain.
    pub(super) fn component(&mut self, function: &Term, bound: &Bound, key: &Term) -> Option<Bound> {
        let (mut conditions, mut sets) = (vec![bound.condition.clone()], Vec::new());
        for set in &bound.sets {
            let (condition, values) = match (&set.op, &set.args[..]) {
                (Op::Set(SetOp::Functions), [from, to]) => (self.belongs(key, from), Some(to)),
                (Op::Set(SetOp::Sequences), [items]) => (self.is_index(key, function), Some(items)),
                (Op::Set(SetOp::Records(keys)), fields)
                    if discriminant(&keys.first()?.op) == discriminant(&key.op) =>
                {
                    // The condition excludes the records without this key.
                    let field = keys.iter().position(|it| it == key).map(|at| &fields[at]);
                    (if field.is_some() { truth(true) } else { member(key, &domain(function)) }, field)
                }
                (Op::Set(SetOp::Singleton), [other]) if other.args.is_empty() && bound.sets.len() > 1 => {
                    (not(&equal(function, other)), None)
                }
                _ => return None,
            };
            conditions.extend(Some(condition).filter(|it| !conditions.contains(it)));
            sets.extend(values.into_iter().flat_map(variants));
        }
        Some(Bound { condition: and(conditions), sets })
    }

    /// A set that includes this one.
    fn superset(&mut self, set: &Term) -> Term {
        self.remembered_term("superset", [set, set], set.clone(), |this| {
            let (whole, kind) = match &set.op {
                Op::Set(SetOp::Filter) => {
                    let (x, test) = open_fresh(&set.args[1]);
                    let mut sets = variants(&this.superset(&set.args[0]));
                    this.under(&test, |it| sets.retain(|set| !it.is_outside(&x, set)));
                    let union = sets.into_iter().reduce(|a, b| binary(Op::Set(SetOp::Union), &a, &b));
                    return union.unwrap_or(enumeration(&[]));
                }
                Op::Set(SetOp::Difference | SetOp::Intersection) => return this.superset(&set.args[0]),
                Op::Set(_) | Op::Anything => {
                    return bounded_sequences(set).map_or(set.clone(), |it| it.args[0].clone());
                }
                Op::Domain => (&set.args[0], SetOp::Functions),
                _ => (set, SetOp::Powerset),
            };
            let mut bounds =
                this.bounds(whole).into_iter().filter(|it| it.condition == truth(true) && it.sets.len() == 1);
            let found = bounds.find(|it| it.sets[0].op == Op::Set(kind.clone()));
            found.map_or_else(|| set.clone(), |it| it.sets[0].args[0].clone())
        })
    }

    /// Whether a value is not in a set, because it or one of its fields differs from each that the set lists.
    pub(super) fn is_outside(&mut self, value: &Term, set: &Term) -> bool {
        match &set.op {
            Op::Set(SetOp::Union) => set.args.iter().all(|it| self.is_outside(value, it)),
            Op::Set(SetOp::Singleton) => {
                let other = &set.args[0];
                self.are_different(value, other)
                    || self.is_known(&not(&member(value, set)))
                    || self.stated_bounds(value).iter().any(|bound| {
                        bound.sets.iter().all(|it| it.op == set.op && self.are_different(&it.args[0], other))
                    })
            }
            Op::Set(SetOp::Records(keys)) => keys.iter().zip(&set.args).any(|(key, it)| {
                !matches!(it.op, Op::Set(SetOp::Records(_))) && self.is_outside(&apply(value, key), it)
            }),
            _ => false,
        }
    }

    /// Whether the first set is a subset of the second.
    pub(super) fn is_within(&mut self, part: &Term, whole: &Term) -> bool {
        let compute = |this: &mut Self| {
            let wider = this.superset(part);
            truth(match part.op {
                Op::Set(SetOp::Union | SetOp::Empty) => part.args.iter().all(|it| this.is_within(it, whole)),
                Op::Set(SetOp::Singleton) => this.belongs(&part.args[0], whole) == truth(true),
                _ => {
                    variants(whole).iter().any(|it| this.is_within_variant(part, it))
                        || this.is_within(&wider, whole)
                }
            })
        };
        part == whole || self.remembered_term("within", [part, whole], truth(false), compute) == truth(true)
    }

    fn is_within_variant(&mut self, part: &Term, whole: &Term) -> bool {
        match &whole.op {
            _ if part == whole => true,
            Op::Anything => true,
            Op::Set(SetOp::Powerset | SetOp::Sequences | SetOp::Records(_)) if part.op == whole.op => {
                part.args.iter().zip(&whole.args).all(|(a, b)| self.is_within(a, b))
            }
            Op::Set(SetOp::Functions) if part.op == whole.op => {
                part.args[0] == whole.args[0] && self.is_within(&part.args[1], &whole.args[1])
            }
            _ => least_member(part).zip(start(whole)).is_some_and(|(least, start)| least >= start),
        }
    }

    /// A lower bound of a simplified value, if that is an integer.
    pub(super) fn least(&mut self, value: &Term) -> Option<Least> {
        match (&value.op, &value.args[..]) {
            (Op::Int(number), _) => Some(Some(*number)),
            (Op::Arithmetic("+"), [a, b]) => {
                Some(self.least(a)?.zip(self.least(b)?).and_then(|(a, b)| a.checked_add(b)))
            }
            (Op::Arithmetic("-" | "*"), [a, b]) => self.least(a).and(self.least(b)).and(Some(None)),
            (Op::If, _) => {
                [(SetOp::Nat, Some(0)), (SetOp::Int, None)].into_iter().find_map(|(set, least)| {
                    (self.belongs(value, &Term::leaf(Op::Set(set))) == truth(true)).then_some(least)
                })
            }
            (Op::Len, [items]) => {
                let sequences = unary(Op::Set(SetOp::Sequences), &Term::leaf(Op::Anything));
                (self.belongs(items, &sequences) == truth(true)).then_some(Some(0))
            }
            _ => {
                let bounds = self.bounds(value).into_iter().filter(|it| it.condition == truth(true));
                bounds.filter_map(|it| it.sets.iter().map(least_member).min()?).max()
            }
        }
    }
}

/// A lower bound of some integers; `None` is minus infinity.
type Least = Option<i128>;

/// The bound from which on a set has all integers, if it has nothing else.
pub(super) fn start(set: &Term) -> Option<Least> {
    match (&set.op, &set.args[..]) {
        (Op::Set(SetOp::Int), _) => Some(None),
        (Op::Set(SetOp::Nat), _) => Some(Some(0)),
        (Op::Set(SetOp::Difference), [all, zero]) => {
            (all.op == Op::Set(SetOp::Nat) && *zero == enumeration(&[int(0)])).then_some(Some(1))
        }
        _ => None,
    }
}

/// A lower bound of the members of a set, if all are integers.
fn least_member(set: &Term) -> Option<Least> {
    match (&set.op, set.args.first().map(|it| &it.op)) {
        (Op::Set(SetOp::Range | SetOp::Singleton), Some(Op::Int(low))) => Some(Some(*low)),
        (Op::Set(SetOp::Range), _) => Some(None),
        _ => start(set),
    }
}
