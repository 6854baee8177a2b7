//! The text report of a model check: the model, the trace, diagnostics, coverage, and the verdict.

use std::fmt::Write as _;
use std::ops::RangeInclusive;

use budget::stop::Reason;
use checker::{Limit, Outcome};
use project::omissions;
use refute::{UnrollEnd, UnrollResult};
use report::diagnostics::render_diagnostics;
use report::text::Style;
use verdict::exit::ExitStatus;
use verdict::wording::{counted, listed};

use super::{MISSED_LEVELS, ModelCheckResult, Summary};

/// Values of constants are truncated to this length.
const MAX_VALUE_CHARS: usize = 400;
/// A smaller probability of a collision is not worth a line.
const MIN_SHOWN_PROBABILITY: f64 = 1e-12;

pub(super) fn render(summary: &Summary<'_>, style: Style) -> String {
    let mut out = String::new();
    if style.detail > 0 {
        render_header(&mut out, summary);
        render_findings(&mut out, summary.checked, style);
        render_statistics(&mut out, summary);
    }
    let _ = writeln!(out, "{}", [vec![verdict(summary)], caveats(summary)].concat().join("; "));
    out
}

/// What the verdict alone would hide: each way in which the search was cut.
fn caveats(Summary { checked, args, .. }: &Summary<'_>) -> Vec<String> {
    let (report, task) = (&checked.report, checked.model.task());
    if report.n_passed > 0 {
        return vec![format!("the search went on after {}", counted(report.n_passed, "violation"))];
    }
    if report.trace().is_some() || task.behavior.is_none() || checked.may_lack_initial_states() {
        return Vec::new();
    }

    let constraints = task.constraints.iter().chain(&task.action_constraints);
    let constraints: Vec<String> = constraints.map(|it| it.name.clone()).collect();
    let (first, last) = (args.instance.integers.start(), args.instance.integers.end());
    let has_no_property = checked.configuration.is_some() && checked.checked_names().is_empty();
    let caveats = [
        has_no_property.then(|| "no property is configured".to_owned()),
        (!constraints.is_empty()).then(|| format!("within {}", listed(&constraints))),
        report.may_hide_loops.then(|| "a constraint may hide a liveness violation".to_owned()),
        (!checked.replaced_sets.is_empty()).then(|| format!("with {}", listed(&checked.replaced_sets))),
        task.view.as_ref().map(|_| "under a `VIEW`".to_owned()),
        (!report.bounded.is_empty()).then(|| format!("with `Nat` and `Int` cut to {first}..{last}")),
        report.deadlock.as_ref().map(|it| format!("then a deadlock after {}", counted(it.length(), "step"))),
    ];
    caveats.into_iter().flatten().collect()
}

fn render_header(out: &mut String, summary: &Summary<'_>) {
    let checked = summary.checked;
    let configuration =
        checked.configuration.as_ref().map_or_default(|name| format!(", configuration {name}"));
    let _ = writeln!(out, "{}: module {}{configuration}", summary.file, checked.model.module().name);
    for (name, value) in checked.constants.iter().filter(|(_, value)| value != "an operator") {
        let _ = match value.char_indices().nth(MAX_VALUE_CHARS) {
            _ if name == value => writeln!(out, "  {name} is a model value"),
            Some((end, _)) => writeln!(out, "  {name} = {}...", &value[..end]),
            None => writeln!(out, "  {name} = {value}"),
        };
    }
    for note in &checked.notes {
        let _ = writeln!(out, "  {note}");
    }
    for name in &checked.unevaluated_assumptions {
        let _ = writeln!(out, "  the assumption `{name}` could not be evaluated on this instance");
    }
    out.push('\n');
}

fn render_findings(out: &mut String, checked: &ModelCheckResult, style: Style) {
    let ModelCheckResult { model, report, .. } = checked;
    let mut found = report.diagnostics(model);
    // A deadlock that may come from cutting `Nat` is no error, and gets one line among the statistics.
    found.retain(|finding| report.trace().is_some() || finding.code.0 != "deadlock");
    let deadlock = report.deadlock.as_ref().filter(|_| style.detail > 1);
    if let Some(trace) = report.trace().or(deadlock).filter(|trace| !trace.steps.is_empty()) {
        let _ = writeln!(out, "{}", trace.render(model));
    }
    if let Some(first) = found.first_mut() {
        first.notes.extend(checked.hints.iter().cloned());
    }
    found.extend(checked.warnings.iter().cloned());
    out.push_str(&render_diagnostics(&checked.sources, &found, style));

    for violation in &report.passed {
        let _ = writeln!(out, "{}", violation.trace.render(model));
        out.push_str(&render_diagnostics(&checked.sources, &[violation.diagnostic()], style));
    }
}

fn render_statistics(out: &mut String, summary: &Summary<'_>) {
    let Summary { checked, args, time, .. } = summary;
    let ModelCheckResult { report, sources, model, .. } = checked;
    let task = model.task();
    if checked.unrolled.is_some() || task.behavior.is_none() {
        let _ = writeln!(out, "{:.1} s", time.as_secs_f64());
    } else {
        let kind = if args.walks.is_some() { "visited state" } else { "distinct state" };
        let transitions = counted(usize::try_from(report.n_transitions).unwrap_or(usize::MAX), "transition");
        let _ = writeln!(
            out,
            "{}, {transitions}, depth {}; {:.1} s",
            counted(report.n_states, kind),
            report.depth,
            time.as_secs_f64()
        );
    }
    if report.n_permutations > 1 {
        let _ = writeln!(out, "symmetry: {} permutations", report.n_permutations);
    }
    if let Some(probability) = checked.collision_probability(args).filter(|it| *it >= MIN_SHOWN_PROBABILITY) {
        let _ = writeln!(out, "probability that a collision of fingerprints hid a state: {probability:.1e}");
    }
    for line in checked.slowdowns() {
        let _ = writeln!(out, "{line}");
    }
    if report.n_transitions > 0 && checked.unrolled.is_none() {
        let width =
            report.coverage.iter().map(|it| it.action.chars().count()).fold("action".len(), usize::max);
        let _ = writeln!(out, "  {:width$}  transitions  new states", "action");
        for action in &report.coverage {
            let remark = if action.n_transitions == 0 { "  never taken" } else { "" };
            let _ = writeln!(
                out,
                "  {:width$}  {:>11}  {:>10}{remark}",
                action.action, action.n_transitions, action.n_states
            );
        }
    }
    let mut lines: Vec<String> =
        report.bounded.iter().map(|span| sources.line_col(*span).0.to_string()).collect();
    lines.dedup();
    if !lines.is_empty() {
        let (range, noun) = (&args.instance.integers, if lines.len() == 1 { "line" } else { "lines" });
        let _ = writeln!(
            out,
            "infinite sets of integers were read as {}..{} at {noun} {}",
            range.start(),
            range.end(),
            lines.join(", ")
        );
    }
    if let Some(trace) = &report.deadlock {
        let _ = writeln!(out, "deadlock after {} (`-v` shows the trace)", counted(trace.length(), "step"));
    }
    let mut names: Vec<String> = checked.checked_names().into_iter().map(str::to_owned).collect();
    names.extend((!task.assumptions.is_empty()).then(|| counted(task.assumptions.len(), "assumption")));
    let checks_deadlock = matches!(task.deadlock, checker::Deadlock::Forbid(_))
        || matches!(&report.outcome, Outcome::Violation(it) if it.kind == checker::ViolationKind::Deadlock);
    names.extend(checks_deadlock.then(|| "deadlock".to_owned()));
    let _ = writeln!(
        out,
        "checked: {}",
        if names.is_empty() { "no property".to_owned() } else { names.join(", ") }
    );
}

/// The last line.
fn verdict(summary: &Summary<'_>) -> String {
    let Summary { checked, args, status, .. } = summary;
    let (seen, task) = (counted(checked.report.n_states, "state"), checked.model.task());
    let liveness = checked.unchecked_liveness();
    match (&checked.report.outcome, status) {
        (_, ExitStatus::Internal) => "INTERNAL ERROR: the reference interpreter rejects the trace".to_owned(),
        (Outcome::Violation(violation), ExitStatus::Refuted) => format!("VIOLATED: {}", violation.subject()),
        (Outcome::Violation(violation), _) => format!("NOT CONFIRMED: {} may be violated", violation.name),
        (Outcome::EvaluationError(..), _) => {
            format!("NOT SEARCHED: an evaluation error ended the search after {seen}")
        }
        (_, ExitStatus::NothingSelected) => format!("NOTHING CHECKED in {seen}"),
        (_, ExitStatus::Vacuous) => format!("VACUOUS: {}", checked.vacuity().unwrap_or_default()),
        (Outcome::Stopped(limit), _) => match (&checked.unrolled, &args.unroll) {
            (Some(unrolled), Some(depths)) => render_bounded_verdict(unrolled, depths),
            _ => format!("PARTIAL: nothing is violated in {seen}; {}", describe_limit(*limit, summary)),
        },
        (Outcome::Complete, _) if checked.may_lack_initial_states() => {
            let range = &args.instance.integers;
            format!(
                "NOTHING CHECKED: no initial state has its numbers in {}..{}; `--integers` sets that range",
                range.start(),
                range.end()
            )
        }
        (Outcome::Complete, _) if let Some(omission) = omissions::describe(checked.omissions()) => {
            format!("PARTIAL: nothing is violated in {seen}, but {omission}")
        }
        (Outcome::Complete, _) if !liveness.is_empty() => {
            format!(
                "PARTIAL: no safety property is violated in {seen}; the liveness of {} was not checked",
                listed(&liveness)
            )
        }
        (Outcome::Complete, ExitStatus::Undecided) => {
            format!("PARTIAL: not everything could be evaluated in {seen}")
        }
        (Outcome::Complete, _) if task.behavior.is_none() => {
            "NOTHING VIOLATED: all assumptions hold".to_owned()
        }
        (Outcome::Complete, _) if args.walks.is_some() => {
            format!("NOTHING VIOLATED in {seen} of random walks")
        }
        (Outcome::Complete, _) if checked.may_miss_levels(args) => {
            format!("NOTHING VIOLATED in {seen} of a depth-first search; {MISSED_LEVELS}")
        }
        (Outcome::Complete, _) if checked.has_other_theorems => {
            format!(
                "NOTHING VIOLATED in any of {seen} of this instance; the configuration was checked, not the theorems"
            )
        }
        (Outcome::Complete, _) => format!("NOTHING VIOLATED in any of {seen} of this instance"),
    }
}

fn describe_limit(limit: Limit, summary: &Summary<'_>) -> String {
    let args = summary.args;
    match limit {
        Limit::States => "stopped at the limit on states (`--max-states`)".to_owned(),
        Limit::Depth => format!("stopped at depth {} (`--depth`)", summary.checked.report.depth),
        Limit::Time | Limit::Steps => format!("stopped after {} s (`--timeout`)", args.timeout),
        Limit::Memory => format!("stopped before exceeding {} MB (`--memory`)", args.memory),
        Limit::Disk => "stopped by a failure of the disk (`--state-dir`)".to_owned(),
        Limit::Interrupted if summary.stop == Some(Reason::Deadline) => {
            "stopped by `--time-limit`".to_owned()
        }
        Limit::Interrupted => "interrupted".to_owned(),
        Limit::Exit => "stopped by `TLCSet(\"exit\", TRUE)`".to_owned(),
    }
}

/// Renders the verdict when bounded model checking finds no violation. That is not a proof, because the
/// encoding omits values that it cannot represent.
fn render_bounded_verdict(unrolled: &UnrollResult, depths: &RangeInclusive<usize>) -> String {
    let searched = match (unrolled.searched, depths.start()) {
        (Some(depth), 0) => format!("in up to {}", counted(depth, "step")),
        (Some(depth), first) => format!("after {first} to {}", counted(depth, "step")),
        (None, _) => "before any depth was searched completely".to_owned(),
    };
    let why = match unrolled.end {
        UnrollEnd::Found(_) | UnrollEnd::Exhausted => {
            "other depths and instances were not searched (`--unroll`, `--size`, `--integers`)"
        }
        UnrollEnd::Stopped => "the search timed out (`--timeout`) or was interrupted",
        UnrollEnd::TooLarge => "greater depths are too large for the solver",
        UnrollEnd::Unconfirmed => "a longer candidate could not be confirmed",
    };
    format!("PARTIAL: no violation was found {searched}; {why}")
}
