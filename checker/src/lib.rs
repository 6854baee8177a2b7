//! `checker`: an explicit-state model checker with TLC's semantics. It works on the resolved tree and needs
//! no sorts.
//!
//! ```text
//! module + configuration ─Task::configured→ task ─lower→ graph ─compile→ closures (a Model)
//! Model ─check→ Report, with a trace that the reference interpreter has replayed
//! ```
//!
//! The modules, in an order for reading:
//!
//! 1. `model`: a [`Task`] lists the formulas to check, and a [`Model`] is a compiled task.
//! 2. `heap`: each value is stored once, and is known by a 32-bit id.
//! 3. `machine`: the state of one thread, above all the *registers*, which hold the ids of the variables.
//! 4. `ir` and `lower`: an expression becomes a graph of operations on registers, with definitions inlined.
//! 5. `compile` and `memo`: each operation becomes a Rust closure, and costly ones cache their results.
//! 6. `search`: breadth-first search, guided search and random walks.
//! 7. `learned`: decision diagrams that take the place of the closures in a large search.
//! 8. `liveness`: the search for a fair loop that violates a temporal property.
//! 9. `reference`: a slow, independent interpreter, which confirms each violation.
//!
//! Invariant: an undefined expression is an error at its location; its value is never guessed.
#![warn(clippy::disallowed_methods)]
#![allow(
    clippy::cast_possible_truncation,
    clippy::cast_possible_wrap,
    clippy::cast_sign_loss,
    reason = "ids, hashes and positions are packed into words; `heap::MAX_WORDS` bounds every length"
)]

mod compile;
mod evaluator;
mod fingerprint;
mod heap;
mod ir;
mod itf_types;
mod learned;
mod library;
mod liveness;
mod lower;
mod machine;
mod memo;
mod model;
mod options;
pub mod output;
mod reference;
mod registers;
mod report;
mod search;
mod stack;
mod stepper;
mod threads;
mod trace;
mod value;

pub use evaluator::{Evaluator, Operator, Program, Shape, Stuck, Term, ValueKind};
pub use itf_types::ItfTypes;
pub use library::{override_standard_modules, to_json};
pub use model::description::Location;
pub use model::{Behavior, Deadlock, FairAction, Model, Named, Task};
pub use options::{
    Arrival, Choice, Corruption, Fallback, Files, Learning, Limit, Limits, Options, Progress, Settings,
    Stepping, Storage, Traversal, Walks,
};
pub use reference::interpret;
pub use report::{
    ASYMMETRY, Confirmation, Coverage, Effort, ErrorKind, EvaluationError, Outcome, Report, Starved,
    Violation, ViolationKind,
};
pub use search::{check, symbols_of_checkpoint};
pub use stepper::{Handle, Order, Stepper, Successor};
pub use trace::{Cycle, Label, Start, Step, Trace};
pub use value::Value;
