//! Grows the stack on demand, for recursion whose depth depends on the user's module.

/// Runs `work` with at least 128 KiB of stack left.
#[inline]
pub(crate) fn with_stack<T>(work: impl FnOnce() -> T) -> T {
    stacker::maybe_grow(128 << 10, 4 << 20, work)
}

/// Runs compiled code, whose closures nest as deeply as the expressions do, on a thread whose stack may be
/// small.
pub(crate) fn with_large_stack<T>(work: impl FnOnce() -> T) -> T {
    stacker::maybe_grow(1 << 20, 32 << 20, work)
}
