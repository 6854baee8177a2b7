//! The proposers: each suggests something that might settle a goal. None is trusted; what it suggests becomes
//! obligations, or is confirmed by the evaluator.

pub(super) mod assumptions;
pub(super) mod candidates;
pub(super) mod counterexamples;
mod definedness;
pub(super) mod invariants;
pub(super) mod liveness;
