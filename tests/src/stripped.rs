//! Removes the handwritten invariants from a spec, leaving the protocol, its type invariant and one property.
#![allow(clippy::wildcard_enum_match_arm, reason = "only a few forms are relevant")]

use std::collections::BTreeSet;

use eval::search::conjuncts;
use eval::specification;
use lang::ast::{Unit, UnitKind};
use lang::print_typed::expr as print;
use lang::typed::{Expr, ExprKind, Fact, Module};
use problem::Problem;

/// A spec without its invariant.
#[derive(Debug)]
pub struct Stripped {
    /// The module.
    pub text: String,
    /// Number of conjuncts removed.
    pub n_removed: usize,
}

/// Replaces a module's theorems by one that states the type invariant and the last conjunct of the last
/// invariance theorem. Returns `None` if there is no such theorem or if no conjunct would be removed.
pub fn strip_invariants(problem: &Problem) -> Option<Stripped> {
    let module = problem.typed.as_ref()?;
    let claims = |fact: &Fact| fact.root.then(|| specification::invariance_claim(module, fact)).flatten();
    let last = module.facts.iter().rev().find(|fact| claims(fact).is_some())?;
    let ExprKind::Implies(premise, _) = &last.statement.kind else { return None };
    let all = module.facts.iter().filter_map(claims).flat_map(|claim| claim.invariants);
    let all: Vec<Expr> = all.flat_map(|invariant| parts(module, &invariant)).collect();
    let mut kept: Vec<String> = Vec::new();
    for part in all.iter().filter(|part| is_type_invariant(module, part)) {
        let text = print(module, part);
        if !kept.contains(&text) {
            kept.push(text);
        }
    }
    let of_last = claims(last)?.invariants;
    let mut claim = of_last.iter().flat_map(|invariant| parts(module, invariant));
    kept.push(print(module, &claim.rfind(|part| !is_type_invariant(module, part))?));
    let theorem =
        format!("THEOREM OnlyClaim == {} => [](({}))", print(module, premise), kept.join(") /\\ ("));
    let taken = all.iter().filter(|part| !kept.contains(&print(module, part)));
    let taken = taken.flat_map(|part| conjuncts(module, "part", part));
    let n_written = taken.map(|part| print(module, &part.formula)).collect::<BTreeSet<_>>().len();
    (n_written > 0).then(|| Stripped { text: with_only_theorem(problem, &theorem), n_removed: n_written })
}

/// Splits an invariant into conjuncts, expanding definitions that group named conjuncts.
fn parts(module: &Module, formula: &Expr) -> Vec<Expr> {
    match &formula.kind {
        ExprKind::And(items) => items.iter().flat_map(|item| parts(module, item)).collect(),
        ExprKind::Apply(id, args, _)
            if args.is_empty()
                && !module.operators[*id].name.contains('!')
                && !is_type_invariant(module, formula) =>
        {
            let body = &module.operators[*id].body;
            let is_made_of_names = matches!(&body.kind, ExprKind::And(items)
                if items.iter().any(|item| matches!(&item.kind, ExprKind::Apply(_, args, _) if args.is_empty())));
            if is_made_of_names { parts(module, body) } else { vec![formula.clone()] }
        }
        _ => vec![formula.clone()],
    }
}

/// Whether a formula is a type invariant.
fn is_type_invariant(module: &Module, formula: &Expr) -> bool {
    conjuncts(module, "part", formula).iter().all(|part| match &part.formula.kind {
        ExprKind::In(subject, _) | ExprKind::SubsetEq(subject, _) => {
            matches!(subject.kind, ExprKind::Variable(..))
        }
        _ => false,
    })
}

/// Prints the module with `theorem` replacing its theorems, and without unused definitions.
fn with_only_theorem(problem: &Problem, theorem: &str) -> String {
    let root = &problem.ast;
    let text = |unit: &Unit| problem.sources.text(unit.span);
    let name = |unit: &Unit| match &unit.kind {
        UnitKind::Operator(def) => Some(def.name.text.clone()),
        UnitKind::Function(def) => Some(def.name.text.clone()),
        UnitKind::InstanceDef(def) => Some(def.name.text.clone()),
        _ => None,
    };
    let mut needed = words(theorem);
    for unit in root.units.iter().filter(|unit| name(unit).is_none()) {
        if !matches!(unit.kind, UnitKind::Theorem(_)) {
            needed.extend(words(text(unit)));
        }
    }
    loop {
        let n_before = needed.len();
        for unit in &root.units {
            if name(unit).is_some_and(|name| needed.contains(&name)) {
                needed.extend(words(text(unit)));
                // `INSTANCE` implicitly substitutes definitions for parameters of the same name.
                if matches!(unit.kind, UnitKind::InstanceDef(_)) {
                    let units = problem.library.iter().flat_map(|module| &module.units);
                    let declarations =
                        units.filter(|it| matches!(it.kind, UnitKind::Constants(_) | UnitKind::Variables(_)));
                    needed.extend(declarations.flat_map(|it| words(text(it))));
                }
            }
        }
        if needed.len() == n_before {
            break;
        }
    }
    let is_kept = |unit: &&Unit| {
        !matches!(unit.kind, UnitKind::Theorem(_) | UnitKind::Use(_))
            && name(unit).is_none_or(|name| needed.contains(&name))
    };
    let units: Vec<&str> = root.units.iter().filter(is_kept).map(text).collect();
    let extended: Vec<&str> = root.extends.iter().map(|name| name.text.as_str()).collect();
    let extends =
        if extended.is_empty() { String::new() } else { format!("EXTENDS {}\n", extended.join(", ")) };
    format!("---- MODULE {} ----\n{extends}{}\n{theorem}\n====\n", root.name.text, units.join("\n"))
}

fn words(text: &str) -> BTreeSet<String> {
    let is_part = |c: char| c.is_alphanumeric() || c == '_' || c == '!';
    // `M!Inv` does not use this module's `Inv`.
    let words = text.split(|c| !is_part(c)).filter_map(|word| word.split('!').next());
    // `[Next]_vars`
    words.flat_map(|word| [word, word.trim_start_matches('_')]).map(str::to_owned).collect()
}
