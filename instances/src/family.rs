//! The family of models that is proved: which bindings (`C = v`, `C <- Def`) of a configuration are kept, and
//! which are generalized.
//!
//! Sound: a kept binding is substituted exactly as in the configured model, and a generalized one leaves a
//! constant that may have any value, the configured one among them.

use std::collections::{BTreeMap, BTreeSet};

use lang::ast::{self, UnitKind};
use lang::config::{self, Binding, Config, Replacement};
use lang::resolve::{UnparsedNames, resolve};
use lang::resolved::{self, ExprKind, Outline};
use lang::sort::Sort;
use lang::typed::BuiltinSet;

use crate::ParsedSpec;
use crate::backend::{self, Value};

/// The bindings of a configuration, divided into kept and generalized ones.
#[derive(Clone, Debug, Default)]
pub struct Family {
    /// The bindings that the module is resolved with.
    pub(crate) bindings: Vec<Binding>,
    /// The configured value of each constant that stays a constant.
    pub values: BTreeMap<String, Value>,
    /// The bindings that keep their values, as the configuration writes them.
    pub kept: Vec<String>,
    /// The definitions that are replaced, without the prefix of an instance.
    overridden: BTreeSet<String>,
    /// The kept bindings that replace an infinite set.
    bounds: Vec<Binding>,
    /// The bounding overrides that do not apply, as the configuration writes them.
    pub dropped: Vec<String>,
    /// The kept bindings of constants to sets of strings that the module never names, with these sets.
    names: Vec<(Binding, Value)>,
    /// Whether such sets are generalized.
    pub has_free_names: bool,
    /// The kept bindings of constants to `{}`, or to data with a function in it, with these values.
    tables: Vec<(Binding, Value)>,
    /// Whether such constants are generalized.
    pub has_free_tables: bool,
}

impl Family {
    pub(super) fn new(spec: &ParsedSpec, config: &Config) -> Self {
        let module = resolve(&spec.root, &spec.library, UnparsedNames::default()).value;
        let is_declared = |name: &str| module.constants.iter().any(|constant| constant.name.text == name);
        let literals = literal_replacements(spec, config, &module);
        let (mut family, named) = (Self::default(), named_strings(&module, config, &literals));
        for binding in &config.bindings {
            let name = &binding.name.text;
            let is_plain = binding.module.is_none() && binding.args.is_empty() && !name.contains('!');
            let is_constant =
                is_plain && module.constants.iter().any(|it| it.name.text == *name && it.arity == 0);
            let value = match &binding.to {
                Replacement::Value(value) if is_plain => convert_value(value),
                Replacement::Definition(_) => literals.get(name).cloned(),
                Replacement::Value(_) | Replacement::Constant => None,
            };
            // TLC's users declare model values in this way, but it binds nothing that the module could mention.
            let is_known = is_declared(name) || is_defined(&module, name);
            if !is_known && value.as_ref().is_some_and(|it| matches!(it, Value::Model(own) if own == name)) {
                continue;
            }
            // With a module, the name may be that of a definition there and of a constant here.
            let is_override = binding.module.is_some() || !is_declared(name);
            if is_override {
                family.overridden.insert(unqualified(name).to_owned());
            }
            match value {
                Some(value) if is_constant && (has_model_value(&value) || has_number(&value)) => {
                    family.values.insert(name.clone(), value);
                }
                Some(value) if has_model_value(&value) && is_defined(&module, name) => {
                    family.values.insert(name.clone(), value);
                    family.bindings.push(Binding { to: Replacement::Constant, ..binding.clone() });
                }
                value => {
                    match value.filter(|_| is_constant) {
                        Some(set) if is_set_of_names(&set, &named) => {
                            family.names.push((binding.clone(), set));
                        }
                        Some(table) if is_table(&table) => family.tables.push((binding.clone(), table)),
                        _ => {}
                    }
                    family.kept.extend(binding_text(binding));
                    family.bindings.push(binding.clone());
                    let is_bound = is_override && replaces_infinite_set(&module, binding);
                    family.bounds.extend(is_bound.then(|| binding.clone()));
                }
            }
        }
        // The resolver declares a constant for each model value in a kept binding.
        let mut mentioned = Vec::new();
        for binding in &family.bindings {
            binding.args.iter().for_each(|arg| collect_model_values(arg, &mut mentioned));
            if let Replacement::Value(value) = &binding.to {
                collect_model_values(value, &mut mentioned);
            }
        }
        for name in mentioned.into_iter().filter(|name| !is_declared(name)) {
            family.values.entry(name.clone()).or_insert(Value::Model(name));
        }
        family
    }

    /// The family in which the infinite sets are not replaced, if any are.
    pub(super) fn without_bounds(&self) -> Option<Self> {
        let mut family = self.clone();
        for bound in std::mem::take(&mut family.bounds) {
            family.bindings.retain(|binding| *binding != bound);
            family.dropped.extend(binding_text(&bound));
            let name = unqualified(&bound.name.text);
            if family.bindings.iter().all(|binding| unqualified(&binding.name.text) != name) {
                family.overridden.remove(name);
            }
        }
        family.kept.retain(|text| !family.dropped.contains(text));
        (!self.bounds.is_empty()).then_some(family)
    }

    /// The family in which the sets of names are generalized like sets of model values, if there are any.
    pub(super) fn with_free_names(&self) -> Option<Self> {
        let mut family = Self { has_free_names: true, ..self.clone() };
        family.generalize(&self.names);
        family.names.clear();
        (!self.names.is_empty()).then_some(family)
    }

    /// The family in which the tables are generalized too, if there are any.
    pub(super) fn with_free_tables(&self) -> Option<Self> {
        let mut family =
            Self { has_free_tables: true, ..self.with_free_names().unwrap_or_else(|| self.clone()) };
        family.generalize(&self.tables);
        (!self.tables.is_empty() && !self.has_free_tables).then_some(family)
    }

    fn generalize(&mut self, bindings: &[(Binding, Value)]) {
        for (freed, value) in bindings {
            self.bindings.retain(|binding| binding != freed);
            self.kept.retain(|text| Some(text) != binding_text(freed).as_ref());
            self.values.insert(freed.name.text.clone(), value.clone());
        }
    }

    /// Whether a constant is one of the tables that it generalizes.
    pub fn is_free_table(&self, name: &str) -> bool {
        self.has_free_tables && self.tables.iter().any(|(binding, _)| binding.name.text == name)
    }

    /// Whether it lacks the bounding overrides of the configuration.
    pub fn is_unbounded(&self) -> bool {
        !self.dropped.is_empty()
    }

    /// Whether it generalizes data that the first proof of a model keeps.
    pub fn has_free_data(&self) -> bool {
        self.has_free_names || self.has_free_tables
    }

    /// Whether the configuration gives some generalized constant a value.
    pub fn has_values(&self) -> bool {
        !self.values.is_empty()
    }

    /// The configured value of a generalized constant, as `N = 3`.
    pub fn configured_value(&self, name: &str) -> Option<String> {
        self.values.get(name).map(|value| format!("{name} = {value}"))
    }

    /// Whether the configuration replaces a definition by another one or by a value.
    pub fn is_overridden(&self, name: &str) -> bool {
        self.overridden.contains(unqualified(name))
    }

    /// Whether a binding of the configuration is left out of the proof.
    pub(super) fn drops(&self, binding: &Binding) -> bool {
        binding_text(binding).is_some_and(|text| self.dropped.contains(&text))
    }

    /// Whether the proof keeps the value or the replacement that the configuration gives to a name.
    pub fn keeps(&self, name: &str) -> bool {
        self.bindings.iter().any(|it| it.name.text == name && it.to != Replacement::Constant)
    }

    /// The names that keep a number, a set or a definition in their place.
    pub fn possible_sizes(&self) -> impl Iterator<Item = String> {
        let may_be_size = |binding: &&Binding| {
            matches!(
                binding.to,
                Replacement::Definition(_)
                    | Replacement::Value(config::Value::Int(_) | config::Value::Set(_))
            )
        };
        self.bindings.iter().filter(may_be_size).map(|binding| binding.name.text.clone())
    }

    /// Whether a generalized constant is a single model value, such as `Nil`.
    pub fn is_model_value(&self, name: &str) -> bool {
        matches!(self.values.get(name), Some(Value::Model(_)))
    }

    /// Whether an override may change the meaning of an instantiated module. Its theorems are proved without
    /// the overrides, so they would not apply to the instance.
    pub fn may_change_module(
        &self,
        module: &ast::Module,
        root: &ast::Module,
        library: &[ast::Module],
    ) -> bool {
        let mut reached = vec![module];
        let mut position = 0;
        while let Some(next) = reached.get(position) {
            for name in next.referenced_modules() {
                let is_new = reached.iter().all(|known| known.name.text != name);
                reached.extend(library.iter().find(|known| is_new && known.name.text == name));
            }
            position += 1;
        }
        // A name that no user's module defines is built in, and any module may mention it.
        let is_users = |name: &str| library.iter().chain([root]).any(|it| !it.standard && defines(it, name));
        self.overridden.iter().any(|name| !is_users(name) || reached.iter().any(|it| defines(it, name)))
    }
}

/// The strings that the module names, or that the configuration gives to anything but a set.
fn named_strings(
    module: &resolved::Module,
    config: &Config,
    literals: &BTreeMap<String, Value>,
) -> BTreeSet<String> {
    let is_literal = |name: &str| {
        let mut bindings = config.bindings.iter().filter(|it| literals.contains_key(&it.name.text));
        bindings.any(|it| matches!(&it.to, Replacement::Definition(by) if by.text == name))
    };
    let bodies = module.defs.iter().filter(|def| !is_literal(&def.name)).map(|def| &def.body);
    let mut pending: Vec<&resolved::Expr> =
        bodies.chain(module.facts.iter().map(|fact| &fact.statement)).collect();

    let mut named = BTreeSet::new();
    while let Some(expr) = pending.pop() {
        if let ExprKind::Str(text) = &expr.kind {
            named.insert(text.to_string());
        }
        expr.kind.for_each_child(|child| pending.push(child));
    }

    let stated = config.bindings.iter().filter_map(|binding| match &binding.to {
        Replacement::Value(value) => convert_value(value),
        Replacement::Definition(_) | Replacement::Constant => literals.get(&binding.name.text).cloned(),
    });
    let mut pending: Vec<Value> = stated.filter(|value| strings_of(value).is_none()).collect();
    while let Some(value) = pending.pop() {
        match value {
            Value::Str(text) => named.extend([text]),
            Value::Set(items) => pending.extend(items),
            Value::Function(pairs) => pending.extend(pairs.into_iter().flat_map(<[Value; 2]>::from)),
            Value::Bool(_) | Value::Int(_) | Value::Model(_) | Value::Symbolic(_) => {}
        }
    }
    named
}

/// The members of a set of strings.
pub fn strings_of(value: &Value) -> Option<Vec<&String>> {
    let Value::Set(items) = value else { return None };
    items.iter().map(|item| if let Value::Str(text) = item { Some(text) } else { None }).collect()
}

/// Whether a value is a set of strings that serve only to tell its members apart, as model values do.
fn is_set_of_names(value: &Value, named: &BTreeSet<String>) -> bool {
    strings_of(value).is_some_and(|all| !all.is_empty() && all.iter().all(|text| !named.contains(*text)))
}

/// Whether a value is `{}`, or has a function, a record or a tuple in it.
fn is_table(value: &Value) -> bool {
    matches!(value, Value::Set(items) if items.is_empty())
        || contains(value, |part| matches!(part, Value::Function(_)))
}

/// A name without the prefix of an instance.
fn unqualified(name: &str) -> &str {
    name.rsplit_once('!').map_or(name, |(_, last)| last)
}

/// A binding as a configuration writes it.
fn binding_text(binding: &Binding) -> Option<String> {
    let args: Vec<String> = binding.args.iter().map(ToString::to_string).collect();
    let args = if args.is_empty() { String::new() } else { format!("({})", args.join(", ")) };
    let module = binding.module.as_ref().map_or_default(|module| format!("[{}]", module.text));
    let name = &binding.name.text;
    match &binding.to {
        Replacement::Value(value) => Some(format!("{name}{args} ={module} {value}")),
        Replacement::Definition(by) => Some(format!("{name} <-{module} {}", by.text)),
        Replacement::Constant => None,
    }
}

/// Whether a binding replaces `Nat`, `Int` or `Seq`, or a definition such as `Ballot == Nat`, by another set.
fn replaces_infinite_set(module: &resolved::Module, binding: &Binding) -> bool {
    let name = unqualified(&binding.name.text);
    let mut defs = module.defs.iter().filter(|def| unqualified(&def.name) == name).peekable();
    let is_infinite = if defs.peek().is_some() {
        defs.all(|def| is_too_large(module, &def.body))
    } else {
        ["Nat", "Int", "Seq"].contains(&name)
    };
    is_infinite
        && matches!(binding.to, Replacement::Definition(_) | Replacement::Value(config::Value::Set(_)))
}

/// Whether an expression has the form of a set that a model checker cannot list: an infinite one, or all sequences up to
/// some length.
#[expect(clippy::wildcard_enum_match_arm, reason = "a set that is not recognized keeps its override")]
fn is_too_large(module: &resolved::Module, set: &resolved::Expr) -> bool {
    match &set.kind {
        ExprKind::Builtin(builtin) => *builtin != BuiltinSet::Boolean,
        ExprKind::SequenceSet(_) => true,
        ExprKind::BigUnion(sets) => {
            let ExprKind::SetMap(_, set) = &sets.kind else { return false };
            matches!(&set.kind, ExprKind::FunctionSet(indices, _) if matches!(indices.kind, ExprKind::Range(..)))
        }
        ExprKind::Minus(left, _) => is_too_large(module, left),
        ExprKind::Union(left, right) => is_too_large(module, left) || is_too_large(module, right),
        ExprKind::Apply(def, ..) => {
            !module.defs[*def].recursive && is_too_large(module, &module.defs[*def].body)
        }
        _ => false,
    }
}

fn defines(module: &ast::Module, name: &str) -> bool {
    module.units.iter().any(|unit| match &unit.kind {
        UnitKind::Operator(def) => def.name.text == name,
        UnitKind::Function(def) => def.name.text == name,
        UnitKind::Module(inner) => defines(inner, name),
        UnitKind::Constants(_)
        | UnitKind::Variables(_)
        | UnitKind::Assume(_)
        | UnitKind::Theorem(_)
        | UnitKind::Recursive(_)
        | UnitKind::Instance(_)
        | UnitKind::InstanceDef(_)
        | UnitKind::Use(_) => false,
    })
}

fn is_defined(module: &resolved::Module, name: &str) -> bool {
    module.defs.iter().any(|def| def.name == name && def.params.is_empty())
}

/// The values of the constants `C <- Def` whose `Def` is finite data that mentions no constant but model
/// values. That is how the Toolbox writes `C = value`.
fn literal_replacements(
    spec: &ParsedSpec,
    config: &Config,
    module: &resolved::Module,
) -> BTreeMap<String, Value> {
    let is_model_value = |name: &str| {
        let is_it = |it: &Binding| {
            it.name.text == name && matches!(it.to, Replacement::Value(config::Value::Model(_)))
        };
        config.bindings.iter().any(is_it)
    };
    let is_literal = |by: &str| {
        let mut seen = BTreeSet::new();
        let defs = module.defs.iter().filter(|def| def.name == by && def.params.is_empty());
        let mut pending: Vec<&resolved::Expr> = defs.map(|def| &def.body).collect();
        let mut is_literal = !pending.is_empty();
        while let Some(expr) = pending.pop() {
            if let ExprKind::Constant(id, _) = &expr.kind {
                is_literal &= is_model_value(&module.constants[*id].name.text);
            } else if let ExprKind::Apply(def, ..) = &expr.kind
                && seen.insert(*def)
            {
                pending.push(&module.defs[*def].body);
            }
            is_literal &= expr.level == resolved::Level::Constant;
            expr.kind.for_each_child(|child| pending.push(child));
        }
        is_literal
    };
    let is_candidate = |binding: &&Binding| {
        binding.module.is_none()
            && module.constants.iter().any(|it| it.name.text == binding.name.text && it.arity == 0)
            && matches!(&binding.to, Replacement::Definition(by) if is_literal(&by.text))
    };
    let names: Vec<String> =
        config.bindings.iter().filter(is_candidate).map(|it| it.name.text.clone()).collect();
    if names.is_empty() {
        return BTreeMap::new();
    }
    let values = backend::evaluate(spec, config, &names);
    let is_finite = |value: &Value| !contains(value, |part| matches!(part, Value::Symbolic(_)));
    names.into_iter().zip(values).filter_map(|(name, value)| Some((name, value.filter(is_finite)?))).collect()
}

fn convert_value(value: &config::Value) -> Option<Value> {
    Some(match value {
        config::Value::Bool(truth) => Value::Bool(*truth),
        config::Value::Int(number) => Value::Int(i64::try_from(*number).ok()?),
        config::Value::Str(text) => Value::Str(text.clone()),
        config::Value::Model(name) => Value::Model(name.clone()),
        config::Value::Set(items) => Value::Set(items.iter().map(convert_value).collect::<Option<_>>()?),
    })
}

/// The structure of a finite value.
pub(super) fn outline(value: &Value) -> Option<Outline> {
    Some(match value {
        Value::Model(_) => Outline::Atom,
        Value::Bool(_) => Outline::Bool,
        Value::Int(_) => Outline::Int,
        Value::Str(_) => Outline::Str,
        Value::Set(items) => Outline::Set(items.iter().map(outline).collect::<Option<_>>()?),
        Value::Function(pairs) => {
            let field = |(key, value): &(Value, Value)| {
                let Value::Str(name) = key else { return None };
                Some((name.clone(), outline(value)?))
            };
            let is_empty = pairs.is_empty();
            if let Some(items) = value.as_sequence().filter(|_| !is_empty) {
                Outline::Tuple(items.into_iter().map(outline).collect::<Option<_>>()?)
            } else if let Some(fields) = pairs.iter().map(field).collect::<Option<_>>().filter(|_| !is_empty)
            {
                Outline::Record(fields)
            } else {
                let outlines = pairs.iter().map(|(key, value)| outline(key).zip(outline(value)));
                let (arguments, values) = outlines.collect::<Option<_>>()?;
                Outline::Function(arguments, values)
            }
        }
        Value::Symbolic(_) => return None,
    })
}

fn collect_model_values(value: &config::Value, names: &mut Vec<String>) {
    match value {
        config::Value::Model(name) => names.push(name.clone()),
        config::Value::Set(items) => items.iter().for_each(|item| collect_model_values(item, names)),
        config::Value::Bool(_) | config::Value::Int(_) | config::Value::Str(_) => {}
    }
}

/// Whether a value is a model value, or has one as a part.
pub fn has_model_value(value: &Value) -> bool {
    contains(value, |part| matches!(part, Value::Model(_)))
}

/// Whether a value holds a number; the indices of a tuple do not count.
fn has_number(value: &Value) -> bool {
    match value {
        Value::Int(_) => true,
        Value::Set(items) => items.iter().any(has_number),
        Value::Bool(_) | Value::Str(_) | Value::Model(_) | Value::Function(_) | Value::Symbolic(_) => false,
    }
}

fn contains(value: &Value, is_wanted: fn(&Value) -> bool) -> bool {
    is_wanted(value)
        || match value {
            Value::Set(items) => items.iter().any(|item| contains(item, is_wanted)),
            Value::Function(pairs) => {
                pairs.iter().any(|(from, to)| contains(from, is_wanted) || contains(to, is_wanted))
            }
            Value::Bool(_) | Value::Int(_) | Value::Str(_) | Value::Model(_) | Value::Symbolic(_) => false,
        }
}

/// A value of a sort that resembles a configured value. They differ where the module compares a model value with
/// strings or numbers, or ignores the structure of a value.
pub(super) fn with_sort(value: &Value, sort: &Sort, number: &dyn Fn(&Value) -> i64) -> Value {
    match (value, sort) {
        (Value::Model(name), Sort::Str) => Value::Str(name.clone()),
        (Value::Model(_), Sort::Int) => Value::Int(number(value)),
        (Value::Model(_), Sort::Uninterpreted(_)) => value.clone(),
        (_, Sort::Uninterpreted(_)) => Value::Model(value.to_string()),
        (Value::Set(members), Sort::Set(of)) => {
            Value::Set(members.iter().map(|it| with_sort(it, of, number)).collect())
        }
        (Value::Function(pairs), Sort::Function(from, to)) => {
            let pair =
                |(key, value): &(Value, Value)| (with_sort(key, from, number), with_sort(value, to, number));
            Value::Function(pairs.iter().map(pair).collect())
        }
        _ => value.clone(),
    }
}
