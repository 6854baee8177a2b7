//! Collects what the written proof of each theorem rests on.

use std::collections::{BTreeMap, BTreeSet};

use lang::resolved::proofs::{Basis, Claim, ClaimId, Place};
use lang::resolved::{Level, Module};
use problem::Problem;
use problem::written::{TheoremProof, own_modules};
use steps::Outcome;

use crate::written::ClaimResults;

/// Whether the user has written a claim outside all proofs.
pub(super) fn is_users(problem: &Problem, claim: &Claim) -> bool {
    let is_own = own_modules(&problem.ast, &problem.library).any(|it| it.span.file == claim.span.file);
    is_own && !problem.model.as_ref().is_some_and(|it| it.is_configured(&claim.name))
}

/// The position among the module's facts of each claim that is one.
pub(super) fn facts_of_claims(problem: &Problem, module: &Module) -> BTreeMap<ClaimId, usize> {
    let mut found = BTreeMap::new();
    for (position, fact) in problem.typed.iter().flat_map(|it| &it.facts).enumerate() {
        let is_same = |claim: &Claim| {
            claim.place == Place::Module
                && claim.span == fact.span
                && (claim.name == fact.name || claim.name.is_empty())
        };
        let same: Vec<ClaimId> =
            module.proofs.claims.ids().filter(|id| is_same(&module.proofs.claims[*id])).collect();
        if let [id] = &same[..] {
            found.entry(*id).or_insert(position);
        }
    }
    found
}

/// The proofs of the theorems that have a checked leaf.
pub(super) fn proofs(problem: &Problem, results: &ClaimResults) -> BTreeMap<usize, TheoremProof> {
    let ClaimResults { module, outcome, answers } = results;
    let facts = &facts_of_claims(problem, module);
    let mut all: BTreeMap<usize, TheoremProof> = BTreeMap::new();
    for (id, leaf) in answers {
        let theorem = module.proofs.leaves[*id].theorem;
        let Some(fact) = facts.get(&theorem) else { continue };
        let proof =
            all.entry(*fact).or_insert_with(|| dependencies(problem, module, facts, outcome, theorem));
        proof.is_written |= module.proofs.leaves[*id].is_written();
        proof.leaves.extend(leaf.answer.holds().then(|| leaf.clone()));
    }
    all
}

/// A proof has no cycle unless it uses a later theorem, which the search offers only once the kernel has confirmed it.
fn dependencies(
    problem: &Problem,
    module: &Module,
    facts: &BTreeMap<ClaimId, usize>,
    outcome: &Outcome,
    theorem: ClaimId,
) -> TheoremProof {
    let claims = &module.proofs.claims;
    let typed = problem.typed.as_ref().expect("a module with facts has sorts");
    let mut proof = TheoremProof {
        name: typed.facts[facts[&theorem]].name.clone(),
        span: claims[theorem].span,
        is_written: false,
        leaves: Vec::new(),
        gaps: Vec::new(),
        facts: BTreeSet::new(),
        ignored: BTreeSet::new(),
        lemmas: BTreeSet::new(),
        has_state_lemma: false,
        is_admitted: false,
        is_confirmed: outcome.proved.contains(&theorem),
    };

    let has_all_leaves = |id: ClaimId| {
        let mut own = module.proofs.leaves.iter_enumerated().filter(|(_, it)| it.theorem == id);
        claims[id].leaf().is_some()
            && own.all(|(leaf, _)| outcome.leaves.get(&leaf).is_some_and(|it| it.used.is_some()))
    };

    let (mut seen, mut pending) = (BTreeSet::from([theorem]), vec![theorem]);
    while let Some(id) = pending.pop() {
        let (claim, fact) = (&claims[id], facts.get(&id).filter(|_| id != theorem));
        if fact.is_some() && (claim.is_assumption() || !(outcome.proved.contains(&id) || has_all_leaves(id)))
        {
            proof.facts.extend(fact);
            proof.has_state_lemma |=
                matches!(claim.formula.level, Level::State | Level::Action) || !claim.operators.is_empty();
            continue;
        }
        proof.lemmas.extend(fact);

        let Some(leaf) = claim.leaf() else {
            if claim.is_global() && claim.is_assumption() {
                proof.ignored.insert(describe_assumption(problem, claim));
            }
            proof.gaps.extend((claim.basis == Basis::Missing).then_some(claim.span));
            continue;
        };
        let is_earlier = |it: &ClaimId| {
            !claims[*it].is_global()
                || *it < module.proofs.leaves[leaf].theorem
                || outcome.proved.contains(it)
        };
        match outcome
            .leaves
            .get(&leaf)
            .and_then(|it| it.used.as_ref())
            .filter(|used| used.iter().all(is_earlier))
        {
            Some(used) => pending.extend(used.iter().filter(|it| seen.insert(**it))),
            None => proof.gaps.push(module.proofs.leaves[leaf].span),
        }
    }
    proof.gaps.sort_unstable();
    proof.gaps.dedup();
    proof
}

fn describe_assumption(problem: &Problem, claim: &Claim) -> String {
    if claim.name.is_empty() {
        format!("the `ASSUME` at line {}", problem.sources.line_col(claim.span).0)
    } else {
        format!("`{}`", claim.name)
    }
}
