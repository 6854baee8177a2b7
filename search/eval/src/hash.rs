//! The hasher for frequently searched tables. It is the same in every run, and does not resist attacks.

/// Builds [`Fast`] hashers.
pub type FastHash = rustc_hash::FxBuildHasher;

/// The hasher of the Rust compiler.
pub type Fast = rustc_hash::FxHasher;
