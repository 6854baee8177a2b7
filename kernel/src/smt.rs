//! The encoding of terms in SMT-LIB, with one sort `U` for all values.
//!
//! Soundness: interpret `U` as the values of TLA+, and each symbol as the operator that it encodes. Then each
//! encoded formula has the meaning of its term, and each axiom is true. A query without a model therefore
//! proves its goal.

mod axioms;
mod definitions;
mod encode;
mod folding;
mod laws;
mod offsets;
mod printer;
mod quantifiers;
mod script;
mod tree;

pub use definitions::is_threshold;
pub(crate) use definitions::{called_body, instances, tuple_length};
pub(crate) use encode::{Encoder, Encoding};
pub(crate) use script::{Assertion, script};
pub use tree::{Smt, TRIGGER};

use crate::certificate::Triggers;

/// Guides the solver's instantiation of quantifiers. It is not trusted: no annotation has a logical meaning.
pub trait TriggerPolicy: Sync {
    /// Whether the second of two equivalent quantifiers, each given by variables and body, is the better one.
    fn prefers(&self, quantifiers: [(&[u32], &Smt); 2]) -> bool;
    /// The annotation of `\A variables : body`, which is in a hypothesis, or else in the goal or an axiom.
    fn annotate<'a>(
        &self,
        variables: &[u32],
        body: &'a Smt,
        level: Triggers,
        is_hypothesis: bool,
    ) -> Annotation<'a>;
}

/// The instantiation patterns of a quantifier, the cost of an instance, and terms to mention outside it.
#[derive(Debug)]
pub struct Annotation<'a> {
    /// The patterns. The terms of one pattern must all match.
    pub triggers: Vec<Vec<&'a Smt>>,
    /// The cost of an instance.
    pub weight: u32,
    /// The terms that the query mentions beside the quantifier, so that other triggers can match them.
    pub seen: Vec<&'a Smt>,
}
