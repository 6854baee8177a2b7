//! A list that every module can read, and that only [`crate::statuses`] can fill or change.

use std::ops::Deref;

/// A list of verdicts or checks. It dereferences to a slice.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReadOnly<T>(pub(super) Vec<T>);

impl<T> Default for ReadOnly<T> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<T> Deref for ReadOnly<T> {
    type Target = Vec<T>;

    fn deref(&self) -> &Vec<T> {
        &self.0
    }
}

impl<T> IntoIterator for ReadOnly<T> {
    type Item = T;
    type IntoIter = std::vec::IntoIter<T>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.into_iter()
    }
}

impl<'a, T> IntoIterator for &'a ReadOnly<T> {
    type Item = &'a T;
    type IntoIter = std::slice::Iter<'a, T>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.iter()
    }
}
