//! `verdict`: decides what a run has shown, and puts that into words.
//!
//! ```text
//! record + policy ─judge→ verdict
//! ```
//!
//! A [`Record`] is plain data: what the searches, the side checks and the kernel have established about one module.
//! Only [`judge()`] makes a [`Verdict`], and every output format reads that. The crate knows no prover.

pub mod conclusion;
pub mod confirmation;
pub mod counterexample;
pub mod exit;
pub mod family;
pub mod finding;
pub mod gate;
mod judge;
mod last_line;
pub mod model;
pub mod obligation;
pub mod record;
pub mod scope;
pub mod theorem;
pub mod times;
pub mod unnamed;
pub mod wording;

pub use self::judge::{ALL_WARNINGS, Policy, Verdict, combined_status, judge, ranked_findings};
pub use self::record::Record;
