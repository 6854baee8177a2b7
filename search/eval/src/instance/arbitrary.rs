//! Arbitrary values for undefined terms. TLA+ does not say what `f[x]` is outside the domain of `f`, so any value is a
//! legitimate interpretation.

use std::sync::Arc;

use lang::sort::Sort;
use lang::typed::Module;

use super::Instance;
use crate::value::Value;

/// The most records within each other. A record sort may be recursive.
const MAX_DEPTH: usize = 4;

/// One of two interpretations, which give each sort different values if it has two.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Arbitrary {
    /// `0`, `FALSE`, the empty set and so on.
    First,
    /// `-1`, `TRUE`, a singleton and so on.
    Second,
}

impl Instance {
    /// The same instance, in which undefined terms have these values.
    #[must_use]
    pub fn with_undefined(&self, values: Option<Arbitrary>) -> Self {
        let mut instance = self.clone();
        instance.choices.undefined = values;
        instance
    }
}

impl Arbitrary {
    /// Its value of a sort.
    pub fn value(self, module: &Module, instance: &Instance, sort: &Sort) -> Option<Value> {
        self.nested(module, instance, sort, MAX_DEPTH)
    }

    fn nested(self, module: &Module, instance: &Instance, sort: &Sort, depth: usize) -> Option<Value> {
        let is_second = self == Self::Second;
        let part = |sort: &Sort| self.nested(module, instance, sort, depth);

        Some(match sort {
            Sort::Bool => Value::Bool(is_second),
            Sort::Int => Value::Int(-i64::from(is_second)),
            Sort::Str => Value::Str(if is_second { "other" } else { "" }.into()),
            Sort::Uninterpreted(id) => {
                Value::Element(*id, if is_second { instance.sizes[*id] - 1 } else { 0 })
            }
            Sort::Set(member) => Value::set(part(member).filter(|_| is_second)),
            Sort::Function(from, to) => Value::function(part(from).zip(part(to)).filter(|_| is_second)),
            Sort::Tuple(items) => Value::Tuple(items.iter().map(part).collect::<Option<_>>()?),
            Sort::Record(id) => {
                let (record, depth) = (&module.sorts.records[*id], depth.checked_sub(1)?);
                let field = |at: &usize| self.nested(module, instance, &record.fields[*at].sort, depth);
                let fields: Option<Arc<[Value]>> = record.shapes.first()?.iter().map(field).collect();
                Value::Record(*id, 0, fields?)
            }
        })
    }
}
