//! `sampling`: finds violations and counterexamples to induction on the model checker's values, and so needs neither
//! sorts nor a solver.
//!
//! ```text
//! model ─walk→ samples ─mutate→ states that satisfy the invariants ─step→ counterexamples ─shrink→ violations
//! ```
//!
//! Invariant: the reference interpreter has not denied a violation that is returned. "Not found" is never a verdict.
#![warn(clippy::disallowed_methods)]

mod formulas;
mod induction;
mod mutation;
mod samples;
mod shrinking;
mod support;

pub use self::formulas::{Formula, Formulas};
pub use self::induction::InductionSearch;
pub use self::mutation::Mutator;
pub use self::samples::{Samples, WalkLimits};
pub use self::support::SupportSearch;

/// The values of the variables, in the order of their declarations.
pub type State = Vec<checker::Handle>;
