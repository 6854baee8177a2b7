//! Cross-checks a whole proof with cvc5, a solver that shares no code with Z3. An obligation that Z3 proved
//! is sent as its verification condition; one that was proved without a solver is sent as the formula before
//! any rewriting.
//!
//! Invariant: a query counts as agreed only if cvc5 returned unsat for exactly that verification condition,
//! or for it with fewer hypotheses. If cvc5 finds a model where Z3 returned unsat, that is a disagreement,
//! and the run ends with an internal error.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::time::{Duration, Instant};

use anyhow::{Context, Result};
use audit::recheck::RecheckOutcome;
use audit::run::{Run, needed};
use resources::event::Event;
use solver::cvc5::{Cvc5, Reply};
use solver::discharge::Job;
use solver::smtlib;
use sorted_prover::attempt::{Finding, lower_all, without_withdrawn};
use sorted_prover::solving::Solving;
use sorted_prover::wording::kind_name;
use vcgen::lower::is_complete_encoding;
use vcgen::obligation::{ClosingMethod, Obligation};
use vcgen::vc::{Stage, Vc};

/// The value of [`CrossCheck::kind`] for formulas that were proved or split into cases without a solver.
pub const SPLIT: &str = "decomposition";

/// The result of cross-checking one verification condition.
#[derive(Clone, Debug, PartialEq)]
pub struct CrossCheck {
    /// The id of the obligation, or of the formula that was split.
    pub id: String,
    /// The kind of obligation.
    pub kind: &'static str,
    /// The number of obligations of the proof that it covers.
    pub n_obligations: usize,
    /// The outcome.
    pub outcome: CrossCheckOutcome,
    /// Wall time.
    pub time: Duration,
}

/// The outcome of a cross-check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CrossCheckOutcome {
    /// cvc5 also proved the condition.
    Agreed,
    /// cvc5 gave up, for this reason.
    GaveUp(String),
    /// cvc5 found a model where there should be none.
    Disagreement,
    /// The run was interrupted first.
    Stopped,
}

/// A query for cvc5: variants of one verification condition, the most promising first.
struct Cvc5Query {
    id: String,
    kind: &'static str,
    n_obligations: usize,
    /// Whether a model implies that one of the solvers, or decomposition, is wrong.
    is_decisive: bool,
    conditions: Vec<Vc>,
}

/// The path of cvc5: `wanted` if given, else `PAXPROVE_CVC5`, else `cvc5` on the `PATH`.
pub fn find_cvc5(wanted: Option<PathBuf>) -> PathBuf {
    let of_environment = || std::env::var_os("PAXPROVE_CVC5").map(PathBuf::from);
    wanted.or_else(of_environment).unwrap_or_else(|| PathBuf::from("cvc5"))
}

/// The version that cvc5 reports. If it does not run, the error explains how to install it.
pub fn version(cvc5: &Cvc5) -> Result<String> {
    cvc5.version().context(
        "cross-checking needs cvc5: install it (Debian: `apt-get install cvc5`), or give its path with \
         `--cvc5 PATH` or `PAXPROVE_CVC5`",
    )
}

/// Cross-checks the obligations that a run's theorems need, in proof tree order: first those that Z3 proved,
/// then the formulas that were proved or split without a solver.
pub fn certify(run: &Run, cvc5: &Cvc5, solving: &Solving<'_>) -> Result<Vec<CrossCheck>> {
    let queries = build_queries(run, solving);
    let names: Vec<&str> = queries.iter().map(|query| query.id.as_str()).collect();
    (solving.on_event)(Event::Expected(&names));
    let answers = budget::threads::map(solving.n_workers, &queries, |_, query| {
        (solving.on_event)(Event::Started(&query.id));
        let answer = cross_check_query(query, cvc5, solving);
        (solving.on_event)(Event::Asked(&query.id));
        answer
    });
    answers.into_iter().collect()
}

fn cross_check_query(query: &Cvc5Query, cvc5: &Cvc5, solving: &Solving<'_>) -> Result<CrossCheck> {
    let start = Instant::now();
    let mut second = CrossCheckOutcome::GaveUp("there is no query".to_owned());
    for vc in &query.conditions {
        if solving.stop.is_set() {
            second = CrossCheckOutcome::Stopped;
            break;
        }
        // The hypotheses were already selected when the condition was built.
        let everything = Stage { tier: u8::MAX, rlimit: 0, mbqi: false, is_close: false, depth: None };
        second = match cvc5.check(&smtlib::print(vc, &everything), solving.stop.flag())? {
            Reply::Unsat => CrossCheckOutcome::Agreed,
            Reply::Sat if query.is_decisive => CrossCheckOutcome::Disagreement,
            Reply::Sat => CrossCheckOutcome::GaveUp(
                "a possibly spurious model: cardinalities and lengths are only partly axiomatized".to_owned(),
            ),
            Reply::GaveUp(reason) => CrossCheckOutcome::GaveUp(reason),
            Reply::Stopped => CrossCheckOutcome::Stopped,
        };
        match second {
            CrossCheckOutcome::Agreed | CrossCheckOutcome::Disagreement | CrossCheckOutcome::Stopped => break,
            CrossCheckOutcome::GaveUp(_) => {}
        }
    }
    Ok(CrossCheck {
        id: query.id.clone(),
        kind: query.kind,
        n_obligations: query.n_obligations,
        outcome: second,
        time: start.elapsed(),
    })
}

fn build_queries(run: &Run, solving: &Solving<'_>) -> Vec<Cvc5Query> {
    let (Some(decomposition), Some(proof)) = (&run.decomposition, &run.proof) else {
        return Vec::new();
    };
    let tree = &decomposition.tree;
    let mut obligations: Vec<Cow<'_, Obligation>> = Vec::new();
    let mut metadata: Vec<QueryMetadata<'_>> = Vec::new();
    for idx in needed(proof) {
        match proof.attempts.get(&idx).map(|attempt| &attempt.finding) {
            Some(Finding::Proved { means: ClosingMethod::Z3, core, .. }) => {
                obligations.push(without_withdrawn(tree, idx, &proof.withdrawn));
                let kind = kind_name(&tree.obligations[idx].kind);
                metadata.push(QueryMetadata { core, kind, n_obligations: 1, is_decisive: true });
            }
            Some(
                Finding::Proved { .. }
                | Finding::PossibleCounterexample { .. }
                | Finding::Unknown(_)
                | Finding::Failed(_),
            )
            | None => {}
        }
    }
    let wholes: BTreeMap<&str, _> = tree.rechecks.iter().map(|it| (it.whole.id.as_str(), it)).collect();
    for checked in proof.recheck.iter().flat_map(|recheck| &recheck.formulas) {
        let Some(recheck) = wholes.get(checked.id.as_str()) else { continue };
        let (obligation, is_confirmed) = match checked.outcome {
            RecheckOutcome::ConfirmedForOldElements => (recheck.rest(tree), true),
            RecheckOutcome::Confirmed | RecheckOutcome::DependsOn(_) => (None, true),
            RecheckOutcome::NotConfirmed(_) | RecheckOutcome::Disagreement(_) | RecheckOutcome::Failed(_) => {
                (None, false)
            }
        };
        obligations.push(Cow::Owned(obligation.unwrap_or_else(|| recheck.obligation(tree))));
        metadata.push(QueryMetadata {
            core: &checked.core,
            kind: SPLIT,
            n_obligations: checked.closed.len(),
            is_decisive: is_confirmed || is_complete_encoding(&recheck.whole),
        });
    }
    let empty_jobs =
        || obligations.iter().map(|obligation| Job::new(&obligation.id, Vc::default())).collect();
    let jobs = lower_all(&decomposition.program, &obligations, solving).unwrap_or_else(empty_jobs);
    jobs.into_iter()
        .zip(metadata)
        .map(|(job, metadata)| {
            let core: BTreeSet<&str> = metadata.core.iter().map(String::as_str).collect();
            let core_only = (!core.is_empty()).then(|| job.vc.restricted(|label| core.contains(label)));
            let conditions = core_only.into_iter().chain([job.vc]).collect();
            let QueryMetadata { core: _, kind, n_obligations, is_decisive } = metadata;
            Cvc5Query { id: job.id, kind, n_obligations, is_decisive, conditions }
        })
        .collect()
}

/// The metadata of a query, apart from its verification condition.
struct QueryMetadata<'a> {
    core: &'a [String],
    kind: &'static str,
    n_obligations: usize,
    is_decisive: bool,
}
