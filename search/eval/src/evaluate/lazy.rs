//! The evaluator's intermediate values: plain values, and lazy sets and functions.
//!
//! Invariant: a [`Lazy`] is never part of a [`Value`]. It is first materialized by `force`, or evaluation is
//! stuck (ends without a value).

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;

use lang::sort::RecordId;
use lang::typed::{Expr, LocalId};

use super::Stuck;
use crate::value::Value;

/// An intermediate result, or the binding of a local.
#[derive(Clone, Debug)]
pub(crate) enum LazyValue {
    /// A plain value.
    Plain(Value),
    /// A lazy set or function.
    Lazy(Rc<Lazy>),
    /// A stuck argument. Any use of it is stuck.
    Stuck(Stuck),
}

/// A set or function that is not materialized, because it is infinite or large, or because membership tests
/// are cheaper.
#[derive(Debug)]
pub(crate) enum Lazy {
    /// `a..b`
    Range(i64, i64),
    /// `SUBSET S`
    Power(LazyValue),
    /// `[S -> T]`
    Functions(LazyValue, LazyValue),
    /// `[a : S, b : T]`
    Records(RecordId, usize, Vec<LazyValue>),
    /// `S \X T`
    Product(Vec<LazyValue>),
    /// `Seq(S)`
    Sequences(LazyValue),
    /// `S \cup T`
    Union(LazyValue, LazyValue),
    /// `S \cap T`
    Intersect(LazyValue, LazyValue),
    /// `S \ T`
    Minus(LazyValue, LazyValue),
    /// `UNION S`
    BigUnion(LazyValue),
    /// `{x \in S : p}`
    Filter(LazyValue, Closure),
    /// `{e : x \in S, y \in T}`
    Map(Vec<LazyValue>, Closure),
    /// `[x \in S |-> e]`, with the results computed so far.
    Function(LazyValue, Closure, RefCell<BTreeMap<Value, Result<LazyValue, Stuck>>>),
}

/// An expression with its captured environment.
#[derive(Debug)]
pub(crate) struct Closure {
    /// Its bound variables.
    pub(crate) locals: Vec<LocalId>,
    /// The expression.
    pub(crate) body: Expr,
    /// The bindings of its other free locals.
    pub(crate) captured: Vec<(LocalId, LazyValue)>,
    /// Whether it is evaluated in the next state.
    pub(crate) under_prime: bool,
}

impl LazyValue {
    /// Wraps a lazy set or function.
    pub(crate) fn lazy(lazy: Lazy) -> Self {
        Self::Lazy(Rc::new(lazy))
    }

    /// Creates a lazy function.
    pub(crate) fn function(domain: Self, closure: Closure) -> Self {
        Self::lazy(Lazy::Function(domain, closure, RefCell::default()))
    }
}

impl From<Value> for LazyValue {
    fn from(value: Value) -> Self {
        Self::Plain(value)
    }
}

/// An indexable list of some or all members of a set.
#[derive(Debug)]
pub(crate) enum MemberList {
    /// The members of a materialized set.
    Slice(Arc<[Value]>),
    /// An explicit list.
    Vec(Vec<Value>),
    /// An inclusive range of integers.
    Range(i64, i64),
    /// The subsets of a set of at most [`MemberList::MAX_BITS`] elements.
    Power(Arc<[Value]>),
}

impl MemberList {
    /// The maximum size of a set whose subsets are enumerated.
    pub(crate) const MAX_BITS: usize = 16;

    /// The number of members.
    pub(crate) fn len(&self) -> usize {
        match self {
            Self::Slice(items) => items.len(),
            Self::Vec(items) => items.len(),
            Self::Range(low, high) if low > high => 0,
            Self::Range(low, high) => usize::try_from(high.abs_diff(*low)).unwrap_or(usize::MAX - 1) + 1,
            Self::Power(items) => 1 << items.len().min(Self::MAX_BITS),
        }
    }

    /// The member at an index.
    pub(crate) fn get(&self, position: usize) -> Option<Value> {
        match self {
            Self::Slice(items) => items.get(position).cloned(),
            Self::Vec(items) => items.get(position).cloned(),
            Self::Range(low, high) => {
                let number = i64::try_from(position).ok().and_then(|position| low.checked_add(position));
                number.filter(|number| number <= high).map(Value::Int)
            }
            Self::Power(items) => (position < self.len()).then(|| {
                let chosen = items.iter().enumerate().filter(|(bit, _)| position >> bit & 1 == 1);
                Value::Set(chosen.map(|(_, item)| item.clone()).collect())
            }),
        }
    }
}
