//! Describes the auxiliary invariants that the proofs use, in the user's notation. Reports print these texts, and
//! `paxprove infer` writes them.

mod simplify;
mod untyped;

use std::collections::{BTreeMap, BTreeSet};

use eval::specification::invariance_claim;
use indexmap::IndexSet;
use infer::{Protocol, is_type_constraint};
use lang::typed::alpha::{Key, key};
use lang::typed::{Expr, ExprKind, FactKind, Module};
use problem::ledger::reported::KernelProofs;
use serde::{Deserialize, Serialize};
use vcgen::decompose::{DerivationId, FOUND, Leaf};
use vcgen::obligation::{Conjunct, ObligationIdx, Source};
use vcgen::print::source_formula;
use verdict::wording::listed;

use super::pool::{Assumptions, CONDITION, GoalId, Group, Origin, Pool};
use super::prover::Prover;
use crate::attempt::Finding;
use crate::vacuity::solve::implies;

/// Conjuncts that are inductive together, given the invariants before them.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct AuxiliaryInvariant {
    /// The specification as the module names it.
    pub specification: String,
    /// The texts of the conjuncts, in the order of their proofs.
    pub conjuncts: Vec<(String, ConjunctKind)>,
}

/// Where a conjunct of an auxiliary invariant comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ConjunctKind {
    /// The module states or defines it.
    Stated,
    /// It is the inferred type of a variable.
    Type,
    /// It is inferred, and says more than that.
    Learned,
}

/// What some proofs use, directly or not.
#[derive(Default)]
struct Usage {
    /// The names of the conjuncts of groups.
    conjuncts: BTreeSet<String>,
    /// Those of them that an unsat core names.
    cited: BTreeSet<String>,
    /// The theorems that groups use.
    theorems: BTreeSet<GoalId>,
}

/// A conjunct with what is needed to place it.
struct Item {
    text: String,
    kind: ConjunctKind,
    formula: Expr,
    is_condition: bool,
    proof: DerivationId,
    specification: Key,
}

/// The invariants that the proofs use, or `all` proved ones; none if nothing is inferred. Adds the notes that name them.
pub(super) fn describe(
    prover: &mut Prover<'_>,
    kernel: &KernelProofs,
    all: bool,
    notes: &mut Vec<String>,
) -> Vec<AuxiliaryInvariant> {
    let mut invariants = describe_sorted(prover, all, notes);
    invariants.extend(untyped::describe(prover, kernel, notes));
    invariants
}

/// The note that lists the inferred conjuncts which the proofs of some theorems use.
fn inferred_note<'t>(pool: &Pool, users: &[String], texts: impl Iterator<Item = &'t String>) -> String {
    let lines: IndexSet<String> = texts.map(|text| format!("\n  /\\ {text}")).collect();
    let is_open = |goal| pool.goals[goal].proof.is_none() && !pool.awaits_liveness(goal);
    let partial = if pool.goals.ids().any(is_open) { " --partial" } else { "" };

    let (users, lines) = (listed(users), String::from_iter(lines));
    format!(
        "the proof of {users} uses an inferred invariant; `paxprove infer --write{partial}` adds it:{lines}"
    )
}

fn describe_sorted(prover: &mut Prover<'_>, all: bool, notes: &mut Vec<String>) -> Vec<AuxiliaryInvariant> {
    if prover.pool.groups.is_empty() {
        return Vec::new();
    }
    let stated = prover.pool.theorem_conjuncts();
    let pool = &prover.pool;

    let (mut users, mut roots) = (Vec::new(), Vec::new());
    for (goal, proof) in pool.goals.iter_enumerated().filter_map(|(goal, it)| Some((goal, it.proof?))) {
        let required = Vec::from_iter(prover.required_obligations(proof));
        let used = usage(prover, required.clone(), Vec::new());
        let is_inferred = |group: &Group, leaf: &Leaf| {
            group.origin == Origin::Inferred && !stated.contains(&key(&leaf.formula))
        };
        if conjuncts(pool)
            .any(|(group, leaf, _)| used.conjuncts.contains(&leaf.name) && is_inferred(group, leaf))
        {
            users.push(pool.name(goal).to_owned());
        }
        notes.extend(predicates_note(pool, goal, &used));
        roots.extend(required);
    }
    if users.is_empty() && !all {
        return Vec::new();
    }

    let kept = conjuncts(pool).filter(|_| all).map(|(_, leaf, _)| leaf.name.as_str()).collect();
    let mut items = items(prover, &usage(prover, roots, kept), &stated);
    drop_implied_conditions(prover, &mut items);

    let inferred = items.iter().filter(|it| it.kind != ConjunctKind::Stated);
    if inferred.clone().next().is_none() && !all {
        return Vec::new();
    }

    notes.push(inferred_note(pool, &users, inferred.map(|it| &it.text)));
    invariants(prover, &items)
}

/// The conjuncts of all groups, with their obligations.
fn conjuncts(pool: &Pool) -> impl Iterator<Item = (&Group, &Leaf, &Conjunct)> {
    pool.groups.iter().flat_map(|group| {
        let plans = pool.derivation(group.derivation).plan.alternatives.iter().flat_map(|it| &it.conjuncts);
        group.conjuncts.iter().zip(plans).map(move |(leaf, plan)| (group, leaf, plan))
    })
}

fn own_conjuncts(pool: &Pool, goal: GoalId) -> impl Iterator<Item = &Leaf> {
    pool.goals[goal].subjects.iter().flatten().flat_map(|it| &it.conjuncts)
}

/// Follows the unsat cores from some obligations, and from the conjuncts with some names.
fn usage<'p>(prover: &'p Prover<'_>, mut pending: Vec<ObligationIdx>, mut names: Vec<&'p str>) -> Usage {
    let (pool, tree) = (&prover.pool, &prover.pool.decomposition.tree);
    let (mut used, mut seen, mut groups) = (Usage::default(), BTreeSet::new(), BTreeSet::new());
    let readable: BTreeMap<&str, &String> = conjuncts(pool)
        .filter_map(|(_, it, _)| Some((&*it.name, pool.readable.get(&key(&it.formula))?)))
        .collect();

    loop {
        while let Some(name) = names.pop() {
            if used.conjuncts.insert(name.to_owned()) {
                pending.extend(
                    conjuncts(pool)
                        .filter(|(_, leaf, _)| leaf.name == name)
                        .flat_map(|(.., plan)| &plan.obligations),
                );
                // One text may stand for several conjuncts.
                names.extend(
                    readable
                        .iter()
                        .filter(|(_, text)| readable.get(name) == Some(text))
                        .map(|(other, _)| other),
                );
            }
        }
        let Some(idx) = pending.pop() else { return used };
        if !seen.insert(idx) {
            continue;
        }

        if let Some(group) = pool.groups.iter().find(|it| pool.derivation(it.derivation).extent.contains(idx))
        {
            // Cores do not show that rewriting has used a type, or that a lemma has used its premise.
            if groups.insert(group.derivation) {
                let own = conjuncts(pool).filter(|(it, ..)| it.derivation == group.derivation);
                let implicit = own.filter(|(_, leaf, plan)| {
                    plan.is_typing || !plan.supports.is_empty() || is_type_constraint(&leaf.raw)
                });
                names.extend(implicit.map(|(_, leaf, _)| leaf.name.as_str()));

                // The invariant as a whole must be well defined, whichever conjuncts are used.
                let mut common = prover.required_obligations(group.derivation);
                for own in conjuncts(pool).flat_map(|(.., plan)| &plan.obligations) {
                    common.remove(own);
                }
                pending.extend(common);
            }
            if tree.generated_invariants.iter().any(|it| it.whole == idx) {
                continue;
            }

            let sources = pool.core_sources(idx).chain(&tree.obligations[idx].dependencies);
            used.theorems.extend(
                sources.filter_map(
                    |it| if let Source::Fact(fact) = it { pool.goal_of_fact(*fact) } else { None },
                ),
            );
        }

        pending.extend(pool.used_by(idx));
        if let Some(Finding::Proved { used: core, .. }) = pool.attempts.get(&idx).map(|it| &it.finding) {
            for label in core.iter().map(|label| label.trim_end_matches('\'')) {
                let name = label.strip_prefix(FOUND).and_then(|rest| rest.strip_prefix('.')).unwrap_or(label);
                used.cited.insert(name.to_owned());
                names.push(name);
            }
        }
    }
}

/// The note that names the module's predicates from which a goal is proved.
fn predicates_note(pool: &Pool, goal: GoalId, used: &Usage) -> Option<String> {
    let own: BTreeSet<Key> = own_conjuncts(pool, goal).map(|it| key(&it.formula)).collect();
    let stated =
        conjuncts(pool).filter(|(group, ..)| group.origin == Origin::Stated).map(|(_, leaf, _)| leaf);
    let cited = stated.filter(|it| used.cited.contains(&it.name) && !own.contains(&key(&it.formula)));
    let name = |it: &Leaf| {
        if it.name.starts_with("inferred.") {
            vcgen::print::formula(&pool.decomposition.program, &it.raw)
        } else {
            it.name.clone()
        }
    };
    let names: Vec<String> = cited.map(name).collect();

    let predicate = if names.len() == 1 { "is an invariant" } else { "are invariants" };
    (!names.is_empty()).then(|| format!("`{}` holds because {} {predicate}", pool.name(goal), listed(&names)))
}

/// The assumptions of a proof that may narrow its scope.
fn strong_assumptions(prover: &Prover<'_>, proof: DerivationId) -> Assumptions {
    let facts = &prover.pool.decomposition.program.module.facts;
    let mut strong = &prover.pool.progress[&proof].uses - prover.assumptions.granted();
    strong.retain(|fact| !matches!(facts[*fact].statement.kind, ExprKind::IsFinite(_)));
    strong
}

/// The used conjuncts and theorems, in the order of their proofs.
fn items(prover: &Prover<'_>, used: &Usage, stated: &BTreeSet<Key>) -> Vec<Item> {
    let (pool, program) = (&prover.pool, &prover.pool.decomposition.program);
    let mut items = Vec::new();
    for proof in pool.proofs.iter().copied() {
        let theorem = used.theorems.iter().find(|goal| pool.goals[**goal].proof == Some(proof));
        if let Some((goal, subject)) =
            theorem.and_then(|goal| Some((*goal, pool.goals[*goal].subjects.as_ref()?.first()?)))
        {
            items.extend(
                written_invariants(pool, goal)
                    .into_iter()
                    .map(|it| stated_item(pool, it, proof, &subject.key)),
            );
        }

        let Some(group) = pool.groups.iter().find(|it| it.derivation == proof) else { continue };
        let wholes = stated_wholes(prover, used, group);
        for leaf in group.conjuncts.iter().filter(|it| used.conjuncts.contains(&it.name)) {
            let own = key(&leaf.formula);
            let placed = wholes.iter().filter(|(_, names)| names.first() == Some(&leaf.name.as_str()));
            items.extend(
                placed.map(|(formula, _)| stated_item(pool, formula.clone(), proof, &group.specification)),
            );
            if wholes.iter().any(|(_, names)| names.contains(&leaf.name.as_str())) {
                continue;
            }

            let is_condition = leaf.name.starts_with(CONDITION)
                || vcgen::expr::any(&leaf.raw, &mut |it| matches!(it.kind, ExprKind::IsSequence(_)));
            let named = prover
                .problem
                .model
                .as_ref()
                .map(|it| simplify::with_set_names(&program.module, it.family(), &leaf.raw));
            let text = match pool.readable.get(&own) {
                _ if is_condition => source_formula(program, &simplify::condition(&leaf.raw)),
                Some(text) => text.clone(),
                None if is_definition(&program.module, leaf) => leaf.name.clone(),
                None => source_formula(program, &leaf.raw),
            };
            let text = named
                .filter(|it| !is_condition && key(it) != key(&leaf.raw))
                .map_or(text, |it| source_formula(program, &it));
            let kind = match group.origin {
                Origin::Inferred if !stated.contains(&own) && is_type_constraint(&leaf.raw) => {
                    ConjunctKind::Type
                }
                Origin::Inferred if !stated.contains(&own) => ConjunctKind::Learned,
                Origin::Inferred | Origin::Stated => ConjunctKind::Stated,
            };
            items.push(Item {
                text,
                kind,
                formula: leaf.raw.clone(),
                is_condition,
                proof,
                specification: group.specification.clone(),
            });
        }
    }
    items
}

/// Whether a conjunct is one of the bounds or fields into which a stated type was split.
fn is_part_of_type(part: &Leaf, whole: &Leaf) -> bool {
    let is_named = whole.name.starts_with(char::is_alphabetic);
    is_named && is_type_constraint(&whole.raw) && part.name.starts_with(&format!("{}.", whole.name))
}

/// Whether a conjunct is the whole body of the definition whose name it has.
fn is_definition(module: &Module, leaf: &Leaf) -> bool {
    let mut named = module.operators.iter().filter(|it| it.name == leaf.name && it.params.is_empty());
    infer::is_plain_name(&leaf.name) && named.any(|it| key(&it.body) == key(&leaf.raw))
}

/// The invariants of a theorem as it writes them.
fn written_invariants(pool: &Pool, goal: GoalId) -> Vec<Expr> {
    let module = &pool.decomposition.program.module;
    let claim = invariance_claim(module, &module.facts[pool.goals[goal].fact]);
    claim.iter().flat_map(|it| &it.invariants).flat_map(vcgen::expr::conjuncts).collect()
}

fn stated_item(pool: &Pool, formula: Expr, proof: DerivationId, specification: &Key) -> Item {
    let text = source_formula(&pool.decomposition.program, &formula);
    Item {
        text,
        kind: ConjunctKind::Stated,
        formula,
        is_condition: false,
        proof,
        specification: specification.clone(),
    }
}

/// The written invariants whose conjuncts are all used, each with the names of these and of their parts. It stands for
/// them at the place of the first name: early if it has types, and otherwise after all that its proof may use.
fn stated_wholes<'p>(prover: &'p Prover<'_>, used: &Usage, like: &Group) -> Vec<(Expr, Vec<&'p str>)> {
    let pool = &prover.pool;
    let assumptions = strong_assumptions(prover, like.derivation);
    let is_alike = |it: &Group| {
        it.specification == like.specification && strong_assumptions(prover, it.derivation) == assumptions
    };
    let kept =
        conjuncts(pool).filter(|(group, leaf, _)| used.conjuncts.contains(&leaf.name) && is_alike(group));
    let kept: Vec<(Key, &Leaf)> = kept.map(|(_, leaf, _)| (key(&leaf.formula), leaf)).collect();

    let mut wholes = Vec::new();
    for formula in pool.goals.ids().flat_map(|goal| written_invariants(pool, goal)) {
        let keys: BTreeSet<Key> =
            pool.decomposition.conjuncts(&formula).iter().map(|it| key(&it.formula)).collect();
        let mut own: Vec<&Leaf> =
            kept.iter().filter(|(it, _)| keys.contains(it)).map(|(_, leaf)| *leaf).collect();
        if own.len() != keys.len() {
            continue;
        }

        if !own.iter().any(|it| is_type_constraint(&it.raw)) {
            own.reverse();
        }
        let parts =
            kept.iter().map(|(_, leaf)| leaf).filter(|leaf| own.iter().any(|it| is_part_of_type(leaf, it)));
        wholes.push((formula, own.iter().chain(parts).map(|it| it.name.as_str()).collect()));
    }
    wholes
}

/// Removes the conditions of well-definedness that follow from the other conjuncts, as most do.
fn drop_implied_conditions(prover: &Prover<'_>, items: &mut Vec<Item>) {
    let (decomposition, stop) = (&prover.pool.decomposition, prover.stop.clone());
    for position in (0..items.len()).rev() {
        let Item { is_condition: true, proof, specification, formula, .. } = &items[position] else {
            continue;
        };
        let end = items.iter().rposition(|it| it.proof == *proof).unwrap_or(position);
        let others = items[..position]
            .iter()
            .chain(&items[position + 1..=end])
            .filter(|it| it.specification == *specification);

        let is_assumed = |fact: usize| {
            !decomposition.implicit_facts().contains(&fact)
                || prover.pool.progress[proof].uses.contains(&fact)
        };
        let facts = decomposition.program.module.facts.iter().enumerate();
        let assumed = facts
            .filter(|(fact, it)| it.kind != FactKind::Theorem && is_assumed(*fact))
            .map(|(_, it)| &it.statement);
        let premises: Vec<Expr> = assumed.chain(others.map(|it| &it.formula)).cloned().collect();
        if implies(decomposition, &premises, formula, &prover.solving(&stop)) == Some(true) {
            items.remove(position);
        }
    }
}

/// Makes one invariant of the items with the same specification and assumptions, so that no scope narrows.
fn invariants(prover: &Prover<'_>, items: &[Item]) -> Vec<AuxiliaryInvariant> {
    let mut by_family = indexmap::IndexMap::<_, Vec<&Item>>::new();
    for item in items {
        let known =
            by_family.entry((strong_assumptions(prover, item.proof), &item.specification)).or_default();
        known.extend(known.iter().all(|it| it.text != item.text).then_some(item));
    }
    by_family.sort_by_cached_key(|(assumptions, _), _| assumptions.len());

    let invariant = |items: &Vec<&Item>| {
        let theorem = prover.pool.derivation(items.first()?.proof).plan.fact;
        let specification =
            Protocol::of_theorem(&prover.pool.decomposition.program.module, theorem, &BTreeSet::new())?.name;
        Some(AuxiliaryInvariant {
            specification,
            conjuncts: items.iter().map(|it| (it.text.clone(), it.kind)).collect(),
        })
    };
    by_family.values().filter_map(invariant).collect()
}
