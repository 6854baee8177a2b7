//! Counterexample-guided search for the proof of one liveness theorem.
//!
//! A *case* is one kind of behavior that would violate the theorem, and a *proposal* is a list of proof
//! rules that excludes it on the *samples*, which are steps of small instances. Each round submits the
//! premises of these rules to the solver. A premise that fails yields a counterexample, which becomes a
//! sample; if it has none, its rule is banned. If no proposal fits the samples, the assumptions of the
//! configured model may exclude some.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use anyhow::Result;
use budget::Budget;
use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::instance::{Constant, Instance};
use eval::replay::Counterexample;
use eval::value::Value;
use lang::typed::{ExprKind, FactKind, Module};
use liveness::{Impasse, Proposal, Search as RuleSearch};
use solver::discharge::Round;
use vcgen::decompose::DerivationId;
use vcgen::decompose::liveness::{Goal as Case, Premise, Proof};
use vcgen::expr::{self, visit_reachable};
use vcgen::obligation::ObligationIdx;

use super::derive_from_proved;
use crate::evidence::search::SearchEffort;
use crate::model::assumptions::Strength;
use crate::resources::timed;
use crate::search::pool::{Assumptions, GoalId};
use crate::search::proposers::invariants::Invariants;
use crate::search::prover::Prover;
use crate::search::prover::solve::{AttemptOptions, Effort};
use crate::select::Selection;

/// The maximum number of proposals for one theorem, and of those that fail without a counterexample.
const MAX_ROUNDS: usize = 16;
const MAX_UNDECIDED: usize = 3;
/// The maximum number of refuted proposals with a `keep` rule. It stands in for a missing invariant, which
/// inference finds more reliably.
const MAX_GUESSES: usize = 1;
/// The number of obligations that are attempted before the results are examined.
const BATCH: usize = 24;
/// The number of failed premises of one case for which counterexamples are sought in a round.
const MAX_REFUTED: usize = 3;

/// What is known about a theorem for which no proof was found.
#[derive(Clone, Default)]
pub(super) struct Failure {
    /// Proofs that fit the reachable states, if all cases have one: for each, the last that lacks nothing but an
    /// invariant, or else the first.
    pub(super) best_proposal: BTreeMap<usize, Arc<Proof>>,
    /// Otherwise, where the search got stuck.
    pub(super) impasse: Option<Impasse>,
    /// Or the definition that only the configuration makes finite, although the proof needs that.
    pub(super) overridden: Option<String>,
    /// Whether the budget ran out before the search had ended.
    pub(super) is_cut_short: bool,
    /// Whether it is the failure of another theorem with the same statement.
    pub(super) is_transferred: bool,
}

impl Failure {
    pub(super) fn cut_short() -> Self {
        Self { is_cut_short: true, ..Self::default() }
    }
}

/// The state of the search for one theorem.
struct Rounds<'a> {
    goal: GoalId,
    budget: Budget,
    /// The searches for the cases that are not proved yet, by position.
    searches: BTreeMap<usize, RuleSearch<'a>>,
    /// The proposals that have not been rejected.
    proposals: BTreeMap<usize, Proposal>,
    failure: Failure,
    n_undecided: usize,
    n_guesses: usize,
}

/// The solver's answer to a proposal.
enum Review {
    Proved,
    /// A premise that a set is finite fails.
    NeedsFiniteness,
    Refuted {
        counterexamples: Vec<Counterexample>,
        /// Whether only the final contradiction has failed, which an invariant would supply.
        lacks_invariant: bool,
    },
    /// This premise fails; without one, the specification may be undefined.
    Undecided(Option<Premise>),
}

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
        prover.front.model.as_ref().and_then(|model| Some(model.named_instance(&program.module)?.0));
    let cases = prover.pool.liveness_cases(first).to_vec();
    let search = |case: &Case| {
        (case.id.1, RuleSearch::new(&program, case, &prover.front.samples, configured.as_ref(), &is_over))
    };
    let searches = timed(&mut prover.times.search, || cases.iter().map(search).collect());

    let (proposals, failure) = Default::default();
    let mut rounds = Rounds { goal, budget, searches, proposals, failure, n_undecided: 0, n_guesses: 0 };
    let mut has_invariants = false;
    for round in 0..MAX_ROUNDS {
        if !propose(prover, &mut rounds, round)? {
            break;
        }
        let Some(id) = derive_from_proved(prover, goal) else { break };
        let mut open = prover.pool.liveness_cases(id).to_vec();
        open.retain(|case| rounds.searches.contains_key(&case.id.1));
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
            invariants.prove_types(prover, goal, Round::Moderate)?;
            invariants.prove_predicates(prover, goal, Round::Moderate)?;
            if prover.pool.groups.len() > n_groups {
                continue;
            }
        }

        if !revise(prover, &mut rounds, id, &open)? {
            break;
        }
        if rounds.searches.is_empty() {
            prover.solve(&[id], Effort { round: Round::Full, ..prover.plan.first_effort })?;
            return Ok(None);
        }
    }
    Ok(Some(Failure { is_cut_short: is_over(), ..rounds.failure }))
}

/// Finds a proposal for each case that has none. Returns whether all have one.
fn propose(prover: &mut Prover<'_>, rounds: &mut Rounds<'_>, round: usize) -> Result<bool> {
    let Rounds { goal, budget, searches, proposals, failure, .. } = rounds;
    for (position, search) in
        searches.iter_mut().filter(|(it, _)| !proposals.contains_key(it)).collect::<Vec<_>>()
    {
        let mut found = timed(&mut prover.times.search, || search.propose());
        // The theorem may be false of the instances that stronger assumptions exclude.
        for strength in [Strength::Bounds, Strength::Values] {
            if found.is_ok() || budget.is_exhausted() {
                break;
            }
            let offered = prover.offer(strength)?;
            if search.exclude(&|instance| prover.assumptions.excludes(&offered, instance)) {
                prover.pool.goals[*goal].assumptions.extend(offered);
                found = timed(&mut prover.times.search, || search.propose()).or(found);
            }
        }

        match found {
            Ok(proposal) => {
                prover.pool.goals[*goal]
                    .approach
                    .liveness
                    .insert(*position, Arc::new(proposal.proof.clone()));
                proposals.insert(*position, proposal);
            }
            Err(impasse) => {
                tracing::debug!(round, ?impasse, "no liveness proof");
                failure.impasse = (round == 0 && !budget.is_exhausted()).then_some(impasse);
                return Ok(false);
            }
        }
    }

    if round == 0 {
        failure.best_proposal.clone_from(&prover.pool.goals[*goal].approach.liveness);
    }
    Ok(true)
}

/// Closes the cases whose premises are proved, and learns from those that fail. Returns whether the search
/// goes on.
fn revise(prover: &mut Prover<'_>, rounds: &mut Rounds<'_>, id: DerivationId, open: &[Case]) -> Result<bool> {
    for case in open {
        let position = case.id.1;
        let (Some(search), Some(proposal)) =
            (rounds.searches.get_mut(&position), rounds.proposals.get(&position))
        else {
            continue;
        };
        let finite = finite_sets(prover, rounds.goal, search);
        let remedies = Remedies { may_refute: proposal.is_sampled, may_assume_finite: !finite.is_empty() };

        match review(prover, id, case, remedies)? {
            Review::Proved => {
                rounds.failure.best_proposal.insert(position, Arc::new(proposal.proof.clone()));
                rounds.searches.remove(&position);
            }
            Review::NeedsFiniteness => {
                prover.pool.goals[rounds.goal].assumptions.extend(finite);
                break;
            }
            Review::Refuted { counterexamples, lacks_invariant } => {
                if lacks_invariant && !proposal.guesses_invariant {
                    rounds.failure.best_proposal.insert(position, Arc::new(proposal.proof.clone()));
                }
                rounds.n_guesses += usize::from(proposal.guesses_invariant);
                if lacks_invariant && proposal.needs_invariant {
                    return Ok(false);
                }
                search.refute(proposal, &counterexamples, rounds.n_guesses < MAX_GUESSES);
                rounds.proposals.remove(&position);
            }
            Review::Undecided(premise) => {
                rounds.n_undecided += 1;
                if rounds.n_undecided > MAX_UNDECIDED || !premise.is_some_and(|it| search.ban(proposal, &it))
                {
                    return Ok(false);
                }
                rounds.proposals.remove(&position);
            }
        }
    }
    Ok(true)
}

/// A definition that the configuration replaces, and whose finiteness a proof needs. Such a replacement
/// usually makes an infinite set finite, so the proof would say nothing about the specification as written.
fn overridden_finite_set(prover: &Prover<'_>, case: &Case) -> Option<String> {
    let (family, module) = (prover.front.model.as_ref()?.family(), &prover.pool.decomposition.program.module);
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
        case.derivation.as_ref().map(|it| it.lines.join("\n")).unwrap_or_default()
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

/// The assumptions that the constant sets are finite, as far as a goal does not make them yet. A sampled
/// instance shows that they are consistent with its others.
fn finite_sets(prover: &mut Prover<'_>, goal: GoalId, search: &RuleSearch<'_>) -> Assumptions {
    let module: Arc<Module> = prover.assumptions.module(&prover.pool.goals[goal].assumptions);
    let is_model = |instance: &&Instance| {
        let evaluator = Evaluator::new(&module, instance, Bounds::Strict);
        let mut assumed = module.facts.iter().filter(|fact| fact.kind != FactKind::Theorem);
        assumed.all(|fact| evaluator.formula(&fact.statement, Moment::default()) == Ok(true))
    };
    let constants =
        search.instances().find(is_model).into_iter().flat_map(|it| it.constants.iter_enumerated());
    let sets = constants.filter(|(_, value)| matches!(value, Constant::Value(Value::Set(_))));
    &prover.offer_finiteness(&sets.map(|(id, _)| id).collect::<Vec<_>>())
        - &prover.pool.goals[goal].assumptions
}
