//! Specs without the invariants that somebody found for them: the protocol, where its variables lie, and one claim.
#![allow(clippy::wildcard_enum_match_arm, reason = "few forms claim or define something")]

use std::collections::BTreeSet;

use engine::driver::Front;
use eval::behaviour;
use eval::search::conjuncts;
use lang::ast::{Unit, UnitKind};
use lang::print_typed::expr as print;
use lang::typed::{Expr, ExprKind, Fact, Module};

/// A spec without its invariant.
#[derive(Debug)]
pub struct Stripped {
    /// The module.
    pub text: String,
    /// How many conjuncts were taken away.
    pub n_written: usize,
}

/// A module with nothing but its last claim about all states, of which only the last conjunct is kept, and
/// the conjuncts that say where variables lie. None if it claims nothing of that kind, or if nothing is taken away.
pub fn stripped(front: &Front) -> Option<Stripped> {
    let module = front.typed.as_ref()?;
    let claims = |fact: &Fact| fact.root.then(|| behaviour::claim(module, fact)).flatten();
    let last = module.facts.iter().rev().find(|fact| claims(fact).is_some())?;
    let ExprKind::Implies(premise, _) = &last.statement.kind else { return None };
    let all = module.facts.iter().filter_map(claims).flat_map(|claim| claim.invariants);
    let all: Vec<Expr> = all.flat_map(|invariant| parts(module, &invariant)).collect();
    let mut kept: Vec<String> = Vec::new();
    for part in all.iter().filter(|part| is_typing(module, part)) {
        let text = print(module, part);
        if !kept.contains(&text) {
            kept.push(text);
        }
    }
    let of_last = claims(last)?.invariants;
    let claim = of_last.iter().flat_map(|invariant| parts(module, invariant));
    kept.push(print(module, &claim.filter(|part| !is_typing(module, part)).last()?));
    let theorem =
        format!("THEOREM OnlyClaim == {} => [](({}))", print(module, premise), kept.join(") /\\ ("));
    let taken = all.iter().filter(|part| !kept.contains(&print(module, part)));
    let taken = taken.flat_map(|part| conjuncts(module, "part", part));
    let n_written = taken.map(|part| print(module, &part.formula)).collect::<BTreeSet<_>>().len();
    (n_written > 0).then(|| Stripped { text: without_the_rest(front, &theorem), n_written })
}

/// The conjuncts of an invariant, through definitions that hold several of them.
fn parts(module: &Module, formula: &Expr) -> Vec<Expr> {
    match &formula.kind {
        ExprKind::And(items) => items.iter().flat_map(|item| parts(module, item)).collect(),
        ExprKind::Apply(id, args, _)
            if args.is_empty()
                && !module.operators[*id].name.contains('!')
                && !is_typing(module, formula) =>
        {
            let body = &module.operators[*id].body;
            let is_made_of_names = matches!(&body.kind, ExprKind::And(items)
                if items.iter().any(|item| matches!(&item.kind, ExprKind::Apply(_, args, _) if args.is_empty())));
            if is_made_of_names { parts(module, body) } else { vec![formula.clone()] }
        }
        _ => vec![formula.clone()],
    }
}

/// Whether a formula says only where variables lie.
fn is_typing(module: &Module, formula: &Expr) -> bool {
    conjuncts(module, "part", formula).iter().all(|part| match &part.formula.kind {
        ExprKind::In(place, _) | ExprKind::SubsetEq(place, _) => matches!(place.kind, ExprKind::Variable(..)),
        _ => false,
    })
}

/// The module with this theorem in the place of its own, and without definitions that nothing needs any more.
fn without_the_rest(front: &Front, theorem: &str) -> String {
    let root = &front.ast;
    let text = |unit: &Unit| front.sources.text(unit.span);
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
                // What an instance does not substitute stands for what has its name here.
                if matches!(unit.kind, UnitKind::InstanceDef(_)) {
                    needed.extend(root.units.iter().filter_map(name));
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
    let is_part = |c: char| c.is_alphanumeric() || c == '_';
    let words = text.split(|c| !is_part(c)).filter(|word| !word.is_empty());
    // `[Next]_vars`
    words.flat_map(|word| [word, word.trim_start_matches('_')]).map(str::to_owned).collect()
}
