//! The liveness properties of a module without a configuration.
//!
//! The liveness part of a property is the conjuncts that no finite trace violates. Only the search without
//! sorts (`configured`) checks them, so it is given the constants of the finite instance that is derived from
//! the sorts.

use anyhow::Result;
use checker::{Named, Outcome, Task};
use lang::config::Config;
use lang::diag::{Code, Diagnostic};
use project::load::LoadedModule;
use project::model_check::{Prepared, prepare};

use super::{ModelCheckResult, SearchRequest, configured};
use crate::args::ModelCheck;

/// The parts of the module's theorems, or of the formulas of `--check`.
pub(super) fn requested(loaded: &LoadedModule, args: &ModelCheck) -> Task {
    let prepared = prepare(&mut loaded.sources.clone(), &loaded.root, &loaded.library, &Config::default());
    let Ok(Prepared { mut module, .. }) = prepared else { return Task::default() };
    let mut task = Task::default();
    // The search with sorts reports the errors that concern it.
    let _ = task.add_theorems(&mut module, &args.check, loaded.root.name.span);
    let _ = configured::apply_check_option(&mut task, &mut module, args);
    task
}

/// Checks all properties without sorts, where the constants have these values. The error says why that is not
/// possible.
pub(super) fn check(
    loaded: LoadedModule,
    constants: &[(String, Option<checker::Value>)],
    request: SearchRequest<'_>,
) -> Result<Result<ModelCheckResult, String>> {
    let args = request.args;
    if args.unroll.is_some() || args.walks.is_some() || args.picture.is_some() {
        return Ok(Err("`--unroll`, `--walks` and `--picture` look for violated invariants only".to_owned()));
    }
    Ok(configured::check_instance(loaded, constants, None, request)?.and_then(|checked| {
        match checked.report.outcome {
            Outcome::EvaluationError(error, _) => Err(error.message),
            Outcome::Complete | Outcome::Violation(_) | Outcome::Stopped(_) => Ok(checked),
        }
    }))
}

/// Records in the result of a search with sorts that it did not check these liveness parts, and why.
pub(super) fn report_skipped(checked: &mut ModelCheckResult, parts: Vec<Named>, reason: &str) {
    for Named { name, formula } in parts {
        if !checked.skipped_liveness.contains(&name) {
            let message = format!("the liveness part of property `{name}` was not checked");
            let warning = Diagnostic::error(Code("liveness-unchecked"), message, formula.span, "").warning();
            checked
                .warnings
                .push(warning.note(reason).help("describe a finite model in a TLC configuration"));
            checked.skipped_liveness.push(name);
        }
    }
}
