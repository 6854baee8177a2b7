//! The kernel's result for a module.

use serde::{Deserialize, Serialize};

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
    /// Whether the kernel has checked a whole certificate, without a limit or a cache, as with `--kernel`.
    pub is_required: bool,
}

/// The kernel's result for one theorem.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct TheoremConfirmation {
    /// The theorem's name.
    pub name: String,
    /// The assumptions about the types of variables under which it is confirmed, or the reason why it is not.
    pub outcome: Result<Vec<String>, String>,
    /// Whether it is not confirmed, but holds in all behaviors of a model without parameters.
    pub is_searched: bool,
}

impl TheoremConfirmation {
    /// The kernel's outcome for a theorem.
    pub fn new(name: &str, outcome: Result<Vec<String>, String>) -> Self {
        Self { name: name.to_owned(), outcome, is_searched: false }
    }
}

impl Confirmation {
    /// The results for the theorems with a name. A property may share its name with another theorem.
    pub fn named(&self, name: &str) -> impl Iterator<Item = &TheoremConfirmation> {
        self.theorems.iter().filter(move |it| it.name == name)
    }

    /// Whether there is a theorem with this name, and all that have it are confirmed.
    pub fn confirms(&self, name: &str) -> bool {
        self.named(name).next().is_some() && self.named(name).all(|it| it.outcome.is_ok())
    }

    /// The names of the theorems that are not confirmed.
    pub fn unconfirmed(&self) -> Vec<&str> {
        self.theorems.iter().filter(|it| it.outcome.is_err()).map(|it| it.name.as_str()).collect()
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
