//! Renders the result of the kernel, the independent proof checker behind `--kernel`, as text and as JSON.

use std::fmt::Write as _;

use engine::confirmation::Confirmation;
use schemars::JsonSchema;
use serde::Serialize;

/// Longer premises are left to the certificate.
const MAX_PREMISES_LENGTH: usize = 400;

/// One line for each assumption that the module does not state and for each lemma that needs premises about
/// the types of variables, then the summary.
pub fn text(confirmation: &Confirmation) -> String {
    let mut out = String::new();
    for assumption in &confirmation.assumptions {
        let _ = writeln!(out, "kernel: assuming `{assumption}`");
    }
    for theorem in &confirmation.theorems {
        if let Some(premises) = theorem.outcome.as_ref().ok().filter(|premises| !premises.is_empty()) {
            let formula = premises.join(" /\\ ");
            let states = if formula.len() > MAX_PREMISES_LENGTH {
                "that satisfy the type premises of its step in the certificate".to_owned()
            } else {
                format!("where `{formula}`")
            };
            let _ = writeln!(out, "kernel: `{}` holds in states {states}", theorem.name);
        }
    }
    let _ = writeln!(out, "kernel: {}", confirmation.summary());
    out
}

/// The result of the kernel.
#[derive(Serialize, JsonSchema)]
pub struct Kernel<'a> {
    /// Whether every theorem is confirmed.
    confirmed: bool,
    /// The assumptions beyond the module's own.
    assumptions: &'a [String],
    /// The number of goals that were confirmed.
    goals: usize,
    theorems: Vec<KernelTheorem<'a>>,
}

/// The kernel's result for one theorem.
#[derive(Serialize, JsonSchema)]
struct KernelTheorem<'a> {
    name: &'a str,
    confirmed: bool,
    /// The type premises under which a lemma about states is confirmed.
    premises: &'a [String],
    /// Why it is not confirmed.
    reason: Option<&'a str>,
}

impl<'a> From<&'a Confirmation> for Kernel<'a> {
    fn from(confirmation: &'a Confirmation) -> Self {
        let theorems = confirmation.theorems.iter().map(|theorem| KernelTheorem {
            name: &theorem.name,
            confirmed: theorem.outcome.is_ok(),
            premises: theorem.outcome.as_deref().unwrap_or_default(),
            reason: theorem.outcome.as_ref().err().map(String::as_str),
        });
        Self {
            confirmed: confirmation.status() == engine::exit::ExitStatus::Proved,
            assumptions: &confirmation.assumptions,
            goals: confirmation.n_goals,
            theorems: theorems.collect(),
        }
    }
}
