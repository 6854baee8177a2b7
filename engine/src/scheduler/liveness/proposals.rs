//! Counterexample-guided search for the proof of one liveness theorem.
//!
//! A *goal* is one case of a behavior that would violate the theorem, and a *proposal* is a list of proof
//! rules that excludes it on the *samples*, which are steps of small instances. Each round submits the
//! premises of these rules to the solver. A premise that fails yields a counterexample, which becomes a
//! sample; if it has none, its rule is banned. If no proposal fits the samples, the assumptions of the
//! configured model may exclude some.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use anyhow::Result;
use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::instance::{Constant, Instance};
use eval::replay::Counterexample;
use eval::specification::SafetySpec;
use eval::value::Value;
use lang::typed::{Expr, ExprKind, FactKind, Module};
use liveness::{Impasse, Proposal, Search, module_of};
use refute::{CounterexampleQuery, InstanceSize, SearchBudget, SearchOutcome};
use solver::discharge::Round;
use vcgen::alpha::is_alpha_equivalent;
use vcgen::decompose::liveness::{Goal, GoalId, Premise, Proof};
use vcgen::decompose::{Decomposition, Guidance, assume_finite};
use vcgen::expr;
use vcgen::obligation::ObligationIdx;

use super::Variant;
use crate::attempt::{AttemptContext, Solving, attempt};
use crate::event::unwatched;
use crate::model::assumptions::{Strength, add_model_assumptions};
use crate::resources::timed;
use crate::scheduler::helpers::{untried_helpers, withdraw_failed};
use crate::scheduler::houdini::{add_invariants, is_established};
use crate::scheduler::{ProofState, Prover, Results};
use crate::scope::sizes::visit_reachable;
use crate::select::Selection;

/// The maximum number of proposals for one theorem, and of those that fail without a counterexample.
const MAX_ROUNDS: usize = 16;
const MAX_UNDECIDED: usize = 3;
/// The maximum number of refuted proposals with a `keep` rule. It stands in for a missing invariant, which
/// clause learning finds more reliably.
const MAX_GUESSES: usize = 1;
/// The solver's budget for the first attempt at a premise.
const BRIEF_RLIMIT: u32 = 150_000;
/// The resource units that take about as long as finding and refuting a proposal.
const REFUTED_COST: u64 = 500_000;
/// The number of obligations that are attempted before the results are examined.
const BATCH: usize = 24;
/// The number of failed premises of one goal for which counterexamples are sought in a round.
const MAX_REFUTED: usize = 3;
/// The budget of each such search: instance sizes, SAT conflicts for each, and processor time as a backstop.
const N_SIZES: usize = 6;
const CONFLICTS: u64 = 20_000;
const BACKSTOP: Duration = Duration::from_secs(5);

/// What is known about a theorem for which no proof was found.
#[derive(Clone, Default)]
pub(super) struct Failure {
    /// Proofs that fit the reachable states, if all goals have one: for each, the last that lacks nothing but an
    /// invariant, or else the first.
    pub(super) best_proposal: BTreeMap<GoalId, Arc<Proof>>,
    /// Otherwise, where the search got stuck.
    pub(super) impasse: Option<Impasse>,
    /// Or the definition that only the configuration makes finite, although the proof needs that.
    pub(super) overridden: Option<String>,
    /// Whether the run gave up before the search had ended.
    pub(super) is_cut_short: bool,
}

impl Failure {
    pub(super) fn cut_short() -> Self {
        Self { is_cut_short: true, ..Self::default() }
    }

    /// The same failure for another theorem with the same goals.
    pub(super) fn transferred_to(&self, fact: usize) -> Self {
        let proofs = self.best_proposal.iter().map(|(id, proof)| ((fact, id.1), Arc::clone(proof)));
        Self { best_proposal: proofs.collect(), ..self.clone() }
    }
}

/// Adds a proof of a theorem to a variant of the module, with the invariants and assumptions that it needs.
/// Without a proof, the variant gains only invariants.
pub(super) fn prove_theorem(
    prover: &mut Prover<'_>,
    state: &ProofState,
    variant: &mut Variant,
    fact: usize,
) -> Result<Option<Failure>> {
    let (stop, deadline) = (prover.solving.stop, variant.deadline);
    let is_over = || stop.is_set() || deadline.is_past();
    let Some(first) = prover.decompose(&variant.module, &variant.guidance) else {
        return Ok(Some(Failure::cut_short()));
    };
    if let Some(proofs) = proofs_of_twin(&first, fact) {
        variant.guidance.liveness_proofs.extend(proofs);
        return Ok(None);
    }
    let configured = prover.front.model.as_ref().and_then(|model| model.instance(&variant.module));
    let search = |goal: &Goal| (goal.id, Search::new(&first.program, goal, configured.as_ref(), &is_over));
    let searches = timed(&mut prover.times.search, || goals_of(&first, fact).map(search).collect());
    let (proposals, failure) = Default::default();
    let mut rounds =
        Rounds { fact, trial: variant.clone(), searches, proposals, failure, n_undecided: 0, n_guesses: 0 };
    let mut has_invariants = false;
    for round in 0..MAX_ROUNDS {
        if !rounds.propose(prover, round) {
            break;
        }
        let Some(decomposition) = prover.decompose(&rounds.trial.module, &rounds.trial.guidance) else {
            break;
        };
        let goals: Vec<&Goal> =
            goals_of(&decomposition, fact).filter(|it| rounds.searches.contains_key(&it.id)).collect();
        if goals.iter().any(|goal| goal.derivation.is_none()) {
            tracing::debug!("the checker rejects a liveness proof");
            break;
        }
        if let Some(name) = goals.iter().find_map(|goal| overridden_finite_set(prover, &decomposition, goal))
        {
            return Ok(Some(Failure { overridden: Some(name), ..Failure::default() }));
        }
        let mut results = Results::default();
        let mut has_failed = false;
        for goal in &goals {
            has_failed =
                has_failed || !first_failures(prover, &decomposition, goal, &mut results)?.is_empty();
        }
        // Type invariants are the most common gap, and would take many counterexamples to close.
        if has_failed
            && !std::mem::replace(&mut has_invariants, true)
            && add_invariants(prover, state, &variant.module, &mut variant.guidance, fact)?
        {
            let liveness_proofs = std::mem::take(&mut rounds.trial.guidance.liveness_proofs);
            rounds.trial.guidance = Guidance { liveness_proofs, ..variant.guidance.clone() };
            continue;
        }
        if !rounds.revise(prover, &decomposition, &goals, &mut results)? {
            break;
        }
        if rounds.searches.is_empty() {
            *variant = rounds.trial;
            return Ok(None);
        }
    }
    Ok(Some(Failure { is_cut_short: variant.is_out_of_budget(prover), ..rounds.failure }))
}

/// The proofs of an earlier theorem with the same statement, as proofs of this one. They do not fit if the
/// earlier theorem has become a lemma, but then the search is short.
fn proofs_of_twin(decomposition: &Decomposition, fact: usize) -> Option<BTreeMap<GoalId, Arc<Proof>>> {
    let facts = &decomposition.program.module.facts;
    let is_twin = |earlier: &usize| is_alpha_equivalent(&facts[*earlier].statement, &facts[fact].statement);
    let shape = |goal: &Goal| (goal.violation.conditions.len(), goal.violation.suffixes.len());
    (0..fact).filter(is_twin).find_map(|twin| {
        let mut originals = goals_of(decomposition, twin);
        let proof_for = |goal: &Goal| {
            let original = originals.next().filter(|original| shape(original) == shape(goal))?;
            Some((goal.id, Arc::clone(decomposition.guidance.liveness_proofs.get(&original.id)?)))
        };
        goals_of(decomposition, fact).map(proof_for).collect()
    })
}

/// The state of the search for one theorem.
struct Rounds<'a> {
    fact: usize,
    /// The variant with the current proposals, and with the assumptions that they need.
    trial: Variant,
    /// The searches for the goals that are not proved yet.
    searches: BTreeMap<GoalId, Search<'a>>,
    /// The proposals that have not been rejected.
    proposals: BTreeMap<GoalId, Proposal>,
    failure: Failure,
    n_undecided: usize,
    n_guesses: usize,
}

impl Rounds<'_> {
    /// Finds a proposal for each goal that has none. Returns whether there are any.
    fn propose(&mut self, prover: &mut Prover<'_>, round: usize) -> bool {
        let model = prover.front.model.as_ref().filter(|_| !prover.solving.is_strict);
        for (id, search) in
            self.searches.iter_mut().filter(|(id, _)| !self.proposals.contains_key(id)).collect::<Vec<_>>()
        {
            let mut found = timed(&mut prover.times.search, || search.propose());
            // The theorem may be false of the instances that stronger assumptions exclude.
            for strength in [Strength::Bounds, Strength::Values] {
                let Some(model) = model.filter(|_| found.is_err()) else { break };
                let (n_facts, module) = (self.trial.module.facts.len(), &mut self.trial.module);
                add_model_assumptions(module, model, strength);
                self.trial.strength = self.trial.strength.max(Some(strength));
                if search.exclude(&|instance| violates(module, n_facts, instance)) {
                    found = timed(&mut prover.times.search, || search.propose()).or(found);
                }
            }
            match found {
                Ok(proposal) => {
                    self.trial.guidance.liveness_proofs.insert(*id, Arc::new(proposal.proof.clone()));
                    self.proposals.insert(*id, proposal);
                }
                Err(impasse) => {
                    tracing::debug!(round, ?impasse, "no liveness proof");
                    self.failure.impasse = (round == 0 && !self.trial.deadline.is_past()).then_some(impasse);
                    return false;
                }
            }
        }
        if round == 0 {
            self.failure.best_proposal = self.trial.guidance.liveness_proofs.clone();
            self.failure.best_proposal.retain(|id, _| id.0 == self.fact);
        }
        true
    }

    /// Closes the goals whose premises are proved, and learns from those that fail. Returns whether the
    /// search goes on.
    fn revise(
        &mut self,
        prover: &mut Prover<'_>,
        decomposition: &Decomposition,
        goals: &[&Goal],
        results: &mut Results,
    ) -> Result<bool> {
        for goal in goals {
            let (Some(search), Some(proposal)) =
                (self.searches.get_mut(&goal.id), self.proposals.get(&goal.id))
            else {
                continue;
            };
            let finite = finite_sets(prover, &self.trial.module, search);
            let remedies = Remedies { may_refute: proposal.is_sampled, may_assume_finite: finite.is_some() };
            match review(prover, decomposition, goal, results, remedies)? {
                Review::Proved => {
                    self.failure.best_proposal.insert(goal.id, Arc::new(proposal.proof.clone()));
                    self.searches.remove(&goal.id);
                }
                Review::NeedsFiniteness => {
                    self.trial.module = finite.unwrap_or_else(|| self.trial.module.clone());
                    break;
                }
                Review::Refuted { counterexamples, lacks_invariant } => {
                    prover.charge(REFUTED_COST);
                    if lacks_invariant && !proposal.guesses_invariant {
                        self.failure.best_proposal.insert(goal.id, Arc::new(proposal.proof.clone()));
                    }
                    self.n_guesses += usize::from(proposal.guesses_invariant);
                    if lacks_invariant && proposal.needs_invariant {
                        return Ok(false);
                    }
                    search.refute(proposal, &counterexamples, self.n_guesses < MAX_GUESSES);
                    self.proposals.remove(&goal.id);
                }
                Review::Undecided(premise) => {
                    self.n_undecided += 1;
                    if self.n_undecided > MAX_UNDECIDED
                        || !premise.is_some_and(|premise| search.ban(proposal, &premise))
                    {
                        return Ok(false);
                    }
                    self.proposals.remove(&goal.id);
                }
            }
        }
        Ok(true)
    }
}

/// Whether an instance falsifies one of the facts of a module from position `first` on.
fn violates(module: &Module, first: usize, instance: &Instance) -> bool {
    let evaluator = Evaluator::new(module, instance, Bounds::Bounded);
    module.facts[first..]
        .iter()
        .any(|fact| evaluator.formula(&fact.statement, Moment::default()) == Ok(false))
}

fn goals_of(decomposition: &Decomposition, fact: usize) -> impl Iterator<Item = &Goal> {
    decomposition.tree.liveness.iter().filter(move |goal| goal.id.0 == fact)
}

/// A definition that the configuration replaces, and whose finiteness a proof needs. Such a replacement usually
/// makes an infinite set finite, so the proof would say nothing about the specification as written.
fn overridden_finite_set(prover: &Prover<'_>, decomposition: &Decomposition, goal: &Goal) -> Option<String> {
    let (family, module) = (prover.front.model.as_ref()?.family(), &decomposition.program.module);
    let mut sets = Vec::new();
    for premise in goal.derivation.iter().flat_map(|it| &it.premises) {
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

/// Explains why the premises of a goal have failed with the brief budget, or proves them with a larger one.
fn review(
    prover: &mut Prover<'_>,
    decomposition: &Decomposition,
    goal: &Goal,
    results: &mut Results,
    remedies: Remedies,
) -> Result<Review> {
    let lines = goal.derivation.as_ref().map(|it| it.lines.join("\n")).unwrap_or_default();
    tracing::debug!("liveness proposal: {lines}");
    let module = module_of(&decomposition.program);
    loop {
        let open = first_failures(prover, decomposition, goal, results)?;
        if open.is_empty() {
            return Ok(Review::Proved);
        }
        let premises = goal.derivation.iter().flat_map(|it| &it.premises);
        let mut failed: Vec<&Premise> =
            premises.filter(|it| it.obligations.iter().any(|idx| open.contains(idx))).collect();
        let obligations = || open.iter().map(|idx| &decomposition.tree.obligations[*idx]);
        tracing::debug!(failed = ?obligations().map(|it| &it.id).collect::<Vec<_>>(), "liveness premises");
        // No finite instance refutes that a set is finite.
        let is_about_size = |goal: &Expr| expr::any(goal, &mut |it| matches!(it.kind, ExprKind::IsFinite(_)));
        if remedies.may_assume_finite && obligations().any(|it| is_about_size(&it.goal)) {
            return Ok(Review::NeedsFiniteness);
        }
        // A search in vain for a counterexample takes longer than the solver's first round.
        if first_unproved(prover, decomposition, &open, Round::Cheap, results)?.is_none() {
            continue;
        }
        // Premises about steps are the most likely to be false.
        failed.retain(|it| {
            it.obligations
                .iter()
                .any(|idx| open.contains(idx) && !is_established(decomposition, results, *idx))
        });
        failed.sort_by_key(|premise| !premise.is_step);
        let mut counterexamples = Vec::new();
        for premise in failed.iter().take(MAX_REFUTED).filter(|_| remedies.may_refute) {
            if counterexamples.is_empty() || premise.is_step {
                counterexamples.extend(refute(prover, &module, goal, premise));
            }
        }
        if !counterexamples.is_empty() {
            let lacks_invariant = failed.iter().all(|premise| premise.is_contradiction());
            return Ok(Review::Refuted { counterexamples, lacks_invariant });
        }
        if let Some(idx) = first_unproved(prover, decomposition, &open, Round::Moderate, results)? {
            let premise = failed.iter().find(|it| it.obligations.contains(&idx));
            return Ok(Review::Undecided(premise.copied().cloned()));
        }
    }
}

/// Attempts obligations again, one by one, up to the first that stays open: it is enough to reject a proposal.
fn first_unproved(
    prover: &mut Prover<'_>,
    decomposition: &Decomposition,
    open: &BTreeSet<ObligationIdx>,
    last_round: Round,
    results: &mut Results,
) -> Result<Option<ObligationIdx>> {
    for idx in open {
        if !is_established(decomposition, results, *idx) {
            results.attempts.remove(idx);
            solve(prover, decomposition, [*idx].into(), Some(last_round), results)?;
        }
        if !is_established(decomposition, results, *idx) {
            return Ok(Some(*idx));
        }
    }
    Ok(None)
}

/// Attempts the obligations of a goal in batches with the brief budget, and returns those that fail in the
/// first batch that has any. Most proposals are wrong, and have hundreds of obligations.
fn first_failures(
    prover: &mut Prover<'_>,
    decomposition: &Decomposition,
    goal: &Goal,
    results: &mut Results,
) -> Result<BTreeSet<ObligationIdx>> {
    let premises = goal.derivation.iter().flat_map(|it| &it.premises);
    let mut groups = premises.map(|it| &it.obligations).chain([&goal.common_obligations]).peekable();
    while groups.peek().is_some() {
        let mut batch = BTreeSet::new();
        while let Some(group) = groups.next_if(|_| batch.len() < BATCH) {
            batch.extend(group.iter().filter(|idx| !is_established(decomposition, results, **idx)));
        }
        let untried = batch.iter().copied().filter(|idx| !results.attempts.contains_key(idx)).collect();
        solve(prover, decomposition, untried, None, results)?;
        batch.retain(|idx| !is_established(decomposition, results, *idx));
        if !batch.is_empty() {
            return Ok(batch);
        }
    }
    Ok(BTreeSet::new())
}

/// Attempts obligations and the helper lemmas that they use. They get the usual solver calls up to a round, or
/// else the brief budget.
fn solve(
    prover: &mut Prover<'_>,
    decomposition: &Decomposition,
    mut wanted: BTreeSet<ObligationIdx>,
    last_round: Option<Round>,
    results: &mut Results,
) -> Result<()> {
    let rlimit = last_round.is_none().then_some(BRIEF_RLIMIT).into_iter().chain(prover.solving.rlimit).min();
    let solving = &Solving { rlimit, on_event: &unwatched, dump_smt: None, ..*prover.solving };
    let drop_hard = |round: Option<Round>, open: &[&str]| {
        (0..open.len()).filter(|_| round.is_some() && round == last_round).collect()
    };
    let context = AttemptContext { triage: Some(&drop_hard), ..AttemptContext::plain(solving) };
    let Results { attempts, withdrawn, .. } = results;
    while !wanted.is_empty() && !solving.stop.is_set() {
        attempt(decomposition, &wanted, withdrawn, context, attempts, prover.times)?;
        wanted = untried_helpers(decomposition, &Selection::default(), attempts);
        wanted.extend(withdraw_failed(decomposition, attempts, withdrawn));
    }
    Ok(())
}

/// A state or a step that satisfies the known invariants and falsifies a premise.
fn refute(
    prover: &mut Prover<'_>,
    module: &Module,
    goal: &Goal,
    premise: &Premise,
) -> Option<Counterexample> {
    let assumed = module.facts.iter().filter(|fact| fact.kind != FactKind::Theorem);
    let (_, next) =
        eval::successors::formulas(module, &SafetySpec { init: goal.init.clone(), next: goal.next.clone() });
    // A step premise must also hold of stuttering steps.
    let variables = module.variables.iter_enumerated();
    let stutter = variables.map(|(id, symbol)| {
        let at = |time| Expr::new(ExprKind::Variable(id, time), symbol.sort.clone(), goal.span);
        expr::equal(&at(lang::typed::Time::Next), &at(lang::typed::Time::Now))
    });
    let steps = [next, expr::and(stutter, goal.span)];
    let steps = if premise.is_step { steps.map(Some).to_vec() } else { vec![None] };
    let sizes = InstanceSize::schedule().into_iter().take(N_SIZES).collect();
    let budget =
        SearchBudget { time: BACKSTOP, conflicts: CONFLICTS, sizes, stop: prover.solving.stop.flag() };
    let search = |step| {
        let query = CounterexampleQuery {
            module,
            assumptions: assumed.clone().map(|fact| fact.statement.clone()).collect(),
            before: [goal.invariants.clone(), goal.constraints.clone()].concat(),
            step,
            goal: premise.formula.clone(),
        };
        match refute::refute(&query, &budget, &mut |candidate| refute::replay(&query, candidate)) {
            SearchOutcome::Found { counterexample, .. } => Some(*counterexample),
            SearchOutcome::NotFound { .. } | SearchOutcome::GaveUp { .. } => None,
        }
    };
    timed(&mut prover.times.search, || steps.into_iter().find_map(search))
}

/// The module with the assumption that its constant sets are finite, if that is new and allowed. A sampled
/// instance shows that it is consistent with the other assumptions.
fn finite_sets(prover: &Prover<'_>, module: &Module, search: &Search<'_>) -> Option<Module> {
    let is_model = |instance: &&Instance| {
        let evaluator = Evaluator::new(module, instance, Bounds::Strict);
        let mut assumed = module.facts.iter().filter(|fact| fact.kind != FactKind::Theorem);
        assumed.all(|fact| evaluator.formula(&fact.statement, Moment::default()) == Ok(true))
    };
    let instance = search.instances().find(is_model).filter(|_| !prover.solving.is_strict)?;
    let sets = instance
        .constants
        .iter_enumerated()
        .filter(|(_, value)| matches!(value, Constant::Value(Value::Set(_))));
    assume_finite(module, sets.map(|(id, _)| id))
}
