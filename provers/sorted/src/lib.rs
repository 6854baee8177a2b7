//! The sorted prover. It infers a sort for every expression, has `vcgen` split each theorem into obligations, and has the
//! solver discharge them. Its [search] offers the methods that the schedule gives turns to.
//!
//! ```text
//! problem ─decompose→ obligations ─lower→ verification condition ─discharge→ attempt
//! unproved obligation ─refute→ evidence
//! ```

pub mod answers;
pub mod attempt;
pub mod decomposed;
pub mod evidence;
pub mod imported;
pub mod outline;
pub mod search;
pub mod selected;
pub mod shards;
pub mod solving;
pub mod unused_predicates;
pub mod vacuity;
pub mod wording;
