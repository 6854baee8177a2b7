//! `sampling`: random walks, mutations and enlargement in a finite instance, with or without sorts.
//!
//! A [`Swarm`] walks in any [`Space`], and a [`Mutator`] and [`Twins`] change any [`Compound`] values. The model checker's values are
//! both, and `eval` adds those with sorts. The searches for violations and for counterexamples to induction use the
//! former, and so need neither sorts nor a solver:
//!
//! ```text
//! model ─walk→ samples ─mutate→ states that satisfy the invariants ─step→ counterexamples ─shrink→ violations
//! ```
//!
//! Invariant: the reference interpreter has not denied a violation that is returned. "Not found" is never a verdict.
#![warn(clippy::disallowed_methods)]

mod dice;
mod formulas;
mod induction;
mod mutation;
mod novelty;
mod plain;
mod reached;
mod samples;
mod shrinking;
mod space;
mod support;
mod swarm;
mod twins;

pub use self::dice::Dice;
pub use self::formulas::{Formula, Formulas};
pub use self::induction::InductionSearch;
pub use self::mutation::{Mutator, without_one_member};
pub use self::novelty::StateFact;
pub use self::plain::PlainSpace;
pub use self::reached::Reached;
pub use self::samples::{Samples, WalkLimits};
pub use self::space::{Compound, Interner, Parts, Space};
pub use self::support::SupportSearch;
pub use self::swarm::Swarm;
pub use self::twins::Twins;

/// The values of the variables, in the order of their declarations.
pub type State = Vec<checker::Handle>;
