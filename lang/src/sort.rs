//! Sorts: the types of first-order terms.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::ids::{IdVec, define_id};
use crate::source::Span;

define_id! {
    /// An uninterpreted sort of the module, such as that of the elements of `CONSTANT Acceptors`.
    pub struct SortId;
}
define_id! {
    /// A record sort of the module.
    pub struct RecordId;
}

/// The sort of a term.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Sort {
    /// Truth values.
    Bool,
    /// Integers.
    Int,
    /// Strings.
    Str,
    /// Elements about which nothing is known.
    Uninterpreted(SortId),
    /// Sets of elements of one sort.
    Set(Arc<Sort>),
    /// Functions; `DOMAIN` is part of the value.
    Function(Arc<Sort>, Arc<Sort>),
    /// Tuples of a fixed length.
    Tuple(Arc<[Sort]>),
    /// Records, possibly of several shapes.
    Record(RecordId),
}

/// A record sort: the union of the shapes (sets of fields) that sort inference unified.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RecordSort {
    /// All fields of all shapes. One name may occur with several sorts (`from` of acceptors and of
    /// proposers); each occurrence is a field of its own.
    pub fields: Vec<RecordField>,
    /// Each shape is the set of its fields, as ascending positions in `fields`; no two shapes are equal.
    pub shapes: Vec<Vec<usize>>,
}

/// The name of the pseudo-field that represents all fields of a record that the module does not mention.
pub const FURTHER: &str = "...";

/// The name of the one field that each shape of the union sort has.
pub const VARIANT: &str = "|";

impl RecordSort {
    /// Whether this is the union sort, which holds all values of TLA+.
    ///
    /// It is represented as a record sort with one shape for each *variant*, a sort whose values it holds.
    /// Shape `k` has only field `k`. A record literal then injects a value, a field access projects it, and a
    /// set of records converts a set; in TLA+ all three are the identity. The fields share their name, so as
    /// for other records, nothing says that values of different variants differ.
    pub fn is_union(&self) -> bool {
        self.fields.first().is_some_and(|field| field.name == VARIANT)
    }

    /// The position of [`FURTHER`], if the sort includes values whose set of fields is unknown.
    pub fn unnamed_field(&self) -> Option<usize> {
        self.fields.iter().position(|field| field.name == FURTHER)
    }

    /// Whether the sort includes values of which no field is known. This happens if a constant shares the
    /// sort with records of several shapes; each shape then also occurs with further fields.
    pub fn holds_anything(&self) -> bool {
        self.unnamed_field().is_some() && self.shapes.len() > 2
    }
}

/// A field of a record sort.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RecordField {
    /// Its name as written.
    pub name: String,
    /// Its sort.
    pub sort: Sort,
}

/// The sorts that a module introduces.
#[derive(Clone, Debug, Default)]
pub struct SortTable {
    /// The name and span of each uninterpreted sort, taken from the constant that introduced it.
    pub uninterpreted: IdVec<SortId, (String, Span)>,
    /// Record sorts.
    pub records: IdVec<RecordId, RecordSort>,
}

impl SortTable {
    /// The union sort, if the module has one.
    pub fn union(&self) -> Option<RecordId> {
        self.records.ids().find(|id| self.records[*id].is_union())
    }

    /// Whether a sort is the union sort.
    pub fn is_union(&self, sort: &Sort) -> bool {
        matches!(sort, Sort::Record(id) if self.records[*id].is_union())
    }

    /// Visits a sort and, recursively, its component sorts. Record sorts may be recursive, so each is entered
    /// only once.
    pub fn visit(&self, sort: &Sort, visitor: &mut dyn FnMut(&Sort)) {
        self.visit_parts(sort, &mut BTreeSet::new(), visitor);
    }

    fn visit_parts(&self, sort: &Sort, seen: &mut BTreeSet<RecordId>, visitor: &mut dyn FnMut(&Sort)) {
        visitor(sort);
        match sort {
            Sort::Bool | Sort::Int | Sort::Str | Sort::Uninterpreted(_) => {}
            Sort::Set(element) => self.visit_parts(element, seen, visitor),
            Sort::Function(from, to) => {
                self.visit_parts(from, seen, visitor);
                self.visit_parts(to, seen, visitor);
            }
            Sort::Tuple(parts) => parts.iter().for_each(|part| self.visit_parts(part, seen, visitor)),
            Sort::Record(id) => {
                if seen.insert(*id) {
                    for field in &self.records[*id].fields {
                        self.visit_parts(&field.sort, seen, visitor);
                    }
                }
            }
        }
    }
}
