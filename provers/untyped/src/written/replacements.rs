//! Decides what a written proof, which is about the module as it is written, says about a configured one.

use lang::config::Replacement;
use lang::resolved::Module;
use problem::{Problem, kernel_source};

/// What the family of a run replaces.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Replaced {
    /// Only declared constants, so every theorem stays true.
    Constants,
    /// Also definitions. A proof counts only if steps are required, for its theorem as written. No automatic proof uses it.
    Definitions,
    /// A definition by a set of model values, which becomes a free constant. The scope would claim the theorem for all its values, so no proof counts.
    Generalized,
}

impl Replaced {
    /// For the `module` whose proofs have been checked.
    pub(super) fn of(problem: &Problem, module: &Module) -> Self {
        let bindings = instances::bindings(problem.model.as_ref());
        let source = || {
            kernel_source::source_of(
                problem.sources.clone(),
                problem.ast.clone(),
                problem.library.clone(),
                problem.model.as_ref(),
            )
        };
        let is_single =
            |name: &str| problem.model.as_ref().is_some_and(|it| it.family().is_model_value(name));

        if bindings.is_empty() || source().keeps_theorems(module) {
            Self::Constants
        } else if bindings.iter().any(|it| it.to == Replacement::Constant && !is_single(&it.name.text)) {
            Self::Generalized
        } else {
            Self::Definitions
        }
    }

    /// Whether a proof counts for its theorem. A property of the configuration is always about the configured module.
    pub(super) fn admits(self, problem: &Problem, theorem: usize, are_steps_required: bool) -> bool {
        match self {
            Self::Constants => true,
            Self::Definitions => are_steps_required && !problem.is_configured(theorem),
            Self::Generalized => false,
        }
    }
}
