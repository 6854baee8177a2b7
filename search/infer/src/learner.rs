//! Inference as a strategy of the prover, which calls it when an invariant or a refinement is not proved.

use engine::attempt::Solving;
use engine::driver::Front;
use engine::event::unwatched;
use engine::learning::{Learned, Proposal, Request};

use crate::edit::ModuleEdit;
use crate::proof::finite_sets;
use crate::protocol::extract_protocol;
use crate::result::InferenceOutcome;
use crate::search::{Budget, Options, infer_for};

/// The number of counterexamples to induction that the search may exclude.
const MAX_COUNTEREXAMPLES: usize = 300;
/// The number of candidate invariants that may be given to the prover, and the resource units that it may
/// spend on them in vain.
const MAX_PROOFS: usize = 12;
const MAX_WASTE: u64 = 8_000_000;
/// The processor time, in percent of that of a counterexample search.
const TIME_PERCENT: u32 = 230;

/// The [`Learner`](engine::learning::Learner) of this crate. Its budget counts counterexamples; processor time
/// is a backstop.
pub fn learn(front: &Front, solving: &Solving<'_>, request: &Request) -> Learned {
    let (Some(typed), Some(processor_time)) = (&front.typed, solving.search) else { return Learned::Nothing };
    let theorems = match request {
        // No invariant helps if only lemmas are left.
        Request::Properties { implied, proved, refuted } => extract_protocol(typed, implied, refuted)
            .map(|protocol| protocol.theorems)
            .filter(|theorems| theorems.iter().any(|idx| !proved.contains(&typed.facts[*idx].name))),
        Request::Premises(demand) => Some(vec![demand.theorem]),
    };
    let Some(theorems) = theorems else { return Learned::Nothing };
    let processor_time = processor_time * TIME_PERCENT / 100;
    let budget = Budget {
        n_counterexamples: MAX_COUNTEREXAMPLES,
        n_proofs: MAX_PROOFS,
        waste: MAX_WASTE,
        processor_time,
        needs_counterexample: solving.postpones || matches!(request, Request::Premises(_)),
    };
    let options = Options {
        time: Options::default().time.max(processor_time * 3),
        budget: Some(budget),
        ..Options::default()
    };
    // The caller's own run reports dead actions.
    let solving = Solving { on_event: &unwatched, allows_dead_actions: true, dump_smt: None, ..*solving };
    let proposal = |change: ModuleEdit, learned: Vec<String>, theorems, finite_sets| {
        Learned::Invariant(Proposal {
            name: change.invariant,
            definition: change.definition,
            modules: change.modules,
            conjuncts: change.typing.into_iter().chain(learned).collect(),
            theorems,
            finite_sets,
            assumed: change.assumed,
        })
    };
    match infer_for(front, &solving, options, request, &|_| {}).map(|result| result.outcome) {
        Ok(InferenceOutcome::Invariant(found)) => {
            let learned = found.conjuncts.into_iter().map(|conjunct| conjunct.text).collect();
            proposal(
                found.change,
                learned,
                theorems.iter().map(|idx| typed.facts[*idx].name.clone()).collect(),
                finite_sets(&found.run),
            )
        }
        Ok(InferenceOutcome::Partial(found)) if found.is_inductive => Learned::Inductive,
        Ok(InferenceOutcome::Partial(found)) if found.needs_assumptions => Learned::Violation,
        Ok(InferenceOutcome::Partial(found)) => found
            .lemmas
            .map_or(Learned::Nothing, |it| proposal(it.change, it.texts, it.theorems, it.finite_sets)),
        Ok(InferenceOutcome::Violation(_)) => Learned::Violation,
        Ok(InferenceOutcome::AlreadyProved(_)) | Err(_) => Learned::Nothing,
    }
}
