//! The Multi-Paxos store on the extracted code.

pub mod replica;

use crate::generated::multipaxos_replicas as spec;
