//! The proof search: runs the `schedule` on one `Pool` of goals and derivations.
//!
//! A *goal* is a theorem, and a *derivation* is one attempt at it, or at auxiliary invariants. A *step* of the schedule
//! has a share of the work, and usually a *task* for each goal. A task either gives the solver more effort for a
//! derivation, or asks a *proposer* for invariants, assumptions, liveness rules or counterexamples. Tasks only add to
//! the pool, so no proof is ever lost, and no task can make a verdict: [`crate::statuses`] judges the derivations that are
//! reported.
//!
//! Invariant: the tasks that run, and their results, depend on neither the number of workers nor the load of the
//! machine, unless the watchdog cancels them.

mod alternatives;
pub mod auxiliary;
mod candidate_filter;
mod conclusion;
mod dependencies;
mod earlier_proofs;
mod explanation;
mod goal_sets;
mod judging;
mod plan;
mod pool;
mod proposers;
mod prover;
mod schedule;
mod step_results;
mod steps;
pub mod stored;
mod tasks;
pub(crate) mod typed_formulas;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Result;
use budget::Budget;
use lang::typed::Module;
use solver::discharge::CallCache;
use vcgen::decompose::Decomposition;
use vcgen::step_limit::StepLimit;

use self::earlier_proofs::EarlierProofs;
use self::judging::Answers;
use self::plan::Plan;
use self::pool::Pool;
use self::proposers::invariants::Invariants;
use self::proposers::liveness::Liveness;
use self::prover::Prover;
use self::prover::assumptions::Offer;
use self::prover::untyped::Untyped;
use self::schedule::Replay;
use self::step_results::StepResults;
use self::steps::StepBudget;
use self::stored::StoredProof;
use crate::account::Account;
use crate::attempt::Solving;
use crate::driver::Front;
use crate::model::continued_check::ContinuedCheck;
use crate::resources::timed;
use crate::select::Selection;
use crate::statuses::Verdicts;
pub(crate) use conclusion::{Conclusion, Results};
pub use conclusion::{Findings, INFERENCE, OPEN_STEPS, is_cut_off};
pub(crate) use plan::unit;
pub(crate) use schedule::{ACCOUNT, FOR_CONJUNCTS, FURTHER_FAMILY};
use verdict::theorem::TheoremStatus;

/// What a search is asked to prove.
#[derive(Clone, Copy)]
pub(crate) struct Request<'a> {
    pub(crate) selection: &'a Selection,
    /// The only theorems that are attempted or assumed, if another search has reported on all.
    pub(crate) goals: Option<&'a BTreeSet<String>>,
    /// Formulas that may be invariants, such as those of a narrower family.
    pub(crate) conjectures: &'a [String],
    pub(crate) account: &'a Account,
    /// The work that it leaves in the account for other searches.
    pub(crate) kept: Duration,
    /// Whether the account limits the obligations that the author has written, even without a TLC model.
    pub(crate) is_all_charged: bool,
}

/// The prover and the proposers of a search. Sessions of inference borrow from a storage that lives for `'s`.
struct Search<'a, 's> {
    request: Request<'a>,
    prover: Prover<'a>,
    invariants: Invariants<'s>,
    liveness: Liveness,
    answers: Answers,
    /// The rest of the model check, until the schedule asks for it.
    model_check: Option<ContinuedCheck<'a>>,

    /// The work that the account had for this search at its start.
    allowance: Duration,
    /// The work that the current step must leave in the account.
    kept: Duration,
    step_budget: StepBudget,
    /// Whether a task has lacked work, since the last sorted round began.
    is_cut_off: bool,
    has_met_watchdog: bool,
    has_lacked_memory: bool,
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
    let plan = Plan::choose(front, &decomposition.program, request, solving);
    let (calls, storage) = (CallCache::default(), infer::Storage::default());
    let prover = Prover {
        front,
        plan: &plan,
        selection: request.selection.clone(),
        settings: Solving { calls: solving.calls.or(Some(&calls)), ..*solving },
        stop: solving.stop.clone(),
        budget: Budget::UNLIMITED,
        limit: Budget::UNLIMITED,
        times: front.times,
        assumptions: Offer::new(module.clone(), &decomposition),
        pool: Pool::new(decomposition, request.goals),
        earlier_proofs: EarlierProofs::default(),
        untyped: Untyped::default(),
        n_sampled_instances: 0,
        steps: plan.is_judged.then(|| StepResults::load(front, solving)),
    };
    // A selection asks about particular obligations, whatever the model does.
    let continues_check = plan.varies_derivations
        && !plan.is_judged
        && solving.search.is_some()
        && request.selection.is_everything()
        && request.goals.is_none();
    let model = front.model.as_ref().filter(|_| continues_check);
    let mut search = Search {
        request,
        prover,
        invariants: Invariants::new(&storage, module),
        liveness: Liveness::default(),
        answers: Answers::default(),
        model_check: model.and_then(|model| ContinuedCheck::new(model, plan.model_check_work, solving)),
        allowance: request.account.left().saturating_sub(request.kept),
        kept: request.kept,
        step_budget: StepBudget::UNLIMITED,
        is_cut_off: false,
        has_met_watchdog: false,
        has_lacked_memory: false,
    };
    if plan.explanation.is_some() {
        search.kept += search.explanation_share();
    }

    let opening = request.account.clone();
    if search.run_schedule(stored)? == Replay::Fails {
        // A stored proof that does not fit leaves nothing behind, not even its cost.
        request.account.restore(&opening);
        search.replace_pool(module.clone());
        search.run_schedule(&StoredProof::default())?;
    }
    search.model_check = None;

    if let Some(steps) = search.prover.steps.take() {
        steps.store(front, solving);
    }
    conclusion::conclude(search)
}

impl Search<'_, '_> {
    /// Gives the prover an empty pool for a module.
    fn replace_pool(&mut self, module: Module) {
        let prover = &mut self.prover;
        let (front, limit) = (prover.front, StepLimit::new(Arc::clone(prover.settings.stop.flag())));
        let mut decomposition =
            timed(&mut prover.times.decompose, || Decomposition::new(&module, limit, front.extras).value);
        decomposition.tree.notes.extend(crate::driver::origin_notes(&front.ast, &front.sources));

        let imports = std::mem::take(&mut prover.pool.imports);
        (prover.assumptions, prover.earlier_proofs) =
            (Offer::new(module, &decomposition), EarlierProofs::default());
        prover.pool = Pool::new(decomposition, self.request.goals);
        prover.pool.imports = imports;
        prover.untyped.forget_proofs();
    }
}
