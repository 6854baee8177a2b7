//! Stack growth for recursion whose depth the user's module decides.

/// Runs `work` with at least 128 KiB of stack left.
#[inline]
pub(crate) fn deeper<T>(work: impl FnOnce() -> T) -> T {
    stacker::maybe_grow(128 << 10, 4 << 20, work)
}
