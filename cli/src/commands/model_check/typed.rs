//! Model checking of a typed module: explicit-state search on a finite instance, and bounded model checking
//! (`--unroll`).

use std::cell::LazyCell;
use std::time::Instant;

use anyhow::{Result, anyhow, bail};
use checker::{Confirmation, ItfTypes, Named, Outcome, ViolationKind};
use describe::graph::state::operator;
use describe::states::{format_constants, overlap_hint};
use eval::compiled::{self, Converter, Extras};
use eval::evaluate::{Bounds, Evaluator};
use eval::instance::{Constant, EnumeratedInstance, Instance};
use eval::search::symmetry::Symmetry;
use eval::search::{self, Predicate, SearchTask, Trace, check_trace, conjuncts, default_predicates};
use eval::show::Names;
use eval::specification::{self, SafetySpec};
use eval::successors::{Reads, SpecPlan};
use eval::value::Value;
use lang::diag::{Code, Diagnostic};
use lang::resolve::UnparsedNames;
use lang::typed::{Expr, Fact, FactKind, Module, Time};
use problem::Problem;
use project::load::LoadedModule;
use project::omissions::SKIPPED_THEOREM;
use refute::UnrollLimits;

use super::notation::Notation;
use super::{
    ModelCheckResult, SearchRequest, SetupErrors, configured, dump, instance, liveness, picture,
    skipped_theorem, unrolled,
};
use crate::args::ModelCheck;

/// Checks a module that has no configuration. If it has no sorts either, its constants come from the command
/// line.
pub(super) fn check(
    loaded: LoadedModule,
    request: SearchRequest<'_>,
) -> Result<Result<ModelCheckResult, SetupErrors>> {
    let args = request.args;
    let untyped = loaded.clone();
    let problem = super::sorts::infer(loaded, args);
    let Some(module) = &problem.typed else {
        let checked = configured::check(untyped, request)?;
        return Ok(checked.map_err(|_| SetupErrors { sources: problem.sources, errors: problem.diagnostics }));
    };
    let has_assumptions = |unit: &lang::ast::Unit| matches!(unit.kind, lang::ast::UnitKind::Assume(_));
    if module.variables.is_empty() && untyped.root.units.iter().any(has_assumptions) {
        return configured::check(untyped, request);
    }
    // The specification may be among the definitions that have no sorts.
    if specification::main_spec(module).is_none()
        && let Ok(checked) = configured::check(untyped.clone(), request)?
        && checked.model.task().behavior.is_some()
    {
        return Ok(Ok(checked));
    }
    let found = instance::find_instance(
        module,
        &args.instance,
        request.deadline.saturating_duration_since(Instant::now()),
    )?;
    let names = Names::new(module, &found.instance);

    let constants = || {
        let converter = Converter::new(names.clone());
        constant_values(module, &found.instance, |value| compiled::without_variants(&converter.plain(value)))
    };
    // A checkpoint holds only what the model checker has computed, so its search must do without the other evaluator.
    if args.checkpoint.is_some() || args.resume {
        let constants = constants();
        let sorted = Some((&problem, found.instance, names));
        let checked = configured::check_instance(untyped, &constants, sorted, request)?;
        return checked
            .map(Ok)
            .map_err(|reason| anyhow!("this instance cannot have a checkpoint, since {reason}"));
    }

    let (requested, mut reason) = (liveness::requested(&untyped, args), String::new());
    let of_steps = requested.action_properties.first().filter(|_| !args.check.is_empty());
    if !requested.liveness.is_empty() || of_steps.is_some() {
        match liveness::check(untyped.clone(), &constants(), request)? {
            Ok(checked) => return Ok(Ok(checked)),
            Err(problem) => reason = problem,
        }
    }
    if let Some(Named { name, .. }) = of_steps {
        bail!("`--check {name}`: this property of steps cannot be checked here, since {reason}");
    }

    let mut checked = check_instance(&problem, module, found, names, request)?;
    // A theorem with a liveness part gets the more precise warning.
    let is_liveness =
        |span| module.facts.iter().any(|it| it.span == span && requested.liveness_names().contains(&it.name));
    checked.warnings.retain(|it| it.code != SKIPPED_THEOREM || !is_liveness(it.primary.span));
    liveness::report_skipped(&mut checked, requested.liveness, &reason);
    checked.warnings.extend(untyped.diagnostics);
    Ok(Ok(checked))
}

/// Checks the theorems of a module, or the predicates of `--check`, on an instance.
pub(super) fn check_instance(
    problem: &Problem,
    module: &Module,
    found: EnumeratedInstance,
    names: Names<'_>,
    request: SearchRequest<'_>,
) -> Result<ModelCheckResult> {
    let (args, EnumeratedInstance { mut instance, undecided: unsettled }) = (request.args, found);
    let mut theorems: Vec<&Fact> =
        module.facts.iter().filter(|it| it.root && it.kind == FactKind::Theorem).collect();
    theorems.retain(|fact| args.check.is_empty() || args.check.contains(&fact.name));
    let stated = theorems.iter().rev().find_map(|fact| specification::specification(module, fact));
    let spec = stated.or_else(|| specification::main_spec(module)).ok_or_else(|| {
        anyhow!(
            "`{}` has no specification: add a theorem `Spec => []P`, or define `Spec`, or `Init` and `Next`",
            module.name
        )
    })?;
    let (predicates, steps) = (predicates(module, &spec, &args.check)?, SpecPlan::new(module, &spec));
    let (converter, task) =
        (Converter::new(names), SearchTask { steps: &steps, instance: &instance, predicates: &predicates });
    let symmetry = symmetry(args, task, &spec);
    let mut checked = if let Some(depths) = args.unroll.clone() {
        let bound = UnrollLimits { depths, deadline: request.deadline, stop: request.supervisor.stop.flag() };
        let (report, solved) = unrolled::search(task, &spec, &bound, &converter);
        let model = compiled::compile(task, Extras::default(), &symmetry, &converter);
        instance.choices = solved.choices.unwrap_or(instance.choices);
        ModelCheckResult {
            unrolled: Some(solved.unrolled),
            ..ModelCheckResult::new(problem.sources.clone(), model, report, args)
        }
    } else {
        let check = |model: &checker::Model, options: checker::Options<'_>| {
            dump::check(
                Notation { model, sources: &problem.sources, has_variants: true },
                SearchRequest { options, ..request },
            )
        };
        let extras = Extras {
            cell: args.cell.as_ref().map(|name| cell(module, name)).transpose()?,
            ..Extras::default()
        };
        let searched = compiled::search(task, extras, &symmetry, &converter, request.options, &check)?;
        let mut checked =
            ModelCheckResult::new(problem.sources.clone(), searched.model, searched.report, args);
        for (position, stuck) in searched.undecided {
            let name = &predicates[position].name;
            let message = format!("`{name}` could not be evaluated in some state");
            let warning =
                Diagnostic::error(Code("not-evaluated"), message, stuck.span, stuck.reason.to_string())
                    .warning();
            checked
                .warnings
                .push(warning.help("try other `--integers`, or check another form of it with `--check`"));
            checked.not_evaluated.push(name.clone());
        }
        checked
    };
    let last =
        if let Outcome::Violation(violation) = &mut checked.report.outcome { Some(violation) } else { None };
    for violation in checked.report.passed.iter_mut().chain(last) {
        // Only this evaluator knows that `Nat` is infinite.
        let task = SearchTask { steps: &steps, instance: &instance, predicates: &predicates };
        let trace =
            converter.typed_states(&violation.trace).map(|states| Trace { states, labels: Vec::new() });
        let violated = (violation.kind != ViolationKind::Deadlock).then(|| &predicates[violation.position]);
        let evaluator = Evaluator::new(module, task.instance, Bounds::Strict);
        violation.confirmation = match trace.map(|trace| check_trace(&evaluator, &spec, &trace, violated)) {
            Some(search::Confirmation::Confirmed) => Confirmation::Confirmed,
            Some(search::Confirmation::Undecided(stuck)) => Confirmation::Partial(stuck.span),
            Some(search::Confirmation::Rejected(span)) => Confirmation::Denied(span),
            None => Confirmation::Partial(violation.span),
        };
    }
    if matches!(checked.report.outcome, Outcome::Violation(_)) || checked.report.n_passed > 0 {
        checked.hints.extend(overlap_hint(module, &instance));
    }
    picture::draw_typed(problem, &instance, &converter, checked.report.trace(), args)?;
    let trace = match &mut checked.report.outcome {
        Outcome::Violation(violation) => Some(&mut violation.trace),
        Outcome::EvaluationError(_, trace) => Some(trace),
        Outcome::Complete | Outcome::Stopped(_) => None,
    };
    let traces = trace
        .into_iter()
        .chain(&mut checked.report.deadlock)
        .chain(&mut checked.report.walks)
        .chain(checked.report.passed.iter_mut().map(|it| &mut it.trace));
    let annotated = LazyCell::new(|| {
        let resolved = lang::resolve::resolve(&problem.ast, &problem.library, UnparsedNames::default());
        ItfTypes::of(&resolved.value, &problem.sources)
    });
    for step in traces.flat_map(|trace| &mut trace.steps) {
        let state = converter.typed_state(&step.state);
        let arguments = step.label.args.iter_mut().chain(&mut step.label.witnesses).map(|(_, value)| value);
        step.state.iter_mut().chain(arguments).for_each(|value| *value = compiled::without_variants(value));
        let Some(state) = state else { continue };
        // A module that is written for Apalache says itself how its values are written.
        let values = if annotated.is_empty() {
            state.iter().map(|value| describe::itf::value(converter.names(), value)).collect()
        } else {
            let variables = module.variables.iter().zip(&step.state);
            variables.map(|(variable, value)| annotated.write(&variable.name, value)).collect()
        };
        checked.sorted_itf.insert(step.state.clone(), values);
    }
    let texts = constant_values(module, &instance, |value| converter.names().value(value)).into_iter();
    checked.constants =
        texts.map(|(name, text)| (name, text.unwrap_or_else(|| "an operator".to_owned()))).collect();
    let is_listed =
        |line: &String| checked.constants.iter().any(|(name, _)| line.starts_with(&format!("{name} ")));
    checked.notes = format_constants(module, &instance, converter.names())
        .into_iter()
        .filter(|line| !is_listed(line))
        .collect();
    if args.instance.choose != 0 {
        checked.notes.push(format!("CHOOSE picks at random, with seed {}", args.instance.choose));
    }
    if !symmetry.chosen.is_empty() {
        let sorts: Vec<&str> =
            symmetry.chosen.iter().map(|sort| module.sorts.uninterpreted[*sort].0.as_str()).collect();
        let sorts = sorts.join(", ");
        let note = format!("no symmetry reduction for {sorts}: a CHOOSE may distinguish their elements");
        checked.notes.push(note);
    }
    // A configuration says itself what is to be checked.
    let skipped =
        theorems.iter().filter(|it| problem.model.is_none() && !search::is_checked(module, &spec, it));
    checked.warnings.extend(skipped.map(|fact| skipped_theorem(&fact.name, fact.span)));
    checked.unevaluated_assumptions =
        unsettled.iter().map(|position| module.facts[*position].name.clone()).collect();
    Ok(ModelCheckResult { needs_confirmation: true, ..checked })
}

/// The name of each constant, with some form of its value unless it is an operator.
fn constant_values<T>(
    module: &Module,
    instance: &Instance,
    convert: impl Fn(&Value) -> T,
) -> Vec<(String, Option<T>)> {
    let value = |constant: &Constant| match constant {
        Constant::Value(value) => Some(convert(value)),
        Constant::Operator { .. } => None,
    };
    module
        .constants
        .iter()
        .zip(&instance.constants)
        .map(|(symbol, it)| (symbol.name.clone(), value(it)))
        .collect()
}

/// The invariants of the module's theorems, or the predicates that the command line names.
fn predicates(module: &Module, spec: &SafetySpec, names: &[String]) -> Result<Vec<Predicate>> {
    let mut all = Vec::new();
    for name in names {
        let fact = module.facts.iter().find(|fact| fact.name == *name);
        let formulas: Vec<Expr> = match (fact, operator(module, name).ok()) {
            (Some(fact), _) => specification::invariance_claim(module, fact)
                .map_or_else(|| vec![fact.statement.clone()], |claim| claim.invariants),
            (None, Some(operator)) => vec![operator.body.clone()],
            (None, None) => {
                bail!("`--check {name}`: no theorem and no operator without parameters has this name")
            }
        };
        all.extend(formulas.iter().flat_map(|formula| conjuncts(module, name, formula)));
    }
    Ok(if names.is_empty() { default_predicates(module, spec) } else { all })
}

/// The state function of `--cell`.
fn cell<'m>(module: &'m Module, name: &str) -> Result<&'m Expr> {
    let body = operator(module, name).ok().map(|it| &it.body);
    body.filter(|it| Reads::new(module).of(it, Time::Next).is_empty())
        .ok_or_else(|| anyhow!("`--cell {name}`: no state function without parameters has this name"))
}

fn symmetry(args: &ModelCheck, task: SearchTask<'_>, spec: &SafetySpec) -> Symmetry {
    // A file of states is to have all, since the user has asked for no symmetry.
    let writes_states = args.dump.is_some() || args.dot.is_some();
    if args.no_symmetry || args.walks.is_some() || args.unroll.is_some() || writes_states {
        return Symmetry::none();
    }
    let actions = spec.next.iter().map(|(action, _)| action);
    let predicates = task.predicates.iter().map(|predicate| &predicate.formula);
    let formulas: Vec<&Expr> = spec.init.iter().chain(actions).chain(predicates).collect();
    Symmetry::of(task.steps.module(), task.instance, &formulas)
}
