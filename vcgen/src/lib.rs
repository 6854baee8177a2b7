//! `vcgen`, the verification condition generator. It splits the theorems of a typed module into obligations,
//! simplifies these by rewriting, and encodes the rest in first-order logic for an SMT solver.
#![warn(clippy::disallowed_methods)]
#![allow(
    clippy::wildcard_enum_match_arm,
    reason = "rewriting and lowering leave every other form of expression as it is"
)]

pub mod action;
pub mod decompose;
pub mod enabled;
mod equivalence;
pub mod expr;
mod extremes;
mod function_witnesses;
pub mod graph;
mod growth;
pub mod lower;
pub mod obligation;
pub mod print;
pub mod program;
pub mod rewrite;
mod size_test;
pub mod spelling;
pub mod stack;
pub mod step_limit;
pub mod trail;
pub mod vc;
mod well_definedness;

/// The first-order laws that verification conditions include, as a TLA+ module.
pub const LAWS: &str = include_str!("Laws.tla");
