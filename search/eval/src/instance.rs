//! Finite instances: the size of each sort, the values of the constants, and the results of `CHOOSE`.
//!
//! A theorem holds for all interpretations of the uninterpreted sorts, the constants and `CHOOSE`. Any
//! instance that satisfies the assumptions is therefore a legitimate special case.

mod arbitrary;
mod candidates;
mod enlarged;
mod enumerate;
mod random;

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use lang::ids::IdVec;
use lang::sort::{Sort, SortId};
use lang::typed::ConstantId;

use crate::value::Value;

pub use arbitrary::Arbitrary;
pub use enumerate::{EnumeratedInstance, Sizes, assumed_conjuncts, instances, instances_until};
pub use random::{N_FRESH_IDS, instance_with_fresh_ids, random_instance};

/// A finite instance of a module.
#[derive(Clone, Debug, PartialEq)]
pub struct Instance {
    /// The number of elements of each uninterpreted sort, at least one.
    pub sizes: IdVec<SortId, u32>,
    /// The value of each constant.
    pub constants: IdVec<ConstantId, Constant>,
    /// The integers tried where an expression ranges over `Nat` or `Int`. This limits the search; it does not
    /// change the meaning of the expression.
    pub integers: RangeInclusive<i64>,
    /// Further integers to try, ascending. If there are any, only they and `integers` are tried in a set of integers
    /// that is too large to search.
    pub large_integers: Vec<i64>,
    /// The interpretation of `CHOOSE`.
    pub choices: Choices,
}

/// The size of the largest set of integers that is searched in full although there are large integers to try.
pub(crate) const MAX_SEARCHED_INTEGERS: usize = 256;

impl Instance {
    /// The integers to try in a set that is too large to search.
    pub(crate) fn integers_to_try(&self) -> impl Iterator<Item = i64> + '_ {
        self.large_integers.iter().copied().chain(self.integers.clone())
    }
}

/// The interpretation of a constant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Constant {
    /// `CONSTANT c`.
    Value(Value),
    /// `CONSTANT F(_, _)`, as a table with a default.
    Operator {
        /// The results for particular arguments.
        entries: BTreeMap<Vec<Value>, Value>,
        /// The result for all other arguments.
        otherwise: Value,
    },
}

/// The value of `CHOOSE x \in S : p` as a function of the candidate set `{x \in S : p}`. TLA+ requires only
/// that equal sets give equal choices.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Choices {
    /// Explicit choices, keyed by the sorted candidates. An entry whose value is not a candidate is ignored.
    pub table: BTreeMap<Vec<Value>, Value>,
    /// Determines the choice from all other sets: 0 selects the least candidate, and any other seed selects
    /// by a hash of the seed and the candidates.
    pub seed: u64,
    /// The value of a `CHOOSE` without a witness, by sort. TLA+ leaves it unspecified, so any value is
    /// legitimate. For a sort without an entry, it is an undefined term.
    pub without_witness: BTreeMap<Sort, Value>,
    /// The values of undefined terms. Without any, their evaluation is stuck.
    pub undefined: Option<Arbitrary>,
}
