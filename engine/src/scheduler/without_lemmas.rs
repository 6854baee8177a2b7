//! Retries the open obligations of invariants and refinements without the module's lemmas.
//!
//! The lemmas of a published proof were written for its steps. As hypotheses of an automatic proof they may cause
//! matching loops, and one that is not proved blocks every proof that happens to use it.

use std::collections::BTreeSet;

use anyhow::Result;
use vcgen::lower::budget;
use vcgen::obligation::{Alternative, Hypothesis, ObligationIdx, Source};

use super::retry::prove_again;
use super::{ProofState, Prover};
use crate::attempt::{Finding, Solving};
use crate::verdict::TheoremStatus;

pub(super) fn retry(prover: &mut Prover<'_>, state: &mut ProofState) -> Result<()> {
    if !prover.solving.may_retry || prover.solving.rlimit.is_some() || prover.selection.is_sharded() {
        return Ok(());
    }
    let established = state.theorems(|status| *status == TheoremStatus::Proved);
    let ProofState { module, decomposition, results, .. } = state;
    let tree = &decomposition.tree;
    let is_formula = |fact: &usize| !decomposition.is_temporal(*fact);
    let lemmas: BTreeSet<usize> = tree.theorems.iter().map(|plan| plan.fact).filter(is_formula).collect();
    let unproved = &lemmas - &established;
    let is_from = |hypothesis: &Hypothesis, facts: &BTreeSet<usize>| {
        hypothesis.sources.iter().any(|source| matches!(source, Source::Fact(fact) if facts.contains(fact)))
    };
    let may_gain = |idx: &ObligationIdx| {
        let obligation = &tree.obligations[*idx];
        let mut hypotheses = obligation.hypotheses.iter();
        match results.attempts.get(idx).filter(|_| obligation.closed.is_none()).map(|it| &it.finding) {
            Some(Finding::Proved { core, .. }) => {
                hypotheses.any(|it| core.contains(&it.label) && is_from(it, &unproved))
            }
            Some(Finding::Unknown(_)) => hypotheses.any(|it| is_from(it, &lemmas)),
            Some(Finding::PossibleCounterexample { .. } | Finding::Failed(_)) | None => false,
        }
    };
    let has_chance = |alternative: &&Alternative| {
        !alternative.all_obligations().any(|idx| results.searches.is_refuted(&tree.obligations[idx]))
    };
    let theorems = tree.theorems.iter().zip(&results.verdicts.theorems).filter(|(plan, verdict)| {
        !lemmas.contains(&plan.fact)
            && matches!(verdict.status, TheoremStatus::NotProved(_) | TheoremStatus::Blocked { .. })
    });
    let alternatives = theorems.flat_map(|(plan, _)| &plan.alternatives).filter(has_chance);
    let open: BTreeSet<ObligationIdx> =
        alternatives.flat_map(Alternative::all_obligations).filter(may_gain).collect();
    if open.is_empty() || prover.time_left().is_some_and(|left| left.is_zero()) {
        return Ok(());
    }
    prover.with_new_budget(|prover| {
        let solving = Solving { rlimit: Some(budget::TENTATIVE), ..*prover.solving };
        if !prove_again(prover, &solving, decomposition, results, &lemmas, &open)?.is_empty() {
            *results = prover.solve(module, decomposition, std::mem::take(results), None)?;
        }
        Ok(())
    })
}
