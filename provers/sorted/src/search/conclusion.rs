//! Ends a search: chooses the derivation to report for each goal.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::Result;
use infer::SearchEnd;
use infer::result::PartialResult;
use instances::sampled_counterexamples::SampledCounterexample;
use lang::diag::Diagnostic;
use lang::typed::Module;
use problem::assumptions::{Exclusion, Strength};
use problem::ledger::Ledger;
use problem::ledger::reported::KernelProofs;
use solver::backend::UnknownReason;
use solver::discharge::POSTPONED;
use vcgen::decompose::{Decomposition, DerivationId};
use vcgen::obligation::ObligationIdx;
use verdict::times::StageTimes;
use verdict::wording::counted;

use super::Search;
use super::auxiliary::{self, AuxiliaryInvariant};
use super::explanation::reported;
use super::pool::{Assumptions, Inference, Status};
use super::proposers::liveness::Liveness;
use super::prover::Prover;
use super::stored::{StoredProof, store};
use super::tasks::liveness::wants_liveness_proof;
use crate::answers::Answer;
use crate::attempt::{Attempt, Withdrawn};
use crate::evidence::ViolatingTrace;
use crate::evidence::search::Searches;
use crate::imported::ImportedModules;
use crate::selected::AlternativeChoices;

/// The reason of an obligation that the end of the search has cut off.
const OUT_OF_TIME: &str = "not tried with the full budget, because the run was out of time";

/// Whether an obligation was not attempted, because the time was over.
pub fn is_cut_off(reason: &UnknownReason) -> bool {
    matches!(reason, UnknownReason::Incomplete(why) if why == OUT_OF_TIME)
}

/// The start of the note that says why inference has stopped.
pub const INFERENCE: &str = "inference ";
/// The start of the note that says where the kernel's search has stopped.
pub const OPEN_STEPS: &str = "the kernel's search for a proof stops at these steps:";

/// The end of a search.
pub struct Conclusion {
    /// The module, with the assumptions that the reported derivations have.
    pub module: Module,
    /// The strongest class of assumptions that they add.
    pub strength: Option<Strength>,
    /// The obligations of those derivations. A theorem whose reported proof is the kernel's has only vacuity checks.
    pub decomposition: Decomposition,
    /// Their results.
    pub results: Results,
    /// The proofs, for a later run.
    pub stored: StoredProof,
    /// For each theorem that is violated with other constants, what excludes those.
    pub exclusions: BTreeMap<usize, Exclusion>,
    /// Whether more work might have proved another theorem.
    pub has_open_goal: bool,
    /// What else has been found.
    pub findings: Findings,
    /// The warnings of decomposition.
    pub warnings: Vec<Diagnostic>,
    /// The time of each stage, up to here.
    pub times: StageTimes,
}

/// What a search has found besides proofs. No verdict depends on it.
#[derive(Debug, Default)]
pub struct Findings {
    /// The auxiliary invariants that the proofs use, if some are inferred. With a `partial` result, all proved ones.
    pub invariants: Vec<AuxiliaryInvariant>,
    /// A trace that violates each of some unproved theorems, by its fact.
    pub violations: BTreeMap<usize, ViolatingTrace>,
    /// What the search without sorts has found against each unproved theorem for which no other has, by its fact.
    pub sampled: BTreeMap<usize, SampledCounterexample>,
    /// How far inference has come, if the run is for that and has failed.
    pub partial: Option<PartialResult>,
    /// The answer for each theorem, by its fact, if the run judges conjuncts.
    pub answers: BTreeMap<usize, Answer>,
}

/// The results for the obligations of the reported derivations.
#[derive(Default)]
pub struct Results {
    /// The result of each attempted obligation.
    pub attempts: BTreeMap<ObligationIdx, Attempt>,
    /// The helper lemmas that are not proved.
    pub withdrawn: Withdrawn,
    /// The proofs of imported modules.
    pub imports: ImportedModules,
    /// For each theorem, the alternative that is reported.
    pub choice: AlternativeChoices,
    /// The searches for counterexamples.
    pub searches: Searches,
}

impl Search<'_, '_> {
    /// Ends the search, beside the reported proofs of the `kernel`. If it `is_out_of_time`, only proved theorems get their
    /// vacuity checks.
    pub fn conclude(
        mut self,
        ledger: &Ledger,
        kernel: &KernelProofs,
        times: StageTimes,
        is_out_of_time: bool,
    ) -> Result<Conclusion> {
        self.heed(ledger);
        self.prover.times = times;
        if let Some(steps) = self.prover.steps.take() {
            steps.store(self.prover.problem, &self.prover.settings);
        }
        conclude(self, kernel, is_out_of_time)
    }
}

/// Reduces the pool to the reported derivations.
fn conclude(search: Search<'_, '_>, kernel: &KernelProofs, is_out_of_time: bool) -> Result<Conclusion> {
    let Search { mut prover, invariants, liveness, answers, .. } = search;
    prover.derive_checks(kernel);
    prover.derive_gaps();

    let mut theorems = Vec::new();
    for goal in prover.pool.goals.ids() {
        let sorted = reported(&prover, &liveness, goal);
        if let Some(id) = sorted.filter(|_| prover.pool.is_open(goal) && prover.plan.explanation.is_some()) {
            prover.replace_unreachable_states(goal, id);
        }
        theorems.push(prover.derive_open_step(goal, sorted).or(sorted).unwrap_or_else(|| {
            let id = prover.pool.decomposition.derive_nothing(prover.pool.goals[goal].fact);
            prover.pool.progress.entry(id).or_default();
            id
        }));
    }
    let shown = answers.failed_groups().filter(|_| prover.plan.judging.only.is_some());
    let reported = with_groups(&prover, &theorems.iter().copied().chain(shown).collect::<Vec<_>>());

    let mut assumptions = prover.assumptions.initial().clone();
    for id in &reported {
        assumptions.extend(&prover.pool.derivation(*id).premises.assumptions);
        let uses = prover.pool.progress.entry(*id).or_default().uses.iter();
        assumptions.extend(uses.filter(|fact| prover.pool.decomposition.implicit_facts().contains(fact)));
    }
    let check = prover.consistency_check(&assumptions);
    complete_attempts(&mut prover, &theorems, check, is_out_of_time)?;

    let mut findings = Findings { partial: invariants.partial, ..Findings::default() };
    for goal in prover.pool.goals.ids() {
        let known = &prover.pool.goals[goal];
        let (fact, trace) = (
            known.fact,
            known
                .trace
                .clone()
                .filter(|_| known.proof.or(known.checks).is_none() && known.violated.is_some()),
        );
        findings.violations.extend(trace.map(|trace| (fact, trace)));
        let has_no_obligation = prover.pool.has_no_rule(goal);
        let step = known.sampled.as_ref().filter(|_| has_no_obligation);
        if let Some(sampled) = known.sampled_violation.as_ref().or(step)
            && known.proof.or(known.checks).is_none()
            && (known.trace.is_none() || has_no_obligation)
        {
            findings.sampled.insert(fact, sampled.clone());
        }
        if prover.plan.gives_answers {
            findings.answers.extend(answers.of(&mut prover, goal, kernel).map(|answer| (fact, answer)));
        }
    }

    let (stored, mut notes) = (store(&mut prover, &reported, kernel), Vec::new());
    findings.invariants = auxiliary::describe(&mut prover, kernel, findings.partial.is_some(), &mut notes);
    notes.extend(inference_note(&prover));
    notes.extend(prover.untyped_note(&theorems));

    let has_open_goal = prover.pool.goals.ids().any(|goal| prover.pool.is_open(goal));
    let warnings = prover.pool.decomposition.take_warnings();
    let mut conclusion = into_conclusion(prover, &liveness, &theorems, &reported, check, &assumptions);
    conclusion.decomposition.tree.notes.extend(notes);
    Ok(Conclusion { stored, has_open_goal, findings, warnings, ..conclusion })
}

fn into_conclusion(
    prover: Prover<'_>,
    liveness: &Liveness,
    theorems: &[DerivationId],
    reported: &BTreeSet<DerivationId>,
    check: usize,
    assumptions: &Assumptions,
) -> Conclusion {
    let liveness_notes: Vec<Vec<String>> = (prover.pool.goals.ids())
        .map(|goal| if wants_liveness_proof(&prover, goal) { liveness.notes(goal) } else { Vec::new() })
        .collect();
    let choice = theorems.iter().map(|id| prover.pool.progress[id].choice.clone()).collect();
    let module = Module::clone(&prover.assumptions.module(assumptions));
    let exclusions =
        prover.pool.goals.iter().filter_map(|goal| Some((goal.fact, prover.exclusion(goal)?))).collect();

    let super::pool::Pool { mut decomposition, attempts, withdrawn, searches, imports, .. } = prover.pool;
    let new_indices = decomposition.retain(reported, check);
    decomposition.program.module = prover.assumptions.restricted(decomposition.program.module, assumptions);
    for (plan, notes) in decomposition.tree.theorems.iter_mut().zip(liveness_notes) {
        plan.rejection.iter_mut().for_each(|rejection| rejection.notes.extend(notes.clone()));
    }

    let renumbered = |attempts: BTreeMap<ObligationIdx, Attempt>| {
        attempts.into_iter().filter_map(|(idx, it)| Some((*new_indices.get(&idx)?, it))).collect()
    };
    let withdrawn = Withdrawn {
        obligations: withdrawn.obligations.iter().filter_map(|idx| new_indices.get(idx).copied()).collect(),
        waiting: renumbered(withdrawn.waiting),
        ..withdrawn
    };
    Conclusion {
        module,
        strength: prover.assumptions.strength_of(assumptions),
        decomposition,
        results: Results { attempts: renumbered(attempts), withdrawn, imports, choice, searches },
        stored: StoredProof::default(),
        exclusions,
        has_open_goal: false,
        findings: Findings::default(),
        warnings: Vec::new(),
        times: prover.times,
    }
}

/// These derivations, with the groups that they assume.
fn with_groups(prover: &Prover<'_>, theorems: &[DerivationId]) -> BTreeSet<DerivationId> {
    let (mut reported, mut pending) = (BTreeSet::new(), theorems.to_vec());
    while let Some(id) = pending.pop() {
        if reported.insert(id) {
            let premises = prover.pool.derivation(id).premises.derivations.iter();
            pending.extend(premises.filter(|id| !prover.pool.derivation(**id).is_theorem));
        }
    }
    reported
}

/// Attempts the remaining vacuity checks, and records why the other obligations have no attempt.
fn complete_attempts(
    prover: &mut Prover<'_>,
    theorems: &[DerivationId],
    check: usize,
    is_out_of_time: bool,
) -> Result<()> {
    let (mut required, mut checks) = (BTreeSet::new(), BTreeSet::new());
    for id in theorems.iter().copied() {
        if prover.pool.progress[&id].round.is_none() {
            prover.pool.progress.entry(id).or_default().choice = prover.alternatives(id).first();
        }
        required.extend(prover.required_obligations(id));
        let is_urgent = !is_out_of_time || prover.pool.status(id) >= Status::Complete;
        if is_urgent { &mut checks } else { &mut required }.extend(prover.vacuity_checks(id));
    }

    let tree = &prover.pool.decomposition.tree;
    let is_taken = !prover.selection.is_sharded()
        && (!required.is_empty() || theorems.iter().any(|id| prover.has_selected_kernel_proof(*id)));
    let consistency =
        tree.vacuity[prover.pool.decomposition.consistency_checks()[check].vacuity.clone()].iter();
    let is_selected =
        |idx: &ObligationIdx| is_taken || prover.selection.selects(&tree.obligations[*idx].id, None);
    checks.extend(consistency.map(|it| it.obligation).filter(is_selected));
    prover.attempt_checks(&checks)?;

    let reason = if is_out_of_time { OUT_OF_TIME } else { POSTPONED };
    let skipped =
        if prover.stop.is_set() { Attempt::interrupted() } else { Attempt::skipped(reason.to_owned()) };
    for idx in required {
        let closed = prover.pool.decomposition.tree.obligations[idx].closed.as_ref().map(Attempt::closed);
        prover.pool.attempts.entry(idx).or_insert_with(|| closed.unwrap_or_else(|| skipped.clone()));
    }
    Ok(())
}

/// Says what inference has tried for the first open goal that had it, and why it has stopped.
fn inference_note(prover: &Prover<'_>) -> Option<String> {
    let mut open = prover.pool.goals.ids().filter(|goal| prover.pool.is_open(*goal));
    let (goal, inference) = open.find_map(|goal| Some((goal, prover.pool.goals[goal].inference?)))?;
    let name = prover.pool.name(goal);

    let Inference::Searched { end, n_candidates } = inference else {
        return Some(format!("{INFERENCE}could not generate states of the specification of `{name}`"));
    };
    let why = match end {
        SearchEnd::Unfinished => "its budget ran out",
        SearchEnd::Exhausted => "no other conjunct of its grammar would help",
        SearchEnd::Inductive => "small instances have no counterexample to induction",
        SearchEnd::Proved | SearchEnd::Violated => return None,
    };
    Some(format!("{INFERENCE}tried {} for `{name}`, and stopped: {why}", counted(n_candidates, "conjunct")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_solver_is_not_said_to_give_up_on_what_the_time_limit_cuts_off() {
        let text = |why: &str| crate::wording::reason_text(&UnknownReason::Incomplete(why.to_owned()));

        assert_eq!(text(OUT_OF_TIME), OUT_OF_TIME);
        assert!(text("incomplete quantifiers").starts_with("the solver gave up"));
    }
}
