//! Invariant inference: finds conjuncts that make the properties of a module inductive.
//!
//! The steps, by module:
//!
//! - `protocol` and `typing` extract the specification, its properties and a type invariant.
//! - `states` picks small finite instances and samples their reachable states.
//! - `vocabulary` collects the terms and predicates that conjuncts may use.
//! - `counterexamples` finds a counterexample to induction, `separate` learns a clause that excludes it but
//!   no sampled state, and `choose` repeats both until the properties and clauses appear inductive.
//! - `merge` and `pretty` turn the clauses into readable conjuncts, which `stage` submits to a [`Judge`].
//!
//! A [`Session`] does this for one theorem at a time.
//!
//! Invariant: conjuncts count as an invariant only if the judge proves them. All steps here are heuristics.

mod bounded;
mod candidate;
mod choose;
mod counterexamples;
mod expr;
mod judge;
mod merge;
mod partial;
mod pool;
mod precondition;
mod pretty;
mod protocol;
mod relax;
mod separate;
mod session;
mod stage;
mod states;
mod typing;
mod vocabulary;

pub mod result;

pub use expr::{fresh_name, is_plain_name, used_names};
pub use judge::{Effort, Formula, Gaps, Judge, Proposal, ProverCounterexample};
pub use protocol::{Demand, Protocol, distinctness_assumption, is_type_constraint};
pub use session::{EXAMPLE_PREFIX, Options, Problem, Request, SearchEnd, Session, Storage};
pub use typing::{ProposedType, TypeFormula, type_parts};
pub use vocabulary::sums::{SUM_NAME, sum_definition};
