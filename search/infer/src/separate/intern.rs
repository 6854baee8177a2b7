//! Interns values as integer ids, which makes comparison and field access cheap.
//!
//! Invariant: equal values have equal ids.

use std::rc::Rc;

use eval::hash::FastHash;
use eval::value::Value;
use indexmap::IndexMap;
use lang::ids::{Id, define_id};
use lang::sort::SortTable;

define_id! {
    /// The id of a value, or `NONE`.
    pub(crate) struct Val;
}

impl Val {
    pub(crate) const FALSE: Self = Self(0);
    pub(crate) const TRUE: Self = Self(1);
    /// A value that is undefined, or that TLA+ leaves unspecified.
    pub(crate) const NONE: Self = Self(u32::MAX);
}

impl From<bool> for Val {
    fn from(truth: bool) -> Self {
        Self(truth.into())
    }
}

/// The table of interned values, with the ids of their parts.
pub(crate) struct ValueTable<'m> {
    sorts: &'m SortTable,
    all: IndexMap<Value, Rc<[Val]>, FastHash>,
}

impl<'m> ValueTable<'m> {
    pub(crate) fn new(sorts: &'m SortTable) -> Self {
        Self {
            sorts,
            all: [false, true].into_iter().map(|truth| (Value::Bool(truth), Rc::default())).collect(),
        }
    }

    pub(crate) fn intern(&mut self, value: &Value) -> Val {
        if let Some(position) = self.all.get_index_of(value) {
            return Val::from_index(position);
        }
        let parts: Vec<Val> = match value {
            Value::Set(items) | Value::Tuple(items) => items.iter().map(|item| self.intern(item)).collect(),
            Value::Function(entries) => {
                let domain = self.intern(&Value::Set(entries.iter().map(|(key, _)| key.clone()).collect()));
                [domain].into_iter().chain(entries.iter().map(|(_, result)| self.intern(result))).collect()
            }
            Value::Sparse(function) => {
                let domain = function.domain();
                let parts =
                    [&domain].into_iter().chain(function.values()).chain(function.exceptions().keys());
                parts.map(|part| self.intern(part)).collect()
            }
            Value::Record(id, shape, items) => {
                let record = &self.sorts.records[*id];
                let mut fields = vec![Val::NONE; record.fields.len()];
                for (at, item) in record.shapes[*shape].iter().zip(items.iter()) {
                    fields[*at] = self.intern(item);
                }
                fields
            }
            Value::Bool(_)
            | Value::Int(_)
            | Value::Str(_)
            | Value::Element(..)
            | Value::Infinite(_)
            | Value::Families(_) => Vec::new(),
        };
        Val::from_index(self.all.insert_full(value.clone(), parts.into()).0)
    }

    pub(crate) fn len(&self) -> usize {
        self.all.len()
    }

    pub(crate) fn value(&self, id: Val) -> Option<&Value> {
        self.all.get_index(id.index()).map(|(value, _)| value)
    }

    /// The members of a finite set.
    pub(crate) fn members(&self, id: Val) -> Option<&Rc<[Val]>> {
        let (value, parts) = self.all.get_index(id.index())?;
        matches!(value, Value::Set(_)).then_some(parts)
    }

    /// A field of a record or a component of a tuple. For a function, part 0 is the domain and the others are
    /// its values.
    pub(crate) fn part(&self, id: Val, at: usize) -> Val {
        self.all.get_index(id.index()).and_then(|(_, parts)| parts.get(at).copied()).unwrap_or(Val::NONE)
    }

    /// The value of a function at an argument in its domain.
    pub(crate) fn apply(&self, function: Val, argument: Val) -> Option<Val> {
        if let Value::Sparse(function) = self.value(function)? {
            return self.all.get_index_of(function.at(self.value(argument)?)?).map(Val::from_index);
        }
        let position = self.members(self.part(function, 0))?.iter().position(|key| *key == argument)?;
        Some(self.part(function, 1 + position))
    }

    pub(crate) fn number(&self, id: Val) -> Option<i64> {
        if let Value::Int(number) = self.value(id)? { Some(*number) } else { None }
    }

    /// Visits each number in a value.
    pub(crate) fn for_each_number(&self, id: Val, visit: &mut impl FnMut(i64)) {
        match self.all.get_index(id.index()) {
            Some((Value::Int(number), _)) => visit(*number),
            Some((_, parts)) => parts.iter().for_each(|part| self.for_each_number(*part, visit)),
            None => {}
        }
    }
}
