//! Grows the stack on demand: trees have bounded depth, but chains of definitions do not.

/// The stack is grown when fewer bytes than this remain.
const RED_ZONE: usize = 1 << 20;

/// The size of each new stack segment; only the pages that are touched use memory.
const SEGMENT_SIZE: usize = 16 << 20;

/// Runs `work`, which may recurse deeply, on a new stack segment if necessary.
pub(crate) fn with_stack_growth<T>(work: impl FnOnce() -> T) -> T {
    stacker::maybe_grow(RED_ZONE, SEGMENT_SIZE, work)
}
