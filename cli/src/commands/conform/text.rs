//! The text report of a trace validation, and the diagnostics that the JSON report shares.

use std::fmt::Write as _;

use checker::{Limit, ViolationKind};
use conform::{Failure, Gap, Line, Outcome, Position, Report, Violation};
use lang::diag::{Code, Diagnostic};
use lang::print::on_one_line;
use report::diagnostics::render_diagnostics;
use report::text::Style;
use verdict::wording::{grouped, listed};

use super::{Unchecked, Validation, max_unlogged};

/// An invalid line has no span, since logs are not kept in memory.
const INVALID_LOG: Code = Code("invalid-log");

pub(super) fn render(validation: &Validation<'_>, style: Style) -> String {
    let (loaded, mut out) = (&validation.loaded, String::new());
    let diagnostics = render_diagnostics(&loaded.sources, &diagnostics(validation), style);
    let Ok(report) = &validation.report else { return diagnostics };
    if style.detail > 0 {
        let configuration =
            loaded.configuration.as_ref().map(|found| format!(", configuration {}", found.name));
        let (file, module) = (validation.file(), &loaded.root.name.text);
        let _ = writeln!(out, "{file}: module {module}{}", configuration.unwrap_or_default());
        for name in &validation.unchecked.assumptions {
            let _ = writeln!(out, "  the assumption `{name}` could not be evaluated");
        }
        let _ = write!(out, "\n{diagnostics}");
        if let Outcome::Invalid(invalid) = &report.outcome {
            let place = place(validation, &invalid.line);
            let _ =
                writeln!(out, "error[{}]: {place}: {}", INVALID_LOG.0, on_one_line(&invalid.problem.message));
            if !invalid.line.text.is_empty() {
                let _ = writeln!(out, "  = the line: {}", invalid.line.text);
            }
            if let Some(help) = &invalid.problem.help {
                let _ = writeln!(out, "  = help: {}", on_one_line(help));
            }
            out.push('\n');
        }
        let (states, seconds) = (plural(report.n_states, "state"), validation.time.as_secs_f64());
        let _ = writeln!(out, "{states} visited; {seconds:.1} s");
    }
    let _ = writeln!(out, "{}{}", verdict(validation, report), caveats(validation, report));
    out
}

fn verdict(validation: &Validation<'_>, report: &Report) -> String {
    let steps = plural(report.n_steps, "step");
    let violated = report.violations.iter().map(|it| format!("`{}` {}", it.name, moment(validation, it)));
    let violated = violated.collect::<Vec<_>>().join(", ");

    match &report.outcome {
        Outcome::Accepted if let Some(omission) = validation.omission() => {
            format!("UNDECIDED: the log of {steps} fits, but {omission}")
        }
        Outcome::Accepted => format!("ACCEPTED: the log of {steps} is a behavior of the specification"),
        Outcome::Violated => format!("REJECTED: the log violates {violated}"),
        Outcome::Empty => "NOTHING CHECKED: the log is empty".to_owned(),
        Outcome::Invalid(invalid) => {
            format!("INVALID LOG: {} cannot be read", place(validation, &invalid.line))
        }
        Outcome::Failed(_) if !violated.is_empty() => format!("UNDECIDED: the log may violate {violated}"),
        Outcome::Failed(failure) => match (&failure.gap, subject(validation, failure.line.as_ref())) {
            (None, subject) => format!("REJECTED: {subject} does not fit, after {steps}"),
            (Some(_), subject) => format!("UNDECIDED: the search stopped at {subject}, after {steps}"),
        },
    }
}

/// What the verdict alone would hide.
fn caveats(validation: &Validation<'_>, report: &Report) -> String {
    let mut out = String::new();
    if report.n_skipped > 0 {
        let _ = write!(out, "; {} skipped", plural(report.n_skipped, "line"));
    }
    let Unchecked { assumptions, liveness, .. } = &validation.unchecked;
    let is_accepted = matches!(report.outcome, Outcome::Accepted);
    let unevaluated = if is_accepted { assumptions } else { &report.unevaluated_invariants };
    if !unevaluated.is_empty() {
        let _ = write!(out, "; {} could not be evaluated", listed(unevaluated));
    }
    if is_accepted && !liveness.is_empty() {
        let _ = write!(
            out,
            "; no log shows the liveness of {}",
            listed(&Vec::from_iter(liveness.iter().cloned()))
        );
    }
    out
}

/// The errors that are located in the specification.
pub(super) fn diagnostics(validation: &Validation<'_>) -> Vec<Diagnostic> {
    let report = match &validation.report {
        Ok(report) => report,
        Err(errors) => return errors.clone(),
    };
    let mut found: Vec<Diagnostic> =
        report.violations.iter().map(|it| describe_violation(validation, it)).collect();

    if let Outcome::Failed(failure) = &report.outcome {
        if failure.mismatch.is_some() || failure.gap.is_none() {
            found.push(describe_mismatch(validation, failure));
        }
        found.extend(failure.gap.iter().map(|gap| describe_gap(validation, &gap.0, gap.1.as_ref())));
    }
    found
}

fn describe_violation(validation: &Validation<'_>, violation: &Violation) -> Diagnostic {
    let Violation { name, kind, line, conjunct, .. } = violation;
    let kind = if *kind == ViolationKind::Invariant { "invariant" } else { "property" };
    let message = format!("{kind} `{name}` is violated {}", moment(validation, violation));
    let mut error = Diagnostic::error(Code("trace-violation"), message, conjunct.span, &conjunct.reason);

    error.notes.extend(line.iter().map(|line| format!("the line: {}", line.text)));
    error.notes.extend(conjunct.values.iter().map(|(name, value)| format!("{name} = {value}")));
    error
}

/// Where in the log an invariant is violated.
fn moment(validation: &Validation<'_>, violation: &Violation) -> String {
    match &violation.line {
        None => "in the initial state".to_owned(),
        Some(line) if violation.is_unlogged => {
            format!("in an unlogged step before {}", place(validation, line))
        }
        Some(line) => format!("at {}", place(validation, line)),
    }
}

fn describe_mismatch(validation: &Validation<'_>, failure: &Failure) -> Diagnostic {
    let subject = subject(validation, failure.line.as_ref());
    let (code, message) = match (&failure.gap, &failure.line) {
        (Some(_), _) => (Code("trace-undecided"), format!("no behavior was found that fits {subject}")),
        (None, None) => (Code("trace-mismatch"), "the specification has no initial state".to_owned()),
        (None, Some(_)) => {
            let kind = if failure.is_initial { "an initial state" } else { "a step" };
            (Code("trace-mismatch"), format!("{subject} is not {kind} of the specification"))
        }
    };
    let (span, label) = failure
        .mismatch
        .as_ref()
        .map_or((validation.loaded.root.name.span, ""), |mismatch| (mismatch.span, &mismatch.reason));
    let mut error = Diagnostic::error(code, message, span, label);
    error.notes.extend(failure.line.iter().map(|line| format!("the line: {}", line.text)));
    let values = failure.mismatch.iter().flat_map(|mismatch| &mismatch.values);
    error.notes.extend(values.map(|(name, value)| format!("{name} = {value}")));
    if failure.n_tried > 1 {
        let states = plural(failure.n_tried as u64, "state");
        error = error.note(format!("the line was tried from {states}; this is the closest fit"));
    }
    error
}

fn describe_gap(validation: &Validation<'_>, gap: &Gap, line: Option<&Line>) -> Diagnostic {
    let (args, module) = (validation.args, validation.loaded.root.name.span);
    let log_more = "log more arguments or variables";
    let (span, problem, help) = match gap {
        Gap::Error(error) => {
            (error.span, error.message.clone(), "guard the expression, or check the logged values".to_owned())
        }
        Gap::Unenumerated { name, span } => (
            *span,
            format!("`{name}` ranges over a set that is too large to enumerate"),
            match line {
                Some(_) => format!("log the value of `{name}`"),
                None => format!("log the value of `{name}` in a first line with `\"init\": true`"),
            },
        ),
        Gap::Unassigned { name, span } => (
            *span,
            format!("`{name}` is given no value"),
            "assign it in the specification, or log it".to_owned(),
        ),
        Gap::Ambiguous(value) => {
            (module, value.clone(), "write the value with `#set`, `#tup` or `#map`".to_owned())
        }
        Gap::Unlogged => (
            module,
            format!("more than {} can be taken", plural(max_unlogged(args).into(), "unlogged step")),
            "raise `--max-unlogged`, or name fewer actions with `--unlogged`".to_owned(),
        ),
        Gap::Discarded => {
            (module, "other ways to take this step were discarded".to_owned(), log_more.to_owned())
        }
        Gap::Limit(Limit::States) => (
            module,
            format!("more than {} are possible", plural(args.max_states.into(), "state")),
            format!("{log_more}, or raise `--max-states`"),
        ),
        Gap::Limit(Limit::Memory | Limit::Disk) => {
            (module, "the memory limit was reached".to_owned(), format!("{log_more}, or raise `--memory`"))
        }
        Gap::Limit(Limit::Steps | Limit::Depth) => {
            (module, "the step is too costly to evaluate".to_owned(), log_more.to_owned())
        }
        Gap::Limit(Limit::Time) => {
            (module, "the time limit was reached".to_owned(), format!("{log_more}, or raise `--time-limit`"))
        }
        Gap::Limit(Limit::Interrupted | Limit::Exit) => {
            (module, "the run was interrupted".to_owned(), "run the command again".to_owned())
        }
    };
    let message = format!("the search is incomplete at {}: {problem}", subject(validation, line));
    Diagnostic::error(Code("trace-undecided"), message, span, "").help(help)
}

fn subject(validation: &Validation<'_>, line: Option<&Line>) -> String {
    line.map_or_else(|| "the initial state".to_owned(), |line| place(validation, line))
}

fn place(validation: &Validation<'_>, line: &Line) -> String {
    let name = validation.log_name(line.log);
    match line.position {
        Position::Line(number) => format!("{name}:{number}"),
        Position::State(index) => format!("state {index} of {name}"),
    }
}

fn plural(n: u64, noun: &str) -> String {
    format!("{} {noun}{}", grouped(n), if n == 1 { "" } else { "s" })
}
