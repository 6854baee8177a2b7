//! The methods that prove theorems in the kernel, in TLA+ without sorts, and the confirmation of sorted proofs.
//!
//! The crates `untyped`, `steps` and `confirm` propose the proofs. This one asks them about a problem, within the
//! resources of a run.

pub mod confirm;
pub mod induction;
pub mod written;
