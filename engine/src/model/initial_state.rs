//! Checks that the configured model has an initial state. Without one, all its properties hold vacuously.

use lang::diag::{Code, Diagnostic};

use super::{ConfiguredModel, ModelCheck, backend};
use crate::stop::Stop;
use crate::verdict::checks::{CheckResult, Failure};

/// Whether a state exists. The model check does not count the states that violate a constraint.
pub(super) fn check(model: &ConfiguredModel, check: &ModelCheck, stop: &Stop) -> CheckResult {
    if check.n_states > 0 {
        return CheckResult::Passed;
    }

    let config = &model.configuration().config;
    match backend::has_initial_state(&model.shared.spec, config, stop) {
        Ok(true) => CheckResult::Passed,
        Err(reason) => CheckResult::NotRun(reason),
        Ok(false) => {
            let at =
                config.init.as_ref().or(config.specification.as_ref()).map_or(model.span(), |it| it.span);
            let message = "the configured model has no initial state";
            let error = Diagnostic::error(Code("no-initial-state"), message, at, "no state satisfies this")
                .help("compare the values of the constants with those that the initial predicate expects");
            Failure::Vacuous(Box::new(error)).into()
        }
    }
}
