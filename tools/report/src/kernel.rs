//! Renders the result of the kernel, the independent proof checker, for all output formats.

use std::fmt::Write as _;

use indexmap::IndexMap;
use schemars::JsonSchema;
use serde::Serialize;
use verdict::Verdict;
use verdict::confirmation::Confirmation;
use verdict::exit::ExitStatus;
use verdict::theorem::{Prover, TheoremStatus};
use verdict::wording::{listed, listed_up_to};

/// The most confirmed theorems that a line names.
const MAX_NAMES: usize = 8;
/// Longer premises are left to the certificate.
const MAX_PREMISES_LENGTH: usize = 400;

/// A proved theorem, and whether the kernel has confirmed it.
#[derive(Debug, Serialize)]
pub struct Mark<'a> {
    /// The name of its module.
    pub module: &'a str,
    /// Its name.
    pub theorem: &'a str,
    /// Whether it is confirmed.
    pub confirmed: bool,
}

/// A mark for each proved theorem.
pub fn marks(verdict: &Verdict) -> Vec<Mark<'_>> {
    let proved = verdict.theorems().iter().filter(|it| it.status == TheoremStatus::Proved);
    proved
        .map(|it| Mark { module: &verdict.name, theorem: &it.name, confirmed: verdict.is_confirmed(it) })
        .collect()
}

/// The result of the default run: the names of the theorems, unless the verdict line says that all are confirmed.
pub(crate) fn brief_text(verdict: &Verdict, confirmation: &Confirmation) -> String {
    let mut by_reason: IndexMap<String, Vec<String>> = IndexMap::new();
    for (theorem, reason) in verdict.refused() {
        by_reason.entry(reason).or_default().push(theorem.name.clone());
    }
    let confirmed = |is_wanted: fn(&[String]) -> bool| -> Vec<String> {
        let theorems = confirmation.theorems.iter().filter(|it| it.outcome.as_deref().is_ok_and(is_wanted));
        theorems.map(|it| it.name.clone()).collect()
    };

    let mut out = String::new();
    let is_said = verdict.status() == ExitStatus::Proved;
    let is_alone =
        |name: &String| verdict.theorems().iter().any(|it| it.name == *name && it.prover == Prover::Kernel);
    let (proved, agreed): (Vec<String>, Vec<String>) =
        confirmed(<[String]>::is_empty).into_iter().partition(is_alone);
    for (verb, names) in [("proved", proved), ("confirmed", agreed)] {
        if !names.is_empty() && !is_said {
            let _ = writeln!(out, "kernel: {verb} {}", listed_up_to(&names, MAX_NAMES));
        }
    }
    if let names @ [_, ..] = &confirmed(|premises| !premises.is_empty())[..] {
        let _ = writeln!(out, "kernel: confirmed {} for states with the inferred types", listed(names));
    }
    for (reason, names) in by_reason {
        let _ = writeln!(out, "kernel: not confirmed: {} ({reason})", listed(&names));
    }
    out
}

/// The [premises](premises_text), then the summary.
pub fn text(confirmation: &Confirmation) -> String {
    format!("{}kernel: {}\n", premises_text(confirmation), confirmation.summary())
}

/// One line for each assumption that the module does not state and for each lemma that needs premises about
/// the types of variables.
pub fn premises_text(confirmation: &Confirmation) -> String {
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
    out
}

/// The result of the kernel.
#[derive(Serialize, JsonSchema)]
pub struct Kernel<'a> {
    /// Whether every listed theorem is confirmed. Without `--kernel`, only proved theorems are listed.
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
            confirmed: !confirmation.theorems.is_empty() && confirmation.unconfirmed().is_empty(),
            assumptions: &confirmation.assumptions,
            goals: confirmation.n_goals,
            theorems: theorems.collect(),
        }
    }
}
