//! The proof search: works through the tasks of one plan on one `Pool` of goals and derivations.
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
pub mod auxiliary;
mod candidate_filter;
mod conclusion;
mod dependencies;
mod earlier_proofs;
mod explanation;
pub mod inductive_subset;
mod judging;
mod plan;
mod pool;
mod proposers;
mod prover;
mod step_results;
pub mod stored;
mod tasks;
pub(crate) mod typed_formulas;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Result;
use budget::Budget;
use budget::clock::Stopwatch;
use lang::typed::Module;
use solver::discharge::CallCache;
use vcgen::decompose::Decomposition;
use vcgen::step_limit::StepLimit;

use self::earlier_proofs::EarlierProofs;
use self::judging::Answers;
use self::plan::{Limits, Plan, Task, WrittenProofs};
use self::pool::Pool;
use self::proposers::invariants::Invariants;
use self::proposers::liveness::Liveness;
use self::prover::Prover;
use self::prover::assumptions::Offer;
use self::prover::untyped::Untyped;
use self::step_results::StepResults;
use self::stored::StoredProof;
use crate::attempt::Solving;
use crate::driver::Front;
use crate::resources::timed;
use crate::select::Selection;
use crate::verdict::{TheoremStatus, Verdicts};
pub(crate) use conclusion::{Conclusion, Results};
pub use conclusion::{Findings, INFERENCE, OPEN_STEPS, is_cut_off};

/// The share of the time limit, in percent, after which the search only explains its failures.
const SEARCH_PERCENT: u32 = 85;
/// The share after which the written proofs of a TLC model leave the rest to its properties.
const STEPS_PERCENT: u32 = 30;

/// What a search is asked to prove.
#[derive(Clone, Copy)]
pub(crate) struct Request<'a> {
    pub(crate) selection: &'a Selection,
    /// The only theorems that are attempted or assumed, if another search has reported on all.
    pub(crate) goals: Option<&'a BTreeSet<String>>,
    /// Whether a search without the bounding overrides has preceded it.
    pub(crate) follows_wider: bool,
    /// The processor time after which it gives up, as a safeguard for work that the budget does not count.
    pub(crate) time_limit: Duration,
}

/// The prover and the proposers of a search. Sessions of inference borrow from a storage that lives for `'s`.
struct Search<'a, 's> {
    prover: Prover<'a>,
    invariants: Invariants<'s>,
    liveness: Liveness,
    answers: Answers,
    is_out_of_time: bool,
    /// Whether [`Task::Walks`] has run, which serves all goals.
    has_walked: bool,
    /// The work of the sorted prover's tasks, and of those among them that came after every goal had some proof.
    work: Duration,
    optional_work: Duration,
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

/// Proves the requested theorems of a module, starting from a stored proof. The decomposition may have derivations.
/// An error means that a query could not be written to a file.
pub(crate) fn prove(
    front: &Front,
    module: &Module,
    decomposition: Decomposition,
    stored: &StoredProof,
    request: Request<'_>,
    solving: &Solving<'_>,
) -> Result<Conclusion> {
    let mut plan = Plan::choose(front, &decomposition.program, request.selection, solving);
    plan.explanation.take_if(|_| request.goals.is_some());
    if !plan.is_costly && request.goals.is_none() && !request.follows_wider {
        plan.extension = plan.unit;
    }

    let (calls, storage) = (CallCache::default(), infer::Storage::default());
    let prover = Prover {
        front,
        plan: &plan,
        selection: request.selection.clone(),
        settings: Solving { calls: solving.calls.or(Some(&calls)), ..*solving },
        stop: solving.stop.clone(),
        budget: Budget::UNLIMITED,
        times: front.times,
        assumptions: Offer::new(module.clone(), &decomposition),
        pool: Pool::new(decomposition, request.goals),
        earlier_proofs: EarlierProofs::default(),
        untyped: Untyped::default(),
        steps: plan.has(Task::JudgeTogether).then(|| StepResults::load(front, solving)),
    };
    let invariants = Invariants::new(&storage, module);
    let mut search = Search {
        prover,
        invariants,
        liveness: Liveness::default(),
        answers: Answers::default(),
        is_out_of_time: false,
        has_walked: false,
        work: Duration::ZERO,
        optional_work: Duration::ZERO,
    };

    let limit = (plan.limits != Limits::Nothing).then_some(request.time_limit);
    let (mut stopwatch, fits) = search.start(stored, request)?;
    if !fits && !solving.stop.is_set() {
        // A stored proof that does not fit leaves nothing behind, not even the time that it took.
        search.replace_pool(module.clone(), request);
        (stopwatch, _) = search.start(&StoredProof::default(), request)?;
    }

    let extension = if plan.limits == Limits::Tasks { 2 * stopwatch.elapsed() } else { Duration::ZERO };
    search.within(
        stopwatch,
        limit.map(|it| it * SEARCH_PERCENT / 100 + extension),
        Search::work_through_agenda,
    )?;
    search.within(stopwatch, limit.map(|it| it + extension), |search| {
        search.take_last_resorts()?;
        explanation::explain_failures(&mut search.prover, &search.liveness)
    })?;

    if let Some(steps) = search.prover.steps.take() {
        steps.store(front, solving);
    }
    conclusion::conclude(search)
}

impl Search<'_, '_> {
    /// Proves what is written, and repeats a stored proof. Returns the age of the pool, and whether that proof fits.
    fn start(&mut self, stored: &StoredProof, request: Request<'_>) -> Result<(Stopwatch, bool)> {
        let limit = (self.prover.plan.limits == Limits::Everything)
            .then(|| request.time_limit * SEARCH_PERCENT / 100);
        let (when, mut stopwatch) = (self.prover.plan.written_proofs, Stopwatch::start());
        if when == WrittenProofs::First && (limit.is_none() || self.prover.settings.steps.is_required) {
            self.prover.check_written_proofs()?;
            stopwatch = Stopwatch::start();
        } else if when == WrittenProofs::First {
            let share = request.time_limit * STEPS_PERCENT / 100;
            self.within(stopwatch, Some(share), |it| it.prover.check_written_proofs())?;
            self.is_out_of_time = false;
        }

        // The time may suffice for one prover only, so each has the first turn in one family.
        if stored.steps.is_empty() && !request.follows_wider {
            self.within(stopwatch, limit, Search::run_due_rows)?;
        }
        self.within(stopwatch, limit, |it| it.first_pass(stored))?;
        if when == WrittenProofs::Second {
            self.within(stopwatch, limit, Search::fall_back_on_written_proofs)?;
        }

        let fits = self.is_out_of_time
            || self.within(stopwatch, limit, |it| stored::replay(&mut it.prover, stored))?;
        if stored.has_untyped_proof() {
            // The run that has stored these proofs has done the optional work.
            self.optional_work = Duration::MAX;
        }
        Ok((stopwatch, fits))
    }

    /// Gives the prover an empty pool for a module.
    fn replace_pool(&mut self, module: Module, request: Request<'_>) {
        (self.is_out_of_time, self.has_walked, self.optional_work) = (false, false, Duration::ZERO);
        let prover = &mut self.prover;
        let (front, limit) = (prover.front, StepLimit::new(Arc::clone(prover.settings.stop.flag())));
        let mut decomposition =
            timed(&mut prover.times.decompose, || Decomposition::new(&module, limit, front.extras).value);
        decomposition.tree.notes.extend(crate::driver::origin_notes(&front.ast, &front.sources));

        let imports = std::mem::take(&mut prover.pool.imports);
        (prover.assumptions, prover.earlier_proofs) =
            (Offer::new(module, &decomposition), EarlierProofs::default());
        prover.pool = Pool::new(decomposition, request.goals);
        prover.pool.imports = imports;
        prover.untyped.forget_proofs();
    }

    /// Runs a phase, and cancels it once the stopwatch reaches a limit.
    fn within<T>(
        &mut self,
        stopwatch: Stopwatch,
        limit: Option<Duration>,
        phase: impl FnOnce(&mut Self) -> T,
    ) -> T {
        let (clock, most) = (self.prover.untyped.clock.clone(), self.prover.plan.extension);
        let user = self.prover.settings.stop;
        let result = user.with_limit(
            || limit.is_some_and(|limit| stopwatch.has_reached(limit + clock.extension(most))),
            |stop| {
                self.prover.set_stop(stop);
                let result = phase(self);
                self.is_out_of_time |= stop.is_set() && !user.is_set();
                result
            },
        );

        self.prover.set_stop(user);
        result
    }
}
