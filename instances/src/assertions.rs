//! Finds the `Assert`s that a model check would evaluate, and that no proof covers.

use lang::config::Config;
use lang::resolved::{Expr, ExprKind, Module};
use lang::source::Span;
use lang::typed::FactKind;
use project::model_check;

use crate::{ConfiguredModel, ParsedSpec};

/// The first `Assert` that a line of the configuration or a theorem depends on. Those of the assumptions are
/// evaluated before any state.
pub fn find_assertion(spec: &ParsedSpec, config: &Config) -> Option<Span> {
    find_expression(spec, config, |module, expr| builtin_name(module, expr) == Some("TLC!Assert"))
}

/// The name of the built-in operator that an expression applies.
pub(super) fn builtin_name<'m>(module: &'m Module, expr: &Expr) -> Option<&'m str> {
    if let ExprKind::Apply(id, ..) = expr.kind { module.defs[id].builtin.as_deref() } else { None }
}

/// The first expression that passes a test, among those that a line of the configuration or a theorem depends on.
pub(super) fn find_expression(
    spec: &ParsedSpec,
    config: &Config,
    is_wanted: fn(&Module, &Expr) -> bool,
) -> Option<Span> {
    let module =
        model_check::prepare(&mut spec.sources.clone(), &spec.root, &spec.library, config).ok()?.module;

    let single = [&config.specification, &config.init, &config.next, &config.view];
    let lists = [
        &config.invariants,
        &config.properties,
        &config.constraints,
        &config.action_constraints,
        &config.possible,
    ];
    let configured = single.into_iter().flatten().chain(lists.into_iter().flatten());
    let mut names: Vec<&str> = configured.map(|name| name.text.as_str()).collect();
    if !names.is_empty() && config.specification.is_none() && config.next.is_none() {
        names.extend(if module.names.contains_key("Spec") { &["Spec"][..] } else { &["Init", "Next"] });
    }

    let theorems = module.facts.iter().filter(|fact| fact.root && fact.kind == FactKind::Theorem);
    let lines = names.iter().filter_map(|name| module.names.get(*name));
    let formulas = lines.chain(theorems.map(|fact| &fact.statement));
    module.reachable(formulas).filter(|expr| is_wanted(&module, expr)).map(|expr| expr.span).min()
}

impl ConfiguredModel {
    /// Whether the model has a check that no proof covers, so that only a complete model check decides it.
    pub fn needs_complete_check(&self) -> bool {
        let config = &self.configuration().config;
        !lines_without_theorem(config).is_empty() || find_assertion(&self.shared.spec, config).is_some()
    }
}

/// The lines of a configuration that ask for a check, but state no theorem.
pub fn lines_without_theorem(config: &Config) -> Vec<(String, Span)> {
    let mut lines = Vec::new();
    if let Some((true, span)) = config.check_deadlock {
        lines.push(("CHECK_DEADLOCK TRUE".to_owned(), span));
    }
    lines
        .extend(config.postconditions.iter().map(|name| (format!("POSTCONDITION {}", name.text), name.span)));
    lines.extend(config.possible.iter().map(|name| (format!("_POSSIBLE {}", name.text), name.span)));
    lines
}
