//! The parts of a configuration that the command line gives: `--invariant`, and `--init`, `--next`, `--cinit` and
//! `--inv` with the meanings that they have in Apalache.
//!
//! Each option becomes text in a source of its own. So diagnostics can show it, and every key of the cache covers it.

use lang::ast::{Expr, ExprKind, Name, OperatorDef, Unit, UnitKind};
use lang::config::{self, Binding, Config, Replacement};
use lang::diag::{Code, Diagnostic, Severity};
use lang::resolve::{self, Purpose, UnparsedNames};
use lang::resolved::{self, Level, Module};

use crate::configuration::{Configuration, extended_modules, start_of};
use crate::load::{LoadedModule, has_theorem};

/// The name in reports of a configuration that has no file.
pub const NO_FILE: &str = "the command line";

/// The definitions that Apalache's options name, in place of those of the configuration.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ApalacheOptions {
    /// The initial predicate.
    pub init: Option<String>,
    /// The next-state action.
    pub next: Option<String>,
    /// A predicate of the constants, which is assumed.
    pub constants: Option<String>,
    /// Predicates of every state, and actions that hold in every step.
    pub invariants: Vec<String>,
}

impl ApalacheOptions {
    /// The options as words of a command line.
    pub fn arguments(&self) -> Vec<String> {
        let invariants = (!self.invariants.is_empty()).then(|| self.invariants.join(","));
        let options = [
            ("--init", &self.init),
            ("--next", &self.next),
            ("--cinit", &self.constants),
            ("--inv", &invariants),
        ];
        options
            .into_iter()
            .filter_map(|(option, name)| Some([option.to_owned(), name.clone()?]))
            .flatten()
            .collect()
    }

    fn names_behaviors(&self) -> bool {
        self.init.is_some() || self.next.is_some()
    }
}

/// Applies the command line to a module, and returns the resulting configuration. `invariants` are those of
/// `--invariant`.
pub fn configure(loaded: &mut LoadedModule, options: &ApalacheOptions, invariants: &[String]) -> Config {
    let mut config = loaded.configuration.as_ref().map_or_default(|found| found.config.clone());
    // Apalache never reads `Spec` unless a configuration names it.
    let has_default_behavior = !options.invariants.is_empty()
        && [&config.specification, &config.init, &config.next].iter().all(|it| it.is_none())
        && ["Init", "Next"].iter().all(|name| declared_names(loaded).any(|it| it.text == *name));
    if options.names_behaviors() || has_default_behavior {
        replace_specification(loaded, options, &mut config);
    }
    let has_overrides = *options != ApalacheOptions::default() && bind_overrides(loaded, &mut config);
    if let Some(predicate) = &options.constants {
        assume(loaded, predicate);
        for binding in bind_constants(loaded, predicate) {
            config.bind(binding);
        }
    }
    if !invariants.is_empty() {
        config.invariants = parse_invariants(loaded, "--invariant", invariants);
        config.properties = Vec::new();
    }

    let mut has_model = options.names_behaviors() || options.constants.is_some() || has_overrides;
    if !options.invariants.is_empty() {
        // The configuration may replace the specification, or a part of it.
        let resolution = resolve::Options {
            purpose: Purpose::ModelChecking,
            bindings: &config.bindings,
            ..resolve::Options::default()
        };
        let module =
            resolve::resolve_with(&loaded.root, &loaded.library, UnparsedNames::default(), &resolution).value;
        replace_properties(loaded, &module, &options.invariants, &mut config);
        // Such a module is one model, so the model checker can help.
        has_model |= module.constants.is_empty() && !has_theorem(&loaded.root);
    }

    let has_properties = !config.invariants.is_empty() || !config.properties.is_empty();
    if let Some(init) = config.init.as_ref().filter(|_| options.names_behaviors() && !has_properties) {
        let message = "`--init` and `--next` apply to invariants and properties, but none is named";
        let error = Diagnostic::error(Code("invalid-configuration"), message, init.span, "not used");
        loaded
            .diagnostics
            .push(error.help("add `--inv NAME`; a theorem keeps the specification that it states"));
    }
    if has_model {
        set_configuration(loaded, &mut config, options.constants.clone());
    }
    config
}

fn replace_specification(loaded: &mut LoadedModule, options: &ApalacheOptions, config: &mut Config) {
    let init = options.init.as_deref().or(config.init.as_ref().map(|name| &*name.text)).unwrap_or("Init");
    let next = options.next.as_deref().or(config.next.as_ref().map(|name| &*name.text)).unwrap_or("Next");
    let named = parse_configuration(loaded, "--init and --next", &format!("INIT {init} NEXT {next}"));
    config.specification = None;
    config.init = named.init;
    config.next = named.next;
}

/// The names of the constants and definitions of the root module and of those that it extends.
fn declared_names(loaded: &LoadedModule) -> impl Iterator<Item = &Name> {
    let units = extended_modules(loaded).into_iter().flat_map(|module| &module.units);
    units.flat_map(|unit| {
        if let UnitKind::Operator(definition) = &unit.kind {
            vec![&definition.name]
        } else if let UnitKind::Function(definition) = &unit.kind {
            vec![&definition.name]
        } else if let UnitKind::Constants(constants) = &unit.kind {
            constants.iter().map(|it| &it.name).collect()
        } else {
            Vec::new()
        }
    })
}

/// Replaces each `X` by the definition `OVERRIDE_X`, as Apalache does, unless the configuration binds `X`. Returns
/// whether there is one.
fn bind_overrides(loaded: &mut LoadedModule, config: &mut Config) -> bool {
    let mut notes = Vec::new();
    for replacement in declared_names(loaded) {
        let Some(target) = replacement.text.strip_prefix("OVERRIDE_") else { continue };
        let is_declared = declared_names(loaded).any(|it| it.text == target);
        if is_declared && config.bindings.iter().all(|it| it.name.text != target) {
            let name = Name { text: target.to_owned(), span: replacement.span };
            let to = Replacement::Definition(replacement.clone());
            config.bind(Binding { name, module: None, args: Vec::new(), to });

            let message = format!("`{}` replaces `{target}`, as in Apalache", replacement.text);
            let note = Diagnostic::error(Code("apalache-override"), message, replacement.span, "");
            notes.push(Diagnostic { severity: Severity::Note, ..note });
        }
    }
    let has_overrides = !notes.is_empty();
    loaded.diagnostics.extend(notes);
    has_overrides
}

/// Assumes a predicate as early as it is defined, since a theorem may use only the assumptions before it.
fn assume(loaded: &mut LoadedModule, predicate: &str) {
    let assumption = parse_units(loaded, "--cinit", &format!("ASSUME {predicate}"));
    let defines_it = |unit: &Unit| matches!(&unit.kind, UnitKind::Operator(it) if it.name.text == predicate);
    let units = &loaded.root.units;
    let is_extended = extended_modules(loaded).iter().any(|module| module.units.iter().any(defines_it));
    let otherwise = if is_extended { 0 } else { units.len() };
    let position = units.iter().position(defines_it).map_or(otherwise, |definition| definition + 1);
    loaded.root.units.splice(position..position, assumption);
}

fn parse_invariants(loaded: &mut LoadedModule, option: &str, names: &[String]) -> Vec<Name> {
    parse_configuration(loaded, option, &format!("INVARIANTS {}", names.join(" "))).invariants
}

/// Replaces the invariants and properties of a configuration by those of `--inv`.
fn replace_properties(loaded: &mut LoadedModule, module: &Module, names: &[String], config: &mut Config) {
    let is_action =
        |name: &Name| module.names.get(&name.text).is_some_and(|formula| formula.level == Level::Action);
    let (actions, predicates): (Vec<Name>, Vec<Name>) =
        parse_invariants(loaded, "--inv", names).into_iter().partition(is_action);
    config.invariants = predicates;
    config.properties = Vec::new();

    for action in &actions {
        if let Some(next) = next_state_action(module, config) {
            config.properties.extend(define_step_property(loaded, module, &next, &action.text));
        } else {
            let message = "an action invariant needs the name of the next-state action";
            let label = "the specification has no single conjunct `[][Name]_vars`";
            let error = Diagnostic::error(Code("invalid-configuration"), message, action.span, label);
            loaded.diagnostics.push(error.help("pass `--init` and `--next`"));
        }
    }
}

/// The name of the next-state action of the configured specification, which by default is `Spec`.
fn next_state_action(module: &Module, config: &Config) -> Option<String> {
    let is_default = config.init.is_none() && config.next.is_none() && module.names.contains_key("Spec");
    let specification =
        config.specification.as_ref().map(|name| &*name.text).or(is_default.then_some("Spec"));
    let Some(specification) = specification else {
        return Some(config.next.as_ref().map_or("Next", |name| &name.text).to_owned());
    };

    let mut actions = Vec::new();
    let mut pending = vec![module.names.get(specification)?];
    while let Some(formula) = pending.pop() {
        if let resolved::ExprKind::And(conjuncts) = &formula.kind {
            pending.extend(conjuncts.iter());
        } else if let Some(id) = applied(formula).filter(|id| module.defs[*id].body.level == Level::Temporal)
        {
            pending.push(&module.defs[id].body);
        } else if let resolved::ExprKind::Always(always) = &formula.kind
            && let resolved::ExprKind::ActionBox(action, _) = &always.kind
        {
            actions.push(applied(action));
        }
    }

    let [Some(id)] = actions[..] else { return None };
    let name = &module.defs[id].name;
    (module.names.get(name).and_then(applied) == Some(id)).then(|| name.clone())
}

/// The definition without parameters that a formula is the name of.
fn applied(formula: &resolved::Expr) -> Option<resolved::DefId> {
    let resolved::ExprKind::Apply(id, args, _) = &formula.kind else { return None };
    args.is_empty().then_some(*id)
}

/// Defines the property that an action holds in every step of the next-state action, and returns its name.
///
/// `[][A]_vars` says nothing of the steps that change no variable, but Apalache checks those too.
fn define_step_property(
    loaded: &mut LoadedModule,
    module: &Module,
    next: &str,
    action: &str,
) -> Option<Name> {
    let variables: Vec<&str> = module.variables.iter().map(|name| name.text.as_str()).collect();
    let variables = format!("<<{}>>", variables.join(", "));
    let text = format!(
        "Property == [][{action}]_{variables} /\\ [](~ENABLED (UNCHANGED {variables} /\\ {next} /\\ ~{action}))"
    );

    let mut unit = parse_units(loaded, "--inv", &text).pop()?;
    let UnitKind::Operator(definition) = &mut unit.kind else { return None };
    // No identifier has a space, so the name is fresh.
    definition.name.text = format!("{action} in every step");
    let name = definition.name.clone();
    loaded.root.units.push(unit);
    Some(name)
}

/// A binding for each conjunct `C = e` of a predicate, so that the model checker has the values of those constants.
fn bind_constants(loaded: &mut LoadedModule, predicate: &str) -> Vec<Binding> {
    let units: Vec<&Unit> = extended_modules(loaded).into_iter().flat_map(|module| &module.units).collect();
    let is_constant = |name: &Name| {
        units.iter().any(|unit| {
            matches!(&unit.kind, UnitKind::Constants(all) if all.iter().any(|it| it.name.text == name.text))
        })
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
                    equations.push((name.clone(), right.clone()));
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
fn set_configuration(loaded: &mut LoadedModule, config: &mut Config, assumed: Option<String>) {
    if let Some(configuration) = &mut loaded.configuration {
        configuration.config = config.clone();
        configuration.assumed = assumed;
        return;
    }
    let span = start_of(loaded.sources.add(NO_FILE, ""));
    config.check_deadlock = Some((false, span));
    loaded.diagnostics.retain(|note| note.code != crate::configuration::OTHER_CONFIGURATIONS);
    loaded.configuration =
        Some(Configuration { name: NO_FILE.to_owned(), span, config: config.clone(), assumed });
}

fn parse_configuration(loaded: &mut LoadedModule, option: &str, text: &str) -> Config {
    let parsed = config::parse(loaded.sources.add(option, text), text);
    loaded.diagnostics.extend(parsed.diagnostics);
    parsed.value
}

fn parse_units(loaded: &mut LoadedModule, option: &str, text: &str) -> Vec<Unit> {
    let parsed = lang::parse::parse_declarations(&mut loaded.sources, option, "Option", text);
    loaded.diagnostics.extend(parsed.diagnostics);
    parsed.value.units
}
