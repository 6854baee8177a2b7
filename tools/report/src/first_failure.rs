//! The short report of a TLC model that is not proved: the one failure to work on, and what inference has tried. Its
//! author has written no invariant for the proof, so the other failures seldom say more.

use std::fmt::Write as _;

use engine::driver::Run;
use engine::search::{INFERENCE, OPEN_STEPS};
use engine::verdict::TheoremStatus;
use indexmap::IndexMap;
use lang::diag::{Diagnostic, Severity};
use lang::pluscal::Origins;
use lang::source::SourceMap;

use crate::Request;
use crate::findings::{Finding, Priority, detailed_findings};

/// The most lines that explain why a formula is false.
const MAX_EVALUATION: usize = 3;

/// Whether a run gets this report.
pub(crate) fn applies(run: &Run, request: &Request) -> bool {
    let has_failed = |status: &TheoremStatus| {
        matches!(status, TheoremStatus::NotProved(_) | TheoremStatus::NoProof | TheoremStatus::Blocked { .. })
    };
    let is_open =
        run.proof.iter().flat_map(|proof| &proof.verdicts.theorems).any(|it| has_failed(&it.status));
    is_open && request.options.may_infer && run.model.as_ref().is_some_and(|outcome| !outcome.is_violated())
}

/// Writes the most important finding, a line for each other kind of problem, and the end of inference. Returns
/// that finding.
pub(crate) fn write(out: &mut String, run: &Run, request: &Request) -> Option<Finding> {
    let mut findings = detailed_findings(run, request);
    // A failed obligation says more than the remark that a theorem has no proof.
    findings.sort_by_key(|it| {
        (it.diagnostic.severity != Severity::Error, it.priority, it.diagnostic.code.0 == "not-honored")
    });
    let first = (!findings.is_empty()).then(|| findings.remove(0));
    if let Some(first) = &first {
        write_finding(out, &run.front.sources, first);
    }

    let is_of_model = |it: &Finding| it.obligation.is_none() && it.priority != Priority::Consequence;
    let of_model: Vec<Diagnostic> =
        findings.extract_if(.., |it| is_of_model(it)).map(|it| it.diagnostic).collect();
    write_headlines(out, &of_model);
    if !findings.is_empty() {
        let _ = writeln!(out, "`-v` shows {}", engine::wording::counted(findings.len(), "more finding"));
    }

    let mut notes = run.front.decomposition.iter().flat_map(|it| &it.tree.notes);
    out.extend(notes.clone().filter(|note| note.starts_with(INFERENCE)).map(|note| format!("{note}\n")));
    // Each family of models has a list of open steps, and the first is that of the configured one.
    if let Some(steps) = notes.find_map(|note| note.strip_prefix(OPEN_STEPS)) {
        write_first_open_step(out, steps);
    }
    first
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
    let severity = crate::findings::severity_name(diagnostic.severity);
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
