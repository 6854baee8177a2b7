//! `kernel`: a small proof checker that confirms a theorem independently of the prover. The prover infers a
//! sort (type) for each expression; the kernel works in untyped TLA+, so it need not trust that analysis.
//!
//! ```text
//! source + certificate ─load→ resolved module ─translate→ terms ─rules→ goals ─smt→ queries ─solver→ unsat
//! ```
//!
//! Theorems and specifications come from the user's source. The [`certificate`], a proof script written by
//! the prover, is untrusted: each formula in it is proved or reported as an assumption, and each hint only
//! selects among sound rules. The encoding has one SMT sort for all values, and a partial operation such as
//! `f[x]` is uninterpreted outside its domain, so a missing rule gives "not confirmed", never a wrong proof.
#![warn(clippy::disallowed_methods)]
#![allow(clippy::wildcard_enum_match_arm, reason = "a term without a rule stays uninterpreted")]

mod binding;

pub mod check;
mod discharge;
mod load;
mod logic;
pub mod proofs;
mod rules;
mod simplify;
pub mod smt;
pub mod term;
mod translate;

pub use binding::{open, open_fresh, substitute};
pub use certificate;
pub use discharge::{Advisor, Answer, GoalView, Query, Solver, goal_name};
pub use load::Source;
pub use logic::{is_sequence, last_index, make, not, truth};
pub use rules::{Case, CaseKind, GoalId, Hypothesis, Induction, Part, Role};

/// The axioms for finite sets, sequences and integers, as a TLA+ module.
pub const AXIOMS: &str = include_str!("Axioms.tla");

/// The result of an operation that may fail, with the reason for the user.
type Result<T> = std::result::Result<T, String>;
