//! Values: the meaning of expressions on a finite instance.
//!
//! Invariant: values are canonical, so two values of one sort are equal in TLA+ exactly if they are equal in
//! Rust. Sets and functions are sorted and free of duplicates, and a [`Value::Set`] never represents a set
//! that [`Value::Infinite`] can. `family` defines the normal form of [`Value::Families`].

mod family;
mod sparse;

use std::sync::Arc;

use lang::ids::IdVec;
use lang::sort::{RecordId, SortId};
use lang::typed::VariableId;

pub use self::family::{Families, Family};
pub use self::sparse::Sparse;

/// A value of some sort.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Value {
    /// A truth value.
    Bool(bool),
    /// An integer.
    Int(i64),
    /// A string.
    Str(Arc<str>),
    /// An element of an uninterpreted sort, counted from 0.
    Element(SortId, u32),
    /// A finite set, ascending.
    Set(Arc<[Value]>),
    /// `Nat`, `Int` or `STRING`.
    Infinite(InfiniteSet),
    /// An infinite set of tuples or records in which one integer component is unbounded.
    Families(Arc<Families>),
    /// A function with a finite domain: arguments and values, ascending by argument. A sequence is a function
    /// on `1..n`.
    Function(Arc<[(Value, Value)]>),
    /// A function on an infinite set that is constant except at finitely many arguments.
    Sparse(Arc<Sparse>),
    /// A tuple.
    Tuple(Arc<[Value]>),
    /// A record: its sort, its *shape* (which of the sort's lists of fields it has), and a value for each
    /// field of the shape, in order.
    Record(RecordId, usize, Arc<[Value]>),
}

/// The built-in infinite sets.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum InfiniteSet {
    /// `Nat`
    Nat,
    /// `Int`
    Int,
    /// `STRING`
    Str,
}

impl InfiniteSet {
    /// Whether the set contains a value.
    pub fn contains(self, value: &Value) -> bool {
        matches!(
            (self, value),
            (Self::Nat, Value::Int(0..)) | (Self::Int, Value::Int(_)) | (Self::Str, Value::Str(_))
        )
    }
}

/// The values of all variables.
pub type State = Arc<IdVec<VariableId, Value>>;

impl Value {
    /// Whether it contains no infinite set and no function on one.
    pub fn is_finite(&self) -> bool {
        match self {
            Self::Bool(_) | Self::Int(_) | Self::Str(_) | Self::Element(..) => true,
            Self::Set(items) | Self::Tuple(items) | Self::Record(_, _, items) => {
                items.iter().all(Self::is_finite)
            }
            Self::Function(pairs) => pairs.iter().all(|(key, value)| key.is_finite() && value.is_finite()),
            Self::Infinite(_) | Self::Families(_) | Self::Sparse(_) => false,
        }
    }

    /// The set of these values.
    pub fn set(items: impl IntoIterator<Item = Value>) -> Self {
        let mut items: Vec<Value> = items.into_iter().collect();
        items.sort_unstable();
        items.dedup();
        Self::Set(items.into())
    }

    /// The set that contains `others` and the members of `families`.
    pub fn of_families(
        others: impl IntoIterator<Item = Value>,
        families: impl IntoIterator<Item = Family>,
    ) -> Self {
        family::of_families(others, families)
    }

    /// The function with these arguments and values. If an argument is repeated, its first value is used.
    pub fn function(entries: impl IntoIterator<Item = (Value, Value)>) -> Self {
        let mut entries: Vec<(Value, Value)> = entries.into_iter().collect();
        entries.sort_by(|left, right| left.0.cmp(&right.0));
        entries.dedup_by(|later, earlier| later.0 == earlier.0);
        Self::Function(entries.into())
    }

    /// The sequence of these values.
    pub fn sequence(items: impl IntoIterator<Item = Value>) -> Self {
        Self::Function((1..).map(Self::Int).zip(items).collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn equal_sets_are_equal_values() {
        let set = |items: [i64; 3]| Value::set(items.map(Value::Int));
        assert_eq!(set([3, 1, 3]), set([1, 1, 3]));
        assert_ne!(set([1, 2, 3]), set([1, 1, 3]));
    }
}
