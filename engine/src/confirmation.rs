//! The kernel's result for a module, as reports show it.

use lang::source::Span;
use serde::{Deserialize, Serialize};

use crate::exit::ExitStatus;
use crate::wording::counted;

/// Which theorems of a module the kernel confirmed.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Confirmation {
    /// The theorems that are not `OMITTED`, in order: the module's own, and those that the prover proved in
    /// the user's extended modules. Unless it [is required](Self::is_required), only those that are proved.
    pub theorems: Vec<TheoremConfirmation>,
    /// The assumptions beyond the module's own under which they are confirmed.
    pub assumptions: Vec<String>,
    /// The number of goals that the kernel confirmed.
    pub n_goals: usize,
    /// Whether the run fails unless all theorems are confirmed, as with `--kernel`.
    pub is_required: bool,
}

/// The kernel's result for one theorem.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct TheoremConfirmation {
    /// The theorem's name.
    pub name: String,
    /// The location of its name, if the prover has proved it.
    pub proved_at: Option<Span>,
    /// The assumptions about the types of variables under which it is confirmed, or the reason why it is not.
    pub outcome: Result<Vec<String>, String>,
}

impl Confirmation {
    /// The names of the theorems that are not confirmed.
    pub fn unconfirmed(&self) -> Vec<&str> {
        self.theorems.iter().filter(|it| it.outcome.is_err()).map(|it| it.name.as_str()).collect()
    }

    /// Whether the theorem with this name is confirmed.
    pub fn confirms(&self, name: &str) -> bool {
        self.theorems.iter().any(|it| it.name == name && it.outcome.is_ok())
    }

    /// If confirmation is required, success only if there are theorems and all are confirmed.
    pub fn status(&self) -> ExitStatus {
        match (self.theorems.is_empty(), self.unconfirmed().is_empty()) {
            _ if !self.is_required => ExitStatus::Proved,
            (true, _) => ExitStatus::NothingSelected,
            (false, true) => ExitStatus::Proved,
            (false, false) => ExitStatus::Undecided,
        }
    }

    /// `confirmed 3 of 4 theorems; not confirmed: A`
    pub fn summary(&self) -> String {
        let unconfirmed = self.unconfirmed();
        let n_confirmed = self.theorems.len() - unconfirmed.len();
        let rest = if unconfirmed.is_empty() {
            String::new()
        } else {
            format!("; not confirmed: {}", unconfirmed.join(", "))
        };
        format!("confirmed {n_confirmed} of {}{rest}", counted(self.theorems.len(), "theorem"))
    }
}
