//! The settings in which two searches differ.
//!
//! The command, the kind of module and the options choose them once. No task asks for those again.

use std::time::Duration;

use lang::typed::FactKind;
use solver::discharge::Round::{Cheap, Full};
use vcgen::decompose::has_written_proof;
use vcgen::program::Program;

use super::Request;
use super::prover::solve::{Effort, Tactic};
use super::stored::StoredProof;
use crate::account::Charge;
use crate::attempt::Solving;
use crate::cache::Cache;
use crate::conjuncts::{Judging, saved_conjuncts};
use crate::driver::{Front, Purpose};
use crate::model::assumptions::Strength;
use crate::options::DEFAULT_SEARCH;
use crate::select::Selection;
use crate::written;

/// The settings of one search.
#[expect(clippy::struct_excessive_bools, reason = "the settings are independent")]
pub(super) struct Plan {
    pub(super) first_pass: FirstPass,
    pub(super) written_proofs: WrittenProofs,
    /// Whether the caller has given the proof, as a baseline does. Its obligations are then those that are wanted.
    pub(super) has_recorded_proof: bool,
    /// The effort for a new derivation that is expected to succeed.
    pub(super) first_effort: Effort,
    /// The processor time of one solver call in each round, for a derivation that is likely to fail. A matching loop is
    /// slow to use up resource units.
    pub(super) call_times: Option<[Duration; 3]>,
    /// The tactics with which an obligation may be retried, in their order.
    pub(super) retries: Vec<Tactic>,
    pub(super) explanation: Option<Explanation>,

    /// How the search is charged. A user who selects obligations or sets their budget wants each to get all of it.
    pub(super) charge: Charge,
    /// The same for the obligations that the author has written.
    pub(super) written_charge: Charge,
    /// The work that a share of 100% stands for.
    pub(super) unit: Duration,
    /// The work of a model check that goes on, or that is repeated as a proof.
    pub(super) model_check_work: Duration,

    /// The strongest implicit assumptions that a violation may lead to.
    pub(super) strongest: Strength,
    /// Whether a theorem may be derived from its proof steps, or without an unproved theorem before it.
    pub(super) varies_derivations: bool,
    /// Whether auxiliary invariants are proved, and with which options states are sampled for them.
    pub(super) adds_invariants: bool,
    pub(super) sampling: Option<infer::Options>,
    /// Whether the kernel's proofs count, whether it searches for them, and whether that proposes more than types.
    pub(super) may_prove_untyped: bool,
    pub(super) searches_untyped: bool,
    pub(super) proposes_clauses: bool,
    pub(super) searches_liveness: bool,
    /// Whether long violating traces are searched for.
    pub(super) searches_deeply: bool,
    /// The work of `infer`, if that is the command.
    pub(super) inference_time: Option<Duration>,

    /// Whether the command is `try`, and its options.
    pub(super) is_judged: bool,
    pub(super) judging: Judging,
    /// The names of the conjuncts that the module has saved. For `try`, they are theorems instead.
    pub(super) saved_conjuncts: Vec<String>,
}

/// The theorems that are derived as written, in one batch with the full budget, before any task.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum FirstPass {
    All,
    /// Those with a written proof, and those that are not selected and so have nothing to solve.
    WithProofs,
}

/// When the written proofs are checked.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum WrittenProofs {
    First,
    /// For the goals that the first pass leaves open.
    Second,
    Never,
}

/// What gets a counterexample at the end.
#[derive(Clone, Copy)]
pub(super) enum Explanation {
    EachObligation,
    /// Within the share that the schedule keeps for that.
    EachTheorem,
}

/// The work that a share of 100% stands for: `--search`, but at least its default.
pub(crate) fn unit(solving: &Solving<'_>) -> Duration {
    solving.learning.max(solving.search).unwrap_or_default().max(Duration::from_secs(DEFAULT_SEARCH.into()))
}

impl Plan {
    pub(super) fn choose(
        front: &Front,
        program: &Program,
        request: Request<'_>,
        solving: &Solving<'_>,
    ) -> Self {
        let selection = request.selection;
        let theorems = || program.module.facts.iter().filter(|fact| fact.kind == FactKind::Theorem);
        let is_whole = selection.names_only(&theorems().map(|fact| fact.name.as_str()).collect::<Vec<_>>());
        let has_proofs = theorems().any(|fact| has_written_proof(program, fact));
        let is_searched = is_whole && solving.may_redecompose && solving.rlimit.is_none();

        let mut plan = Self::for_written_theorems(front, request, is_whole, solving);
        // `--recheck` and `certify` validate the sorted encoding.
        plan.may_prove_untyped = solving.may_prove_untyped
            && !solving.cache.is_some_and(Cache::is_enforced)
            && (front.extras.trails || !front.extras.rechecks);
        plan.searches_untyped =
            plan.may_prove_untyped && is_searched && !selection.is_sharded() && !solving.stops_at_failure;
        if is_searched && plan.varies_derivations && plan.adds_invariants && !solving.stops_at_failure {
            plan.saved_conjuncts = saved_conjuncts(&front.ast);
        }

        let is_judged = matches!(front.purpose, Purpose::Judge(_));
        if is_judged
            || !plan.saved_conjuncts.is_empty()
            || (front.model.is_some() && is_searched && !has_proofs)
        {
            plan.expect_failures();
        }
        // A proof that records no step has derived every theorem as it is written.
        if front.stored.as_ref().is_some_and(|it| it.is_empty() && !it.is_outdated) && !is_judged {
            plan.first_pass = FirstPass::All;
        }
        if request.goals.is_some() {
            plan.explanation = None;
        }

        plan.adapt_to_purpose(&front.purpose);
        plan.written_proofs = plan.time_of_written_proofs(front, is_whole, solving);
        plan
    }

    fn for_written_theorems(
        front: &Front,
        request: Request<'_>,
        is_whole: bool,
        solving: &Solving<'_>,
    ) -> Self {
        let selection = request.selection;
        let is_exact = !is_whole || selection.is_sharded() || solving.rlimit.is_some();
        let charge = if is_exact { Charge::Work } else { Charge::WorkAndTime };
        let is_written_work_charged =
            !is_exact && (request.is_all_charged || (front.model.is_some() && front.stored.is_none()));
        let may_assume = !solving.is_strict && !selection.is_sharded();
        let may_search = solving.may_redecompose && !solving.stops_at_failure;
        Self {
            first_pass: FirstPass::All,
            written_proofs: WrittenProofs::Never,
            has_recorded_proof: front.stored.is_some(),
            first_effort: Effort { round: Full, stops_at_failure: solving.stops_at_failure },
            call_times: None,
            retries: allowed_retries(selection, solving),
            explanation: (!solving.stops_at_failure).then_some(Explanation::EachObligation),
            charge,
            written_charge: if is_written_work_charged { charge } else { Charge::Nothing },
            unit: unit(solving),
            model_check_work: request.account.total() / 4,
            strongest: match (may_assume, solving.may_redecompose) {
                (false, _) => Strength::Basic,
                (true, false) => Strength::Relations,
                (true, true) => Strength::Conditions,
            },
            varies_derivations: solving.may_redecompose && !selection.is_sharded(),
            adds_invariants: solving.may_infer,
            sampling: (solving.may_infer && solving.learning.is_some()).then(infer::Options::default),
            may_prove_untyped: false,
            searches_untyped: false,
            proposes_clauses: solving.learning.is_some(),
            searches_liveness: may_search,
            searches_deeply: may_search
                && solving.may_infer
                && !selection.is_sharded()
                && solving.search.and(solving.learning).is_some(),
            inference_time: None,
            is_judged: false,
            judging: Judging::default(),
            saved_conjuncts: Vec::new(),
        }
    }

    /// The properties of a TLC model, and those that have needed conjuncts, are seldom inductive. False obligations use
    /// up any budget, so each derivation gets little effort at first.
    fn expect_failures(&mut self) {
        self.first_pass = FirstPass::WithProofs;
        self.first_effort = Effort::until_failure(Cheap);
        self.call_times = Some([2, 4, 10].map(Duration::from_secs));
        self.retries.retain(|tactic| *tactic != Tactic::WithoutLemmas);
        self.explanation = self.explanation.and(Some(Explanation::EachTheorem));
    }

    fn adapt_to_purpose(&mut self, purpose: &Purpose) {
        match purpose {
            Purpose::Prove => {}
            Purpose::Judge(judging) => {
                self.is_judged = true;
                self.judging = judging.clone();
                self.saved_conjuncts.clear();
                self.retries.clear();
                self.explanation = None;
                self.searches_liveness = false;
            }
            Purpose::Infer(options) => {
                self.inference_time = Some(options.time);
                self.sampling = Some(*options);
                self.explanation = None;
                self.charge = Charge::WorkAndTime;
                self.written_charge = Charge::WorkAndTime;
            }
        }
    }

    fn time_of_written_proofs(&self, front: &Front, is_whole: bool, solving: &Solving<'_>) -> WrittenProofs {
        // A baseline without written proofs has the obligations of the automatic ones.
        let is_complete = written::has_complete_proofs(front)
            && front.stored.as_ref().is_none_or(StoredProof::has_written_proof);
        if !written::has_proofs(&front.ast, &front.library) {
            WrittenProofs::Never
        } else if solving.steps.is_required
            || (is_complete && is_whole && self.varies_derivations && self.may_prove_untyped)
        {
            WrittenProofs::First
        } else if self.varies_derivations {
            WrittenProofs::Second
        } else {
            WrittenProofs::Never
        }
    }

    /// Whether the author has given conjuncts, which are proved in one induction with the properties.
    pub(super) fn judges_conjuncts(&self) -> bool {
        self.is_judged || !self.saved_conjuncts.is_empty()
    }
}

fn allowed_retries(selection: &Selection, solving: &Solving<'_>) -> Vec<Tactic> {
    match solving.rlimit {
        _ if !solving.may_retry || solving.stops_at_failure || selection.is_sharded() => Vec::new(),
        // A budget that the user gave is not raised.
        Some(_) => vec![Tactic::BreadthFirst],
        None => vec![Tactic::WithoutLemmas, Tactic::BreadthFirst, Tactic::DoubleBudget],
    }
}
