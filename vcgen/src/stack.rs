//! Stack growth for deep recursion: unfolded definitions nest more deeply than any source text.

/// The stack grows when fewer bytes than this are left.
const RED_ZONE: usize = 32 << 20;

/// The size of a new stack segment. Only the pages that are touched use memory.
const SEGMENT_SIZE: usize = 128 << 20;

/// Runs `work`, on a new stack segment if the current one is nearly full.
pub fn with_large_stack<T>(work: impl FnOnce() -> T) -> T {
    stacker::maybe_grow(RED_ZONE, SEGMENT_SIZE, work)
}
