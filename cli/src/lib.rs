//! `cli`: the command line of `paxprove`; the only crate that prints and exits.

pub mod args;
pub mod bundle;
pub mod commands;
pub mod emit;
pub mod java_tools;
pub mod progress;
pub mod prover;
pub mod supervisor;
