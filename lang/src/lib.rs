//! `lang`: from text to typed trees, without I/O and without a solver.
//!
//! ```text
//! text ─parse→ ast ─resolve→ resolved ─check→ typed
//! ```
#![warn(clippy::disallowed_methods)]

pub mod ast;
pub mod check;
pub mod config;
pub mod copied_text;
pub mod decode;
pub mod diag;
pub mod ids;
pub mod near;
mod notation;
pub mod parse;
pub mod pluscal;
pub mod print;
pub mod print_typed;
pub mod read;
pub mod resolve;
pub mod resolved;
pub mod sort;
pub mod source;
mod stack;

pub mod typed;
