//! The encoding of terms in SMT-LIB, with one sort `U` for all values.
//!
//! Soundness: interpret `U` as the values of TLA+, and each symbol as the operator that it encodes. Then each
//! encoded formula has the meaning of its term, and each axiom is true. A query without a model therefore
//! proves its goal.

mod definitions;
mod encode;
mod script;
mod tree;
mod triggers;

pub(crate) use definitions::instances;
pub(crate) use encode::Encoder;
pub(crate) use script::script;
