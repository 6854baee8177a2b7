//! The short report of a TLC model that is not proved: the one failure to work on, and what inference has tried. Its
//! author has written no invariant for the proof, so the other failures seldom say more.

use std::fmt::Write as _;

use indexmap::IndexMap;
use lang::diag::{Diagnostic, Severity};
use lang::pluscal::Origins;
use lang::source::SourceMap;
use verdict::Verdict;
use verdict::finding::{Finding, Priority};
use verdict::record::{NoteKind, Proof};
use verdict::wording::{counted, severity_name};

/// The most lines that explain why a formula is false.
const MAX_EVALUATION: usize = 3;

/// Whether a run gets this report.
pub(crate) fn applies(verdict: &Verdict) -> bool {
    verdict.proof.as_ref().is_some_and(|it| it.may_infer && it.theorems.iter().any(|it| it.status.is_open()))
        && verdict.model.as_ref().is_some_and(|model| !model.is_violated())
}

/// Writes the most important finding, a line for each other kind of problem, and the end of inference. Returns
/// the next step.
pub(crate) fn write(out: &mut String, verdict: &Verdict, proof: &Proof) -> Option<String> {
    let mut findings = verdict.findings.clone();
    // A failed obligation says more than the remark that a theorem has no proof.
    findings.sort_by_key(|it| {
        (it.diagnostic.severity != Severity::Error, it.priority, it.diagnostic.code.0 == "not-honored")
    });
    let first = (!findings.is_empty()).then(|| findings.remove(0));
    if let Some(first) = &first {
        write_finding(out, &verdict.sources, first);
    }

    let is_of_model = |it: &Finding| it.obligation.is_none() && it.priority != Priority::Consequence;
    let of_model: Vec<Diagnostic> =
        findings.extract_if(.., |it| is_of_model(it)).map(|it| it.diagnostic).collect();
    write_headlines(out, &of_model);
    if !findings.is_empty() {
        let _ = writeln!(out, "`-v` shows {}", counted(findings.len(), "more finding"));
    }

    let notes = |kind| proof.notes.iter().filter(move |note| note.kind == kind).map(|note| &note.text);
    out.extend(notes(NoteKind::Inference).map(|note| format!("{note}\n")));
    // Each family of models has a list of open steps, and the first is that of the configured one.
    if let Some((_, steps)) = notes(NoteKind::OpenSteps).find_map(|note| note.split_once(':')) {
        write_first_open_step(out, steps);
    }
    first?.next_step
}

/// Writes the first step at which the kernel's search has stopped, and the number of the others. Each has a line.
fn write_first_open_step(out: &mut String, steps: &str) {
    let mut steps = steps.trim_start().lines();
    let _ = write!(out, "the kernel's search stops for {}", steps.next().unwrap_or_default());
    if let n_others @ 1.. = steps.count() {
        let _ = write!(out, " (`-v` shows {n_others} more)");
    }
    out.push('\n');
}

/// Writes the headline of the first diagnostic with each code, and the number of the others.
pub(crate) fn write_headlines(out: &mut String, diagnostics: &[Diagnostic]) {
    let mut by_code: IndexMap<&str, Vec<&Diagnostic>> = IndexMap::new();
    for diagnostic in diagnostics {
        by_code.entry(diagnostic.code.0).or_default().push(diagnostic);
    }
    for group in by_code.values() {
        write_headline(out, group[0]);
        if group.len() > 1 {
            let _ = write!(out, " (`-v` shows {} more)", group.len() - 1);
        }
        out.push('\n');
    }
}

/// Writes the first line of a diagnostic without its end, and its help if that is all that a reader needs.
fn write_headline(out: &mut String, diagnostic: &Diagnostic) {
    let severity = severity_name(diagnostic.severity);
    let _ = write!(out, "{severity}[{}]: {}", diagnostic.code.0, diagnostic.message);
    out.extend(
        diagnostic.help.iter().filter(|_| diagnostic.code.0 == "outside-model").flat_map(|help| ["; ", help]),
    );
}

fn write_finding(
    out: &mut String,
    sources: &SourceMap,
    Finding { diagnostic, counterexample, .. }: &Finding,
) {
    write_headline(out, diagnostic);
    let (span, file) = (diagnostic.primary.span, &sources.files[diagnostic.primary.span.file]);
    let (line, column) = sources.line_col(Origins::new(span.file, &file.text).find(span).unwrap_or(span));
    let text = file.text.lines().nth(line - 1).unwrap_or_default().trim();
    let _ = writeln!(out, "\n  {}:{line}:{column}: {text}", file.name);

    let states = counterexample.iter().flat_map(|it| it.to_brief_lines(MAX_EVALUATION));
    let notes = diagnostic.notes.iter().flat_map(|note| note.lines()).map(str::to_owned);
    let help = diagnostic
        .help
        .iter()
        .filter(|help| !help.starts_with("to reproduce"))
        .map(|help| format!("help: {help}"));
    for line in states.chain(notes).chain(help) {
        let _ = writeln!(out, "    {line}");
    }
    out.push('\n');
}
