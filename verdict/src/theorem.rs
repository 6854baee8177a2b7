//! The result for one theorem.

use std::collections::BTreeSet;

use lang::source::Span;

use crate::exit::ExitStatus;
use crate::model::Model;
use crate::scope::Scope;

/// A theorem with its result.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "the properties are independent")]
pub struct Theorem {
    /// Its name.
    pub name: String,
    /// The place of that name.
    pub span: Span,
    /// What the search and the side checks have found. [The gate](crate::gate) says whether a proof counts.
    pub status: TheoremStatus,
    /// Whether a standard module states it.
    pub is_of_library: bool,
    /// Whether it is a property of the configuration.
    pub is_configured: bool,
    /// Who has found its proof.
    pub prover: Prover,
    /// The name of the proof rule, if an obligation was attempted.
    pub method: Option<String>,
    /// What its proof covers.
    pub scope: Option<Scope>,
    /// The wider family that it is proved for, if any.
    pub wider: Option<Model>,
    /// What the model check has shown of it, if it has no proof.
    pub in_model: Option<&'static str>,
    /// The numbers of the obligations that were attempted for it.
    pub tried: Vec<usize>,
    /// Those that it needs: all except unused helper lemmas.
    pub needed: BTreeSet<usize>,
    /// The names of the facts that its proofs use directly.
    pub uses: BTreeSet<String>,
    /// For a refinement, each action with the abstract step that it is proved to simulate.
    pub simulates: Vec<(String, String)>,
    /// The proof of a liveness theorem in words, line by line.
    pub argument: Vec<String>,
    /// The number of hints that its author has written.
    pub n_hints: usize,
    /// Whether its proof is `OMITTED`.
    pub is_omitted: bool,
    /// Whether the root module states it.
    pub is_root: bool,
}

/// The source of a proof.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Prover {
    /// The sorted prover.
    Sorted,
    /// The kernel's own search, or a written proof.
    Kernel,
    /// A complete search of a model without parameters.
    Search,
}

/// The status of a theorem.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TheoremStatus {
    /// It is proved, and so are all its dependencies.
    Proved,
    /// Its selected obligations are proved, but others, or one of its dependencies, were not selected.
    Partial,
    /// It is false, as the counterexamples to this number of its obligations show.
    Refuted(usize),
    /// This number of its obligations are not proved, and it is not known to be false.
    NotProved(usize),
    /// No proof rule applies to it.
    NoProof,
    /// Its proof depends on something that is not proved.
    Blocked {
        /// The names of those dependencies.
        on: Vec<String>,
    },
    /// It is assumed, because its proof is `OMITTED`.
    Assumed,
    /// It holds only because its premises are contradictory.
    Vacuous,
    /// None of its obligations was selected.
    NotSelected,
}

impl TheoremStatus {
    /// The name in machine-readable reports.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Proved => "proved",
            Self::Partial => "partial",
            Self::Refuted(_) => "refuted",
            Self::NotProved(_) => "failed",
            Self::NoProof => "no-proof",
            Self::Blocked { .. } => "blocked",
            Self::Assumed => "assumed",
            Self::Vacuous => "vacuous",
            Self::NotSelected => "not-selected",
        }
    }

    /// The label in text for people.
    pub fn label(&self) -> &'static str {
        if matches!(self, Self::NotProved(_) | Self::NoProof) { "not proved" } else { self.name() }
    }

    /// Whether a proof was attempted, and has neither succeeded nor been refuted.
    pub fn is_open(&self) -> bool {
        matches!(self, Self::NotProved(_) | Self::NoProof | Self::Blocked { .. })
    }

    /// Whether all selected obligations of the theorem are proved, and nothing speaks against their proofs.
    pub fn has_proof(&self) -> bool {
        matches!(self, Self::Proved | Self::Partial)
    }

    /// The contribution of a theorem with this status to the exit code.
    pub fn exit(&self) -> ExitStatus {
        match self {
            // A theorem that the user excluded does not affect the exit code.
            Self::Proved | Self::Partial | Self::NotSelected => ExitStatus::Proved,
            Self::NotProved(_) | Self::NoProof | Self::Blocked { .. } | Self::Assumed => {
                ExitStatus::Undecided
            }
            Self::Refuted(_) => ExitStatus::Refuted,
            Self::Vacuous => ExitStatus::Vacuous,
        }
    }
}
