//! The parts of the text report that list single obligations.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use indexmap::IndexMap;
use verdict::obligation::{Obligation, Outcome, Totals};
use verdict::record::{Proof, Recheck};
use verdict::theorem::Theorem;
use verdict::wording::{counted, format_resource_units, format_seconds};

use super::Style;

/// Writes the liveness proof of a theorem, and with `-v` its obligations.
pub(super) fn write_theorem(out: &mut String, proof: &Proof, theorem: &Theorem, style: Style) {
    for line in &theorem.argument {
        let _ = writeln!(out, "  {line}");
    }
    if style.detail < 2 {
        return;
    }

    // Each obligation comes with whether this theorem needs it.
    let mut groups: IndexMap<&str, Vec<(&Obligation, bool)>> = IndexMap::new();
    for number in &theorem.tried {
        let obligation = &proof.obligations[number];
        groups.entry(&obligation.heading).or_default().push((obligation, theorem.needed.contains(number)));
    }
    let width = groups.keys().map(|heading| heading.chars().count()).max().unwrap_or(0);
    for (heading, obligations) in &groups {
        let _ = writeln!(out, "  {heading:width$}  {}", format_tally(obligations));
        for (_, step) in theorem.simulates.iter().filter(|(action, _)| action == heading) {
            match step.as_str() {
                "unchanged" if *heading == "stutter" => {}
                "unchanged" => drop(writeln!(out, "  {:width$}  stutters", "")),
                "any" => drop(writeln!(out, "  {:width$}  simulates some abstract step", "")),
                step => drop(writeln!(out, "  {:width$}  simulates {step}", "")),
            }
        }
        for (obligation, is_needed) in obligations {
            let _ = writeln!(out, "    {}", format_obligation(obligation, *is_needed));
        }
    }
}

/// Counts obligations by their means if they are proved, and by their results otherwise.
fn format_tally(obligations: &[(&Obligation, bool)]) -> String {
    let mut proved = Totals::default();
    let mut others: BTreeMap<&str, usize> = BTreeMap::new();
    for (obligation, is_needed) in obligations {
        match obligation.means.filter(|_| obligation.outcome == Outcome::Proved) {
            Some(means) => *proved.by_means.entry(means).or_default() += 1,
            None if *is_needed => *others.entry(obligation.outcome.label()).or_default() += 1,
            None => *others.entry("not needed").or_default() += 1,
        }
    }
    let mut parts = vec![format!("{} proved ({})", proved.n_proved(), proved.format_methods())];
    parts.extend(others.iter().map(|(word, n)| format!("{n} {word}")));
    parts.join(", ")
}

/// Renders an obligation on one line, with its result and cost.
fn format_obligation(
    Obligation { id, outcome, detail, means, cost, .. }: &Obligation,
    is_needed: bool,
) -> String {
    let mut line = format!("{id} {}", outcome.label());
    line.extend(means.filter(|_| *outcome == Outcome::Proved).map(|means| format!(" by {}", means.name())));
    line.extend(detail.as_ref().map(|detail| format!(": {detail}")));
    if cost.n_stages > 0 {
        let (time, rlimit) = (format_seconds(cost.time), format_resource_units(cost.rlimit));
        let _ = write!(line, " [{time}, {rlimit}, stage {}]", cost.n_stages);
    }
    if !is_needed {
        line += " (not needed)";
    }
    line
}

/// Writes the result of `--recheck`.
pub(super) fn write_recheck(out: &mut String, rechecked: &Recheck, style: Style) {
    let _ = writeln!(
        out,
        "recheck: confirmed {} of {} closed without the solver; {} of {} follow from their cases; {}, {}",
        rechecked.n_confirmed,
        counted(rechecked.n_closed, "obligation"),
        rechecked.formulas.iter().filter(|whole| whole.opinion == "confirmed").count(),
        counted(rechecked.formulas.len(), "conjunct"),
        format_resource_units(rechecked.rlimit()),
        format_seconds(rechecked.time),
    );
    for whole in &rechecked.formulas {
        let result = match (whole.opinion, whole.detail.as_deref()) {
            ("confirmed", _) if style.detail > 1 => "confirmed".to_owned(),
            ("confirmed-of-old", _) if style.detail > 1 => {
                "rechecked for the existing elements of the set that the step extends".to_owned()
            }
            ("not-confirmed", Some(detail)) => format!("not confirmed: {}", detail.trim_prefix("it ")),
            _ => continue,
        };
        let (time, rlimit) = (format_seconds(whole.time), format_resource_units(whole.rlimit));
        let _ = writeln!(out, "  {} {result} [{time}, {rlimit}]", whole.id);
    }
}
