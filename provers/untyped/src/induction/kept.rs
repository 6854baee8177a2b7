//! The method that replays the proofs of the proof file that are no tables: those of liveness, of refinements and of lemmas.
//!
//! Sound: the kernel checks each step against the source. It gets no added assumption but those that a table may make, and
//! a theorem is reported with all that it has got. It takes all of the module's assumptions and omitted theorems for
//! granted, so its result counts only for a theorem that may use them all.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::Result;
use confirm::replay::{Replayed, replay};
use kernel::certificate::ModuleProof;
use problem::assumption_texts::implicit_texts;
use problem::ledger::{Finding, Ledger};
use problem::method::{End, Method, Turn};
use problem::proof::{KEPT, Proof};
use problem::{Problem, kernel_source};
use resources::usage::timed;
use untyped::pool::Pool;

use super::tables::offered;
use super::{known_facts, proofs};

/// Replays the proofs of some modules, of which the problem's own is the last.
pub struct KeptProofs<'a>(pub &'a [ModuleProof]);

impl Method for KeptProofs<'_> {
    fn name(&self) -> String {
        "kept proofs".to_owned()
    }

    fn is_due(&mut self, ledger: &Ledger) -> bool {
        ledger.unproved().next().is_some()
    }

    fn run(&mut self, turn: &mut Turn<'_>) -> Result<End> {
        let problem = turn.problem;
        let Some(own) = self.0.last() else { return Ok(End::Done) };
        let mut available = implicit_texts(problem, &turn.ledger().offer().sorts, &offered(turn.ledger()));
        available.retain(|text| own.assumptions.contains(text));

        let mut groups = BTreeMap::<Vec<String>, Vec<usize>>::new();
        for theorem in turn.ledger().unproved().filter(|it| has_own_name(problem, *it)) {
            let step = own.conclusion(&problem.facts()[theorem].name);
            if let Some(claimed) = step.and_then(|it| it.assumptions.as_ref()) {
                let assumptions = available.iter().filter(|it| claimed.contains(it)).cloned().collect();
                groups.entry(assumptions).or_default().push(theorem);
            }
        }
        if groups.is_empty() {
            return Ok(End::Done);
        }

        let resources = turn.resources;
        let entry = format!("kept {}", problem.identity(false));
        let pool = Pool::new(resources.workers(), resources.limits, resources.stop)
            .with_results(&resources.cache.and_then(|it| it.report(&entry)).unwrap_or_default());
        // The kernel may have confirmed a theorem from an assumption that was reported only for another.
        let mut for_all = Vec::new();
        for (assumptions, theorems) in groups {
            if assumptions != available {
                self.prove(turn, &theorems, &assumptions, &pool);
            }
            for_all.extend(theorems.into_iter().filter(|it| turn.ledger().lacks_proof(*it)));
        }
        self.prove(turn, &for_all, &available, &pool);

        if let Some(cache) = resources.cache {
            cache.store_report(&entry, &pool.export());
        }
        Ok(End::Done)
    }
}

impl KeptProofs<'_> {
    /// Replays the steps up to the last of some theorems with these added assumptions, and records those that are proved.
    fn prove(&self, turn: &mut Turn<'_>, theorems: &[usize], assumptions: &[String], pool: &Pool) {
        let problem = turn.problem;
        let name = |theorem: usize| &problem.facts()[theorem].name;
        let mut modules = self.0.to_vec();
        let Some(own) = modules.last_mut() else { return };
        let Some(last) =
            own.steps.iter().rposition(|step| theorems.iter().any(|it| *name(*it) == step.subject))
        else {
            return;
        };
        own.steps.truncate(last + 1);
        own.assumptions = assumptions.to_vec();

        let source = kernel_source::source(problem, turn.ledger().written());
        let replayed = match timed(&mut turn.times.solve, || replay(&source, &modules, pool)) {
            Ok(replayed) => replayed,
            Err(error) => return tracing::info!("the kernel cannot read the proof file: {}", error.message),
        };
        for theorem in theorems.iter().copied() {
            if let Some(proof) = proof(problem, turn.ledger(), theorem, &replayed, assumptions) {
                turn.add(Finding::Proved(theorem, proof));
            }
        }
    }
}

/// The proof of a theorem, if the kernel has confirmed it as it is written, from facts that it may use. It counts the
/// module's assumptions as used if its own steps or earlier ones cite them.
fn proof(
    problem: &Problem,
    ledger: &Ledger,
    theorem: usize,
    Replayed { report, assumed, steps }: &Replayed,
    added: &[String],
) -> Option<Proof> {
    let name = &problem.facts()[theorem].name;
    report.theorems.iter().find(|it| it.name == *name && it.outcome.as_ref().is_ok_and(Vec::is_empty))?;
    let earlier = known_facts(problem, ledger, theorem);
    let mut assumptions = known_facts(problem, ledger, problem.facts().len());
    // A later lemma with a written proof rests on nothing but the assumptions.
    let is_lemma = |name: &String| {
        assumptions.contains(name) && problem.theorems().any(|it| problem.facts()[it].name == *name)
    };
    // An assumption that a file adds to an extended module is one of this module too.
    let is_added = |premise: &String| added.iter().any(|it| *premise == format!("ASSUME {it}"));
    if !assumed.iter().all(|it| earlier.contains(it) || is_lemma(it))
        || !report.assumptions.iter().all(is_added)
    {
        return None;
    }

    let steps = &steps[..=steps.iter().rposition(|(subject, _)| subject == name)?];

    let cited: BTreeSet<&String> =
        steps.iter().flat_map(|(_, goals)| goals).flat_map(|it| &it.core).collect();
    assumptions.retain(|fact| cited.contains(fact) && assumed.contains(fact));
    assumptions.extend(added.iter().cloned());

    let goals = steps.iter().filter(|(subject, _)| subject == name).flat_map(|(_, goals)| goals.clone());
    let replayed =
        untyped::Proof { steps: Vec::new(), lemmas: Vec::new(), goals: goals.collect(), assumptions };
    Some(Proof { method: KEPT, ..proofs::proof(problem, ledger, theorem, &offered(ledger), replayed) })
}

/// Whether no other fact has the name of a theorem. To the kernel, a name stands for the first.
fn has_own_name(problem: &Problem, theorem: usize) -> bool {
    problem.facts().iter().filter(|it| it.name == problem.facts()[theorem].name).count() == 1
}
