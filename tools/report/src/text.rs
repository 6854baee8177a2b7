//! The human-readable report: a line for each theorem, a diagnostic for each obligation that is
//! not proved, the totals, and the verdict line.

mod details;

use std::fmt::Write as _;

use indexmap::IndexMap;
use lang::diag::{Diagnostic, Severity};
use verdict::Verdict;
use verdict::exit::ExitStatus;
use verdict::model::Model;
use verdict::obligation::VacuityVerdict;
use verdict::record::{Import, Note, NoteKind, Proof};
use verdict::theorem::TheoremStatus;
use verdict::wording::{counted, format_resource_units, format_seconds, listed};

use crate::diagnostics::module_diagnostics;
use crate::digest::{Digest, select_findings};
use crate::{first_failure, kernel, rows};

/// Number of obligations listed under `hardest:`.
const N_HARDEST: usize = 3;

/// Length of a note, in bytes, beyond which only `-v` shows its formulas.
const MAX_NOTE: usize = 200;
/// The most conjuncts of an invariant that a note shows without `-v`.
const MAX_NOTE_LINES: usize = 6;

/// Verbosity and color settings of a human-readable report.
#[derive(Clone, Copy, Debug)]
pub struct Style {
    /// Whether to emit ANSI colors.
    pub is_colored: bool,
    /// Verbosity: 0 prints only the verdict, 1 is the default, 2 lists every obligation.
    pub detail: u8,
}

/// The parts of a module's report that were printed during the run, and are not repeated.
#[derive(Clone, Debug, Default)]
pub struct Printed {
    /// The [line of the model check](model_line).
    pub has_model: bool,
    /// The violations.
    pub violations: Vec<Diagnostic>,
}

/// Renders the report of one module.
pub fn render(verdict: &Verdict, printed: &Printed, style: Style) -> String {
    render_results(verdict, printed, style) + &render_conclusion(verdict, style)
}

/// The report without its conclusion.
pub fn render_results(verdict: &Verdict, printed: &Printed, style: Style) -> String {
    let mut out = String::new();
    if style.detail > 0 {
        out.extend(verdict.model.as_ref().filter(|_| !printed.has_model).and_then(model_line));
        let is_short = style.detail == 1 && first_failure::applies(verdict);
        let (brief, full): (Vec<Diagnostic>, Vec<Diagnostic>) =
            verdict.diagnostics.iter().cloned().partition(|it| is_short && it.severity != Severity::Error);
        out.push_str(&diagnostics(verdict, &full, style));
        first_failure::write_headlines(&mut out, &brief);

        if let Some(proof) = &verdict.proof {
            let _ = writeln!(out, "{}: module {}\n", verdict.file.display(), verdict.name);
            let next = if is_short {
                rows::write_short(&mut out, verdict);
                out.push('\n');
                first_failure::write(&mut out, verdict, proof)
            } else {
                write_long(&mut out, verdict, proof, printed, style)
            };
            out.extend(next.map(|it| format!("next: {it}\n")));
        } else if let Some(model) = &verdict.model {
            out.push_str(&diagnostics(verdict, &Vec::from_iter(verdict.model_diagnostics().cloned()), style));
            out.push_str(&rows::of_model_check(model));
        }
    }
    if let Some(rechecked) = verdict.proof.as_ref().and_then(|proof| proof.recheck.as_ref()) {
        details::write_recheck(&mut out, rechecked, style);
    }
    if style.detail == 0 {
        write_added_assumptions(&mut out, verdict, verdict.status());
    }
    verdict.unnamed.describe(&out)
}

/// The rest of the report: the kernel's result and the verdict line.
fn render_conclusion(verdict: &Verdict, style: Style) -> String {
    let mut out = String::new();
    match verdict.kernel() {
        Some(confirmation) if confirmation.is_required => out += &kernel::text(confirmation),
        Some(confirmation) if style.detail > 0 => out += &kernel::brief_text(verdict, confirmation),
        Some(_) | None => {}
    }
    for problem in verdict.problems() {
        let _ = writeln!(out, "{problem}");
    }
    verdict.unnamed.describe(&out) + &verdict.conclusion().lines(|text| verdict.unnamed.describe(text))
}

/// Renders diagnostics of a module.
pub fn diagnostics(verdict: &Verdict, diagnostics: &[Diagnostic], style: Style) -> String {
    module_diagnostics(&verdict.sources, &verdict.unnamed, diagnostics, style)
}

/// The first line of a report: the result of the model check, unless it is a violation.
pub fn model_line(model: &Model) -> Option<String> {
    let values =
        if model.values.is_empty() { String::new() } else { format!(" ({})", model.values.join(", ")) };
    let name = if model.has_file { format!(" `{}`", model.configuration) } else { String::new() };
    (!model.is_violated()).then(|| format!("model{name}{values}: {}\n", model.summary))
}

/// Writes a line for each assumption that was added, unless the verdict line for this status lists them.
pub fn write_added_assumptions(out: &mut String, verdict: &Verdict, status: ExitStatus) {
    let is_listed = verdict.model.is_some() && status == ExitStatus::Proved;
    for added in verdict.added.iter().filter(|it| it.is_type_premise || !is_listed) {
        let _ = writeln!(out, "note: {}", added.note.message);
    }
}

/// Writes the theorems, the findings and the totals. Returns the next step.
fn write_long(
    out: &mut String,
    verdict: &Verdict,
    proof: &Proof,
    printed: &Printed,
    style: Style,
) -> Option<String> {
    for theorem in verdict.own_theorems().into_iter().filter(|it| it.status != TheoremStatus::NotSelected) {
        rows::write(out, verdict, theorem);
        details::write_theorem(out, proof, theorem, style);
    }
    out.push('\n');

    let Digest { full, n_others, next_step } =
        select_findings(verdict, proof, &printed.violations, style.detail > 1);
    out.push_str(&diagnostics(verdict, &full, style));
    if n_others > 0 {
        let _ = writeln!(out, "`-v` shows {}\n", counted(n_others, "more finding"));
    }
    write_totals(out, verdict, proof, style);
    write_unproved(out, verdict);
    next_step
}

fn write_totals(out: &mut String, verdict: &Verdict, proof: &Proof, style: Style) {
    let totals = &proof.totals;
    let n_hardest = if style.detail > 1 { N_HARDEST } else { 0 };
    for (rank, number) in totals.costliest.iter().take(n_hardest).enumerate() {
        let heading = if rank == 0 { "hardest:" } else { "" };
        let (id, cost) = (&proof.obligations[number].id, proof.obligations[number].cost);
        let _ = writeln!(
            out,
            "{heading:9}{id} [{}, {}]",
            format_resource_units(cost.rlimit),
            format_seconds(cost.time)
        );
    }

    let omitted = proof.theorems.iter().filter(|it| it.is_omitted).map(|it| it.name.clone()).collect();
    for (heading, names) in [("assumptions", &proof.assumptions), ("ASSUMED without proof", &omitted)] {
        if !names.is_empty() {
            let _ = writeln!(out, "{heading}: {}", listed(names));
        }
    }
    for Import { module, used, n_obligations, rlimit, .. } in &proof.imports {
        let needed = counted(*n_obligations, "obligation");
        let _ =
            writeln!(out, "from {module}: {} [{needed}, {}]", listed(used), format_resource_units(*rlimit));
    }

    write_added_assumptions(out, verdict, verdict.status());
    let notes = proof
        .notes
        .iter()
        .filter_map(|it| if style.detail > 1 { Some(it.text.clone()) } else { abridge(it) });
    out.extend(verdict.caveats.remarks.iter().cloned().chain(notes).map(|note| format!("note: {note}\n")));
    if style.detail > 1 {
        write_statistics(out, proof);
    }

    let n_needed = counted(totals.n_needed, "obligation");
    let time = format_seconds(verdict.times.total());
    if verdict.model.is_some() && style.detail < 2 && totals.n_proved() == totals.n_needed {
        let _ = writeln!(out, "{n_needed}, {time}");
    } else {
        let cost = format_resource_units(totals.rlimit);
        let _ = writeln!(
            out,
            "{n_needed}, {} proved ({}); {cost}, {time}",
            totals.n_proved(),
            totals.format_methods()
        );
    }
}

/// A note as it is shown without `-v`, if it is.
fn abridge(Note { kind, text: note }: &Note) -> Option<String> {
    // The first line of the report names the configuration.
    if *kind == NoteKind::Origin {
        return None;
    }
    if let Some((heading, conjuncts)) = note.split_once(":\n").filter(|(_, rest)| rest.starts_with("  /\\ "))
    {
        let n_conjuncts = conjuncts.lines().count();
        let is_long = n_conjuncts > MAX_NOTE_LINES;
        return Some(if is_long {
            format!("{heading}, and `-v` shows its {n_conjuncts} conjuncts")
        } else {
            note.clone()
        });
    }

    let is_long = note.len() > MAX_NOTE && !note.contains('\n');
    let mut quotes = note.match_indices('`').map(|(at, _)| at);
    // Cut before the first formula that does not fit.
    let cut = std::iter::from_fn(|| quotes.next().zip(quotes.next())).find(|(_, close)| *close > MAX_NOTE);
    Some(match cut.filter(|_| is_long) {
        Some((open, _)) => format!("{}... (`-v` shows the rest)", &note[..open]),
        None => note.clone(),
    })
}

/// Writes the numbers of vacuity checks, `BY` hints and proof lines.
fn write_statistics(out: &mut String, proof: &Proof) {
    let results = || proof.vacuity.iter().map(|it| &it.verdict);
    let n_checks = results().filter(|it| !matches!(it, VacuityVerdict::NotSelected)).count();
    let n_contradictory = results().filter(|it| matches!(it, VacuityVerdict::Contradictory { .. })).count();
    let _ = writeln!(out, "{}, {n_contradictory} contradictory", counted(n_checks, "vacuity check"));

    let n_hints: usize = proof.theorems.iter().filter(|it| it.is_root).map(|it| it.n_hints).sum();
    let _ = writeln!(out, "{}, {} of proof", counted(n_hints, "hint"), counted(proof.n_proof_lines, "line"));
}

/// Names the theorems that are not proved, by status.
fn write_unproved(out: &mut String, verdict: &Verdict) {
    let mut by_status: IndexMap<&str, Vec<String>> = IndexMap::new();
    for theorem in verdict.own_theorems().into_iter().filter(|it| it.status.exit() != ExitStatus::Proved) {
        by_status.entry(theorem.status.label()).or_default().push(theorem.name.clone());
    }
    for (status, names) in by_status {
        let _ = writeln!(out, "{status}: {}", listed(&names));
    }
}
