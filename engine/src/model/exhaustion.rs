//! Decides whether the model check proves the configured properties.
//!
//! Sound: without parameters, the family has only the configured model, whatever its model values are. If the
//! search has visited all its states and steps, with none hidden by a constraint, a view or a symmetry, each
//! configured property holds of every behavior. The checker evaluates as TLA+ does, and fails on an undefined
//! expression, with exceptions that are excluded here: it picks one value for a `CHOOSE` or a `CASE` that has
//! several, and one outcome of a random draw, and it follows TLC where an instance substitutes into `ENABLED`.

use checker::{Choice, Model, Outcome, Settings, Task};
use lang::resolve::Purpose;

use super::assertions::find_builtin;
use super::{CheckEnd, ConfiguredModel, backend};
use crate::attempt::Solving;
use crate::model_check::{self, Prepared};

impl ConfiguredModel {
    /// Whether a complete search shows that the configured property with this name is a theorem.
    pub(crate) fn is_settled_by_search(&self, name: &str, solving: &Solving<'_>) -> bool {
        self.is_original
            && self.is_configured(name)
            && self.is_whole_family()
            && *self.shared.is_exhausted.get_or_init(|| self.is_exhausted(solving))
    }

    /// Whether the search is about all behaviors of the only member of the family.
    fn is_whole_family(&self) -> bool {
        let (family, config) = (self.family(), &self.configuration().config);
        family.values.keys().all(|name| family.is_model_value(name))
            && family.dropped.is_empty()
            && config.constraints.is_empty()
            && config.action_constraints.is_empty()
            && config.view.is_none()
            && config.symmetry.is_none()
    }

    /// Repeats a complete model check, such that an ambiguous `CHOOSE` or `CASE` is an error.
    fn is_exhausted(&self, solving: &Solving<'_>) -> bool {
        let (spec, config) = (&self.shared.spec, &self.configuration().config);
        let is_random = |name: &str| name == "TLC!RandomElement" || name.starts_with("Randomization!");
        if self.check(solving).end != CheckEnd::Complete || find_builtin(spec, config, is_random).is_some() {
            return false;
        }

        let prepared = model_check::prepare_for(
            Purpose::Exhaustion,
            &mut spec.sources.clone(),
            &spec.root,
            &spec.library,
            config,
        );
        let Ok(Prepared { mut module, settings }) = prepared else { return false };
        let settings = Settings { choice: Choice::Unique, ..settings };
        let Ok(task) = Task::configured(&mut module, config, &settings) else { return false };

        let report = backend::explore(&Model::new(module, task, &settings), 1, solving.stop);
        matches!(report.outcome, Outcome::Complete) && report.n_states > 0
    }
}
