//! Marks: the result of an obligation as a label and a one-character symbol.
//!
//! Invariant: marks are ordered so that the maximum summarizes a group: its worst result or, if all are
//! proved, its most expensive proof method.

use std::collections::BTreeMap;

use audit::run::Proof;
use audit::statuses::ObligationVerdict;
use serde::Serialize;
use vcgen::obligation::{ClosingMethod, ObligationIdx, ProofTree};
use verdict::obligation::VacuityVerdict;

/// The result of an obligation. Later variants are more expensive or worse.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Mark {
    /// Proved because the action changes no variable that the goal reads.
    Frame,
    /// Proved because the goal is about the existing elements of a growing set.
    Increment,
    /// Proved by rewriting.
    Rewriting,
    /// Proved by the solver.
    Z3,
    /// Proved by a complete search of a model without parameters.
    ModelCheck,
    /// Proved by the kernel.
    Kernel,
    /// A vacuity check that found no contradiction.
    Consistent,
    /// A vacuity check that was not run.
    NotChecked,
    /// The proof depends on an unproved fact.
    Blocked,
    /// Neither a proof nor a counterexample was found.
    Undecided,
    /// The solver could not be queried.
    Failed,
    /// An unconfirmed counterexample.
    PossibleCounterexample,
    /// A vacuity check that found a contradiction.
    Contradictory,
    /// A confirmed counterexample.
    Refuted,
}

impl Mark {
    /// All marks.
    pub const ALL: [Self; 14] = [
        Self::Frame,
        Self::Increment,
        Self::Rewriting,
        Self::Z3,
        Self::ModelCheck,
        Self::Kernel,
        Self::Consistent,
        Self::NotChecked,
        Self::Blocked,
        Self::Undecided,
        Self::Failed,
        Self::PossibleCounterexample,
        Self::Contradictory,
        Self::Refuted,
    ];

    /// The one-character symbol.
    pub fn symbol(self) -> &'static str {
        match self {
            Self::Frame => "F",
            Self::Increment => "I",
            Self::Rewriting => "R",
            Self::Z3 => "Z",
            Self::ModelCheck => "M",
            Self::Kernel => "K",
            Self::Consistent => "\u{2713}",
            Self::NotChecked => "\u{2013}",
            Self::Blocked => "B",
            Self::Undecided | Self::PossibleCounterexample => "?",
            Self::Failed => "!",
            Self::Contradictory | Self::Refuted => "\u{2717}",
        }
    }

    /// The label shown to users.
    pub fn label(self) -> &'static str {
        match self {
            Self::Frame => "frame",
            Self::Increment => "increment",
            Self::Rewriting => "rewriting",
            Self::Z3 => "Z3",
            Self::ModelCheck => "model check",
            Self::Kernel => "kernel",
            Self::Consistent => "no contradiction found",
            Self::NotChecked => "not checked",
            Self::Blocked => "blocked",
            Self::Undecided => "undecided",
            Self::Failed => "solver error",
            Self::PossibleCounterexample => "possible counterexample",
            Self::Contradictory => "contradictory",
            Self::Refuted => "refuted",
        }
    }

    /// The description shown in legends.
    pub fn meaning(self) -> &'static str {
        match self {
            Self::Frame => "the action changes nothing that the conjunct reads",
            Self::Increment => {
                "about existing elements of a growing set, which the induction hypothesis covers"
            }
            Self::Rewriting => "proved by rewriting",
            Self::Z3 => "proved by the solver",
            Self::ModelCheck => "proved by a complete search of the model",
            Self::Kernel => "proved by the kernel, in untyped TLA+",
            Self::Consistent => "a vacuity check that found no contradiction",
            Self::NotChecked => "a vacuity check that was not run",
            Self::Blocked => "its proof depends on an unproved fact",
            Self::Undecided => "neither a proof nor a counterexample was found",
            Self::Failed => "the solver could not be queried",
            Self::PossibleCounterexample => "an unconfirmed counterexample",
            Self::Contradictory => "a vacuity check that found contradictory hypotheses",
            Self::Refuted => "a counterexample was confirmed",
        }
    }

    /// The CSS class: `good`, `open` or `bad`.
    pub fn css_class(self) -> &'static str {
        match self {
            Self::Frame
            | Self::Increment
            | Self::Rewriting
            | Self::Z3
            | Self::ModelCheck
            | Self::Kernel
            | Self::Consistent => "good",
            Self::NotChecked
            | Self::Blocked
            | Self::Undecided
            | Self::Failed
            | Self::PossibleCounterexample => "open",
            Self::Contradictory | Self::Refuted => "bad",
        }
    }
}

impl From<ClosingMethod> for Mark {
    fn from(means: ClosingMethod) -> Self {
        match means {
            ClosingMethod::Frame => Self::Frame,
            ClosingMethod::Increment => Self::Increment,
            ClosingMethod::Rewriting => Self::Rewriting,
            ClosingMethod::Z3 => Self::Z3,
            ClosingMethod::ModelCheck => Self::ModelCheck,
            ClosingMethod::Kernel => Self::Kernel,
        }
    }
}

/// The mark of each attempted obligation.
pub type Marks = BTreeMap<ObligationIdx, Mark>;

/// Computes the marks of a run.
pub fn marks(tree: &ProofTree, proof: &Proof) -> Marks {
    let verdicts = proof.verdicts.obligations.iter();
    let mut marks: Marks = verdicts.map(|(idx, verdict)| (*idx, of_verdict(verdict))).collect();
    // A vacuity check that is proved has found a contradiction, so its mark comes from the check's verdict.
    for (check, verdict) in tree.vacuity.iter().zip(&proof.verdicts.vacuity) {
        if let Some(mark) = marks.get_mut(&check.obligation) {
            *mark = of_check(verdict);
        }
    }
    marks
}

/// The mark of an obligation with this verdict.
pub(super) fn of_verdict(verdict: &ObligationVerdict) -> Mark {
    match verdict {
        ObligationVerdict::Proved(means) => Mark::from(*means),
        ObligationVerdict::Blocked { .. } => Mark::Blocked,
        ObligationVerdict::Refuted(_) => Mark::Refuted,
        ObligationVerdict::PossibleCounterexample(_) => Mark::PossibleCounterexample,
        ObligationVerdict::Undecided(_) => Mark::Undecided,
        ObligationVerdict::Failed(_) => Mark::Failed,
    }
}

fn of_check(verdict: &VacuityVerdict) -> Mark {
    match verdict {
        VacuityVerdict::NoneFound => Mark::Consistent,
        VacuityVerdict::Contradictory { .. } => Mark::Contradictory,
        VacuityVerdict::NotChecked(_) | VacuityVerdict::NotSelected => Mark::NotChecked,
    }
}
