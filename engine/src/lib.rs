//! The proof engine: takes a module from its source to the verdicts on its theorems.
//!
//! ```text
//! text ─parse→ ast ─resolve→ resolved ─check→ typed ─decompose→ obligations
//!      ─lower→ verification condition ─discharge→ outcome ─judge→ verdict
//! ```

mod account;
pub mod assumptions;
pub mod attempt;
pub mod cache;
pub mod configuration;
pub mod confirm;
pub mod conjuncts;
pub mod driver;
pub mod event;
pub mod evidence;
pub mod folder;
pub mod identity;
pub mod imported;
mod impossible_strings;
pub mod kernel_source;
pub mod load;
pub mod model;
pub mod omissions;
pub mod options;
pub mod recheck;
pub mod resources;
pub mod saved;
pub mod scope;
pub mod search;
pub mod select;
pub mod session;
pub mod shard;
pub mod solvers;
pub mod statement_form;
pub mod statuses;
pub mod unfinished;
pub mod vacuity;
pub mod wording;
pub mod written;
