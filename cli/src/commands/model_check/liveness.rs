//! The liveness properties of a module without a configuration.
//!
//! The liveness part of a property is the conjuncts that no finite trace violates. Only the search without
//! sorts (`configured`) checks them, so it is given the constants of the finite instance that is derived from
//! the sorts.

use anyhow::Result;
use checker::{Named, Outcome, Task};
use engine::load::LoadedModule;
use engine::model_check::{Prepared, prepare};
use lang::config::Config;
use lang::diag::{Code, Diagnostic};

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
    mut loaded: LoadedModule,
    constants: &[(String, String)],
    request: SearchRequest<'_>,
) -> Result<Result<ModelCheckResult, String>> {
    let args = request.args;
    if args.unroll.is_some() || args.walks.is_some() || args.picture.is_some() {
        return Ok(Err("`--unroll`, `--walks` and `--picture` look for violated invariants only".to_owned()));
    }
    let mut config = Config::default();
    for (name, text) in constants {
        let Ok(binding) = configured::constant_binding(&mut loaded, name, text) else {
            return Ok(Err(format!("the value of `{name}` cannot be written in a configuration")));
        };
        config.bind(binding);
    }
    let model = match configured::compile(&mut loaded, &config, args, &[])? {
        Ok(model) => model,
        Err(errors) => return Ok(Err(errors.into_iter().next().map_or_default(|it| it.message))),
    };
    let report = checker::check(&model, &request.options);
    if let Outcome::EvaluationError(error, _) = report.outcome {
        return Ok(Err(error.message));
    }
    let mut checked = ModelCheckResult::new(loaded.sources, model, report, args);
    checked.warnings.extend(loaded.diagnostics);
    Ok(Ok(checked))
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
