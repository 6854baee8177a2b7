//! Sparse functions: functions on an infinite set that are constant except at finitely many arguments, such
//! as `[b \in Nat |-> None]` after some `EXCEPT` updates.
//!
//! Invariant: every exception lies in the domain and differs from the default value, so the representation is
//! canonical.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::{InfiniteSet, Value};

/// A function on an infinite set: a default value with finitely many exceptions.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Sparse {
    domain: InfiniteSet,
    default_value: Value,
    exceptions: BTreeMap<Value, Value>,
}

impl Sparse {
    /// Creates a constant function.
    pub fn constant(domain: InfiniteSet, usual: Value) -> Self {
        Self { domain, default_value: usual, exceptions: BTreeMap::new() }
    }

    /// Its domain.
    pub fn domain(&self) -> Value {
        Value::Infinite(self.domain)
    }

    /// The default value.
    pub fn default_value(&self) -> &Value {
        &self.default_value
    }

    /// The arguments at which the value differs from the default, with their values.
    pub fn exceptions(&self) -> &BTreeMap<Value, Value> {
        &self.exceptions
    }

    /// All values in the function's range.
    pub fn values(&self) -> impl Iterator<Item = &Value> {
        self.exceptions.values().chain([&self.default_value])
    }

    /// The value at an argument, or `None` outside the domain.
    pub fn at(&self, argument: &Value) -> Option<&Value> {
        self.domain.contains(argument).then(|| self.exceptions.get(argument).unwrap_or(&self.default_value))
    }

    /// `[f EXCEPT ![argument] = value]`
    #[must_use]
    pub fn except(mut self, argument: Value, value: Value) -> Self {
        if value == self.default_value {
            self.exceptions.remove(&argument);
        } else if self.domain.contains(&argument) {
            self.exceptions.insert(argument, value);
        }
        self
    }

    /// Applies `other` to every value of the function.
    #[must_use]
    pub fn map(&self, other: impl Fn(&Value) -> Value) -> Self {
        let constant = Self::constant(self.domain, other(&self.default_value));
        self.exceptions.iter().fold(constant, |mapped, (at, value)| mapped.except(at.clone(), other(value)))
    }
}

impl From<Sparse> for Value {
    fn from(function: Sparse) -> Self {
        Self::Sparse(Arc::new(function))
    }
}
