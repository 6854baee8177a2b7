//! `confirm`: turns a proof into a certificate that the kernel accepts.
//!
//! ```text
//! run ─outline→ outline ─search→ certificate + the kernel's report
//! ```
//!
//! Only [`pool`] and [`source`] are trusted. The rest proposes steps and hints, and the kernel checks each of
//! them.

mod advisor;
pub mod outline;
pub mod pool;
pub mod search;
mod type_invariants;

use engine::driver::Front;
use kernel::Source;

/// The parsed files of a module, with the theorems and replacements of its TLC configuration.
pub fn source(front: &Front) -> Source {
    Source {
        sources: front.sources.clone(),
        root: front.ast.clone(),
        library: front.library.clone(),
        bindings: engine::model::bindings(front.model.as_ref()).to_vec(),
    }
}
