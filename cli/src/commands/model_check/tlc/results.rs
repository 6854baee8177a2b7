//! The result of a search in TLC's words: violations with their traces, coverage and statistics.

use std::sync::atomic::Ordering;

use anyhow::Result;
use checker::{Confirmation, Limit, Outcome, Progress, Step, Trace, Value, Violation, ViolationKind};
use project::files;
use project::load::JAVA_OVERRIDE;
use report::diagnostics::render_diagnostics;

use super::arguments::Invocation;
use super::messages::{Console, code, now};
use super::trace_files::{TraceExport, TraceFormat, shown_fields};
use super::{PLAIN, exit};
use crate::commands::model_check::notation::{Notation, conjunction};
use crate::commands::model_check::{MISSED_LEVELS, ModelCheckResult};

struct Writer<'a> {
    checked: &'a ModelCheckResult,
    invocation: &'a Invocation,
    console: &'a Console,
    notation: Notation<'a>,
}

/// Writes the result, and returns the exit code.
pub(super) fn report(checked: &ModelCheckResult, invocation: &Invocation) -> Result<u8> {
    let report = &checked.report;
    let console = &invocation.console;
    let writer = Writer {
        checked,
        invocation,
        console,
        notation: Notation { model: &checked.model, sources: &checked.sources, has_variants: false },
    };
    for warning in checked.warnings.iter().chain(&report.asymmetry) {
        console.warning(
            code::GENERAL,
            &render_diagnostics(&checked.sources, std::slice::from_ref(warning), PLAIN),
        );
    }

    let of_passed: Vec<u8> = report.passed.iter().map(|it| writer.violation(it)).collect();
    if report.n_passed > of_passed.len() {
        console.error(
            code::GENERAL,
            &format!("{} more violations are not shown.", report.n_passed - of_passed.len()),
        );
    }
    let exit_code = match &report.outcome {
        Outcome::Violation(violation) => writer.violation(violation),
        Outcome::EvaluationError(error, trace) => {
            let place = writer.notation.place(error.span, "Line", "column", "in");
            console.error(
                code::GENERAL,
                &format!("An expression cannot be evaluated: {}\n0. {place}", error.message),
            );
            writer.behavior(trace);
            match error.formula {
                Some(ViolationKind::Assumption | ViolationKind::Postcondition) => exit::ASSUMPTION,
                Some(ViolationKind::Invariant) if trace.steps.len() > 1 => exit::INVARIANT_EVALUATION,
                Some(_) | None => exit::EVALUATION,
            }
        }
        Outcome::Complete | Outcome::Stopped(Limit::Exit) => {
            of_passed.first().copied().unwrap_or_else(|| writer.success())
        }
        Outcome::Stopped(Limit::Memory | Limit::States) => {
            console.error(code::GENERAL, "The state space is too large for the memory; -Xmx sets that.");
            exit::TOO_LARGE
        }
        Outcome::Stopped(_) => {
            console.error(code::GENERAL, "The search was interrupted.");
            exit::OTHER
        }
    };

    let trace = report.trace().or(report.passed.first().map(|it| &it.trace));
    if let Some(trace) = trace {
        let export = TraceExport { checked, notation: writer.notation, trace };
        for (format, file) in &invocation.trace_files {
            match export.text(*format, file) {
                Some(text) => {
                    // As with TLC, a trace in TLA+ replaces that of the last run.
                    let is_trace_module = !matches!(format, TraceFormat::Json | TraceFormat::Dot);
                    if is_trace_module { files::write_source(file, text) } else { files::write(file, text) }?;
                    console.line(&format!("\"CounterExample written: {}\"", file.display()));
                }
                None => console.warning(
                    code::GENERAL,
                    &format!(
                        "{} is not written: only TLC reads and writes its binary format.",
                        file.display()
                    ),
                ),
            }
        }
    }
    for line in checked.slowdowns() {
        console.warning(code::GENERAL, &format!("This model is slow: {line}."));
    }
    if invocation.has_coverage {
        writer.coverage();
    }
    writer.statistics();
    let fails_by_warning = exit_code == exit::SUCCESS && console.has_fatal_warning.load(Ordering::SeqCst);
    Ok(if fails_by_warning { exit::OTHER } else { exit_code })
}

impl Writer<'_> {
    fn success(&self) -> u8 {
        let ModelCheckResult { report, model, sources, .. } = self.checked;
        let warnings = render_diagnostics(sources, &report.diagnostics(model), PLAIN);
        if !warnings.is_empty() {
            self.console.warning(code::GENERAL, &warnings);
        }
        if self.checked.may_miss_levels(&self.invocation.args) {
            self.console.warning(code::GENERAL, &format!("This search is depth-first, and {MISSED_LEVELS}."));
        }
        if report.n_states == 0 && model.task().behavior.is_some() {
            self.console.warning(code::GENERAL, "There is no initial state.");
        }

        if let Some(ignored) = self.checked.warnings.iter().find(|it| it.code == JAVA_OVERRIDE) {
            self.console
                .error(code::GENERAL, &format!("TLC would check another model: {}.", ignored.message));
            return exit::OTHER;
        }

        let args = &self.invocation.args;
        if args.walks.is_none() && args.is_timeout_planned && matches!(report.outcome, Outcome::Stopped(_)) {
            self.console
                .message(code::SUCCESS, "Model checking stopped early. No error has been found so far.");
        } else if args.walks.is_none() {
            let lines = [
                "Model checking completed. No error has been found.",
                "  Estimates of the probability that TLC did not check all reachable states",
                "  because two distinct states had the same fingerprint:",
                &format!("  calculated (optimistic):  val = {:.1E}", report.collision_probability()),
            ];
            self.console.message(code::SUCCESS, &lines.join("\n"));
        }
        exit::SUCCESS
    }

    /// Writes a violation with its trace, and returns its exit code.
    fn violation(&self, Violation { kind, name, span, trace, confirmation, within, .. }: &Violation) -> u8 {
        if matches!(confirmation, Confirmation::Denied(_)) {
            self.console
                .error(code::GENERAL, "The reference interpreter rejects a trace; please report this bug.");
            return exit::OTHER;
        }

        let place = self.notation.location(*span);
        let initially =
            || format!("is violated by the initial state:\n{}\n", self.state(None, &trace.steps[0]));
        let is_initial = trace.steps.len() == 1;
        let (code, text, exit_code) = match kind {
            ViolationKind::Assumption => {
                (code::ASSUMPTION_FALSE, format!("Assumption {place} is false."), exit::ASSUMPTION)
            }
            ViolationKind::Postcondition | ViolationKind::Impossible => (
                code::POSTCONDITION_FALSE,
                format!("Postcondition {name} at {place} is false."),
                exit::ASSUMPTION,
            ),
            ViolationKind::Invariant if is_initial => {
                (code::INVARIANT_INITIAL, format!("Invariant {name} {}", initially()), exit::SAFETY)
            }
            ViolationKind::Invariant => {
                (code::INVARIANT, format!("Invariant {name} is violated."), exit::SAFETY)
            }
            ViolationKind::InitialProperty => {
                (code::PROPERTY_INITIAL, format!("Property {name} {}", initially()), exit::LIVENESS)
            }
            ViolationKind::ActionProperty => {
                (code::ACTION_PROPERTY, format!("Action property {name} is violated."), exit::LIVENESS)
            }
            ViolationKind::Liveness => {
                (code::TEMPORAL_PROPERTY, format!("Temporal property {name} was violated.\n"), exit::LIVENESS)
            }
            ViolationKind::Deadlock => (code::DEADLOCK, "Deadlock reached.".to_owned(), exit::DEADLOCK),
            ViolationKind::Assertion => {
                let text = "The first argument of Assert evaluated to FALSE; the second argument was:";
                let is_in_invariant = *within == Some(ViolationKind::Invariant) && !is_initial;
                let exit_code = if is_in_invariant { exit::INVARIANT_EVALUATION } else { exit::ASSERTION };
                (code::ASSERTION, format!("{text}\n{}", Value::Str(name.clone())), exit_code)
            }
        };

        self.console.error(code, &text);
        if *kind == ViolationKind::Liveness && !self.console.is_tool {
            // Scripts search for the wording of earlier versions of TLC.
            self.console.error(code, "Temporal properties were violated.\n");
        }
        if ![code::INVARIANT_INITIAL, code::PROPERTY_INITIAL].contains(&code) {
            self.behavior(trace);
        }
        exit_code
    }

    fn behavior(&self, Trace { steps, cycle }: &Trace) {
        match cycle {
            _ if steps.is_empty() => return,
            Some(_) => self
                .console
                .error(code::COUNTEREXAMPLE, "The following behavior constitutes a counter-example:\n"),
            None => self.console.error(code::BEHAVIOR, "The behavior up to this point is:"),
        }

        for (position, step) in steps.iter().enumerate() {
            let before = position.checked_sub(1).map(|it| &steps[it]);
            let action = before
                .map_or_else(|| "<Initial predicate>".to_owned(), |_| self.notation.action(&step.label));
            self.console.state(
                code::STATE,
                position + 1,
                &format!("{action}\n{}\n", self.state(before, step)),
            );
        }
        match cycle.as_ref().map(|it| (it.start, &it.closing)) {
            Some((start, Some(step))) => {
                self.console.back_to_state(start + 1, &self.notation.action(&step.label));
            }
            Some((_, None)) => self.console.state(code::STUTTERING, steps.len() + 1, "Stuttering"),
            None => {}
        }
    }

    fn state(&self, before: Option<&Step>, step: &Step) -> String {
        let hidden = before
            .filter(|_| self.invocation.shows_changes_only)
            .map_or_default(|it| shown_fields(self.checked, it));
        let all = shown_fields(self.checked, step);
        conjunction(all.iter().copied().filter(|it| !hidden.contains(it)), all.len())
    }

    fn coverage(&self) {
        self.console.message(code::COVERAGE_STARTS, &format!("The coverage statistics at {}", now()));
        let ModelCheckResult { report, model, .. } = self.checked;
        if let Some(behavior) = &model.task().behavior {
            let (name, span) = model.body_of(&behavior.init);
            let n_generated = report.progress.n_generated.saturating_sub(report.n_transitions);
            let text = format!(
                "<{name} {}>: {}:{n_generated}",
                self.notation.location(span),
                report.progress.n_initial
            );
            self.console.message(code::COVERAGE_OF_INIT, &text);
        }

        for action in &report.coverage {
            let (name, place) =
                (self.notation.definition(&action.action).0, self.notation.location(action.span));
            let name = name.rsplit('!').next().unwrap_or(name);
            self.console.message(
                code::COVERAGE_OF_ACTION,
                &format!("<{name} {place}>: {}:{}", action.n_states, action.n_transitions),
            );
        }
        self.console.message(code::COVERAGE_ENDS, "End of statistics.");
    }

    fn statistics(&self) {
        let (args, progress) = (&self.invocation.args, self.checked.report.progress);
        let Progress { n_states, n_generated, n_queued, depth, .. } = progress;
        if args.walks.is_some() || self.console.is_tool {
            self.console.progress(progress);
        }

        if args.walks.is_some() {
            let seed = args.seed.cast_signed();
            let text = format!(
                "The number of states generated: {n_generated}\nSimulation using seed {seed} and aril 0"
            );
            return self.console.message(code::SIMULATION_STATISTICS, &text);
        }
        let text = format!(
            "{n_generated} states generated, {n_states} distinct states found, {n_queued} states left on queue."
        );
        self.console.message(code::STATISTICS, &text);
        let depth = depth + usize::from(n_states > 0);
        self.console
            .message(code::DEPTH, &format!("The depth of the complete state graph search is {depth}."));
    }
}
