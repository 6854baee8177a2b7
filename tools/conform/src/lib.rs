//! `conform`: trace validation. It checks that a log of an implementation is a behavior of a specification.
//!
//! ```text
//! logs ─merge→ entries; Program + entries ─search→ Report
//! ```
//!
//! The modules, in an order for reading:
//!
//! 1. `plan`: an action as a tree, with the places where each named action is applied.
//! 2. `entry` and `itf`: one line of a log, and the values in it.
//! 3. `log`: reads the files, and merges them by their clocks.
//! 4. `step`: finds the successors of a state that fit a line.
//! 5. `mismatch`: explains why there is none.
//! 6. `search`: chains the steps, with backtracking.
//!
//! Invariant: a log is accepted only if a behavior was found that fits all its lines, and rejected only if the
//! search was exhaustive.
#![warn(clippy::disallowed_methods)]

mod entry;
mod itf;
mod log;
mod mismatch;
mod plan;
mod search;
mod step;

pub use entry::{Line, Position};
pub use log::{InvalidLog, Log};
pub use mismatch::Mismatch;
pub use search::{Failure, Options, Outcome, Report, validate};
pub use step::Gap;
