//! Cross-checks proofs against counterexamples: nothing that is proved may be false in a state that was
//! found.
//!
//! A state or a step refutes an [`OriginalFormula`] if it satisfies the hypotheses about the pre-state and
//! the action, and falsifies the goal. If the evaluator refutes a formula whose obligations are all proved,
//! then either the prover or the evaluator has a bug, and neither result can be trusted.
//!
//! A `claim` is such an original formula: a goal with its hypotheses, before it was rewritten and split into
//! obligations.

use std::collections::BTreeMap;
use std::sync::Arc;

use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::replay::Counterexample;
use lang::typed::Expr;
use sorted_prover::evidence::{Evidence, SearchFinding};
use vcgen::decompose::Decomposition;
use vcgen::obligation::{ObligationKind, OriginalFormula};

use crate::statuses::{ObligationVerdict, Verdicts};

/// A formula with the ids of its obligations, all of which are proved.
struct ProvedClaim<'a> {
    claim: &'a OriginalFormula,
    ids: Vec<&'a str>,
}

/// Returns a message for each proved formula that a counterexample falsifies.
pub fn find_disagreements(
    decomposition: &Decomposition,
    verdicts: &Verdicts,
    evidence: &Evidence,
) -> Vec<String> {
    let program = &decomposition.program;
    let module = program.module_with_locals();
    let proved = proved_claims(decomposition, verdicts);
    let mut seen: Vec<&Counterexample> = Vec::new();
    let mut messages = Vec::new();
    for search in evidence.values() {
        let SearchFinding::Refuted(refutation) = &search.finding else { continue };
        let counterexample = &refutation.counterexample;
        if seen.contains(&counterexample) {
            continue;
        }
        seen.push(counterexample);
        let evaluator = Evaluator::new(&module, &counterexample.instance, Bounds::Strict);
        // It may have been found before the proofs of other theorems added their assumptions.
        let mut implicit = module
            .facts
            .iter()
            .filter(|it| module.implicit_assumptions.iter().any(|known| known.statement == it.name));
        if implicit.any(|fact| evaluator.formula(&fact.statement, Moment::default()) == Ok(false)) {
            continue;
        }

        for ProvedClaim { claim, ids } in &proved {
            let step = claim.branch.as_ref().map(|branch| branch.formula(program));
            let goal = claim.formula(program);
            if is_falsified_by(&evaluator, counterexample, &claim.before, step.as_ref(), &goal) {
                let ids = ids.iter().map(|id| format!("`{id}`")).collect::<Vec<_>>().join(", ");
                messages.push(format!("{ids}: proved, but the evaluator found a state that falsifies it"));
            }
        }
    }
    messages
}

/// The formulas whose obligations are all proved and not blocked.
fn proved_claims<'a>(decomposition: &'a Decomposition, verdicts: &Verdicts) -> Vec<ProvedClaim<'a>> {
    let mut by_claim: BTreeMap<usize, (ProvedClaim<'a>, bool)> = BTreeMap::new();
    for (obligation_idx, obligation) in decomposition.tree.obligations.iter_enumerated() {
        let Some(claim) = &obligation.original else { continue };
        let verdict = verdicts.obligations.get(&obligation_idx);
        let is_proved = matches!(verdict, Some(ObligationVerdict::Proved(_)));
        let fresh = || (ProvedClaim { claim, ids: Vec::new() }, true);
        let (known, are_proved) = by_claim.entry(claim_key(&obligation.kind, claim)).or_insert_with(fresh);
        known.ids.push(&obligation.id);
        *are_proved &= is_proved;
    }
    let mut proved: Vec<ProvedClaim<'a>> =
        by_claim.into_values().filter(|(_, are_proved)| *are_proved).map(|(proved, _)| proved).collect();
    proved.sort_by(|left, right| left.ids.cmp(&right.ids));
    proved
}

/// A key that groups the obligations that together prove one formula. A single case of an induction proves
/// nothing: each case has the whole formula as its [`OriginalFormula`], and all cases are needed.
fn claim_key(kind: &ObligationKind, claim: &Arc<OriginalFormula>) -> usize {
    match kind {
        ObligationKind::Induction => claim.goal.as_written().address(),
        ObligationKind::Initiation
        | ObligationKind::Consecution { .. }
        | ObligationKind::Simulation { .. }
        | ObligationKind::Continuity { .. }
        | ObligationKind::Implication
        | ObligationKind::Termination { .. }
        | ObligationKind::Postcondition { .. }
        | ObligationKind::Vacuity => Arc::as_ptr(claim).addr(),
    }
}

/// Whether the counterexample definitely falsifies the formula.
fn is_falsified_by(
    evaluator: &Evaluator<'_>,
    counterexample: &Counterexample,
    before: &[Expr],
    step: Option<&Expr>,
    goal: &Expr,
) -> bool {
    if step.is_some() && counterexample.after.is_none() {
        return false;
    }
    let now = Moment { now: counterexample.before.as_ref(), next: None };
    let both = Moment { now: counterexample.before.as_ref(), next: counterexample.after.as_ref() };
    let is = |formula: &Expr, moment, wanted| evaluator.formula(formula, moment) == Ok(wanted);
    // Evaluate the goal first, since it is true in nearly all states.
    is(goal, both, false)
        && step.is_none_or(|step| is(step, both, true))
        && before.iter().all(|formula| is(formula, now, true))
}
