//! Laws that follow from the definitions by induction, and so are beyond the solver. Those that need no
//! schema are in `Axioms.tla`.

mod existence;
mod sizes;
mod witnesses;

pub(super) use self::existence::reason;
pub(super) use self::sizes::{finiteness, injection, size_on_demand};
pub(super) use self::witnesses::{extreme, has_extreme, has_subset};
