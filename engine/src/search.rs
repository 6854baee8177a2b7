//! The proof search: works through one agenda of tasks on one `Pool` of goals and derivations.
//!
//! A *goal* is a theorem, and a *derivation* is one attempt at it, or at auxiliary invariants. A task either gives
//! the solver more effort for a derivation, or asks a *proposer* for invariants, assumptions, liveness rules or
//! counterexamples. Tasks only add to the pool, so no proof is ever lost, and no task can make a verdict:
//! [`crate::verdict`] judges the derivations that are reported.
//!
//! Invariant: the tasks that run, and their results, depend on neither the number of workers nor the load of the
//! machine, unless the time limit is reached.

mod agenda;
mod alternatives;
mod candidate_filter;
mod conclusion;
mod dependencies;
mod earlier_proofs;
mod inductive;
pub mod inductive_subset;
mod judging;
mod pool;
mod proposers;
mod solve;
pub mod stored;
mod written_proofs;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Result;
use budget::clock::Stopwatch;
use lang::typed::Module;
use solver::discharge::CallCache;
use vcgen::decompose::{Decomposition, may_follow_steps};
use vcgen::step_limit::StepLimit;

use self::earlier_proofs::EarlierProofs;
use self::pool::Pool;
use self::proposers::{assumptions, candidates, invariants, liveness};
use self::stored::StoredProof;
use crate::attempt::Solving;
use crate::driver::Front;
use crate::resources::{StageTimes, timed};
use crate::select::Selection;
use crate::stop::Stop;
use crate::verdict::{TheoremStatus, Verdicts};
pub use conclusion::INFERENCE;
pub(crate) use conclusion::{Conclusion, Results};

/// The share of the time limit, in percent, after which the search only explains its failures.
const SEARCH_PERCENT: u32 = 85;

/// The state of a proof search. Sessions of inference borrow from a storage that lives for `'s`.
struct Search<'a, 's> {
    front: &'a Front,
    selection: Selection,
    /// The solver settings, without the flag that cancels the search.
    settings: Solving<'a>,
    stop: Stop,
    times: StageTimes,
    /// Whether the theorems are the properties of a TLC model without written proofs. Those are seldom inductive,
    /// and false obligations use up any budget, so each gets little effort at first.
    is_plain_model: bool,
    pool: Pool,
    assumptions: assumptions::Offer,
    earlier_proofs: EarlierProofs,
    candidates: candidates::Tried,
    sessions: invariants::Sessions<'s>,
    liveness: liveness::Failures,
}

impl<'a> Search<'a, '_> {
    /// The solver settings, with the current flag.
    fn solving<'s>(&self, stop: &'s Stop) -> Solving<'s>
    where
        'a: 's,
    {
        Solving { stop, ..self.settings }
    }

    /// Replaces the flag, and forgets the attempts that the last one has interrupted.
    fn set_stop(&mut self, stop: &Stop) {
        self.pool.attempts.retain(|_, attempt| !attempt.is_interrupted());
        self.stop = stop.clone();
        self.pool.decomposition.set_stop_flag(Arc::clone(stop.flag()));
    }
}

/// Whether some theorem has an obligation that is not proved, or depends on such a theorem.
pub(crate) fn has_open_theorem(verdicts: &Verdicts) -> bool {
    verdicts.theorems.iter().any(|it| {
        matches!(
            it.status,
            TheoremStatus::NotProved(_) | TheoremStatus::Refuted(_) | TheoremStatus::Blocked { .. }
        )
    })
}

/// The input of a search.
pub(crate) struct Problem<'a> {
    pub(crate) front: &'a Front,
    pub(crate) module: Module,
    /// Its decomposition, with or without derivations.
    pub(crate) decomposition: Decomposition,
    pub(crate) selection: &'a Selection,
    /// The derivations of an earlier run, which are tried first.
    pub(crate) stored: &'a StoredProof,
    /// The processor time after which the search gives up, if the module is a plain TLC model.
    pub(crate) time_limit: Duration,
}

/// Proves the selected theorems of a module. An error means that a query could not be written to a file.
pub(crate) fn prove(problem: Problem<'_>, solving: &Solving<'_>) -> Result<Conclusion> {
    let Problem { front, module, decomposition, selection, stored, time_limit } = problem;
    let (calls, storage) = (CallCache::default(), infer::Storage::default());
    let settings = Solving { calls: solving.calls.or(Some(&calls)), ..*solving };
    let start = |module: Module, decomposition: Decomposition, times: StageTimes| {
        let is_plain_model = is_plain_model(front, &decomposition, selection, solving);
        Search {
            front,
            selection: selection.clone(),
            settings,
            stop: solving.stop.clone(),
            times,
            is_plain_model,
            sessions: invariants::Sessions::new(&storage, &module),
            assumptions: assumptions::Offer::new(module, &decomposition),
            pool: Pool::new(decomposition),
            earlier_proofs: EarlierProofs::default(),
            candidates: candidates::Tried::default(),
            liveness: liveness::Failures::default(),
        }
    };

    let mut search = start(module, decomposition, front.times);
    search.set_stop(solving.stop);
    if front.is_judged {
        search.is_plain_model = true;
        search.replay(stored)?;
        let answers = search.judge_theorems()?;
        return Ok(Conclusion { answers, ..search.conclude(false)? });
    }
    if search.is_plain_model {
        return search.run_within(stored, time_limit);
    }

    search.first_pass(stored, &BTreeSet::new())?;
    // Proof steps can change sorts, so a module with them needs a pool of its own.
    if let Some((module, followed)) = search.module_with_steps() {
        let mut times = search.times;
        let limit = StepLimit::new(Arc::clone(solving.stop.flag()));
        let mut decomposition =
            timed(&mut times.decompose, || Decomposition::new(&module, limit, front.extras).value);
        decomposition.tree.notes.extend(crate::driver::origin_notes(&front.ast, &front.sources));

        let imports = std::mem::take(&mut search.pool.imports);
        search = start(module, decomposition, times);
        search.pool.imports = imports;
        search.first_pass(stored, &followed)?;
    }

    search.replay(stored)?;
    search.work_through_agenda()?;
    search.explain_failures()?;
    search.conclude(false)
}

impl Search<'_, '_> {
    /// Runs the search for a plain TLC model, which has a limit on its processor time.
    fn run_within(mut self, stored: &StoredProof, limit: Duration) -> Result<Conclusion> {
        let (user, stopwatch) = (self.stop.clone(), Stopwatch::start());
        let mut is_out_of_time = false;
        let mut run = |limit: Duration, phase: &dyn Fn(&mut Self) -> Result<()>| {
            user.with_limit(
                || stopwatch.elapsed() >= limit,
                |stop| {
                    self.set_stop(stop);
                    let result = phase(&mut self);
                    is_out_of_time |= stop.is_set() && !user.is_set();
                    result
                },
            )
        };

        run(limit * SEARCH_PERCENT / 100, &|search| {
            search.replay(stored)?;
            search.work_through_agenda()
        })?;
        run(limit, &|search| {
            search.take_last_resorts()?;
            search.explain_failures()
        })?;

        self.set_stop(&user);
        self.conclude(is_out_of_time)
    }
}

/// Whether the module is a TLC model without written proofs. An author who has written proofs has also written
/// the invariants, and a user who selects obligations or sets their budget wants each to get all of it.
fn is_plain_model(
    front: &Front,
    Decomposition { program, .. }: &Decomposition,
    selection: &Selection,
    solving: &Solving<'_>,
) -> bool {
    front.model.is_some()
        && selection.is_everything()
        && solving.may_redecompose
        && solving.rlimit.is_none()
        && !program.module.facts.iter().any(|fact| may_follow_steps(program, fact))
}
