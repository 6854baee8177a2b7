//! The parts of a configuration that the command line gives: `--init`, `--next`, `--cinit` and `--invariant`, with the
//! meanings that they have in Apalache.
//!
//! Each option becomes text in a source of its own. So diagnostics can show it, and every key of the cache covers it.

use lang::ast::{self, Expr, ExprKind, Name, OperatorDef, Unit, UnitKind};
use lang::config::{self, Binding, Config, Replacement};
use lang::parse::parse;
use lang::resolve::{self, Purpose, UnparsedNames};
use lang::resolved::{Level, Module};

use super::{Configuration, start_of};
use crate::load::{LoadedModule, has_theorem};

/// The name in reports of a configuration that has no file.
pub const NO_FILE: &str = "the command line";

/// The names of the definitions that describe the behaviors, where they are not those of the configuration.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Behavior {
    /// The initial predicate.
    pub init: Option<String>,
    /// The next-state action.
    pub next: Option<String>,
    /// A predicate of the constants, which is assumed.
    pub constants: Option<String>,
}

impl Behavior {
    /// Changes a module and its configuration accordingly.
    pub(crate) fn apply(&self, loaded: &mut LoadedModule) {
        if *self == Self::default() {
            return;
        }
        let mut config = loaded.configuration.as_ref().map(|found| found.config.clone()).unwrap_or_default();
        if self.init.is_some() || self.next.is_some() {
            let name = |given: &Option<String>, configured: &Option<Name>, default: &str| {
                given
                    .clone()
                    .or(configured.as_ref().map(|name| name.text.clone()))
                    .unwrap_or(default.to_owned())
            };
            let text = format!(
                "INIT {} NEXT {}",
                name(&self.init, &config.init, "Init"),
                name(&self.next, &config.next, "Next")
            );
            let Config { init, next, .. } = parse_configuration(loaded, "--init and --next", &text);
            config = Config { specification: None, init, next, ..config };
        }
        if let Some(predicate) = &self.constants {
            let assumption = parse_units(loaded, "--cinit", &format!("ASSUME {predicate}"));
            loaded.root.units.extend(assumption);
            for binding in bind_constants(loaded, predicate) {
                config.bind(binding);
            }
        }
        set_configuration(loaded, config);
    }

    /// The options of the command line that give it.
    pub fn arguments(&self) -> Vec<String> {
        let options = [("--init", &self.init), ("--next", &self.next), ("--cinit", &self.constants)];
        options
            .into_iter()
            .filter_map(|(option, name)| Some([option.to_owned(), name.clone()?]))
            .flatten()
            .collect()
    }
}

/// The configuration of a module, with the invariants of `--invariant` in place of its properties.
pub(crate) fn with_invariants(loaded: &mut LoadedModule, invariants: &[String]) -> Config {
    let mut config = loaded.configuration.as_ref().map(|found| found.config.clone()).unwrap_or_default();
    if invariants.is_empty() {
        return config;
    }
    let named = parse_configuration(loaded, "--invariant", &format!("INVARIANTS {}", invariants.join(" ")))
        .invariants;
    let options = resolve::Options { purpose: Purpose::ModelChecking, ..resolve::Options::default() };
    let module =
        resolve::resolve_with(&loaded.root, &loaded.library, UnparsedNames::default(), &options).value;

    let is_action =
        |name: &Name| module.names.get(&name.text).is_some_and(|formula| formula.level == Level::Action);
    let (actions, predicates): (Vec<Name>, Vec<Name>) = named.into_iter().partition(is_action);
    config.invariants = predicates;
    config.properties =
        actions.iter().filter_map(|action| define_step_property(loaded, &module, &config, action)).collect();

    // Such a module is one model, so the model checker can help.
    if loaded.configuration.is_none() && module.constants.is_empty() && !has_theorem(&loaded.root) {
        config.check_deadlock = Some((false, loaded.root.name.span));
        set_configuration(loaded, config.clone());
    }
    config
}

/// Defines the property that an action holds in every step of the next-state action, and returns its name.
///
/// `[][A]_vars` says nothing of the steps that change no variable, but Apalache checks those too.
fn define_step_property(
    loaded: &mut LoadedModule,
    module: &Module,
    config: &Config,
    action: &Name,
) -> Option<Name> {
    let variables: Vec<&str> = module.variables.iter().map(|name| name.text.as_str()).collect();
    let variables = format!("<<{}>>", variables.join(", "));
    let next = config.next.as_ref().map_or("Next", |name| &name.text);
    let action = &action.text;
    let text = format!(
        "Property == [][{action}]_{variables} /\\ [](~ENABLED (UNCHANGED {variables} /\\ {next} /\\ ~{action}))"
    );

    let mut unit = parse_units(loaded, "--invariant", &text).pop()?;
    let UnitKind::Operator(definition) = &mut unit.kind else { return None };
    // No identifier has a space, so the name is fresh.
    definition.name.text = format!("{action} in every step");
    let name = definition.name.clone();
    loaded.root.units.push(unit);
    Some(name)
}

/// A binding for each conjunct `C = e` of a predicate, so that the model checker has the values of those constants.
fn bind_constants(loaded: &mut LoadedModule, predicate: &str) -> Vec<Binding> {
    let modules = [&loaded.root].into_iter().chain(&loaded.library).filter(|module| !module.standard);
    let units: Vec<&Unit> = modules.flat_map(|module| &module.units).collect();
    let is_constant = |name: &Name| {
        let declares = |declared: &ast::ConstantDecl| declared.name.text == name.text;
        units.iter().any(|unit| matches!(&unit.kind, UnitKind::Constants(all) if all.iter().any(declares)))
    };
    // The expressions are copied to the end of the root module, so the predicate must be defined there.
    let mut pending = Vec::from_iter(loaded.root.units.iter().find_map(|unit| {
        let UnitKind::Operator(definition) = &unit.kind else { return None };
        (definition.name.text == predicate).then_some(&definition.body)
    }));

    let mut equations: Vec<(Name, Expr)> = Vec::new();
    while let Some(conjunct) = pending.pop() {
        if let ExprKind::Junction { conjunction: true, items } = &*conjunct.kind {
            pending.extend(items);
        } else if let ExprKind::Infix { operator, left, right } = &*conjunct.kind {
            match (operator.text.as_str(), &*left.kind) {
                ("/\\", _) => pending.extend([left, right]),
                ("=", ExprKind::Name(name)) if is_constant(name) => {
                    equations.push((name.clone(), right.clone()))
                }
                _ => {}
            }
        }
    }

    let mut bindings = Vec::new();
    for (constant, body) in equations {
        let name = Name { text: format!("the value of {} in {predicate}", constant.text), span: body.span };
        if bindings.iter().any(|known: &Binding| known.name.text == constant.text) {
            continue;
        }
        let span = body.span;
        let definition = OperatorDef { name: name.clone(), params: Vec::new(), body };
        loaded.root.units.push(Unit { kind: UnitKind::Operator(definition), local: false, span });
        bindings.push(Binding {
            name: constant,
            module: None,
            args: Vec::new(),
            to: Replacement::Definition(name),
        });
    }
    bindings
}

/// Replaces the contents of a module's configuration. One without a file does not ask about deadlocks.
fn set_configuration(loaded: &mut LoadedModule, mut config: Config) {
    if let Some(configuration) = &mut loaded.configuration {
        configuration.config = config;
        return;
    }
    let span = start_of(loaded.sources.add(NO_FILE, ""));
    config.check_deadlock = Some((false, span));
    loaded.diagnostics.retain(|note| note.code != super::OTHER_CONFIGURATIONS);
    loaded.configuration = Some(Configuration { name: NO_FILE.to_owned(), span, config });
}

fn parse_configuration(loaded: &mut LoadedModule, option: &str, text: &str) -> Config {
    let parsed = config::parse(loaded.sources.add(option, text), text);
    loaded.diagnostics.extend(parsed.diagnostics);
    parsed.value
}

fn parse_units(loaded: &mut LoadedModule, option: &str, text: &str) -> Vec<Unit> {
    let module = format!("---- MODULE Option ----\n{text}\n====\n");
    let parsed = parse(loaded.sources.add(option, module.as_str()), &module);
    loaded.diagnostics.extend(parsed.diagnostics);
    parsed.value.units
}
