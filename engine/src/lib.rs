//! The engine: decides which method works on a problem next and for how long, for each family of models.
//!
//! ```text
//! problem ─search→ ledger ─audit→ run
//! ```

mod account;
pub mod cached_proof;
pub mod confirm;
pub mod conjuncts;
pub mod driver;
mod families;
pub mod folder;
pub mod identity;
pub mod kept;
mod methods;
mod model_check;
pub mod options;
pub mod saved;
mod schedule;
mod search;
pub mod session;
mod settings;
pub mod single_steps;
mod strict;
mod turns;
