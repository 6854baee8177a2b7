//! Finds proofs of liveness theorems: the crate `liveness` proposes rules, and their premises become obligations.
//!
//! If the premises are not proved, the strategy asks the [`Learner`](crate::learning::Learner) for the
//! invariants that they lack.
//!
//! A *proposal* is a candidate proof: a list of rules that fits the sampled steps of small instances. A
//! *variant* is the module with added assumptions, invariants and proofs.

mod proposals;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use anyhow::Result;
use lang::source::SourceMap;
use lang::typed::Module;
use liveness::{Impasse, module_of};
use refute::Deadline;
use vcgen::alpha::{Key, key};
use vcgen::decompose::liveness::{Goal, LIVENESS};
use vcgen::decompose::{Decomposition, Guidance};

use self::proposals::{Failure, prove_theorem};
use super::{ProofState, Prover, learning};
use crate::learning::{Demand, Request};
use crate::model::assumptions::{Strength, add_model_assumptions};
use crate::select::glob_of;
use crate::verdict::TheoremStatus;
use crate::wording::listed;

/// The processor time that the searches may take without proving a theorem, unless twice `--search` is more. It
/// is a backstop for specifications whose terms are slow to evaluate.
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
    deadline: Deadline,
}

impl Variant {
    fn is_out_of_budget(&self, prover: &Prover<'_>) -> bool {
        prover.is_exhausted() || self.deadline.is_past()
    }
}

fn backstop(prover: &Prover<'_>) -> Deadline {
    let allowed = BACKSTOP.max(2 * prover.solving.search.unwrap_or_default());
    Deadline::after(prover.time_left().map_or(allowed, |left| left.min(allowed)))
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
    if theorems.is_empty() || prover.time_left() == Some(Duration::ZERO) {
        return Ok(());
    }
    // The effort that the invariants have wasted should not cost the liveness theorems their proofs.
    prover.with_new_budget(|prover| search_and_prove(prover, state, &theorems))
}

fn search_and_prove(
    prover: &mut Prover<'_>,
    state: &mut ProofState,
    theorems: &BTreeSet<usize>,
) -> Result<()> {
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
        open: theorems.iter().map(|fact| (*fact, Failure::cut_short())).collect(),
        deadline: backstop(prover),
    };
    if let Some(model) = prover.front.model.as_ref().filter(|_| !prover.solving.is_strict) {
        add_model_assumptions(&mut variant.module, model, Strength::Relations);
        variant.strength = variant.strength.max(Some(Strength::Relations));
    }
    prove_open(prover, state, &mut variant)?;
    // A theorem that becomes a lemma may let the next one get as far as its premises.
    while learn(prover, state, &mut variant, theorems)? {}
    prover.with_new_budget(|prover| conclude(prover, state, variant))
}

/// Attempts the open theorems in order, so that each can use those before it.
fn prove_open(prover: &mut Prover<'_>, state: &ProofState, variant: &mut Variant) -> Result<()> {
    // A configuration often repeats a theorem of its module, which would fail in the same way.
    let mut failures: BTreeMap<_, Failure> = BTreeMap::new();
    for fact in variant.open.keys().copied().collect::<Vec<_>>() {
        let problem = problem_key(state, fact);
        let failure = match failures.get(&problem) {
            Some(failure) => Some(failure.transferred_to(fact)),
            None if variant.is_out_of_budget(prover) => continue,
            None => prove_theorem(prover, state, variant, fact)?,
        };
        if let Some(failure) = failure {
            failures.insert(problem, failure.clone());
            variant.open.insert(fact, failure);
        } else {
            failures.clear();
            variant.open.remove(&fact);
            variant.deadline = backstop(prover);
        }
    }
    Ok(())
}

/// Identifies the statement of a theorem without a proof, and the invariants that it may use.
fn problem_key(state: &ProofState, fact: usize) -> (Key, BTreeSet<Key>, usize) {
    let Decomposition { program, tree, .. } = &state.decomposition;
    let theorem = &program.module.facts[fact];
    let invariants = tree.liveness.iter().filter(|goal| goal.id.0 == fact).flat_map(|goal| &goal.invariants);
    // Hints make a theorem a problem of its own.
    let position = if matches!(theorem.proof, lang::typed::Proof::By(_)) { fact } else { usize::MAX };
    (key(&theorem.statement), invariants.map(key).collect(), position)
}

/// The guidance with the best proposal for each open theorem. Those fit the reachable states.
fn with_best_proposals(variant: &Variant) -> Guidance {
    let mut guidance = variant.guidance.clone();
    for (fact, failure) in &variant.open {
        guidance
            .liveness_proofs
            .extend(failure.best_proposal.iter().map(|(id, proof)| (*id, Arc::clone(proof))));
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
    let lacking = variant.open.iter().find(|(_, it)| !it.best_proposal.is_empty());
    let Some((&theorem, _)) = lacking.filter(|_| !variant.is_out_of_budget(prover)) else { return Ok(false) };
    let Some(decomposition) = prover.decompose(&variant.module, &with_best_proposals(variant)) else {
        return Ok(false);
    };
    let demand = demand(&decomposition, theorem, &variant.guidance.unproved);
    let least = variant.strength.unwrap_or(Strength::Relations);
    let Some((mut front, proposal)) =
        learning::learn(prover, Request::Premises(Box::new(demand)), least, false)
    else {
        return Ok(false);
    };
    let Some(module) = learning::with_definition(prover, &variant.module, &mut front, &proposal) else {
        return Ok(false);
    };
    // The new invariant replaces the auxiliary invariants of earlier theorems, so it must precede these.
    let earlier = variant.guidance.eliminated_candidates.keys().map(|position| position.0);
    let first = earlier.chain(theorems.first().copied()).min().unwrap_or(theorem);
    // The liveness proofs are dropped, because the operators may have other numbers now.
    let Guidance { use_abstract_invariants, unproved, .. } = variant.guidance.clone();
    let mut stronger = Variant {
        module,
        strength: front.model.as_ref().map(|model| model.strength),
        sources: Some(front.sources),
        guidance: Guidance { use_abstract_invariants, unproved, ..learning::guidance_for(&proposal, first) },
        learned: proposal.conjuncts,
        open: theorems.iter().map(|fact| (*fact, Failure::cut_short())).collect(),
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
    let steps = |goal: &Goal| goal.next.iter().map(|(action, _)| key(action)).collect::<Vec<_>>();
    let goals = &decomposition.tree.liveness;
    let wanted = goals.iter().find(|goal| goal.id.0 == theorem).map(steps);
    let derivations =
        goals.iter().filter(|goal| Some(steps(goal)) == wanted).flat_map(|goal| &goal.derivation);
    let mut seen = BTreeSet::new();
    let premises = derivations.flat_map(|it| &it.premises).filter(|it| seen.insert(key(&it.formula)));
    let premises = premises.map(|it| it.formula.clone()).collect();
    Demand { module: module_of(&decomposition.program), theorem, premises, unproved: unproved.clone() }
}

/// Proves the module with the proofs that were found. An open theorem gets its best proposal, so that the
/// report shows the premises that fail, or else an account of the search.
fn conclude(prover: &mut Prover<'_>, state: &mut ProofState, variant: Variant) -> Result<()> {
    let guidance = with_best_proposals(&variant);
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
