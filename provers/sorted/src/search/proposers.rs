//! The proposers: each owns what it has learned, reads the pool, and returns invariants, liveness rules or violations.
//!
//! None can change the pool. The [tasks](super::tasks) pass their proposals to the prover.

pub(super) mod candidates;
pub(super) mod definedness;
pub(super) mod invariants;
pub(super) mod liveness;
pub(super) mod violations;
