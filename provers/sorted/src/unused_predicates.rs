//! Makes unused predicates available to the vocabulary (the expressions that inferred clauses may use), such
//! as those written in preparation for an invariant. An unused operator gets no sorts, so a synthetic
//! definition applies each one to quantified arguments.
//!
//! Invariant: constants and variables keep their sorts, and the synthetic definitions never appear in the
//! text that is proved.
#![allow(clippy::wildcard_enum_match_arm, reason = "few forms define or bind names")]

use std::collections::BTreeMap;
use std::path::Path;

use infer::is_plain_name;
use lang::ast::{Bound, Expr, ExprKind, OperatorDef, Pattern, Unit, UnitKind};
use lang::typed::Module;
use problem::Problem;

/// The prefix of the names of synthetic definitions.
const PREFIX: &str = "Unused_";

/// Returns the module extended with the synthetic definitions that pass sort checking.
pub fn with_synthetic_uses(problem: &Problem, typed: &Module) -> Module {
    let mut used: Vec<Unit> = Vec::new();
    let mut best = typed.clone();
    for text in synthetic_uses(problem, typed) {
        let mut sources = problem.sources.clone();
        let parsed = lang::parse::parse_declarations(&mut sources, "uses", "Uses", &text);
        let mut root = problem.ast.clone();
        root.units.extend(used.iter().cloned().chain(parsed.value.units.clone()));
        let library = problem.library.clone();
        let mut source = problem.with_modules(sources, root, library);
        source.module.diagnostics = parsed.diagnostics;
        let tried = problem::pose(Path::new("uses"), source);
        if let Some(module) = tried.typed.filter(|module| has_same_sorts(module, typed)) {
            best = module;
            used.extend(parsed.value.units);
        }
    }

    let mut best = crate::search::typed_formulas::relocated(best, problem);
    for id in best.operators.ids() {
        let is_new = typed.operators.iter().all(|it| it.name != best.operators[id].name);
        if let Some(name) = best.operators[id].name.strip_prefix(PREFIX).filter(|_| is_new) {
            best.operators[id].name = format!("{}{name}", infer::EXAMPLE_PREFIX);
        }
    }
    best
}

fn has_same_sorts(one: &Module, other: &Module) -> bool {
    let sorts = |module: &Module| -> Vec<String> {
        let symbols = module.constants.iter().chain(&module.variables);
        symbols.map(|symbol| lang::print_typed::sort(&module.sorts, &symbol.sort)).collect()
    };
    sorts(one) == sorts(other) && one.facts.len() == other.facts.len()
}

/// Generates a definition that uses each unused predicate. A parameter ranges over the same set as bound
/// variables of that name elsewhere in the module.
fn synthetic_uses(problem: &Problem, typed: &Module) -> Vec<String> {
    let root = &problem.ast;
    let mut sets: BTreeMap<String, String> = BTreeMap::new();
    for unit in &root.units {
        let body = match &unit.kind {
            UnitKind::Operator(def) => &def.body,
            UnitKind::Assume(assume) => &assume.body,
            _ => continue,
        };
        record_domains(body, &mut sets);
    }

    let unused = root.units.iter().filter_map(|unit| match &unit.kind {
        UnitKind::Operator(def) if !def.params.is_empty() => Some(def),
        _ => None,
    });
    let unused = unused.filter(|def| typed.operators.iter().all(|operator| operator.name != def.name.text));
    unused.filter_map(|def| synthetic_use(def, &sets)).collect()
}

fn synthetic_use(def: &OperatorDef, sets: &BTreeMap<String, String>) -> Option<String> {
    let name = &def.name.text;
    let params: Vec<&str> = def.params.iter().map(|param| param.name.text.as_str()).collect();
    let stem = |param: &str| param.trim_end_matches(|c: char| c.is_ascii_digit()).to_owned();
    let binder = |param: &&str| {
        let set = sets.get(*param).or_else(|| sets.get(&stem(param)))?;
        Some(format!("{param} \\in {set}"))
    };
    let binders: Vec<String> = params.iter().map(binder).collect::<Option<_>>()?;
    is_plain_name(name)
        .then(|| format!("{PREFIX}{name} == \\A {} : {name}({})", binders.join(", "), params.join(", ")))
}

/// Records the named set that each bound variable ranges over.
fn record_domains(e: &Expr, sets: &mut BTreeMap<String, String>) {
    let bounds: &[Bound] = match e.kind.as_ref() {
        ExprKind::Quantifier { bounds, .. }
        | ExprKind::SetMap { bounds, .. }
        | ExprKind::Function { bounds, .. } => bounds,
        ExprKind::SetFilter { bound, .. } | ExprKind::Choose { bound, .. } => std::slice::from_ref(bound),
        _ => &[],
    };
    for bound in bounds {
        let (Pattern::Names(names), Some(domain)) = (&bound.pattern, &bound.domain) else { continue };
        let ExprKind::Name(set) = domain.kind.as_ref() else { continue };
        for name in names {
            let stem = name.text.trim_end_matches(|c: char| c.is_ascii_digit()).to_owned();
            for name in [name.text.clone(), stem] {
                sets.entry(name).or_insert_with(|| set.text.clone());
            }
        }
    }
    e.for_each_child(|child| record_domains(child, sets));
}
