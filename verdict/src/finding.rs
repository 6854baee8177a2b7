//! Findings: diagnostics with a priority and perhaps a counterexample. Every output format renders the same ones.

use lang::diag::Diagnostic;

use crate::counterexample::CounterexampleText;

/// A diagnostic with its subject and, if there is one, its counterexample.
#[derive(Clone, Debug)]
pub struct Finding {
    /// An identifier that is stable when lines move: the id of an obligation or vacuity check, the name of a
    /// theorem, or the message of a diagnostic.
    pub subject: String,
    /// The number of the obligation that the finding is about, if any.
    pub obligation: Option<usize>,
    /// The priority for display.
    pub priority: Priority,
    /// The message, labels and notes.
    pub diagnostic: Diagnostic,
    /// The counterexample, unless it has been merged into the diagnostic.
    pub counterexample: Option<CounterexampleText>,
    /// Notes to print after the counterexample.
    pub trailing_notes: Vec<String>,
    /// Whether it is about the configured model.
    pub is_of_model: bool,
    /// Whether it shows that the module is invalid or false. Any other finding may be a limit of the prover.
    pub is_defect: bool,
    /// The command that helps most with it.
    pub next_step: Option<String>,
}

/// The priority of a finding. Human-readable reports list findings in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Priority {
    /// A theorem is false.
    Refutation,
    /// A trace violates a theorem, but only with constants or states that the user may not intend.
    OutsideModel,
    /// An obligation has a confirmed counterexample, but its theorem may still be true.
    Counterexample,
    /// Any other problem with a source location, such as contradictory hypotheses or a theorem without a
    /// proof.
    Other,
    /// Neither a proof nor a counterexample was found.
    Undecided,
    /// A theorem or obligation depends on another one that is not proved.
    Consequence,
}

impl Finding {
    /// A finding of the priority [`Priority::Other`].
    pub fn new(subject: &str, obligation: Option<usize>, diagnostic: Diagnostic) -> Self {
        Self {
            subject: subject.to_owned(),
            obligation,
            priority: Priority::Other,
            diagnostic,
            counterexample: None,
            trailing_notes: Vec::new(),
            is_of_model: false,
            is_defect: false,
            next_step: None,
        }
    }

    /// The diagnostic with the counterexample and the trailing notes. It shows all variables if `show_all`.
    pub fn flattened(&self, show_all: bool) -> Diagnostic {
        let notes = self.counterexample.as_ref().map_or_default(|notes| notes.to_notes(show_all));
        notes.into_iter().chain(self.trailing_notes.clone()).fold(self.diagnostic.clone(), Diagnostic::note)
    }
}
