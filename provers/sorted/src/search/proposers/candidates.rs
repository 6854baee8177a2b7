//! Proposes the invariants that need no search: types, and the module's own state predicates.

use std::collections::{BTreeMap, BTreeSet};

use infer::{ProposedType, TypeFormula};
use lang::typed::Expr;
use lang::typed::alpha::{Key, key};
use problem::kernel_source;
use solver::discharge::Round;
use untyped::TypeFormulas;
use vcgen::decompose::{Decomposition, Leaf, is_constant};

use super::invariants::Invariants;
use crate::search::candidate_filter::Filter;
use crate::search::pool::{Assumptions, Origin};
use crate::search::prover::Prover;
use crate::search::prover::inductive::Target;
use crate::search::typed_formulas::TypedFormulas;

/// Adds the types that the text of a target's specification suggests to the pool, once.
pub(in crate::search) fn add_types_by_rule(prover: &mut Prover<'_>, target: &Target) {
    if prover.pool.types.contains_key(&target.subject.key) {
        return;
    }

    let texts = prover.ask(|it| {
        untyped::well_defined_types(
            &kernel_source::source(it.problem, it.ledger.written()),
            it.pool.name(target.goal),
        )
    });
    if texts.is_empty() {
        // The kernel may still read another theorem about this specification.
        return;
    }

    let groups: Vec<&[String]> =
        texts.values().flat_map(|it| it.memberships.chunks(1).chain([&it.parts[..]])).collect();
    let imported = import_groups(prover, &groups);
    let formula =
        |text: &String| Some(TypeFormula { formula: imported.get(&**text)?.clone(), text: text.clone() });
    let formulas = |all: &[String]| all.iter().filter_map(formula).collect();

    let mut types = BTreeMap::new();
    for (id, variable) in prover.pool.decomposition.program.module.variables.iter_enumerated() {
        if let Some(TypeFormulas { memberships, parts }) = texts.get(&variable.name) {
            types.insert(id, ProposedType { memberships: formulas(memberships), parts: formulas(parts) });
        }
    }
    prover.pool.types.insert(target.subject.key.clone(), types);
}

/// Gives groups of formulas their sorts. A formula that changes the sorts of the module makes all that are analyzed with it
/// unusable, so its group is found by bisection.
fn import_groups<'t>(prover: &mut Prover<'_>, groups: &[&'t [String]]) -> BTreeMap<&'t str, Expr> {
    let texts: Vec<&str> = groups.iter().copied().flatten().map(String::as_str).collect();
    let checked = prover.ask(|it| TypedFormulas::new(it.problem, texts.clone(), &BTreeSet::new()));
    let import = |text| Some((text, checked.import(&mut prover.pool.decomposition, text)?));
    let imported: BTreeMap<_, _> = texts.into_iter().filter_map(import).collect();
    if !imported.is_empty() || groups.len() < 2 || prover.stop.is_set() {
        return imported;
    }

    groups.chunks(groups.len().div_ceil(2)).flat_map(|half| import_groups(prover, half)).collect()
}

/// The conjuncts of these types, and the variants that the values of a union must have.
fn types_in_text(prover: &mut Prover<'_>, target: &Target) -> Vec<Leaf> {
    add_types_by_rule(prover, target);

    let (decomposition, mut conjuncts) = (&prover.pool.decomposition, Vec::new());
    for (variable, proposed) in prover.pool.types.get(&target.subject.key).into_iter().flatten() {
        // A function may keep its domain although its values leave their set.
        let n_parts = if proposed.memberships.is_empty() { proposed.parts.len() } else { 1 };
        let chosen = proposed.parts.iter().take(n_parts).chain(&proposed.memberships);
        let formulas: Vec<Expr> = chosen.map(|it| it.formula.clone()).collect();
        let name = &decomposition.program.module.variables[*variable].name;
        conjuncts.extend(numbered_conjuncts(decomposition, name, &formulas));
    }

    let variants = decomposition.variant_candidates(target.subject.position);
    [conjuncts, numbered_conjuncts(decomposition, "defined", variants.as_slice())].concat()
}

fn numbered_conjuncts(decomposition: &Decomposition, name: &str, formulas: &[Expr]) -> Vec<Leaf> {
    let conjuncts = formulas.iter().flat_map(|it| decomposition.conjuncts(it));
    let named = conjuncts.zip(1..).map(|(leaf, number)| leaf.named(&format!("{name}.{number}")));
    named.filter(|leaf| !is_constant(&decomposition.program, &leaf.formula)).collect()
}

/// For the variables whose `sampled` type is missing or `dropped`, its parts and the types that the actions suggest.
pub(in crate::search) fn weaker_types(
    prover: &mut Prover<'_>,
    target: &Target,
    sampled: &[Leaf],
    dropped: &[Leaf],
) -> Vec<Leaf> {
    let (pool, subject) = (&prover.pool, &target.subject);
    let variables = |types: &[Leaf]| types.iter().flat_map(|it| pool.variables(it)).collect();
    let untyped = &(&subject.slice - &variables(sampled)) | &variables(dropped);
    if untyped.is_empty() {
        return Vec::new();
    }

    let mut weaker: Vec<Leaf> =
        dropped.iter().flat_map(|it| infer::type_parts(&pool.decomposition, it)).collect();
    weaker.extend(types_in_text(prover, target));
    weaker.retain(|leaf| !prover.pool.variables(leaf).is_disjoint(&untyped));
    weaker
}

/// The conjuncts of the module's predicates that concern a subject. If there are samples, inference proposes the types and
/// the conjuncts of `theorems`.
pub(in crate::search) fn predicates(
    prover: &mut Prover<'_>,
    target: &Target,
    theorems: Option<&BTreeSet<Key>>,
) -> Vec<Leaf> {
    let mut conjuncts = prover.pool.decomposition.stated_candidates(target.subject.position);
    match theorems {
        Some(stated) => conjuncts.retain(|leaf| !stated.contains(&key(&leaf.formula))),
        None => conjuncts.extend(types_in_text(prover, target)),
    }

    conjuncts.retain(|leaf| !prover.pool.variables(leaf).is_disjoint(&target.subject.slice));
    conjuncts
}

/// The candidates that have been dropped, with the last solver round that they had.
#[derive(Default)]
pub(in crate::search) struct Tried(BTreeMap<(Origin, Key, Assumptions), BTreeMap<Key, Round>>);

impl Tried {
    fn of(&mut self, target: &Target) -> &mut BTreeMap<Key, Round> {
        self.0.entry((target.origin, target.subject.key.clone(), target.assumptions.clone())).or_default()
    }

    pub(in crate::search) fn add(&mut self, target: &Target, dropped: &[Leaf], round: Round) {
        self.of(target).extend(dropped.iter().map(|leaf| (key(&leaf.formula), round)));
    }

    pub(in crate::search) fn contains(&mut self, target: &Target, candidate: &Leaf, round: Round) -> bool {
        self.of(target).get(&key(&candidate.formula)).is_some_and(|last| *last >= round)
    }
}

impl Invariants<'_> {
    pub(in crate::search) fn true_in_samples(
        &mut self,
        prover: &Prover<'_>,
        target: &Target,
        mut candidates: Vec<Leaf>,
    ) -> Vec<Leaf> {
        let dropped = self.with_filter(prover, target, |filter| filter.drop_false(&mut candidates));
        self.tried.add(target, &dropped, Round::Full);
        candidates
    }

    /// Removes and returns the candidates that the samples or a circuit refute, given the `known` invariants and the `types`.
    pub(in crate::search) fn drop_refuted(
        &self,
        prover: &Prover<'_>,
        target: &Target,
        candidates: &mut Vec<Leaf>,
        known: &[Leaf],
        types: &[Leaf],
    ) -> Vec<Leaf> {
        self.with_filter(prover, target, |filter| {
            let mut dropped = filter.drop_false(candidates);
            dropped.extend(
                filter.drop_not_inductive(candidates, known, types).dropped.into_iter().map(|it| it.0),
            );
            dropped
        })
    }

    /// Runs a filter on the samples of a target, if it has any.
    pub(in crate::search) fn with_filter<T>(
        &self,
        prover: &Prover<'_>,
        target: &Target,
        run: impl FnOnce(&Filter<'_>) -> T,
    ) -> T
    where
        T: Default,
    {
        let Some(session) = self.get(prover, target).filter(|_| !target.subject.has_state_constraint) else {
            return T::default();
        };
        let module = prover.pool.decomposition.program.module_with_locals();
        let filter = Filter {
            module: &module,
            subject: &target.subject,
            samples: session.samples(),
            stop: &prover.stop,
        };
        run(&filter)
    }
}
