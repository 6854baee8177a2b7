//! The proposers: each suggests invariants, liveness rules or violations, and has the prover check them.
//!
//! A proposer owns what it has learned. Nothing that it suggests counts before the prover has derived and solved it.

mod candidates;
pub(super) mod definedness;
pub(super) mod invariants;
pub(super) mod liveness;
pub(super) mod violations;
