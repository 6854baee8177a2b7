//! `conform`: trace validation. It checks that a log of an implementation is a behavior of a specification.
//!
//! ```text
//! logs ─merge→ entries; Program + entries ─search→ Report
//! ```
//!
//! The modules, in an order for reading:
//!
//! 1. `plan`: an action as a tree, with the places where each named action is applied.
//! 2. `layout` and `entry`: the keys of a log, and one of its lines.
//! 3. `decode` and `literal`: the values in a line.
//! 4. `log` and `document`: read the files, and merge them by their clocks.
//! 5. `step`: finds the successors of a state that fit a line.
//! 6. `mismatch`: explains why there is none.
//! 7. `invariants`: evaluates the configured invariants in a state.
//! 8. `search`: chains the steps, with backtracking.
//!
//! Invariant: a log is accepted only if a behavior was found that fits all its lines and violates no
//! invariant, and rejected only if the search for one was exhaustive.
#![warn(clippy::disallowed_methods)]

mod decode;
mod document;
mod entry;
mod invariants;
mod layout;
mod literal;
mod log;
mod mismatch;
mod plan;
mod search;
mod states;
mod step;

pub use entry::{Line, Position, Problem};
pub use invariants::Violation;
pub use layout::Layout;
pub use log::{InvalidLog, Log};
pub use mismatch::Mismatch;
pub use regex_lite::Regex;
pub use search::{Failure, Options, Outcome, Report, validate};
pub use states::read_states;
pub use step::Gap;
