//! Renders the result of the kernel, the independent proof checker, for all output formats.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use engine::confirmation::Confirmation;
use engine::driver::{Run, exit};
use engine::exit::ExitStatus;
use engine::verdict::TheoremStatus;
use engine::wording::{listed, listed_up_to};
use indexmap::IndexMap;
use lang::diag::{Code, Diagnostic, Severity};
use schemars::JsonSchema;
use serde::Serialize;

/// The most confirmed theorems that a line names.
const MAX_NAMES: usize = 8;
/// Longer premises are left to the certificate.
const MAX_PREMISES_LENGTH: usize = 400;

/// The kernel's result for a run, if it has one.
pub fn of(run: &Run) -> Option<&Confirmation> {
    run.proof.as_ref()?.kernel.as_ref()
}

/// Whether the kernel has confirmed the theorem with this name.
pub fn is_confirmed(run: &Run, theorem: &str) -> bool {
    of(run).is_some_and(|confirmation| confirmation.confirms(theorem))
}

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
pub fn marks(run: &Run) -> Vec<Mark<'_>> {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.front.decomposition) else {
        return Vec::new();
    };
    let theorems = decomposition.tree.theorems.iter().zip(&proof.verdicts.theorems);
    let proved = theorems.filter(|(_, verdict)| verdict.status == TheoremStatus::Proved);
    let module = &run.front.ast.name.text;
    proved
        .map(|(plan, _)| Mark { module, theorem: &plan.name, confirmed: is_confirmed(run, &plan.name) })
        .collect()
}

/// A diagnostic for each proved theorem that the kernel has tried in vain: a warning if confirmation is required,
/// and otherwise a note.
pub fn diagnostics(run: &Run) -> Vec<Diagnostic> {
    let Some(confirmation) = of(run) else { return Vec::new() };
    let severity = if confirmation.is_required { Severity::Warning } else { Severity::Note };
    let mut found = Vec::new();
    for theorem in &confirmation.theorems {
        if let (Err(reason), Some(span)) = (&theorem.outcome, theorem.proved_at) {
            let message = format!("the kernel does not confirm `{}`: {reason}", theorem.name);
            let diagnostic =
                Diagnostic::error(Code("not-confirmed"), message, span, "proved, but not confirmed").help(
                    "state the types of the variables in the invariant, or split the proof with a lemma",
                );
            found.push(Diagnostic { severity, ..diagnostic });
        }
    }
    found
}

/// The kernel's clause in a successful verdict line. A theorem is "confirmed" only if two provers agree on it.
pub(crate) fn clause(run: &Run) -> Option<String> {
    let confirmation = of(run)?;
    let n_all = confirmation.theorems.len();
    let n_accepted = n_all - confirmation.unconfirmed().len();
    let n_alone = proved_alone(run).iter().filter(|name| confirmation.confirms(name)).count();
    let n_confirmed = n_accepted - n_alone;

    Some(if n_accepted == 0 {
        "not confirmed by the kernel".to_owned()
    } else if n_alone == n_all {
        "proved by the kernel".to_owned()
    } else if n_alone > 0 {
        format!("the kernel proved {n_alone} and confirmed {n_confirmed} of {n_all}")
    } else if n_confirmed < n_all {
        format!("the kernel confirmed {n_confirmed} of {n_all}")
    } else {
        "confirmed by the kernel".to_owned()
    })
}

/// The names of the theorems whose reported proofs are the kernel's own.
fn proved_alone(run: &Run) -> BTreeSet<String> {
    let mut names = run.kernel_theorems();
    for wider in run.wider() {
        names.retain(|name| !wider.theorems.contains(name));
        names.extend(wider.run.kernel_theorems().intersection(&wider.theorems).cloned());
    }
    names
}

/// The result of the default run: the names of the theorems, unless the verdict line says that all are confirmed.
pub fn brief_text(run: &Run, confirmation: &Confirmation) -> String {
    let mut by_reason: IndexMap<&String, Vec<String>> = IndexMap::new();
    for theorem in &confirmation.theorems {
        if let Err(reason) = &theorem.outcome {
            by_reason.entry(reason).or_default().push(theorem.name.clone());
        }
    }
    let confirmed = |is_wanted: fn(&[String]) -> bool| -> Vec<String> {
        let theorems = confirmation.theorems.iter().filter(|it| it.outcome.as_deref().is_ok_and(is_wanted));
        theorems.map(|it| it.name.clone()).collect()
    };

    let mut out = String::new();
    let is_said = by_reason.is_empty() && exit(run) == ExitStatus::Proved;
    let alone = proved_alone(run);
    let (proved, agreed): (Vec<String>, Vec<String>) =
        confirmed(<[String]>::is_empty).into_iter().partition(|name| alone.contains(name));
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
