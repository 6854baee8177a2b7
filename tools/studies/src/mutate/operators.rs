//! The mutation operators: generate candidate mutants, in source order, from the definitions that theorems
//! depend on.
//!
//! Each operator changes one location. Its [`Effect`] on the enclosing formula is computed from the operator
//! and the polarity of the location; if it is uncertain, it is [`Effect::Changes`]. Uninformative mutants are
//! not generated: an invariant or initial predicate is not negated in a part that it implies, such as a
//! conjunct, and a formula with primes is never negated, because the result would not be a meaningful action.

mod forms;
mod formulas;
mod terms;
mod walk;

use std::collections::BTreeMap;

use indexmap::IndexMap;
use lang::ast::{Module, Statement, Theorem, Unit, UnitKind};
use lang::sort::Sort;
use lang::source::Span;
use lang::typed::{self, ExprKind};

use self::forms::{bool_literal, bound_names};
use self::walk::MutationWalk;
use super::reach::{DefinitionReach, Polarity, UnitId, UseRole, definition, implication};
use super::{Effect, Mutant, Role};

/// The sorts of expressions and bound variables, by span.
pub type Sorts = BTreeMap<Span, Sort>;

/// The sorts of all expressions and bound variables of a module, by span. A span with several sorts, as in an
/// operator used at several sorts, is omitted.
pub fn sorts_by_span(module: &typed::Module) -> Sorts {
    let mut found: IndexMap<Span, Option<Sort>> = IndexMap::new();
    let mut add = |span: Span, sort: &Sort| {
        let known = found.entry(span).or_insert_with(|| Some(sort.clone()));
        if known.as_ref() != Some(sort) {
            *known = None;
        }
    };
    let bodies = module.operators.iter().map(|operator| &operator.body);
    let mut waiting: Vec<typed::Expr> =
        bodies.chain(module.facts.iter().map(|fact| &fact.statement)).cloned().collect();
    while let Some(expr) = waiting.pop() {
        // A node introduced by desugaring has the span of its source expression, but its own sort.
        if !matches!(expr.kind, ExprKind::Not(_)) {
            add(expr.span, &expr.sort);
        }
        expr.for_each_child(&mut |child| waiting.push(child.clone()));
    }
    for local in &module.locals {
        add(local.span, &local.sort);
    }
    found.into_iter().filter_map(|(span, sort)| Some((span, sort?))).collect()
}

/// Generates the candidate mutants of all modules; the root module comes first. `final_properties` holds the
/// indices of the root's theorems that are final properties (results that no other theorem uses) rather than
/// lemmas or inductive invariants.
pub fn candidate_mutants(modules: &[&Module], sorts: &Sorts, final_properties: &[usize]) -> Vec<Mutant> {
    let reach = DefinitionReach::new(modules.to_vec());
    let mut found = Vec::new();
    for (module_idx, module) in modules.iter().enumerate() {
        let mut theorem_idx = 0;
        for (unit_idx, unit) in module.units.iter().enumerate() {
            let this = (module_idx, unit_idx);
            match &unit.kind {
                UnitKind::Theorem(theorem) => {
                    if module_idx == 0 {
                        mutate_theorem(
                            &reach,
                            sorts,
                            this,
                            theorem,
                            theorem_idx,
                            final_properties,
                            &mut found,
                        );
                    }
                    theorem_idx += 1;
                }
                UnitKind::Assume(assume) => {
                    let name = assume.name.as_ref().map_or("ASSUME", |name| &name.text);
                    let mut walk =
                        MutationWalk::new(&reach, sorts, this, name, Role::Assumption, Polarity::Positive);
                    walk.propose(
                        "drop",
                        &assume.body,
                        Effect::Weakens,
                        bool_literal(true, assume.body.span),
                        None,
                    );
                    walk.formula_or_term(&assume.body, Polarity::Positive);
                    found.append(&mut walk.mutants);
                }
                UnitKind::Operator(_) | UnitKind::Function(_) => {
                    mutate_definition(&reach, sorts, this, unit, final_properties, &mut found);
                }
                UnitKind::Constants(_)
                | UnitKind::Variables(_)
                | UnitKind::Recursive(_)
                | UnitKind::Instance(_)
                | UnitKind::InstanceDef(_)
                | UnitKind::Module(_)
                | UnitKind::Use(_) => {}
            }
        }
    }
    with_unique_names(found)
}

/// Mutates a theorem. A lemma can be dropped as a whole. In `Spec => []P`, `P` is mutated if it is written
/// inline.
fn mutate_theorem(
    reach: &DefinitionReach<'_>,
    sorts: &Sorts,
    this: UnitId,
    theorem: &Theorem,
    theorem_idx: usize,
    ends: &[usize],
    found: &mut Vec<Mutant>,
) {
    let Statement::Formula(statement) = &theorem.statement else {
        return;
    };
    let name = theorem.name.as_ref().map_or(theorem.keyword.as_str(), |name| &name.text);
    let is_end = ends.contains(&theorem_idx);
    if reach.is_temporal(statement) {
        let role = if is_end { Role::Property } else { Role::Invariant };
        let mut walk = MutationWalk::new(reach, sorts, this, name, role, Polarity::Positive);
        if let Some((_, right)) = implication(statement) {
            walk.claim(statement, right);
        }
        found.append(&mut walk.mutants);
    } else if !is_end {
        let mut walk = MutationWalk::new(reach, sorts, this, name, Role::Lemma, Polarity::Positive);
        walk.propose("drop", statement, Effect::Weakens, bool_literal(true, statement.span), None);
        found.append(&mut walk.mutants);
    }
}

fn mutate_definition(
    reach: &DefinitionReach<'_>,
    sorts: &Sorts,
    this: UnitId,
    unit: &Unit,
    ends: &[usize],
    found: &mut Vec<Mutant>,
) {
    let Some((name, body)) = definition(unit) else {
        return;
    };
    let Some(uses) = reach.uses(this) else {
        return;
    };
    // A temporal specification is not mutated itself; only its parts are.
    if reach.is_temporal(body) {
        return;
    }
    let mut roles: Vec<Role> = uses
        .keys()
        .map(|used| match used {
            UseRole::Assumption => Role::Assumption,
            UseRole::Initial => Role::Initial,
            UseRole::Action => Role::Action,
            UseRole::Statement(theorem_idx) if ends.contains(theorem_idx) => Role::Property,
            UseRole::Statement(_) => Role::Invariant,
        })
        .collect();
    roles.sort_unstable();
    roles.dedup();
    let role = match roles.as_slice() {
        [role] => *role,
        // Invariants depend on a definition that they share with properties.
        [Role::Invariant, Role::Property] => Role::Invariant,
        _ => Role::Common,
    };
    let mut signs = uses.values();
    let first = signs.next().copied().unwrap_or(Polarity::Both);
    let sign = if signs.all(|sign| *sign == first) { first } else { Polarity::Both };
    let params = match &unit.kind {
        UnitKind::Operator(def) => def.params.iter().filter(|it| it.arity == 0).map(|it| &it.name).collect(),
        UnitKind::Function(def) => bound_names(&def.bounds),
        UnitKind::Constants(_)
        | UnitKind::Variables(_)
        | UnitKind::Assume(_)
        | UnitKind::Theorem(_)
        | UnitKind::Recursive(_)
        | UnitKind::Instance(_)
        | UnitKind::InstanceDef(_)
        | UnitKind::Module(_)
        | UnitKind::Use(_) => Vec::new(),
    };
    let mut walk = MutationWalk::new(reach, sorts, this, name, role, sign);
    walk.scope.extend(params.into_iter().cloned());
    walk.formula_or_term(body, Polarity::Positive);
    found.append(&mut walk.mutants);
}

/// Makes names unique by numbering all repetitions after the first.
fn with_unique_names(mut mutants: Vec<Mutant>) -> Vec<Mutant> {
    let mut n_seen: BTreeMap<String, usize> = BTreeMap::new();
    for mutant in &mut mutants {
        let n = n_seen.entry(mutant.name.clone()).or_default();
        *n += 1;
        if *n > 1 {
            mutant.name = format!("{}~{n}", mutant.name);
        }
    }
    mutants
}
