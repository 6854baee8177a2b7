//! The open steps of `paxprove try`: their list, and the explanation of one.

use std::fmt::Write as _;

use engine::conjuncts::skeleton::OpenStep;
use indexmap::IndexSet;
use report::text::Style;
use verdict::wording::{counted, listed};

/// The most steps that a report lists by default.
const MAX_LISTED: usize = 12;

/// A paragraph with a line for each step.
pub(super) fn list(steps: &[OpenStep], style: Style) -> String {
    if steps.is_empty() {
        return String::new();
    }
    let mut out = format!("\n{} without a proof or a counterexample:\n", counted(steps.len(), "step"));
    let n_shown = if style.detail > 1 { steps.len() } else { steps.len().min(MAX_LISTED) };
    for step in &steps[..n_shown] {
        let remark = if step.is_given_up { "" } else { " (the work ran out)" };
        let place = step.place.as_ref().map_or_default(|place| format!(" at {place}"));
        let _ = writeln!(out, "  {}{place}{remark}", step.id);
    }
    if n_shown < steps.len() {
        let _ = writeln!(out, "  and {} more, which `-v` shows", steps.len() - n_shown);
    }
    let waiting: IndexSet<&String> = steps.iter().flat_map(|step| &step.waiting).collect();
    if !waiting.is_empty() {
        let waiting: Vec<String> = waiting.into_iter().cloned().collect();
        let _ = writeln!(out, "waiting for them: {}", listed(&waiting));
    }
    out
}

/// What to do about the open steps, if there are any.
pub(super) fn next_step(steps: &[OpenStep]) -> Option<String> {
    let explain = "`paxprove explain ID` with the same file and conjuncts shows one";
    if !steps.is_empty() && steps.iter().all(|step| !step.is_given_up) {
        Some("no step has had all its attempts; run again with `--only ID` for one, or with a larger `--search`".to_owned())
    } else if steps.iter().any(|step| step.lemma.is_some()) {
        Some(format!("prove the lemmas that `--skeleton` writes for the open steps; {explain}"))
    } else {
        (!steps.is_empty()).then(|| format!("state each open step as a lemma; {explain}"))
    }
}

/// The explanation of a step.
pub fn explain(step: &OpenStep) -> String {
    let reason = if step.is_given_up { "no attempt has proved" } else { "the work ran out before a proof" };
    let mut out = format!("{}: {reason} that {}\n", step.id, step.claim);
    match step.support.as_deref() {
        Some([]) => out.push_str("on sampled states, it needs only types\n"),
        Some(support) => out = out + "on sampled states, it needs " + &listed(support) + "\n",
        None => {}
    }
    if let Some(lemma) = &step.lemma {
        let _ = write!(
            out,
            "\n{}\n\n{lemma}\n\nnext: `paxprove try --skeleton` writes this lemma into the module\n",
            step.hypotheses
        );
    }
    out
}
