//! Decides from which family each theorem is reported, and gives exactly those families the last checks of the audit.

use std::collections::BTreeSet;

use anyhow::Result;
use audit::run::{Run, WiderProof, search_status};
use audit::scope::{Scopes, witnesses};
use instances::ConfiguredModel;
use sorted_prover::answers::Answer;
use sorted_prover::search::INFERENCE;
use sorted_prover::solving::Solving;
use verdict::exit::ExitStatus;

use super::{is_usable, proved};
use crate::confirm;
use crate::driver::{LastChecks, Purpose, Request};
use crate::kept::ProofFile;

/// Combines the runs of a request, of which the widest comes first.
///
/// A choice takes for granted that the checks which a run has not had will pass. So it is made again after each check,
/// until all its runs have had theirs.
pub(super) fn combine(
    mut runs: Vec<Run>,
    request: &Request,
    proof_file: &ProofFile,
    last_checks: LastChecks,
    solving: &Solving<'_>,
) -> Result<Run> {
    let eligible: Vec<_> = (0..runs.len()).map(|position| eligible_theorems(&runs[position..])).collect();
    let (mut scoped, mut confirmed) = (BTreeSet::new(), BTreeSet::new());
    loop {
        let choice = Choice::new(&runs, &eligible, &scoped);
        let (wants_scope, wants_kernel) = match (last_checks, &request.purpose) {
            (LastChecks::Skipped, _) => (false, false),
            (LastChecks::Due, Purpose::Prove) => (true, true),
            // `try` reports a scope and a confirmation only with a success.
            (LastChecks::Due, Purpose::Judge(_)) => (choice.answers_all(&runs), choice.answers_all(&runs)),
            // `infer` writes its invariants into the module, and reports the proof of that text.
            (LastChecks::Due, Purpose::Infer(_)) => {
                (true, runs[choice.reported].proof.iter().all(|it| it.findings.invariants.is_empty()))
            }
        };

        if let Some(position) = choice.positions().find(|it| wants_scope && scoped.insert(*it)) {
            witnesses::check(&mut runs[position], solving.stop);
        } else if let Some(position) = choice.positions().find(|it| wants_kernel && confirmed.insert(*it)) {
            confirm::check(&mut runs[position], request, proof_file, solving)?;
        } else {
            return Ok(choice.apply(runs));
        }
    }
}

/// Which run is reported, and which theorems it takes from wider ones.
struct Choice {
    reported: usize,
    /// The position of each of those runs, with its theorems.
    wider: Vec<(usize, BTreeSet<String>)>,
}

impl Choice {
    /// Gives each theorem to the first run that is `eligible` for it, unless the kernel has refused that proof and a later
    /// run has another. The reported run is the last that has a theorem, and has attempted all. The `scoped` runs have had
    /// their witnesses.
    fn new(runs: &[Run], eligible: &[BTreeSet<String>], scoped: &BTreeSet<usize>) -> Self {
        let mut owned = Vec::<BTreeSet<String>>::new();
        for (position, run) in runs.iter().enumerate() {
            let must_gain =
                scoped.contains(&position) && runs[position..].iter().any(|it| !has_free_data(it));
            let of_later: BTreeSet<String> = runs[position + 1..].iter().flat_map(proved).collect();
            let mut theorems = &eligible[position] & &proved(run);
            theorems.retain(|name| {
                owned.iter().all(|it| !it.contains(name))
                    && (!must_gain || gains_something(run, name))
                    && !(is_unconfirmed(run, name) && of_later.contains(name))
            });
            owned.push(theorems);
        }

        let last = runs.len() - 1;
        let narrowest =
            owned.iter().rposition(|it| !it.is_empty()).filter(|_| is_usable(&runs[last])).unwrap_or(last);
        let is_complete = |run: &Run| !has_free_data(run) || search_status(run) == ExitStatus::Proved;
        // What `try` calls false without the overrides may hold with them.
        let is_rejudged =
            runs[last].judging.is_some() && search_status(&runs[narrowest]) != ExitStatus::Proved;
        let reported = (narrowest..last).find(|at| !is_rejudged && is_complete(&runs[*at])).unwrap_or(last);

        let wider = owned.into_iter().enumerate().take(reported);
        let wider = wider.filter(|(_, theorems)| !theorems.is_empty() && is_usable(&runs[reported]));
        Self { reported, wider: wider.collect() }
    }

    /// The positions of its runs, the widest first.
    fn positions(&self) -> impl Iterator<Item = usize> {
        self.wider.iter().map(|(position, _)| *position).chain([self.reported])
    }

    /// Whether its runs together prove each formula that `try` has judged.
    fn answers_all(&self, runs: &[Run]) -> bool {
        let run = &runs[self.reported];
        let is_proved = |(fact, answer): (&usize, &Answer)| {
            matches!(answer, Answer::Proved(_))
                || self.wider.iter().any(|(_, it)| it.contains(run.name(*fact)))
        };
        run.proof.as_ref().is_some_and(|proof| {
            proof.verdicts.exit() == ExitStatus::Proved || proof.findings.answers.iter().all(is_proved)
        })
    }

    /// The reported run, which holds the wider ones.
    fn apply(self, mut runs: Vec<Run>) -> Run {
        let mut reported = runs.remove(self.reported);
        for (position, run) in runs.into_iter().enumerate() {
            if let Some((_, theorems)) = self.wider.iter().find(|(it, _)| *it == position) {
                attach(&mut reported, run, theorems.clone());
            }
        }
        reported
    }
}

/// The theorems that the first of some runs proves, unless its free data limits a parameter that a later run with fixed
/// data leaves general.
fn eligible_theorems(runs: &[Run]) -> BTreeSet<String> {
    let run = &runs[0];
    let mut theorems = proved(run);
    if let Some(fixed) = runs.iter().find(|it| !has_free_data(it)).filter(|_| has_free_data(run)) {
        theorems.retain(|name| {
            let general = |run: &Run| Some(Scopes::of(run)?.general_parameters(run.fact_of(name)?));
            general(fixed).zip(general(run)).is_some_and(|(fixed, free)| fixed.is_subset(&free))
        });
    }
    theorems
}

fn has_free_data(run: &Run) -> bool {
    run.problem.model.as_ref().is_some_and(|model| model.family().has_free_data())
}

/// Whether a run that frees only tables shows a theorem for any value of one of them, as far as its witnesses say. The
/// assumptions or the specification may force the configured value, and the theorem need not mention a table at all.
fn gains_something(run: &Run, theorem: &str) -> bool {
    let family = run.problem.model.as_ref().map(ConfiguredModel::family);
    let Some(family) = family.filter(|it| it.has_free_tables && !it.has_free_names) else { return true };
    let general = || Some(Scopes::of(run)?.confirmed_parameters(run.fact_of(theorem)?));
    general().is_some_and(|all| all.iter().any(|name| family.is_free_table(name)))
}

/// Whether the kernel has been asked about a theorem, and has not confirmed it.
fn is_unconfirmed(run: &Run, theorem: &str) -> bool {
    let mut results = run.proof.iter().flat_map(|proof| &proof.kernel).flat_map(|it| it.named(theorem));
    results.any(|it| it.outcome.is_err())
}

/// Adds the proofs of some theorems for a wider family to a run.
fn attach(reported: &mut Run, run: Run, theorems: BTreeSet<String>) {
    confirm::adopt(reported, &run, &theorems);
    let (Some(proof), Some(decomposition)) = (&mut reported.proof, &mut reported.decomposition) else {
        return;
    };
    let (Some(other), Some(of_other)) = (&run.proof, &run.decomposition) else { return };

    let only_here = proof.verdicts.adopt(&decomposition.tree, (&other.verdicts, &of_other.tree), &theorems);
    for plan in decomposition.tree.theorems.iter().filter(|plan| only_here.contains(&plan.name)) {
        reported.model.iter_mut().for_each(|outcome| outcome.retract_failure(plan));
    }
    let notes = &mut decomposition.tree.notes;
    for note in of_other.tree.notes.iter().filter(|it| !only_here.is_empty() && !it.starts_with(INFERENCE)) {
        notes.extend((!notes.contains(note)).then(|| note.clone()));
    }

    proof.limit.take_if(|_| proof.verdicts.is_verified());
    proof.stored.wider.push(other.stored.clone());
    proof.wider.push(WiderProof { theorems, only_here, run });
}
