//! `--recheck`: validates decomposition by sending the formulas that it closed or split to the solver in
//! their original form, before any rewriting.
//!
//! Invariant: a formula counts as confirmed only if the solver returned unsat for its own verification
//! condition. A model of that condition is a disagreement between two parts of this program, and ends the run
//! as an internal error.
//!
//! The *cases* of a formula are the obligations that it was split into. The *old elements* of a set are those
//! that it had before the step.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::time::Duration;

use anyhow::Result;
use resources::usage::timed;
use solver::backend::{SolverError, UnknownReason};
use solver::discharge::{Discharged, Job, NotProved, Outcome};
use sorted_prover::attempt::{dump_queries, lower_all};
use sorted_prover::solving::Solving;
use sorted_prover::wording::reason_text;
use vcgen::decompose::{Decomposition, NEXT_VALUE_LABEL_PREFIX};
use vcgen::lower::{hypothesis_of, is_complete_encoding};
use vcgen::obligation::{Obligation, ObligationIdx, Recheck};
use vcgen::vc::Vc;

use crate::run::Run;

/// The default for the largest budget of a solver call. It is small because confirmations are found early.
const BUDGET: u32 = 1_000_000;

/// The results of rechecking a module.
#[derive(Clone, Debug)]
pub struct RecheckResults {
    /// One entry for each split formula with at least one attempted case.
    pub formulas: Vec<RecheckedFormula>,
    /// The total wall time.
    pub time: Duration,
}

/// The result of rechecking one formula.
#[derive(Clone, Debug)]
pub struct RecheckedFormula {
    /// The path of the proof tree node above its cases.
    pub id: String,
    /// The cases that decomposition closed without the solver.
    pub closed: Vec<ObligationIdx>,
    /// The solver's result.
    pub outcome: RecheckOutcome,
    /// The unsat core, as hypothesis labels, if the formula is confirmed in full or for the old elements.
    pub core: Vec<String>,
    /// Resource units of all its solver calls.
    pub rlimit: u64,
    /// Wall time of all its solver calls.
    pub time: Duration,
}

/// The solver's result for a formula that decomposition split.
#[derive(Clone, Debug)]
pub enum RecheckOutcome {
    /// The original formula follows from the cases that were left open.
    Confirmed,
    /// It follows for all elements except those that the step adds to a set. This covers the cases that
    /// decomposition closed.
    ConfirmedForOldElements,
    /// It follows if operators change across the step as decomposition assumes. The lemma that states this,
    /// whose id is given, is not confirmed.
    DependsOn(String),
    /// The solver neither proved nor refuted it.
    NotConfirmed(UnknownReason),
    /// It does not follow, as this model shows.
    Disagreement(String),
    /// The solver could not be queried.
    Failed(SolverError),
}

impl RecheckResults {
    /// The number of confirmed obligations among those that decomposition closed, and the total of the
    /// latter.
    pub fn closed_counts(&self) -> (usize, usize) {
        let count = |is_wanted: &dyn Fn(&RecheckedFormula) -> bool| {
            self.formulas.iter().filter(|whole| is_wanted(whole)).map(|whole| whole.closed.len()).sum()
        };
        let is_confirmed = |whole: &RecheckedFormula| match whole.outcome {
            RecheckOutcome::Confirmed | RecheckOutcome::ConfirmedForOldElements => true,
            RecheckOutcome::DependsOn(_)
            | RecheckOutcome::NotConfirmed(_)
            | RecheckOutcome::Disagreement(_)
            | RecheckOutcome::Failed(_) => false,
        };
        (count(&is_confirmed), count(&|_| true))
    }

    /// Resource units of all formulas.
    pub fn rlimit(&self) -> u64 {
        self.formulas.iter().map(|whole| whole.rlimit).sum()
    }
}

impl RecheckOutcome {
    /// The result's keyword in reports, and an optional explanation.
    pub fn keyword_and_detail(&self) -> (&'static str, Option<String>) {
        match self {
            Self::Confirmed => ("confirmed", None),
            Self::ConfirmedForOldElements => ("confirmed-of-old", None),
            Self::DependsOn(claim) => ("not-confirmed", Some(format!("it depends on `{claim}`"))),
            Self::NotConfirmed(reason) => ("not-confirmed", Some(reason_text(reason))),
            Self::Disagreement(model) => ("disagreement", Some(model.clone())),
            Self::Failed(error) => ("failed", Some(error.to_string())),
        }
    }
}

impl RecheckedFormula {
    /// Whether the solver confirmed the whole formula.
    pub fn is_confirmed(&self) -> bool {
        matches!(self.outcome, RecheckOutcome::Confirmed)
    }
}

/// Rechecks the attempted part of a module. A disagreement becomes an internal error of the run.
pub fn recheck(run: &mut Run, solving: &Solving<'_>) -> Result<()> {
    let (Some(decomposition), Some(proof)) = (&run.decomposition, &mut run.proof) else {
        return Ok(());
    };
    for wider in &mut proof.wider {
        recheck(&mut wider.run, solving)?;
        proof.verdicts.internal.extend(wider.run.proof.iter().flat_map(|it| it.verdicts.internal.clone()));
    }

    let is_tried = |case: ObligationIdx| proof.attempts.contains_key(&case);
    let wanted = select_rechecks(decomposition, &is_tried);
    let rechecked = recheck_formulas(decomposition, &wanted, solving)?;
    for whole in &rechecked.formulas {
        match &whole.outcome {
            RecheckOutcome::Confirmed
            | RecheckOutcome::ConfirmedForOldElements
            | RecheckOutcome::DependsOn(_)
            | RecheckOutcome::NotConfirmed(_) => {}
            RecheckOutcome::Disagreement(model) => proof.verdicts.internal.push(format!(
                "decomposition split `{}` into cases that do not imply it:\n{model}",
                whole.id
            )),
            RecheckOutcome::Failed(error) => proof.verdicts.internal.push(format!("`{}`: {error}", whole.id)),
        }
    }
    proof.recheck = Some(rechecked);
    Ok(())
}

/// Selects the formulas to recheck: those with a wanted case that were split or partly closed, and the lemmas
/// about operators across steps that these depend on.
pub fn select_rechecks<'a>(
    decomposition: &'a Decomposition,
    is_wanted: &dyn Fn(ObligationIdx) -> bool,
) -> Vec<&'a Recheck> {
    let all = &decomposition.tree.rechecks;
    let is_closed = |case: ObligationIdx| decomposition.tree.obligations[case].closed.is_some();
    let has_wanted = |recheck: &Recheck| {
        recheck.cases.iter().any(|(case, _)| is_wanted(*case))
            && (recheck.cases.len() > 1 || recheck.cases.iter().any(|(case, _)| is_closed(*case)))
    };
    let mut needed: BTreeSet<String> = BTreeSet::new();
    // Lemmas about operators come first, and depend only on earlier ones.
    let mut wanted: Vec<&Recheck> = Vec::new();
    for recheck in all.iter().rev() {
        if has_wanted(recheck) || needed.contains(&recheck.whole.id) {
            let labels = recheck.whole.hypotheses.iter().map(|hypothesis| hypothesis.label.as_str());
            needed.extend(labels.filter_map(operator_lemma_id));
            wanted.push(recheck);
        }
    }
    wanted.reverse();
    wanted
}

/// The id of the operator lemma that a hypothesis states, if it has the label of such a lemma.
fn operator_lemma_id(label: &str) -> Option<String> {
    hypothesis_of(label).strip_prefix(NEXT_VALUE_LABEL_PREFIX).map(str::to_owned)
}

/// Rechecks these formulas. One that is not confirmed in full is retried without the elements that the step
/// adds, provided that decomposition closed only cases about the old elements.
pub fn recheck_formulas(
    decomposition: &Decomposition,
    wanted: &[&Recheck],
    solving: &Solving<'_>,
) -> Result<RecheckResults> {
    let mut time = Duration::ZERO;
    let wholes = timed(&mut time, || -> Result<Vec<RecheckedFormula>> {
        let tree = &decomposition.tree;
        let obligations: Vec<Cow<'_, Obligation>> =
            wanted.iter().map(|recheck| Cow::Owned(recheck.obligation(tree))).collect();
        let mut unconfirmed: BTreeSet<String> = BTreeSet::new();
        let mut wholes = Vec::new();
        for (recheck, (job, result)) in
            wanted.iter().zip(solve_obligations(decomposition, &obligations, "recheck.", solving)?)
        {
            let is_closed = |case: &ObligationIdx| tree.obligations[*case].closed.is_some();
            let closed = recheck.cases.iter().map(|(case, _)| *case).filter(is_closed).collect();
            let whole = interpret_result(job, result, &recheck.whole, closed, &unconfirmed);
            if !whole.is_confirmed() {
                unconfirmed.insert(whole.id.clone());
            }
            wholes.push(whole);
        }
        let open: Vec<usize> = (0..wholes.len())
            .filter(|idx| matches!(wholes[*idx].outcome, RecheckOutcome::NotConfirmed(_)))
            .filter(|idx| wanted[*idx].rest.is_some())
            .collect();
        let remainders: Vec<Cow<'_, Obligation>> =
            open.iter().filter_map(|idx| wanted[*idx].rest(tree)).map(Cow::Owned).collect();
        for (idx, (job, result)) in
            open.into_iter().zip(solve_obligations(decomposition, &remainders, "recheck.rest.", solving)?)
        {
            let whole = &mut wholes[idx];
            let rest = interpret_result(job, result, &wanted[idx].whole, Vec::new(), &unconfirmed);
            whole.rlimit += rest.rlimit;
            whole.time += rest.time;
            match rest.outcome {
                RecheckOutcome::Confirmed => {
                    whole.outcome = RecheckOutcome::ConfirmedForOldElements;
                    whole.core = rest.core;
                }
                RecheckOutcome::Disagreement(_) | RecheckOutcome::Failed(_) => whole.outcome = rest.outcome,
                RecheckOutcome::ConfirmedForOldElements
                | RecheckOutcome::DependsOn(_)
                | RecheckOutcome::NotConfirmed(_) => {}
            }
        }
        Ok(wholes)
    })?;
    Ok(RecheckResults { formulas: wholes, time })
}

/// Sends obligations to the solver, and returns the query and the result of each.
fn solve_obligations(
    decomposition: &Decomposition,
    obligations: &[Cow<'_, Obligation>],
    prefix: &str,
    solving: &Solving<'_>,
) -> Result<Vec<(Job, Option<Discharged>)>> {
    let Some(mut jobs) = lower_all(&decomposition.program, obligations, solving) else {
        let empty_job = |obligation: &Cow<'_, Obligation>| (Job::new(&obligation.id, Vc::default()), None);
        return Ok(obligations.iter().map(empty_job).collect());
    };
    if solving.rlimit.is_none() {
        let stages = jobs.iter_mut().flat_map(|job| &mut job.vc.stages);
        stages.for_each(|stage| stage.rlimit = stage.rlimit.min(BUDGET));
    }
    if let Some(folder) = solving.dump_smt {
        dump_queries(folder, prefix, &jobs)?;
    }
    let results = solving.discharge(&jobs);
    Ok(jobs.into_iter().zip(results).collect())
}

fn interpret_result(
    job: Job,
    result: Option<Discharged>,
    obligation: &Obligation,
    closed: Vec<ObligationIdx>,
    unconfirmed: &BTreeSet<String>,
) -> RecheckedFormula {
    let id = job.id;
    let Some(discharged) = result else {
        let keyword = RecheckOutcome::NotConfirmed(UnknownReason::Interrupted);
        return RecheckedFormula {
            id,
            closed,
            outcome: keyword,
            core: Vec::new(),
            rlimit: 0,
            time: Duration::ZERO,
        };
    };
    let mut found_core = Vec::new();
    let keyword = match discharged.outcome {
        Outcome::Proved { core } => {
            found_core.clone_from(&core);
            let used = core.iter().filter_map(|label| operator_lemma_id(label));
            used.into_iter()
                .find(|claim| unconfirmed.contains(claim))
                .map_or(RecheckOutcome::Confirmed, RecheckOutcome::DependsOn)
        }
        Outcome::NotProved(NotProved::Satisfiable(_)) if !is_complete_encoding(obligation) => {
            let why = "the solver found a model, but it may be spurious: cardinalities, lengths, \
                quantifiers over numbers, and functions outside their domains are only partly axiomatized";
            RecheckOutcome::NotConfirmed(UnknownReason::Incomplete(why.to_owned()))
        }
        Outcome::NotProved(NotProved::Satisfiable(model)) => {
            RecheckOutcome::Disagreement(model.display(&job.vc).to_string())
        }
        Outcome::NotProved(NotProved::Unknown(reason)) => RecheckOutcome::NotConfirmed(reason),
        Outcome::NotProved(NotProved::Failed(error)) => RecheckOutcome::Failed(error),
    };
    let (rlimit, time) = (discharged.rlimit_total, discharged.time_total);
    RecheckedFormula { id, closed, outcome: keyword, core: found_core, rlimit, time }
}
