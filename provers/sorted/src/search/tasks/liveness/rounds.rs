//! Counterexample-guided search for the proof of one liveness theorem.
//!
//! Each round submits the premises of the proposed rules to the solver. If no proposal fits the samples, the assumptions
//! of the configured model may exclude some.

use std::collections::BTreeSet;

use anyhow::Result;
use budget::Budget;
use lang::typed::ExprKind;
use liveness::Search as RuleSearch;
use problem::assumptions::Strength;
use problem::select::Selection;
use resources::usage::timed;
use solver::discharge::Round;
use vcgen::decompose::DerivationId;
use vcgen::decompose::liveness::{Goal as Case, Premise};
use vcgen::expr::{self, visit_reachable};
use vcgen::obligation::ObligationIdx;

use super::derive_from_proved;
use crate::evidence::search::SearchEffort;
use crate::search::pool::GoalId;
use crate::search::proposers::invariants::Invariants;
use crate::search::proposers::liveness::Failure;
use crate::search::proposers::liveness::rules::{Review, Rules};
use crate::search::prover::Prover;
use crate::search::prover::assumptions::Constants;
use crate::search::prover::solve::{AttemptOptions, Effort};
use crate::search::tasks::candidates::{prove_predicates, prove_types};

/// The maximum number of proposals for one theorem.
const MAX_ROUNDS: usize = 16;
/// The number of obligations that are attempted before the results are examined.
const BATCH: usize = 24;
/// The number of failed premises of one case for which counterexamples are sought in a round.
const MAX_REFUTED: usize = 3;

/// The ways in which a failed premise may be handled.
#[derive(Clone, Copy)]
struct Remedies {
    may_refute: bool,
    may_assume_finite: bool,
}

/// Searches for rules that prove a goal, with the invariants and assumptions that they need. Returns `None` if
/// the goal has a derivation whose premises are proved.
pub(super) fn search_rules(
    prover: &mut Prover<'_>,
    invariants: &mut Invariants<'_>,
    goal: GoalId,
    budget: Budget,
) -> Result<Option<Failure>> {
    prover.pool.goals[goal].approach.liveness.clear();
    let Some(first) = derive_from_proved(prover, goal) else { return Ok(Some(Failure::cut_short())) };

    let stop = prover.stop.clone();
    let is_over = || stop.is_set() || budget.is_exhausted();
    let mut program = prover.pool.decomposition.program.clone();
    program.module = prover.assumptions.restricted(program.module, &prover.pool.goals[goal].assumptions);
    let configured =
        prover.problem.model.as_ref().and_then(|model| Some(model.named_instance(&program.module)?.0));
    let cases = prover.pool.liveness_cases(first).to_vec();
    let search = |case: &Case| {
        (case.id.1, RuleSearch::new(&program, case, &prover.problem.samples, configured.as_ref(), &is_over))
    };
    let searches = timed(&mut prover.times.search, || cases.iter().map(search).collect());

    let mut rules = Rules::new(searches);
    let mut has_invariants = false;
    for round in 0..MAX_ROUNDS {
        if !propose(prover, &mut rules, goal, budget, round)? {
            break;
        }
        let Some(id) = derive_from_proved(prover, goal) else { break };
        let mut open = prover.pool.liveness_cases(id).to_vec();
        open.retain(|case| rules.is_open(case.id.1));
        if open.iter().any(|case| case.derivation.is_none()) {
            tracing::debug!("the checker rejects a liveness proof");
            break;
        }
        if let Some(name) = open.iter().find_map(|case| overridden_finite_set(prover, case)) {
            return Ok(Some(Failure { overridden: Some(name), ..Failure::default() }));
        }

        // Type invariants are the most common gap, and would take many counterexamples to close.
        if !has_invariants && has_failed_premise(prover, &open)? {
            has_invariants = true;
            let n_groups = prover.pool.groups.len();
            prove_types(prover, invariants, goal, Round::Moderate)?;
            prove_predicates(prover, invariants, goal, Round::Moderate)?;
            if prover.pool.groups.len() > n_groups {
                continue;
            }
        }

        if !revise(prover, &mut rules, goal, id, &open)? {
            break;
        }
        if rules.is_complete() {
            prover.solve(&[id], Effort { round: Round::Full, ..prover.plan.first_effort })?;
            return Ok(None);
        }
    }
    Ok(Some(Failure { is_cut_short: is_over(), ..rules.failure }))
}

/// Finds a proposal for each case that has none. Returns whether all have one.
fn propose(
    prover: &mut Prover<'_>,
    rules: &mut Rules<'_>,
    goal: GoalId,
    budget: Budget,
    round: usize,
) -> Result<bool> {
    for case in rules.waiting() {
        let mut found = prover.ask(|_| rules.propose(case));
        // The theorem may be false of the instances that stronger assumptions exclude.
        for strength in [Strength::Bounds, Strength::Values] {
            if found.is_ok() || budget.is_exhausted() {
                break;
            }
            let offered = prover.offer(strength)?;
            if rules
                .exclude(case, &|instance| prover.assumptions.excludes(&offered, Constants::Sorted(instance)))
            {
                prover.pool.goals[goal].assumptions.extend(offered);
                found = prover.ask(|_| rules.propose(case)).or(found);
            }
        }

        match found {
            Ok(proof) => drop(prover.pool.goals[goal].approach.liveness.insert(case, proof)),
            Err(impasse) => {
                tracing::debug!(round, ?impasse, "no liveness proof");
                rules.failure.impasse = (round == 0 && !budget.is_exhausted()).then_some(impasse);
                return Ok(false);
            }
        }
    }

    if round == 0 {
        rules.failure.best_proposal.clone_from(&prover.pool.goals[goal].approach.liveness);
    }
    Ok(true)
}

/// Passes the solver's answers for the open cases to the proposer. Returns whether the search goes on.
fn revise(
    prover: &mut Prover<'_>,
    rules: &mut Rules<'_>,
    goal: GoalId,
    id: DerivationId,
    open: &[Case],
) -> Result<bool> {
    for case in open {
        let position = case.id.1;
        let sets =
            rules.finite_sets(position, &prover.assumptions.module(&prover.pool.goals[goal].assumptions));
        let finite = &prover.offer_finiteness(&sets) - &prover.pool.goals[goal].assumptions;

        let remedies =
            Remedies { may_refute: rules.is_sampled(position), may_assume_finite: !finite.is_empty() };
        let review = review(prover, id, case, remedies)?;
        if matches!(review, Review::NeedsFiniteness) {
            prover.pool.goals[goal].assumptions.extend(finite);
            break;
        }
        if !rules.learn(position, review) {
            return Ok(false);
        }
    }
    Ok(true)
}

/// A definition that the configuration replaces, and whose finiteness a proof needs. Such a replacement
/// usually makes an infinite set finite, so the proof would say nothing about the specification as written.
fn overridden_finite_set(prover: &Prover<'_>, case: &Case) -> Option<String> {
    let (family, module) =
        (prover.problem.model.as_ref()?.family(), &prover.pool.decomposition.program.module);
    let mut sets = Vec::new();
    for premise in case.derivation.iter().flat_map(|it| &it.premises) {
        expr::any(&premise.formula, &mut |node| {
            sets.extend(if let ExprKind::IsFinite(set) = &node.kind { Some(set.clone()) } else { None });
            false
        });
    }

    let mut found = None;
    visit_reachable(module, sets.iter(), |node| {
        if let ExprKind::Apply(operator, ..) = node.kind
            && family.is_overridden(&module.operators[operator].name)
        {
            found = Some(module.operators[operator].name.clone());
        }
    });
    found
}

/// Explains why the premises of a case have failed in the cheap round, or proves them in the next.
fn review(prover: &mut Prover<'_>, id: DerivationId, case: &Case, remedies: Remedies) -> Result<Review> {
    tracing::debug!(
        "liveness proposal: {}",
        case.derivation.as_ref().map_or_default(|it| it.lines.join("\n"))
    );
    loop {
        let open = first_failures(prover, case)?;
        if open.is_empty() {
            return Ok(Review::Proved);
        }
        let all = &prover.pool.decomposition.tree.obligations;
        tracing::debug!(failed = ?open.iter().map(|idx| &all[*idx].id).collect::<Vec<_>>(), "liveness premises");

        // No finite instance refutes that a set is finite.
        let is_about_size = |idx: &ObligationIdx| {
            expr::any(&all[*idx].goal, &mut |it| matches!(it.kind, ExprKind::IsFinite(_)))
        };
        if remedies.may_assume_finite && open.iter().any(is_about_size) {
            return Ok(Review::NeedsFiniteness);
        }

        // Premises about steps are the most likely to be false.
        let premises = case.derivation.iter().flat_map(|it| &it.premises);
        let mut failed: Vec<&Premise> =
            premises.filter(|it| it.obligations.iter().any(|idx| open.contains(idx))).collect();
        failed.sort_by_key(|premise| !premise.is_step);

        let mut counterexamples = Vec::new();
        for premise in failed.iter().take(MAX_REFUTED).filter(|_| remedies.may_refute) {
            if counterexamples.is_empty() || premise.is_step {
                let mut own = premise.obligations.iter().filter(|idx| open.contains(idx));
                counterexamples
                    .extend(own.find_map(|idx| prover.counterexample(id, *idx, SearchEffort::Moderate)));
            }
        }
        if !counterexamples.is_empty() {
            let lacks_invariant = failed.iter().all(|premise| premise.is_contradiction());
            return Ok(Review::Refuted { counterexamples, lacks_invariant });
        }

        // One obligation that stays open is enough to reject a proposal.
        for idx in open {
            if !establish(prover, [idx].into(), Round::Moderate)?.is_empty() {
                let premise = failed.iter().find(|it| it.obligations.contains(&idx));
                return Ok(Review::Undecided(premise.copied().cloned()));
            }
        }
    }
}

fn has_failed_premise(prover: &mut Prover<'_>, cases: &[Case]) -> Result<bool> {
    for case in cases {
        if !first_failures(prover, case)?.is_empty() {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Gives the obligations of a case the cheap round in batches, and returns those that fail in the first batch
/// that has any. Most proposals are wrong, and have hundreds of obligations.
fn first_failures(prover: &mut Prover<'_>, case: &Case) -> Result<BTreeSet<ObligationIdx>> {
    let premises = case.derivation.iter().flat_map(|it| &it.premises);
    let mut groups = premises.map(|it| &it.obligations).chain([&case.common_obligations]).peekable();
    while groups.peek().is_some() {
        let mut batch = BTreeSet::new();
        while let Some(group) = groups.next_if(|_| batch.len() < BATCH) {
            batch.extend(group);
        }
        let failed = establish(prover, batch, Round::Cheap)?;
        if !failed.is_empty() {
            return Ok(failed);
        }
    }
    Ok(BTreeSet::new())
}

/// Attempts obligations and those that their proofs use. Returns the ones that are not proved, or are blocked.
fn establish(
    prover: &mut Prover<'_>,
    mut wanted: BTreeSet<ObligationIdx>,
    round: Round,
) -> Result<BTreeSet<ObligationIdx>> {
    prover.attempt(&wanted, round, AttemptOptions::HURRIED)?;
    prover.attempt_dependencies(&wanted, round, Selection::everything())?;
    wanted.retain(|idx| {
        prover.pool.dependencies([*idx]).obligations.iter().any(|it| !prover.pool.is_proved(*it))
    });
    Ok(wanted)
}
