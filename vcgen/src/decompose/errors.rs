//! The errors of decomposition and their diagnostics.

use lang::diag::{Code, Diagnostic};
use lang::source::Span;

/// A theorem or a definition that cannot be decomposed.
#[derive(Clone, Debug)]
pub(crate) enum DecomposeError {
    /// The theorem is not an invariant, a refinement, a liveness property or a non-temporal formula.
    UnsupportedTheorem {
        /// The unsupported subformula.
        at: Span,
    },
    /// A liveness property in the conclusion of the theorem has no proof.
    NoLivenessProof {
        /// The name of the theorem.
        theorem: String,
        /// The property.
        at: Span,
    },
    /// No termination measure was found for a recursive operator, so its definition cannot be used.
    NoMeasure {
        /// The name of the operator.
        operator: String,
        /// The location of the operator.
        at: Span,
        /// The location of the offending call, and an explanation.
        because: (Span, &'static str),
    },
    /// The specification does not have the form `Init /\ [][Next]_vars`, with or without fairness.
    UnsupportedSpecification {
        /// The unsupported conjunct.
        at: Span,
    },
}

impl From<DecomposeError> for Diagnostic {
    fn from(error: DecomposeError) -> Self {
        match error {
            DecomposeError::UnsupportedTheorem { at } => Diagnostic::error(
                Code("unsupported-theorem"),
                "no proof rule applies to this theorem",
                at,
                "neither an invariant nor a state or action formula",
            )
            .help("state it as `Spec => []P`, or as a formula without temporal operators"),
            DecomposeError::NoLivenessProof { theorem, at } => Diagnostic::error(
                Code("no-liveness-proof"),
                format!("`{theorem}` is not proved: no liveness proof was found"),
                at,
                "a fair behavior may violate this",
            )
            .help("add fairness, a lemma `P ~> Q`, or a hint `BY Rank(e)` with a term that shows progress"),
            DecomposeError::NoMeasure { operator, at, because: (call, why) } => Diagnostic::error(
                Code("no-measure"),
                format!("cannot show that `{operator}` terminates, so its definition is not used in proofs"),
                at,
                "defined recursively here",
            )
            .warning()
            .because(call, why)
            .note(
                "measures tried: a decreasing or increasing integer, a lexicographic pair of integers, a shrinking set, a shrinking sequence",
            )
            .help("make each call decrease a natural number, or remove an element from a finite set"),
            DecomposeError::UnsupportedSpecification { at } => Diagnostic::error(
                Code("unsupported-specification"),
                "no proof rule applies to this conjunct of the specification",
                at,
                "neither an initial predicate, nor `[][Next]_vars`, nor fairness",
            )
            .help("write the specification as `Init /\\ [][Next]_vars`"),
        }
    }
}
