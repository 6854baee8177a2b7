//! Functions on an infinite set that have one value nearly everywhere: `[b \in Nat |-> None]`, and what `EXCEPT` makes of it.
//!
//! Invariant: the exceptions lie in the domain, and none has the usual value, so that equal functions look the same.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::{Infinite, Value};

/// Such a function.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Sparse {
    domain: Infinite,
    usual: Value,
    exceptions: BTreeMap<Value, Value>,
}

impl Sparse {
    /// The function that has one value everywhere.
    pub fn constant(domain: Infinite, usual: Value) -> Self {
        Self { domain, usual, exceptions: BTreeMap::new() }
    }

    /// Its domain.
    pub fn domain(&self) -> Value {
        Value::Whole(self.domain)
    }

    /// The value that it has nearly everywhere.
    pub fn usual(&self) -> &Value {
        &self.usual
    }

    /// Where it has another, and which.
    pub fn exceptions(&self) -> &BTreeMap<Value, Value> {
        &self.exceptions
    }

    /// All values that it has.
    pub fn values(&self) -> impl Iterator<Item = &Value> {
        self.exceptions.values().chain([&self.usual])
    }

    /// Its value at an argument in its domain.
    pub fn at(&self, argument: &Value) -> Option<&Value> {
        self.domain.contains(argument).then(|| self.exceptions.get(argument).unwrap_or(&self.usual))
    }

    /// `[f EXCEPT ![argument] = value]`
    #[must_use]
    pub fn except(mut self, argument: Value, value: Value) -> Self {
        if value == self.usual {
            self.exceptions.remove(&argument);
        } else if self.domain.contains(&argument) {
            self.exceptions.insert(argument, value);
        }
        self
    }

    /// The function with other values in the place of its own.
    #[must_use]
    pub fn map(&self, other: impl Fn(&Value) -> Value) -> Self {
        let constant = Self::constant(self.domain, other(&self.usual));
        self.exceptions.iter().fold(constant, |own, (at, value)| own.except(at.clone(), other(value)))
    }
}

impl From<Sparse> for Value {
    fn from(function: Sparse) -> Self {
        Self::Sparse(Arc::new(function))
    }
}
