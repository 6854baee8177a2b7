//! `refute`: bounded, SAT-based search for counterexamples to induction.
//!
//! ```text
//! query ─unknowns→ states ─evaluate→ circuit ─solve→ model ─decode→ candidate ─replay→ counterexample
//! ```
//!
//! Invariant: this crate is not trusted. Its result is a pair of concrete states, which `eval` replays.
#![warn(clippy::disallowed_methods)]

mod builder;
mod choose;
mod circuit;
mod decode;
mod express;
mod families;
mod fresh;
mod functions;
mod given;
mod merge;
mod one_step;
mod order;
mod plain;
mod question;
mod reads;
mod replay;
mod sat;
mod search;
mod sets;
mod shrink;
mod step;
mod symmetry;
mod unknowns;
mod unroll;
mod value;
mod vary;

pub use builder::Size;
pub use one_step::{Case, Gate, OneStep, StepOf};
pub use question::{Budget, Outcome, Question, Why};
pub use replay::{failing, replay};
pub use search::refute;
pub use unroll::{Behaviours, Bound, Ending, On, Run, Unrolled, unroll};
