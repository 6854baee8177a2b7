//! Cross-checks a whole proof with cvc5, a solver that shares no code with Z3. An obligation that Z3 proved
//! is sent as its verification condition; one that decomposition closed is sent as the formula before any
//! rewriting.
//!
//! Invariant: a query counts as agreed only if cvc5 returned unsat for exactly that condition, or for it with
//! fewer hypotheses. If cvc5 finds a model where Z3 returned unsat, that is a disagreement, and the run ends
//! with an internal error.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result};
use engine::attempt::{Finding, Solving, jobs, without};
use engine::driver::Run;
use engine::driver::needed;
use engine::event::Event;
use engine::recheck::Opinion;
use engine::words::kind_word;
use solver::cvc5::{Cvc5, Reply};
use solver::discharge::Job;
use solver::smtlib;
use vcgen::lower::says_all;
use vcgen::obligation::{Means, Obligation};
use vcgen::vc::{Stage, Vc};

/// The kind given to formulas that decomposition closed or split without a solver.
pub const SPLIT: &str = "decomposition";

/// The result of cross-checking one verification condition.
#[derive(Clone, Debug, PartialEq)]
pub struct Certified {
    /// The id of the obligation, or of the formula that was split.
    pub id: String,
    /// The kind of obligation.
    pub kind: &'static str,
    /// The number of obligations of the proof that it covers.
    pub n_obligations: usize,
    /// The outcome.
    pub second: Second,
    /// Wall time.
    pub time: Duration,
}

/// The outcome of a cross-check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Second {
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
struct Question {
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
/// then the steps of decomposition.
pub fn certify(run: &Run, cvc5: &Cvc5, solving: &Solving<'_>) -> Result<Vec<Certified>> {
    let questions = questions(run, solving);
    let names: Vec<&str> = questions.iter().map(|question| question.id.as_str()).collect();
    (solving.tell)(Event::Expected(&names));
    let results: Vec<Mutex<Option<Result<Certified>>>> = questions.iter().map(|_| Mutex::new(None)).collect();
    let next = AtomicUsize::new(0);
    let work = || {
        while let Some(question) = questions.get(next.fetch_add(1, Ordering::Relaxed)) {
            (solving.tell)(Event::Started(&question.id));
            let answered = ask(question, cvc5, solving);
            (solving.tell)(Event::Asked(&question.id));
            let place = questions.iter().position(|other| std::ptr::eq(other, question)).unwrap_or(0);
            *results[place].lock().unwrap_or_else(PoisonError::into_inner) = Some(answered);
        }
    };
    thread::scope(|scope| {
        for _ in 1..solving.n_workers.clamp(1, questions.len().max(1)) {
            scope.spawn(work);
        }
        work();
    });
    let answered =
        results.into_iter().filter_map(|result| result.into_inner().unwrap_or_else(PoisonError::into_inner));
    answered.collect()
}

fn ask(question: &Question, cvc5: &Cvc5, solving: &Solving<'_>) -> Result<Certified> {
    let start = Instant::now();
    let mut second = Second::GaveUp("there is no query".to_owned());
    for vc in &question.conditions {
        if solving.stop.is_set() {
            second = Second::Stopped;
            break;
        }
        // The hypotheses were already selected when the condition was built.
        let everything = Stage { tier: u8::MAX, rlimit: 0, mbqi: false, is_close: false, depth: None };
        second = match cvc5.ask(&smtlib::print(vc, &everything), solving.stop.flag())? {
            Reply::Unsat => Second::Agreed,
            Reply::Sat if question.is_decisive => Second::Disagreement,
            Reply::Sat => Second::GaveUp("a possibly spurious model: cardinalities and lengths are only partly axiomatized".to_owned()),
            Reply::GaveUp(reason) => Second::GaveUp(reason),
            Reply::Stopped => Second::Stopped,
        };
        match second {
            Second::Agreed | Second::Disagreement | Second::Stopped => break,
            Second::GaveUp(_) => {}
        }
    }
    Ok(Certified {
        id: question.id.clone(),
        kind: question.kind,
        n_obligations: question.n_obligations,
        second,
        time: start.elapsed(),
    })
}

fn questions(run: &Run, solving: &Solving<'_>) -> Vec<Question> {
    let (Some(decomposition), Some(proof)) = (&run.front.decomposition, &run.proof) else {
        return Vec::new();
    };
    let tree = &decomposition.tree;
    let mut obligations: Vec<Cow<'_, Obligation>> = Vec::new();
    let mut about: Vec<About<'_>> = Vec::new();
    for idx in needed(proof) {
        match proof.attempts.get(&idx).map(|attempt| &attempt.finding) {
            Some(Finding::Proved { means: Means::Z3, core }) => {
                obligations.push(without(tree, idx, &proof.withdrawn));
                let kind = kind_word(&tree.obligations[idx].kind);
                about.push(About { core, kind, n_obligations: 1, is_decisive: true });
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
    for checked in proof.recheck.iter().flat_map(|recheck| &recheck.wholes) {
        let Some(recheck) = wholes.get(checked.id.as_str()) else { continue };
        let (obligation, is_confirmed) = match checked.opinion {
            Opinion::ConfirmedRest => (recheck.rest(tree), true),
            Opinion::Confirmed | Opinion::RestsOn(_) => (None, true),
            Opinion::NotConfirmed(_) | Opinion::Disagreement(_) | Opinion::Failed(_) => (None, false),
        };
        obligations.push(Cow::Owned(obligation.unwrap_or_else(|| recheck.obligation(tree))));
        about.push(About {
            core: &checked.core,
            kind: SPLIT,
            n_obligations: checked.closed.len(),
            is_decisive: is_confirmed || says_all(&recheck.whole),
        });
    }
    let unasked = || obligations.iter().map(|obligation| Job::new(&obligation.id, Vc::default())).collect();
    let jobs = jobs(&decomposition.program, &obligations, solving).unwrap_or_else(unasked);
    jobs.into_iter()
        .zip(about)
        .map(|(job, about)| {
            let core: BTreeSet<&str> = about.core.iter().map(String::as_str).collect();
            let less = (!core.is_empty()).then(|| job.vc.restricted(|label| core.contains(label)));
            let conditions = less.into_iter().chain([job.vc]).collect();
            let About { core: _, kind, n_obligations, is_decisive } = about;
            Question { id: job.id, kind, n_obligations, is_decisive, conditions }
        })
        .collect()
}

/// The metadata of a query, apart from its verification condition.
struct About<'a> {
    core: &'a [String],
    kind: &'static str,
    n_obligations: usize,
    is_decisive: bool,
}
