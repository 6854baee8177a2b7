//! Invariant inference: finds conjuncts that make the properties of a module inductive.
//!
//! The steps, by module:
//!
//! - `protocol` and `typing` extract the specification, its properties and a type invariant.
//! - `states` picks small finite instances and samples their reachable states.
//! - `vocabulary` collects the terms and predicates that conjuncts may use.
//! - `counterexamples` finds a counterexample to induction, `separate` learns a clause that excludes it but
//!   no sampled state, and `choose` repeats both until the properties and clauses appear inductive.
//! - `merge` and `pretty` turn the clauses into readable conjuncts, and `edit` inserts them into the module.
//! - `proof` runs the prover on the edited module, and `lemmas` on the inductive part of a failed search.
//!
//! Invariant: conjuncts count as an invariant only if the prover proves the edited text. All earlier steps
//! are heuristics.

mod bounded;
mod candidate;
mod choose;
mod counterexamples;
mod expr;
mod justify;
mod learner;
mod lemmas;
mod merge;
mod pool;
mod pretty;
mod proof;
mod protocol;
mod relax;
mod search;
mod separate;
mod stage;
mod states;
mod typing;
mod violation;
mod vocabulary;

pub mod edit;
pub mod result;

pub use learner::learn;
pub use result::{Conjunct, InferenceOutcome, InferenceResult, PartialResult, Violation};
pub use search::{Budget, Options, infer};
