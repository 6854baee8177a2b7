//! Decides whether the model check proves the configured properties.
//!
//! Sound: without parameters, the family has only the configured model, whatever its model values are. If the
//! search has visited all its states and steps, with none hidden by a constraint, a view or a symmetry, each
//! configured property holds of every behavior. The checker evaluates as TLA+ does, and fails on an undefined
//! expression, with exceptions that are excluded here: it picks one value for a `CHOOSE` or a `CASE` that has
//! several, also inside standard operators; it follows TLC where an instance substitutes into `ENABLED`; and it tells
//! `""` from `<<>>`. The derivation depends on the termination of the recursive functions.

use std::collections::BTreeSet;
use std::time::Duration;

use checker::{Choice, Model, Settings, Task};
use lang::config::Config;
use lang::resolve::Purpose;
use lang::resolved::{Expr, ExprKind, Module};
use lang::typed::{BuiltinSet, VariableId};
use project::model_check::{self, Prepared};
use resources::Resources;

use crate::assertions::{builtin_name, find_expression};
use crate::continued_check::Checkpoint;
use crate::{CheckEnd, ConfiguredModel, ModelCheck, backend};

/// The standard modules and operators whose values TLA+ determines. The checker's versions of others may hide a random
/// draw or an ambiguous choice, such as the order of `SetToSeq`.
const DETERMINED: [&str; 8] =
    ["Naturals!", "Integers!", "Sequences!", "FiniteSets!", "TLC!:>", "TLC!@@", "TLC!Assert", "TLC!Print"];

impl ConfiguredModel {
    /// Whether a complete search, within some work, shows that the configured property with this name is a theorem.
    pub fn is_settled_by_search(&self, name: &str, work: Duration, resources: &Resources<'_>) -> bool {
        if !(self.is_original && self.is_configured(name) && self.is_whole_family()) {
            return false;
        }

        let check = self.shared.exhaustive.get_or_init(|| self.search_exhaustively(work, resources));
        check.as_ref().is_some_and(|it| it.end == CheckEnd::Complete)
    }

    /// The result of that search or of the continued one, if it goes beyond the brief check.
    pub fn longer_check(&self) -> Option<&ModelCheck> {
        let is_open = self.is_original && self.shared.check.get()?.end == CheckEnd::Stopped;
        let exhaustive = self.shared.exhaustive.get().and_then(Option::as_ref);
        exhaustive.or(self.shared.continued.get()).filter(|_| is_open)
    }

    /// Whether the search is about all behaviors of the only member of the family.
    fn is_whole_family(&self) -> bool {
        let (family, config) = (self.family(), &self.configuration().config);
        family.values.keys().all(|name| family.is_model_value(name))
            && !family.is_unbounded()
            && config.constraints.is_empty()
            && config.action_constraints.is_empty()
            && config.view.is_none()
            && config.symmetry.is_none()
    }

    /// Repeats a model check that has passed, such that an ambiguous `CHOOSE` or `CASE` is an error.
    fn search_exhaustively(&self, work: Duration, resources: &Resources<'_>) -> Option<ModelCheck> {
        let (spec, config) = (&self.shared.spec, &self.configuration().config);
        let may_be_complete = self.shared.continued.get().is_none_or(|check| check.end == CheckEnd::Complete);
        if !(self.check(resources).has_passed() && may_be_complete)
            || find_expression(spec, config, may_differ_from_tla).is_some()
        {
            return None;
        }

        let prepared = model_check::prepare_for(
            Purpose::Exhaustion,
            &mut spec.sources.clone(),
            &spec.root,
            &spec.library,
            config,
        );
        let Prepared { mut module, settings } = prepared.ok()?;
        if !has_complete_subscripts(&module, config) {
            return None;
        }

        let settings = Settings { choice: Choice::Unique, guards_strings: true, ..settings };
        let task = Task::configured(&mut module, config, &settings).ok()?;

        // The continued check had that work besides that of the brief one.
        let model = Model::new(module, task, &settings);
        let memory = backend::memory_bytes(resources);
        let check =
            backend::check_within(&model, work + work / 4, memory, &Checkpoint::default(), resources.stop);
        let is_decided = matches!(check.end, CheckEnd::Complete | CheckEnd::Violated(_));
        (is_decided && check.n_states > 0).then_some(check)
    }
}

/// Whether the checker may give an expression, or a test of its value, another meaning than TLA+ does.
fn may_differ_from_tla(module: &Module, expr: &Expr) -> bool {
    let is_determined = |name: &str| DETERMINED.iter().any(|prefix| name.starts_with(prefix));
    let has_empty_string = matches!(&expr.kind, ExprKind::Str(text) if text.is_empty())
        || matches!(expr.kind, ExprKind::Builtin(BuiltinSet::String));
    has_empty_string || !builtin_name(module, expr).is_none_or(is_determined)
}

/// Whether each `[A]_v` of the specification lists all variables in `v`. Otherwise it allows steps that change the
/// others at will, which the checker does not take.
fn has_complete_subscripts(module: &Module, config: &Config) -> bool {
    let name = config.specification.as_ref().map_or("Spec", |name| &name.text);
    let specification =
        module.names.get(name).filter(|_| config.specification.is_some() || config.next.is_none());

    module.reachable(specification).all(|expr| {
        let ExprKind::ActionBox(_, subscript) = &expr.kind else { return true };
        listed_variables(module, subscript).len() == module.variables.len()
    })
}

/// The variables that are components of a tuple, at any depth.
fn listed_variables(module: &Module, subscript: &Expr) -> BTreeSet<VariableId> {
    if let ExprKind::Apply(id, args, _) = &subscript.kind
        && args.is_empty()
        && !module.defs[*id].recursive
    {
        return listed_variables(module, &module.defs[*id].body);
    }
    if let ExprKind::Tuple(items) = &subscript.kind {
        return items.iter().flat_map(|item| listed_variables(module, item)).collect();
    }
    if let ExprKind::Variable(id, _) = subscript.kind { [id].into() } else { BTreeSet::new() }
}
