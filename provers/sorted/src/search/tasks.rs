//! The tasks that alternate between a [proposer](super::proposers) and the prover: they have a proposal checked, and
//! tell the proposer where it has failed.

pub(super) mod candidates;
pub(super) mod definedness;
mod derivation;
pub(super) mod inference;
pub(super) mod liveness;
mod violations;
