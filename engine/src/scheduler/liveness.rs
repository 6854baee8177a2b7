//! Finds proofs of liveness theorems: the crate `liveness` proposes rules, and their premises become obligations.
//!
//! If the premises are not proved, the strategy assumes more of the configured model, or asks the
//! [`Learner`](crate::learning::Learner) for the invariants that they lack.
//!
//! A *proposal* is a candidate proof: a list of rules that fits the sampled steps of small instances. A
//! *variant* is the module with added assumptions, invariants and proofs.

mod proposals;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use anyhow::Result;
use eval::evaluate::{Bounds, Evaluator, Moment};
use lang::source::SourceMap;
use lang::typed::Module;
use liveness::{Impasse, module_of};
use refute::thread_time;
use solver::discharge::Waste;
use vcgen::decompose::liveness::{Goal, LIVENESS};
use vcgen::decompose::{Decomposition, Guidance};

use self::proposals::{Failure, prove_theorem};
use super::{ProofState, Prover, learning};
use crate::attempt::Solving;
use crate::driver::assume_configured;
use crate::event::{Event, Phase};
use crate::learning::{Demand, Learned};
use crate::model::assumptions::{Strength, add_model_assumptions};
use crate::resources::timed;
use crate::select::glob_of;
use crate::verdict::TheoremStatus;
use crate::wording::listed;

/// The processor time for all liveness searches of a run, unless twice `--search` is more. It is a backstop for
/// specifications whose terms are slow to evaluate.
const BACKSTOP: Duration = Duration::from_secs(20);

/// A variant of the module with the liveness proofs that have been found for it.
#[derive(Clone)]
struct Variant {
    module: Module,
    strength: Option<Strength>,
    sources: Option<SourceMap>,
    guidance: Guidance,
    /// The conjuncts of the invariant that was learned for the premises.
    learned: Vec<String>,
    /// The theorems that need a proof; those that were attempted have the reason why they have none.
    open: BTreeMap<usize, Failure>,
    /// The processor time of this thread at which the search ends.
    deadline: Option<Duration>,
}

impl Variant {
    fn is_out_of_budget(&self, prover: &Prover<'_>) -> bool {
        prover.is_exhausted() || is_past(self.deadline)
    }
}

fn is_past(deadline: Option<Duration>) -> bool {
    deadline.is_some() && thread_time() >= deadline
}

/// The liveness theorems without a proof, up to the last selected one: it may use the others as lemmas.
fn wanted_theorems(prover: &Prover<'_>, state: &ProofState) -> BTreeSet<usize> {
    let goals = state.decomposition.tree.liveness.iter().filter(|goal| goal.derivation.is_none());
    let mut facts: BTreeSet<usize> = goals.map(|goal| goal.id.0).collect();
    facts.retain(|fact| {
        state.decomposition.tree.theorems.iter().any(|it| it.fact == *fact && !it.alternatives.is_empty())
    });
    let is_selected = |fact: &usize| {
        let name = &state.module.facts[*fact].name;
        let prefix = format!("{}.{LIVENESS}", glob_of(name));
        prover.selection.selects_theorem(name)
            || prover.selection.globs().iter().any(|glob| glob.starts_with(&prefix))
    };
    let last = facts.iter().copied().rfind(is_selected).filter(|_| prover.solving.may_redecompose);
    facts.retain(|fact| last.is_some_and(|last| *fact <= last));
    facts
}

/// Whether the strategy has anything to work on. Selected premises do not exist before it has run.
pub(super) fn is_wanted(prover: &Prover<'_>, state: &ProofState) -> bool {
    !wanted_theorems(prover, state).is_empty()
}

/// Searches for proofs of the liveness theorems, and proves the module with them.
pub(super) fn prove(prover: &mut Prover<'_>, state: &mut ProofState) -> Result<()> {
    let theorems = wanted_theorems(prover, state);
    if theorems.is_empty() {
        return Ok(());
    }
    let mut guidance = state.decomposition.guidance.clone();
    guidance.unproved = state.theorems(|status| {
        matches!(
            status,
            TheoremStatus::NotProved(_)
                | TheoremStatus::Refuted(_)
                | TheoremStatus::Blocked { .. }
                | TheoremStatus::Assumed
        )
    });
    let mut variant = Variant {
        module: state.module.clone(),
        strength: state.strength,
        sources: state.sources.clone(),
        guidance,
        learned: Vec::new(),
        open: theorems.iter().map(|fact| (*fact, Failure::default())).collect(),
        deadline: thread_time().map(|now| now + BACKSTOP.max(2 * prover.solving.search.unwrap_or_default())),
    };
    prove_open(prover, state, &mut variant)?;
    narrow(prover, state, &mut variant, Strength::Relations)?;
    // A theorem that becomes a lemma may let the next one get as far as its premises.
    while learn(prover, state, &mut variant, &theorems)? {}
    narrow(prover, state, &mut variant, Strength::Bounds)?;
    narrow(prover, state, &mut variant, Strength::Values)?;
    if variant.is_out_of_budget(prover) {
        for failure in variant.open.values_mut() {
            *failure = Failure { is_cut_short: true, impasse: failure.impasse.take(), ..Failure::default() };
        }
    }
    // The effort spent in vain must not cost the run the proofs that were found.
    let waste = Waste::new(0);
    let solving = &Solving { waste: prover.solving.waste.map(|_| &waste), ..*prover.solving };
    let (front, selection) = (prover.front, prover.selection);
    conclude(&mut Prover { front, selection, solving, times: prover.times }, state, variant)
}

/// Attempts the open theorems in order, so that each can use those before it.
fn prove_open(prover: &mut Prover<'_>, state: &ProofState, variant: &mut Variant) -> Result<()> {
    for fact in variant.open.keys().copied().collect::<Vec<_>>() {
        if variant.is_out_of_budget(prover) {
            break;
        }
        let mut trial = variant.clone();
        match prove_theorem(prover, state, &mut trial, fact)? {
            None => {
                trial.open.remove(&fact);
                *variant = trial;
            }
            Some(failure) => drop(variant.open.insert(fact, failure)),
        }
    }
    Ok(())
}

/// Tries again with stronger assumptions from the configured model, if they exclude the instance of a sample
/// or a premise was undecided.
fn narrow(
    prover: &mut Prover<'_>,
    state: &ProofState,
    variant: &mut Variant,
    strength: Strength,
) -> Result<()> {
    let may_narrow = !variant.open.is_empty() && !prover.solving.is_strict && !prover.solving.stop.is_set();
    let Some(model) = prover.front.model.as_ref().filter(|_| may_narrow) else { return Ok(()) };
    let mut narrower = Variant { strength: variant.strength.max(Some(strength)), ..variant.clone() };
    if !add_model_assumptions(&mut narrower.module, model, strength) {
        return Ok(());
    }
    let added = &narrower.module.facts[variant.module.facts.len()..];
    let is_excluded = |instance| {
        let evaluator = Evaluator::new(&narrower.module, instance, Bounds::Bounded);
        added.iter().any(|fact| evaluator.formula(&fact.statement, Moment::default()) == Ok(false))
    };
    if variant.open.values().any(|it| it.is_undecided || it.instances.iter().any(is_excluded)) {
        prove_open(prover, state, &mut narrower)?;
        // The weakest relations are kept on a tie, as they are for invariants.
        if narrower.open.len() < variant.open.len() || strength == Strength::Relations {
            *variant = narrower;
        }
    }
    Ok(())
}

/// The guidance with the first proposal for each open theorem. Those fit the reachable states.
fn with_first_proposals(variant: &Variant) -> Guidance {
    let mut guidance = variant.guidance.clone();
    for (fact, failure) in &variant.open {
        guidance
            .liveness_proofs
            .extend(failure.first_proposal.iter().map(|(id, proof)| (*id, Arc::clone(proof))));
        guidance.unproved.insert(*fact);
    }
    guidance
}

/// Learns an invariant from which the premises follow, and tries again. Returns whether more is proved.
fn learn(
    prover: &mut Prover<'_>,
    state: &ProofState,
    variant: &mut Variant,
    theorems: &BTreeSet<usize>,
) -> Result<bool> {
    let solving = prover.solving;
    let lacking = variant.open.iter().find(|(_, it)| it.has_counterexample && !it.first_proposal.is_empty());
    let (Some(learner), Some((&theorem, _))) =
        (solving.learner.filter(|_| solving.may_infer && !variant.is_out_of_budget(prover)), lacking)
    else {
        return Ok(false);
    };
    let Some(decomposition) = prover.decompose(&variant.module, &with_first_proposals(variant)) else {
        return Ok(false);
    };
    let demand = demand(&decomposition, theorem, &variant.guidance.unproved);
    let mut front = prover.front.without_obligations();
    if let Some(strength) = variant.strength.filter(|_| !solving.is_strict) {
        assume_configured(&mut front, strength);
    }
    (solving.on_event)(Event::Phase(Phase::Strengthen));
    let Learned::Invariant(proposal) =
        timed(&mut prover.times.search, || learner(&front, solving, Some(&demand)))
    else {
        prover.charge(learning::FAILURE_COST);
        return Ok(false);
    };
    let Some(module) = learning::with_definition(prover, &variant.module, &mut front, &proposal) else {
        return Ok(false);
    };
    // The new invariant replaces the auxiliary invariants of earlier theorems, so it must precede these.
    let earlier = variant.guidance.eliminated_candidates.keys().map(|position| position.0);
    let first = earlier.chain(theorems.first().copied()).min().unwrap_or(theorem);
    let guidance = Guidance {
        eliminated_candidates: [((first, 0), BTreeSet::new())].into(),
        candidate_definition: Some(proposal.name),
        has_larger_budget: true,
        // The operators may have other numbers now.
        liveness_proofs: BTreeMap::new(),
        ..variant.guidance.clone()
    };
    let mut stronger = Variant {
        module,
        strength: variant.strength,
        sources: Some(front.sources),
        guidance,
        learned: proposal.conjuncts,
        open: theorems.iter().map(|fact| (*fact, Failure::default())).collect(),
        deadline: variant.deadline,
    };
    prove_open(prover, state, &mut stronger)?;
    let is_better = stronger.open.len() < variant.open.len();
    if is_better {
        *variant = stronger;
    }
    Ok(is_better)
}

/// The premises of all proofs about the same steps as those of a theorem.
fn demand(decomposition: &Decomposition, theorem: usize, unproved: &BTreeSet<usize>) -> Demand {
    let steps =
        |goal: &Goal| goal.next.iter().map(|(action, _)| vcgen::alpha::key(action)).collect::<Vec<_>>();
    let goals = &decomposition.tree.liveness;
    let wanted = goals.iter().find(|goal| goal.id.0 == theorem).map(steps);
    let derivations =
        goals.iter().filter(|goal| Some(steps(goal)) == wanted).flat_map(|goal| &goal.derivation);
    let premises = derivations.flat_map(|it| &it.premises).map(|it| it.formula.clone()).collect();
    Demand { module: module_of(&decomposition.program), theorem, premises, unproved: unproved.clone() }
}

/// Proves the module with the proofs that were found. An open theorem gets its first proposal, so that the
/// report shows the premises that fail, or else an account of the search.
fn conclude(prover: &mut Prover<'_>, state: &mut ProofState, variant: Variant) -> Result<()> {
    let guidance = with_first_proposals(&variant);
    let Variant { module, strength, sources, learned, open, .. } = variant;
    if !guidance.liveness_proofs.is_empty()
        && let Some(mut candidate) = prover.prove_variant(state, module, &guidance)?
    {
        let is_proved = |status: &TheoremStatus| *status == TheoremStatus::Proved;
        // All shards must end with the same obligations, whatever each of them proves.
        if prover.selection.is_sharded()
            || state.theorems(is_proved).is_subset(&candidate.theorems(is_proved))
        {
            if !learned.is_empty() {
                let note = format!(
                    "the liveness proofs use an inferred invariant:\n  /\\ {}",
                    learned.join("\n  /\\ ")
                );
                candidate.decomposition.tree.notes.push(note);
            }
            *state = ProofState { strength, sources, ..candidate };
        }
    }
    for plan in &mut state.decomposition.tree.theorems {
        if let Some((rejection, failure)) = plan.rejection.as_mut().zip(open.get(&plan.fact)) {
            rejection.notes.extend(failure.impasse.iter().flat_map(describe));
            if failure.is_cut_short {
                rejection.notes.push(
                    "the search ran out of budget; `--only` with a larger `--search` goes further".to_owned(),
                );
            }
            rejection.notes.extend(failure.overridden.iter().map(|name| {
                format!(
                    "a proof would need `{name}` to be finite, but the configuration replaces its definition"
                )
            }));
        }
    }
    Ok(())
}

/// Notes on where the search for a proof got stuck.
fn describe(impasse: &Impasse) -> Vec<String> {
    let Impasse { lines, actions, state } = impasse;
    let rest = if actions.is_empty() {
        "nothing then keeps the behavior from stuttering forever".to_owned()
    } else {
        format!("from there, a behavior may repeat {} forever", listed(actions))
    };
    vec![
        format!("judging by small instances, the argument gets this far:\n{}", lines.join("\n")),
        format!("{rest}, for example from this state:\n{}", state.join("\n")),
    ]
}
