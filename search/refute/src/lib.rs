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
mod concrete;
mod decode;
mod evaluate;
mod fallback;
mod families;
mod fresh;
mod functions;
mod history_order;
mod merge;
mod one_step;
mod query;
mod replay;
mod sat;
mod search;
mod sets;
mod shrink;
mod step;
mod symmetry;
mod undefined;
mod unknowns;
mod unroll;
mod value;
mod vary;
pub mod violation;

pub use builder::InstanceSize;
pub use one_step::{Gate, StepExample, StepProblem, StepSolver};
pub use query::{CounterexampleQuery, GiveUpReason, SearchBudget, SearchOutcome};
pub use replay::{rejecting_formula, replay};
pub use search::refute;
pub use unroll::{
    InstanceScope, TransitionSystem, UnrollEnd, UnrollLimits, UnrollResult, ViolatingTrace, unroll,
};
