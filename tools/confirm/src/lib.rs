//! `confirm`: turns a run of the prover into a certificate, which is a detailed proof that the independent
//! checker in the crate `kernel` accepts.
//!
//! ```text
//! run ─outline→ outline ─search→ certificate + the kernel's report
//! ```
//!
//! Only [`pool`] and [`source`] are trusted. The rest extracts an [`outline`] of the prover's proof, proposes
//! steps and hints from it, and the kernel checks each of them.

mod advisor;
pub mod outline;
pub mod pool;
pub mod search;
mod symbols;
pub mod tactics;
pub mod triggers;
pub mod type_invariants;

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
