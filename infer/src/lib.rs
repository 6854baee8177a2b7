//! `infer`: finds the conjuncts that make a claim inductive.
//!
//! ```text
//! module ─protocol, typing→ behaviour and claims ─states→ small instances, and states that they reach
//!        ─vocabulary→ what the module can say
//!        ─choose→ a step that breaks a claim ─separate→ a clause that excludes it, and no state that is reached;
//!                 the same for that clause, until no step breaks anything
//!        ─merge, wording→ conjuncts ─text→ the module with them ─proof→ what the prover says of it
//! ```
//!
//! Invariant: only the prover's own proof of the finished text makes an invariant; everything before it proposes.

mod candidate;
mod choose;
mod examples;
mod expr;
mod merge;
mod pool;
mod proof;
mod protocol;
mod search;
mod separate;
mod stage;
mod states;
mod typing;
mod violation;
mod vocabulary;
mod wording;

pub mod answer;
pub mod text;

pub use answer::{Answer, Conjunct, Found, Partial, Violation};
pub use search::{Options, infer};
