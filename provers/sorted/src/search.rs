//! The search of the sorted prover: its [methods](Task) work on one `Pool` of goals and derivations.
//!
//! A *goal* is a theorem, and a *derivation* is one attempt at it, or at auxiliary invariants. A turn usually has a *task*
//! for each goal. A task either gives the solver more effort for a derivation, or asks a *proposer* for invariants,
//! assumptions, liveness rules or counterexamples. Tasks only add to the pool, so no proof is ever lost, and no task can
//! make a verdict: the audit judges the derivations that are reported.
//!
//! Invariant: the tasks that run, and their results, depend on neither the number of workers nor the load of the
//! machine, unless the watchdog cancels them.

mod alternatives;
pub mod auxiliary;
mod candidate_filter;
pub mod conclusion;
mod dependencies;
mod earlier_proofs;
mod explanation;
mod goal_sets;
mod judging;
mod methods;
mod pool;
mod proposers;
mod prover;
mod step_results;
pub mod stored;
pub mod strategy;
mod tasks;
mod turns;
pub(crate) mod typed_formulas;

use std::sync::Arc;

use budget::Budget;
use lang::typed::Module;
use problem::Problem;
use problem::ledger::Ledger;
use problem::select::Selection;
use resources::usage::timed;
use solver::discharge::CallCache;
use vcgen::decompose::Decomposition;
use vcgen::step_limit::StepLimit;
use verdict::times::StageTimes;

pub use self::conclusion::{Conclusion, Findings, INFERENCE, OPEN_STEPS, Results, is_cut_off};
use self::earlier_proofs::EarlierProofs;
pub use self::goal_sets::Goals;
use self::judging::Answers;
pub use self::methods::Task;
use self::pool::Pool;
use self::proposers::invariants::Invariants;
use self::proposers::liveness::Liveness;
use self::prover::Prover;
use self::prover::assumptions::Offer;
use self::step_results::StepResults;
use self::strategy::Strategy;
use self::turns::StepBudget;
use crate::imported::ProveImport;
use crate::solving::Solving;

/// What a search borrows, and so must outlive it.
#[derive(Default)]
pub struct Storage<'s> {
    calls: CallCache,
    sessions: infer::Storage<'s>,
}

/// What a search works on.
#[derive(Clone, Copy)]
pub struct Assignment<'a> {
    /// The problem.
    pub problem: &'a Problem,
    /// Its typed module.
    pub module: &'a Module,
    /// The obligations that the user has asked for.
    pub selection: &'a Selection,
    /// The settings of the search.
    pub strategy: &'a Strategy,
    /// Proves the modules whose theorems a derivation uses.
    pub prove_import: ProveImport,
}

/// The prover and the proposers of a search. Sessions of inference borrow from a storage that lives for `'s`.
pub struct Search<'a, 's> {
    module: &'a Module,
    prover: Prover<'a>,
    invariants: Invariants<'s>,
    liveness: Liveness,
    answers: Answers,
    step_budget: StepBudget,
    /// Whether a task of the current turn has lacked work.
    is_cut_off: bool,
    has_failed_replay: bool,
}

impl<'a, 's: 'a> Search<'a, 's> {
    /// Begins a search. The decomposition may have derivations.
    pub fn new(
        assignment: Assignment<'a>,
        decomposition: Decomposition,
        storage: &'s Storage<'s>,
        solving: &Solving<'a>,
    ) -> Self {
        let Assignment { problem, module, selection, strategy, prove_import } = assignment;
        let prover = Prover {
            problem,
            plan: strategy,
            selection: selection.clone(),
            settings: Solving { calls: solving.calls.or(Some(&storage.calls)), ..*solving },
            prove_import,
            stop: solving.stop.clone(),
            budget: Budget::UNLIMITED,
            limit: Budget::UNLIMITED,
            times: problem.times,
            assumptions: Offer::new(module.clone(), &decomposition),
            pool: Pool::new(decomposition),
            earlier_proofs: EarlierProofs::default(),
            ledger: Ledger::default(),
            n_sampled_instances: 0,
            steps: strategy.gives_answers.then(|| StepResults::load(problem, solving)),
        };
        Self {
            module,
            prover,
            invariants: Invariants::new(&storage.sessions, module),
            liveness: Liveness::default(),
            answers: Answers::default(),
            step_budget: StepBudget::UNLIMITED,
            is_cut_off: false,
            has_failed_replay: false,
        }
    }
}

impl Search<'_, '_> {
    /// Begins again with an empty pool. The proofs of imported modules are kept.
    pub fn restart(&mut self, times: &mut StageTimes) {
        let prover = &mut self.prover;
        let limit = StepLimit::new(Arc::clone(prover.settings.stop.flag()));
        let mut decomposition =
            timed(&mut times.decompose, || Decomposition::new(self.module, limit, prover.plan.extras).value);
        decomposition.tree.notes.extend(prover.problem.origin_notes());
        let imports = std::mem::take(&mut prover.pool.imports);
        prover.assumptions = Offer::new(self.module.clone(), &decomposition);
        prover.earlier_proofs = EarlierProofs::default();
        prover.pool = Pool::new(decomposition);
        prover.pool.imports = imports;
        self.has_failed_replay = false;
    }

    /// Whether a theorem that has needed a search is not proved again by the stored proof.
    pub fn has_failed_replay(&self) -> bool {
        self.has_failed_replay
    }

    /// The facts of some goals.
    pub fn theorems(&mut self, goals: Goals, ledger: &Ledger) -> Vec<usize> {
        self.heed(ledger);
        self.prover.members(goals).into_iter().map(|goal| self.prover.pool.goals[goal].fact).collect()
    }

    /// The texts of the auxiliary invariants that are proved, and perhaps of those that inference has only selected.
    pub fn conjectures(&self, with_selected: bool) -> Vec<String> {
        self.invariants.conjectures(&self.prover, with_selected)
    }

    /// The number of proofs, of theorems and of auxiliary invariants.
    pub fn n_proofs(&self) -> usize {
        self.prover.pool.proofs.len()
    }
}
