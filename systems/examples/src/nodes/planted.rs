//! The Multi-Paxos store on the code with the planted bug.

#[allow(clippy::duplicate_mod, reason = "the same replica runs on two versions of the generated code")]
#[path = "multipaxos/replica.rs"]
pub mod replica;

use crate::generated::planted as spec;
