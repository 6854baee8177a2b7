//! Model checks several invariants for a verdict on each: the search is repeated without one that fails.

use budget::stop::Stop;
use checker::{Confirmation, ErrorKind, Model, Outcome, Report, Value, ViolationKind};
use lang::ast::Name;
use lang::config::Config;
use lang::diag::Diagnostic;
use project::model_check;

use crate::backend::{SHORT_DIVISOR, explore, result_of};
use crate::{ModelCheck, ParsedSpec};

/// The invariants that are false or undefined in a reachable state, and the check of the others. The budget is
/// short, and the other lines of the configuration are not checked.
pub(super) fn check(
    spec: &ParsedSpec,
    config: &Config,
    stop: &Stop,
) -> (Vec<(Name, Diagnostic)>, ModelCheck) {
    let n_lines = |it: &Config| {
        let deadlock = usize::from(it.check_deadlock.is_some_and(|(is_checked, _)| is_checked));
        it.invariants.len() + it.properties.len() + it.postconditions.len() + it.possible.len() + deadlock
    };
    let n_configured = n_lines(config);
    let mut config = Config {
        properties: Vec::new(),
        postconditions: Vec::new(),
        possible: Vec::new(),
        alias: None,
        check_deadlock: config.invariants.first().map(|name| (false, name.span)),
        ..config.clone()
    };

    let mut violated = Vec::new();
    loop {
        let model = match model_check::compile(&mut spec.sources.clone(), &spec.root, &spec.library, &config)
        {
            Ok(model) => model,
            Err(errors) => {
                let reason = errors.into_iter().next().map_or_default(|error| error.message);
                return (violated, ModelCheck::not_checked(reason));
            }
        };
        let report = explore(&model, SHORT_DIVISOR, stop);
        let failed = failed_invariant(&model, &report);
        let Some(position) = config.invariants.iter().position(|name| Some(name.text.as_str()) == failed)
        else {
            // A state has not been checked against the properties that were left out.
            let mut rest = result_of(&model, &report);
            rest.end = if rest.has_passed() && n_lines(&config) < n_configured {
                crate::CheckEnd::Stopped
            } else {
                rest.end
            };
            return (violated, rest);
        };

        let name = config.invariants.remove(position);
        // A formula that cannot be enumerated may still be true.
        if matches!(&report.outcome, Outcome::EvaluationError(error, _) if matches!(error.kind, ErrorKind::Infinite | ErrorKind::Unsupported))
        {
            continue;
        }

        let trace = report.trace().map_or_default(|trace| trace.render_changes(&model));
        let diagnostic = report.diagnostics(&model).into_iter().next();
        violated.extend(diagnostic.map(|it| (name, it.note(trace.trim_end()))));
    }
}

/// The invariant that has ended a search, if one has.
fn failed_invariant<'m>(model: &'m Model, report: &'m Report) -> Option<&'m str> {
    match &report.outcome {
        Outcome::Violation(violation) => {
            let is_denied = matches!(violation.confirmation, Confirmation::Denied(_));
            (violation.kind == ViolationKind::Invariant && !is_denied).then_some(&violation.name)
        }
        Outcome::EvaluationError(_, trace) => {
            let last = &trace.steps.last()?.state;
            let is_defined =
                |formula| matches!(checker::interpret(model, formula, last, &[]), Ok(Value::Bool(_)));
            model.task().invariants.iter().find(|it| !is_defined(&it.formula)).map(|it| it.name.as_str())
        }
        Outcome::Complete | Outcome::Stopped(_) => None,
    }
}
