//! Checks the model of a TLC configuration, with overrides from `--size`, `--constant` and `--check`.

use instances::ParsedSpec;
use instances::neighbors::{Values, with_values};
use std::collections::BTreeMap;
use std::sync::Arc;

use anyhow::{Result, bail};
use checker::{Deadlock, Model, Task};
use eval::instance::{EnumeratedInstance, Instance};
use eval::show::Names;
use indexmap::IndexSet;
use lang::ast::{Name, Unit, UnitKind};
use lang::config::{self, Binding, Config, Replacement, Value};
use lang::diag::Diagnostic;
use lang::resolved::{ExprKind, Level, Module};
use problem::Problem;
use problem::source::Source;
use project::configuration::module_path;
use project::load::{LoadedModule, use_built_in_operators};
use project::model_check::{Prepared, prepare};
use project::module_files::ModuleFiles;

use super::notation::Notation;
use super::{ModelCheckResult, SearchRequest, SetupErrors, WALK_DEPTH, dump, picture, typed};
use crate::args::{DeadlockPolicy, ModelCheck};

/// Checks a module without using its sorts. Without a configuration, its theorems are checked.
pub(super) fn check(
    mut loaded: LoadedModule,
    request: SearchRequest<'_>,
) -> Result<Result<ModelCheckResult, SetupErrors>> {
    let args = request.args;
    let mut config = loaded.configuration.as_ref().map_or_default(|found| found.config.clone());
    for (name, text) in &args.instance.constant {
        let binding = constant_binding(&mut loaded, name, text)?;
        config.bind(binding);
    }
    for (name, size) in &args.instance.size {
        let binding = size_binding(&mut loaded, &config, name, size)?;
        config.bind(binding);
    }
    if args.no_symmetry || args.walks.is_some() {
        config.symmetry = None;
    }

    // A picture is clearer with sorts, which tell a tuple from a sequence. An alias has none.
    let wants_sorts = needs_sorts(args) || (args.picture.is_some() && config.alias.is_none());
    let problem = wants_sorts.then(|| typed_front(loaded.clone(), &config, args));
    let model = match compile(&mut loaded, &config, args, request.resumed_symbols)? {
        Ok(model) => model,
        Err(errors) => return Ok(Err(SetupErrors { sources: loaded.sources, errors })),
    };
    let name = loaded.configuration.as_ref().map(|found| found.name.clone());
    let warnings = [loaded.diagnostics.clone(), model.unchanged_warnings()].concat();

    let sorted = problem
        .as_ref()
        .and_then(|problem| Some((problem, typed_instance(problem.typed.as_ref()?, &model, args))));
    let sorted = match (sorted, &problem) {
        (Some((problem, Ok((instance, names)))), _) => Some((problem, instance, names)),
        (Some((_, Err(name))), _) if needs_sorts(args) => {
            bail!(
                "`--unroll` and `--draw` need sorts, and the configured value of `{name}` does not have its sort"
            )
        }
        (None, Some(problem)) if needs_sorts(args) => {
            return Ok(Err(SetupErrors {
                sources: problem.sources.clone(),
                errors: problem.diagnostics.clone(),
            }));
        }
        _ => None,
    };

    let mut checked = match sorted {
        Some((problem, instance, names)) if args.unroll.is_some() => {
            if !model.task().constraints.is_empty() || !model.task().action_constraints.is_empty() {
                bail!("`--unroll` does not support the constraints of a configuration");
            }
            let found = EnumeratedInstance { instance, undecided: Vec::new() };
            typed::check_instance(problem, names.module(), found, names, request)?
        }
        sorted => {
            let request = SearchRequest {
                options: checker::Options { tests_symmetry: true, ..request.options },
                ..request
            };
            let report = dump::check(
                Notation { model: &model, sources: &loaded.sources, has_variants: false },
                request,
            )?;
            picture::draw(&model, sorted, report.trace(), args)?;
            ModelCheckResult::new(loaded.sources, model, report, args)
        }
    };
    checked.warnings.extend(warnings);
    let is_theorem = |unit: &Unit| matches!(unit.kind, UnitKind::Theorem(_));
    checked.has_other_theorems = name.is_some()
        && args.check.is_empty()
        && (config.specification.is_some() || config.next.is_some())
        && loaded.root.units.iter().any(is_theorem);
    Ok(Ok(ModelCheckResult { configuration: name, replaced_sets: replaced_sets(&config), ..checked }))
}

/// Checks the theorems of a module without a configuration, where the constants have these values. A picture uses the
/// `sorted` instance. The error says why that is not possible.
pub(super) fn check_instance(
    mut loaded: LoadedModule,
    constants: &[(String, Option<checker::Value>)],
    sorted: Option<(&Problem, Instance, Names<'_>)>,
    request: SearchRequest<'_>,
) -> Result<Result<ModelCheckResult, String>> {
    let mut config = Config::default();
    let mut values = Values::new();
    for (name, value) in constants {
        let Some(value) = value else {
            return Ok(Err(format!("the value of `{name}` cannot be written in a configuration")));
        };
        values.insert(name.clone(), value.clone());
        let name = name_with_span(&mut loaded, "--constant", name);
        config.bind(Binding { name, module: None, args: Vec::new(), to: Replacement::Constant });
    }
    let spec = ParsedSpec { sources: loaded.sources, root: loaded.root, library: loaded.library };
    (ParsedSpec { sources: loaded.sources, root: loaded.root, library: loaded.library }, config) =
        with_values(&spec, &config, &values);
    let model = match compile(&mut loaded, &config, request.args, request.resumed_symbols)? {
        Ok(model) => model,
        Err(errors) => return Ok(Err(errors.into_iter().next().map_or_default(|it| it.message))),
    };

    let report =
        dump::check(Notation { model: &model, sources: &loaded.sources, has_variants: false }, request)?;
    picture::draw(&model, sorted, report.trace(), request.args)?;
    let mut checked = ModelCheckResult::new(loaded.sources, model, report, request.args);
    checked.constants.retain(|(name, _)| values.contains_key(name));
    checked.warnings.extend(loaded.diagnostics);
    Ok(Ok(checked))
}

/// The bindings that put other sets in the place of infinite ones.
fn replaced_sets(config: &Config) -> Vec<String> {
    let is_infinite = |it: &&Binding| ["Nat", "Int", "Real", "Seq", "STRING"].contains(&&*it.name.text);
    let text = |Binding { name, to, .. }: &Binding| match to {
        Replacement::Definition(definition) => format!("{} <- {}", name.text, definition.text),
        Replacement::Value(value) => format!("{} = {value}", name.text),
        Replacement::Constant => name.text.clone(),
    };
    IndexSet::<String>::from_iter(config.bindings.iter().filter(is_infinite).map(text)).into_iter().collect()
}

fn needs_sorts(args: &ModelCheck) -> bool {
    args.unroll.is_some() || args.draw.is_some()
}

fn typed_front(mut loaded: LoadedModule, config: &Config, args: &ModelCheck) -> Problem {
    if let Some(found) = &mut loaded.configuration {
        found.config = config.clone();
    }
    super::sorts::infer(Source::configured(loaded, &[]), args)
}

/// The constants of a model with their sorts, or the name of one that does not have its sort.
fn typed_instance<'m>(
    typed: &'m lang::typed::Module,
    model: &Model,
    args: &ModelCheck,
) -> Result<(Instance, Names<'m>), &'m str> {
    let module = model.module();
    let model_values = module.model_values.iter().map(|id| &module.constants[*id].name.text);
    let mut values: BTreeMap<_, _> =
        model_values.map(|name| (name.clone(), checker::Value::Model(name.clone()))).collect();
    values.extend(model.constants().into_iter().map(|(name, value)| (name.to_owned(), value)));

    eval::compiled::configured_instance(typed, &values, args.instance.integers.clone())
}

/// Compiles the configured model. The `resumed_symbols` of a checkpoint keep their positions.
pub(super) fn compile(
    loaded: &mut LoadedModule,
    config: &Config,
    args: &ModelCheck,
    resumed_symbols: &[String],
) -> Result<Result<Model, Vec<Diagnostic>>> {
    let is_untyped = loaded.configuration.is_some() && !needs_sorts(args);
    let built_in_files = if is_untyped { use_built_in_operators(loaded) } else { Vec::new() };
    let Prepared { mut module, mut settings } =
        match prepare(&mut loaded.sources, &loaded.root, &loaded.library, config) {
            Ok(prepared) => prepared,
            Err(errors) => return Ok(Err(errors)),
        };
    (settings.seed, settings.compares_parts) = (args.seed, true);
    settings.standard_files.extend(built_in_files);
    settings.sources = Some(loaded.sources.clone());
    let files = ModuleFiles::new(&module_path(&args.file), args.allow_writes).with_memory(args.memory);
    settings.files = Some(Arc::new(files));
    let mut task = match Task::configured(&mut module, config, &settings) {
        Ok(task) => task,
        Err(errors) => return Ok(Err(errors)),
    };
    if task.behavior.is_none()
        && !module.variables.is_empty()
        && let Err(errors) = task.add_theorems(&mut module, &args.check, loaded.root.name.span)
    {
        return Ok(Err(errors));
    }
    task.deadlock = match (args.deadlock, task.deadlock, &task.behavior) {
        (Some(DeadlockPolicy::Allow), ..) => Deadlock::Allow,
        // Without a configuration, the search goes on, since the user asks about the theorems.
        (_, Deadlock::Warn, Some(behavior)) if loaded.configuration.is_some() => {
            Deadlock::Forbid(behavior.next.span)
        }
        (_, configured, _) => configured,
    };
    if let Some(name) = &args.cell {
        let Some(cell) = module.names.get(name).filter(|it| it.level <= Level::State) else {
            bail!("`--cell {name}`: no state function without parameters has this name");
        };
        task.cell = Some(cell.clone());
    }
    settings.configuration = search_configuration(args, task.deadlock);
    if !resumed_symbols.is_empty() {
        settings.string_order = resumed_symbols.iter().skip(module.model_values.len()).cloned().collect();
    }

    Ok(match apply_check_option(&mut task, &mut module, args)? {
        Some(error) => Err(vec![error]),
        None => Ok(Model::new(module, task, &settings)),
    })
}

/// The fields of `TLCGet("config")`.
fn search_configuration(args: &ModelCheck, deadlock: Deadlock) -> Vec<(&'static str, checker::Value)> {
    use checker::Value::{Bool, Int, Str};
    let mut fields = vec![
        ("deadlock", Bool(deadlock != Deadlock::Allow)),
        ("seed", Str(args.seed.cast_signed().to_string())),
    ];
    fields.push(("fingerprint", Str(args.fingerprint_seed.to_string())));
    fields.extend(args.jobs.map(|n_workers| ("worker", Int(n_workers.into()))));
    if let Some(n_walks) = args.walks {
        // TLC has -1 for no limit.
        let depth = i64::try_from(args.depth.unwrap_or(WALK_DEPTH)).unwrap_or(-1);
        let n_walks = i64::try_from(n_walks).unwrap_or(-1);
        fields.extend([
            ("mode", Str(if args.sample_steps { "generate" } else { "simulate" }.to_owned())),
            ("depth", Int(depth)),
            ("traces", Int(n_walks)),
        ]);
    }
    fields
}

/// Replaces the properties to check by those of `--check`, if it is given. Returns the error in one of them.
pub(super) fn apply_check_option(
    task: &mut Task,
    module: &mut Module,
    args: &ModelCheck,
) -> Result<Option<Diagnostic>> {
    if !args.check.is_empty() {
        task.clear_properties();
    }
    for name in &args.check {
        let Some(mut formula) = module.names.get(name).cloned() else {
            bail!("`--check {name}`: no theorem and no operator without parameters has this name");
        };
        let is_theorem = module.facts.iter().any(|fact| fact.name == *name);
        if let (ExprKind::Implies(premise, conclusion), true) = (&formula.kind, is_theorem)
            && premise.level == Level::Temporal
        {
            formula = conclusion.clone();
        }
        if formula.level <= Level::State {
            task.invariants.push(checker::Named { name: name.clone(), formula });
        } else if let Err(error) = task.add_property(module, name, &formula) {
            return Ok(Some(*error));
        }
    }
    Ok(None)
}

/// Gives a name from the command line its own source file, so that diagnostics can show it.
pub(super) fn name_with_span(loaded: &mut LoadedModule, option: &str, name: &str) -> Name {
    let span = lang::source::Span {
        file: loaded.sources.add(option, name),
        start: 0,
        end: name.len().try_into().unwrap_or(0),
    };
    Name { text: name.to_owned(), span }
}

/// Parses `--constant NAME=TEXT`: a value in configuration syntax, or else a TLA+ expression.
pub(in crate::commands) fn constant_binding(
    loaded: &mut LoadedModule,
    name: &str,
    text: &str,
) -> Result<Binding> {
    let line = format!("CONSTANT {name} = {text}");
    let mut parsed = config::parse(loaded.sources.add("--constant", line.as_str()), &line);
    if let (false, [_]) = (parsed.has_errors(), &parsed.value.bindings[..]) {
        return Ok(parsed.value.bindings.remove(0));
    }
    let Some(value) = define(loaded, "--constant", format!("value of {name}"), text) else {
        bail!("`--constant {name}={text}`: expected a single value or expression");
    };
    let to = Replacement::Definition(value);
    Ok(Binding { name: name_with_span(loaded, "--constant", name), module: None, args: Vec::new(), to })
}

/// Adds a definition to the module, if the text of an option is one expression. A name with a space is fresh.
pub(super) fn define(loaded: &mut LoadedModule, option: &str, name: String, text: &str) -> Option<Name> {
    let parsed =
        lang::parse::parse_declarations(&mut loaded.sources, option, "Constant", &format!("Value == {text}"));
    let [mut unit] = <[_; 1]>::try_from(parsed.value.units).ok().filter(|_| parsed.diagnostics.is_empty())?;
    let UnitKind::Operator(def) = &mut unit.kind else { return None };

    def.name.text = name;
    let name = def.name.clone();
    loaded.root.units.push(unit);
    Some(name)
}

/// `--size NAME=N`: a number becomes `N`; a set keeps its first `N` elements, and gains more of their kind.
fn size_binding(loaded: &mut LoadedModule, config: &Config, name: &str, size: &str) -> Result<Binding> {
    let Ok(n @ 1..=64) = size.parse::<u8>() else {
        bail!("`--size {name}={size}`: a size is a number from 1 to 64")
    };
    let current = project::model_check::evaluate(
        &mut loaded.sources.clone(),
        &loaded.root,
        &loaded.library,
        config,
        &[name.to_owned()],
    );
    let atom = |value: &checker::Value| match value {
        checker::Value::Int(number) => Some(Value::Int((*number).into())),
        checker::Value::Str(text) => Some(Value::Str(text.clone())),
        checker::Value::Model(text) => Some(Value::Model(text.clone())),
        checker::Value::Bool(_)
        | checker::Value::Set(_)
        | checker::Value::Function(_)
        | checker::Value::Symbolic(_) => None,
    };
    let items = match current.first() {
        Some(Ok(checker::Value::Int(_))) => None,
        Some(Ok(checker::Value::Set(items))) if items.iter().all(|item| atom(item).is_some()) => {
            Some(items.iter().filter_map(atom).collect())
        }
        Some(Ok(_)) => bail!(
            "`--size {name}`: the constant is not a number or a set of model values, numbers or strings; \
             use `--constant`"
        ),
        Some(Err(_)) | None => Some(Vec::new()),
    };
    let value = items.map_or(Value::Int(n.into()), |mut items: Vec<Value>| {
        let stem = |text: &str| text.trim_end_matches(|c: char| c.is_ascii_digit()).to_owned();
        let last = items.last().cloned();
        let fresh = (1..).map(|number| match &last {
            Some(Value::Int(last)) => Value::Int(last + number),
            Some(Value::Str(last)) => Value::Str(format!("{}{number}", stem(last))),
            Some(Value::Model(last)) if stem(last) != *last => {
                Value::Model(format!("{}{number}", stem(last)))
            }
            _ => Value::Model(format!("{}{number}", name.to_lowercase())),
        });
        let new: Vec<Value> = fresh.filter(|item| !items.contains(item)).take(usize::from(n)).collect();
        items.extend(new);
        items.truncate(n.into());
        Value::Set(items)
    });
    Ok(Binding {
        name: name_with_span(loaded, "--size", name),
        module: None,
        args: Vec::new(),
        to: Replacement::Value(value),
    })
}
