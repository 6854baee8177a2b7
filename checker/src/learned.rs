//! Evaluates a model on hundreds of states at once, with decision diagrams that it learns during the search.
//!
//! A formula reads few parts of a state, and neighbors in the queue agree on most parts. So the work is done
//! once for each distinct value of a part, and not once for each state.
//!
//! 1. A `layout` divides the variables into *places*, and a `codec` stores a state as one of the `rows` of
//!    bits.
//! 2. A `batch` is a list of rows. Each has a *lane*, and a set of them is a bit mask (`lanes`).
//! 3. `specialize` and `structure` turn an expression, with values for its bound variables, into one of the
//!    `terms`. `steps` does the same for an action. A branch of this `diagram` is learned when a state first
//!    reaches it.
//! 4. A batch evaluates a term to groups of lanes with the same value, or, for `collections` and `sequences`, with the same
//!    element. The operations on values are left to the closures, and so is a quantifier for which they are
//!    faster (`fallback`). Terms that read one slot have `tables`.
//! 5. `successors` runs an action, and builds the rows that it leads to.
//! 6. Side `effects` are recorded, and executed in the order of the search.
//!
//! Invariant: evaluation either gives the result of the closures or ends with a [`Retreat`], and it does the
//! latter wherever they fail or depend on a side effect. The caller then uses the closures.
#![allow(
    clippy::wildcard_enum_match_arm,
    reason = "each rule applies to few forms, and the closures take the others"
)]

mod batch;
mod codec;
mod collections;
mod diagram;
mod effects;
mod fallback;
mod lanes;
mod layout;
mod rows;
mod sequences;
mod source;
mod specialize;
mod steps;
mod structure;
mod successors;
mod tables;
mod terms;

use indexmap::{IndexMap, IndexSet};
use rustc_hash::FxBuildHasher;

pub(crate) use self::batch::{Batch, Selection};
pub(crate) use self::codec::Codec;
pub(crate) use self::diagram::Diagram;
pub(crate) use self::effects::Effect;
pub(crate) use self::lanes::{Lanes, N_LANES};
pub(crate) use self::layout::{Layout, Misfit};
pub(crate) use self::rows::{PackedRows, Rows};
pub(crate) use self::source::{Source, add_operations};
pub(crate) use self::steps::StepId;
pub(crate) use self::successors::Successors;
use crate::machine::Abort;

type Map<K, V> = IndexMap<K, V, FxBuildHasher>;
type Set<T> = IndexSet<T, FxBuildHasher>;

/// The reason for leaving some states to the closures.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Retreat {
    /// An error, a violation, a limit, or a construct that has no term.
    Undecided,
    /// A value does not fit the layout.
    Misfit(Misfit),
}

pub(crate) type Learned<T> = Result<T, Retreat>;

impl From<Abort> for Retreat {
    fn from(_: Abort) -> Self {
        Self::Undecided
    }
}
