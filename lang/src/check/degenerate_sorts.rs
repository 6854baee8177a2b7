//! Rejects degenerate sorts: records that would be infinitely nested, and tuples that are too large.
//!
//! A record may contain sets of records of its own sort, or functions to them, because these can be empty. A
//! record sort with one shape (set of fields) that directly contains itself has no values, and sorts must be
//! nonempty.

use super::errors::SortError;
use super::infer::Infer;
use super::unify::SortVar;
use crate::source::Span;

impl Infer<'_> {
    /// Records a unification failure if a record sort has no values.
    pub(super) fn reject_infinite_records(&mut self) {
        if self.store.has_infinite_record() {
            self.conflict();
        }
    }

    /// Whether a sort has too many components; if so, reports it.
    pub(super) fn is_too_large(&mut self, sort: SortVar, at: Span) -> bool {
        let is_too_large = self.store.is_too_large(sort);
        if is_too_large {
            self.report(SortError::TooLarge { at });
        }
        is_too_large
    }
}
