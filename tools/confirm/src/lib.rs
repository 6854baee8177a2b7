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
pub mod budget;
mod cores;
pub mod outline;
pub mod search;
pub mod tactics;
pub mod type_invariants;

pub use engine::kernel_source::{source, source_of};
pub use untyped::{pool, triggers};
