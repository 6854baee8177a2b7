//! Evaluates typed expressions in small concrete states, and searches state spaces.
//!
//! The crate follows the semantics of TLA+ directly, on the trees of `lang`. It knows nothing about how
//! obligations are generated or encoded for a solver, so its confirmation of a counterexample is an
//! independent check.
//!
//! - [`evaluate`] computes values and truth values in a finite [`instance`].
//! - [`specification`] extracts the specification from a theorem.
//! - [`compiled`] and [`successors`] compute successor states, and [`search`] finds traces.
//! - [`replay`] confirms or rejects a counterexample to a theorem.
//! - [`explain`] and [`image`] show why a formula is false or a step violates a refinement.
//!
//! Invariant: every result is correct for the TLA+ semantics of the expression, in which `Nat` is infinite.
//! If no such result can be computed, evaluation is [`evaluate::Stuck`]; it never guesses. Only
//! [`evaluate::Bounds::Bounded`] relaxes this, and it records where it did.
#![warn(clippy::disallowed_methods)]

pub mod compiled;
pub mod env;
pub mod evaluate;
pub mod explain;
pub mod hash;
pub mod image;
pub mod instance;
pub mod replay;
pub mod samples;
pub mod search;
pub mod show;
pub mod space;
pub mod specification;
pub mod substitute;
pub mod successors;
pub mod value;
