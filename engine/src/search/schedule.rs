//! The schedule: the steps of a search in their order, and the share of the work that each may take.
//!
//! A share is a percentage of `--search`. A step takes less if the account has less, and what it leaves goes to the later
//! ones. `docs/reference/strategies.md` explains the order.

use std::time::Duration;

use anyhow::Result;
use solver::discharge::Round;
use untyped::Effort;

use super::Search;
use super::explanation::explain_failures;
use super::goal_sets::Goals;
use super::plan::{Plan, WrittenProofs};
use super::steps::Division;
use super::stored::{self, StoredProof};
use super::tasks::inference::{prove_for_narrowest_family, prove_lemmas};
use crate::account::Charge;

/// The whole account, and what it has more if the author has given conjuncts.
pub(crate) const ACCOUNT: u32 = 340;
pub(crate) const FOR_CONJUNCTS: u32 = 200;
/// The part of it that the proof for one family leaves to each that may follow.
pub(crate) const FURTHER_FAMILY: u32 = 50;

/// The written steps of a TLC model, unless they are required.
const WRITTEN_STEPS: u32 = 120;
/// The author's conjuncts, the kernel's turns within that, and its last one with what the sorted prover has added.
const CONJUNCTS: u32 = 330;
pub(super) const KERNEL_FIRST_TURN: u32 = 25;
pub(super) const KERNEL_FOR_CONJUNCTS: u32 = 180;
const KERNEL_AGAIN: u32 = 100;
/// The searches for counterexamples without sorts: at first, for what the kernel's first turn has left open, and at
/// the end of `try`.
pub(super) const SAMPLES: u32 = 10;
pub(super) const DIRECTED_SAMPLES: u32 = 60;
const MORE_SAMPLES: u32 = 30;
/// The pass of `try` that lists all open goals.
const OPEN_GOALS: u32 = 80;
/// The kernel's stated pass, its search, and its last search.
const KERNEL_STATED: u32 = 30;
const KERNEL_SEARCH: u32 = 90;
const KERNEL_LAST: u32 = 40;
const LARGER_INSTANCES: u32 = 20;
const WALKS: u32 = 30;
/// The inference of the first sorted round. Types and liveness get twice as much, and each round doubles all three.
const FIRST_ROUND: u32 = 20;
/// The last resorts.
const FULL_ROUND: u32 = 60;
const DEEP_SEARCH: u32 = 10;
const NARROWEST_FAMILY: u32 = 25;
/// Sorted proofs of what the kernel has proved, which show that no term is undefined.
pub(super) const DEFINEDNESS: u32 = 20;

/// Whether the stored proof has proved again all that it claims.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Replay {
    Fits,
    Fails,
}

impl Search<'_, '_> {
    /// Runs the schedule, unless the stored proof fails.
    pub(super) fn run_schedule(&mut self, stored: &StoredProof) -> Result<Replay> {
        let plan = self.prover.plan;
        if plan.written_proofs == WrittenProofs::First {
            self.check_written_steps(self.share(WRITTEN_STEPS))?;
        }

        // 1. The kernel has the first turn on the properties of a model, unless there is something to start from.
        let has_start = !stored.steps.is_empty() || plan.has_recorded_proof || plan.judges_conjuncts();
        if !has_start {
            self.give_properties_to_kernel()?;
        }

        // 2. What the author has written, and what an earlier run has found.
        if self.prove_as_written(stored)? == Replay::Fails {
            return Ok(Replay::Fails);
        }
        if plan.judges_conjuncts() {
            self.step("conjuncts", self.share(CONJUNCTS), Self::judge_conjuncts)?;
            for goals in [Goals::Unproved, Goals::Violated] {
                self.kernel_without_clauses(goals, self.share(KERNEL_AGAIN))?;
            }
        }
        if plan.is_judged {
            if !self.answers.are_closed(&self.prover) {
                self.step("samples", self.share(MORE_SAMPLES), |it| {
                    it.judge_by_samples(it.step_budget.left())
                })?;
            }
            if self.request.goals.is_none() {
                self.list_open_goals(self.share(OPEN_GOALS))?;
            }
            return Ok(Replay::Fits);
        }
        self.written_step("retries", |it| {
            it.for_each(Goals::Failed, Division::Greedy, Self::retry_as_written)
        })?;
        if has_start {
            self.give_properties_to_kernel()?;
        }
        self.written_step("counterexamples", |it| {
            it.for_each(Goals::Failed, Division::Greedy, Self::refute_as_written)
        })?;
        if !plan.has_recorded_proof {
            self.kernel(Goals::Undecided, Effort::Stated, self.share(KERNEL_STATED))?;
        }
        self.written_step("breadth-first", |it| {
            it.for_each(Goals::Failed, Division::Greedy, Self::retry_breadth_first)
        })?;
        if self.prover.settings.stops_at_failure {
            return Ok(Replay::Fits);
        }

        // 3. What is open may be false. The first round of the sorted prover comes before the costly searches for a
        // violation, since it proves most of what that prover can. A quarter of the work is kept for the end.
        let reserve = self.allowance / 4;
        self.step_for_each(
            Goals::Safety,
            "larger instances",
            self.share(LARGER_INSTANCES),
            Self::search_larger_instances,
        )?;
        self.keeping(reserve, |it| it.sorted_round(Goals::Open, it.share(FIRST_ROUND), Round::Cheap))?;
        if plan.searches_deeply && plan.inference_time.is_none() {
            self.step("walks", self.share(WALKS), Self::walk_near_model)?;
        }
        if self.continue_model_check()? {
            return Ok(Replay::Fits);
        }
        let share = self.share(SAMPLES).min(self.work_left());
        self.run_step("samples", share, plan.charge, Self::search_without_sorts)?;

        // 4. The later rounds of the sorted prover.
        if let Some(seconds) = plan.inference_time {
            self.later_rounds(reserve.max(seconds / 2))?;
            self.infer_thoroughly(reserve)?;
        } else {
            self.later_rounds(reserve)?;
        }

        // 5. The end.
        self.keeping(self.explanation_share() + self.share(NARROWEST_FAMILY), |it| {
            it.kernel(Goals::Unproved, Effort::Thorough, it.share(KERNEL_LAST))?;
            it.take_last_resorts()?;
            it.take_up_violated_goals()
        })?;
        self.narrow_families()?;
        if plan.inference_time.is_some() {
            self.keep_partial_inference()?;
        }
        if !stored.has_untyped_proof() {
            // Otherwise the run that has stored the kernel's proofs has tried this. A baseline without any wants none.
            let share = if plan.has_recorded_proof { self.work_left() } else { self.share(DEFINEDNESS) };
            self.step("definedness", share, Self::show_definedness)?;
        }
        self.explain()?;
        Ok(Replay::Fits)
    }

    fn give_properties_to_kernel(&mut self) -> Result<()> {
        self.kernel(Goals::Properties, Effort::Stated, self.share(KERNEL_STATED))?;
        self.kernel(Goals::Properties, Effort::Strengthened, self.share(KERNEL_SEARCH))
    }

    /// Derives the module's own theorems, and repeats the stored proof.
    fn prove_as_written(&mut self, stored: &StoredProof) -> Result<Replay> {
        self.written_step("first pass", |it| it.prover.first_pass(stored))?;
        if self.prover.plan.written_proofs == WrittenProofs::Second {
            self.written_step("written proofs", |it| it.prover.fall_back_on_written_proofs())?;
        }

        let mut replay = Replay::Fits;
        self.written_step("stored proof", |it| {
            if !stored::replay(&mut it.prover, stored)? && !it.prover.stop.is_set() {
                replay = Replay::Fails;
            }
            Ok(())
        })?;
        Ok(replay)
    }

    /// Doubles the share of a round twice, unless only the reserve is left or more work would be in vain.
    fn later_rounds(&mut self, reserve: Duration) -> Result<()> {
        self.keeping(reserve, |it| {
            for share in [2 * FIRST_ROUND, 4 * FIRST_ROUND] {
                let before = it.prover.pool.n_findings();
                it.is_cut_off = false;
                it.sorted_round(Goals::Open, it.share(share), Round::Moderate)?;
                if it.work_left().is_zero() || (!it.is_cut_off && it.prover.pool.n_findings() == before) {
                    break;
                }
            }
            Ok(())
        })
    }

    fn sorted_round(&mut self, goals: Goals, share: Duration, round: Round) -> Result<()> {
        let needed = if goals == Goals::Open { Goals::OpenOrAssumed } else { goals };
        self.step("types", 2 * share, |it| {
            it.for_each(needed, Division::Greedy, |it, goal, _| it.derive_with_types(goal, round))
        })?;
        self.step("inference", share, |it| {
            it.for_each_where(needed, Self::needs_invariant, Division::Even, |it, goal, allowance| {
                it.strengthen(goal, round, allowance)
            })
        })?;
        self.step("liveness", 2 * share, |it| {
            // A hard goal may use up each share, so those that have had no turn go first.
            let is_new = |it: &Self, goal| it.needs_liveness_proof(goal) && !it.liveness.has_searched(goal);
            let earlier = it.prover.members(goals).into_iter().filter(|goal| it.liveness.has_searched(*goal));
            let earlier: Vec<_> = earlier.collect();
            it.for_each_where(goals, is_new, Division::Even, Self::prove_liveness)?;

            let is_old = |it: &Self, goal| it.needs_liveness_proof(goal) && earlier.contains(&goal);
            it.for_each_where(goals, is_old, Division::Even, Self::prove_liveness)
        })
    }

    /// The rest of `infer`: inference from more samples, in two turns with a search for a deep violation before each.
    fn infer_thoroughly(&mut self, reserve: Duration) -> Result<()> {
        self.keeping(reserve, |it| {
            for divisor in [3, 1] {
                let share = it.work_left() / divisor;
                it.step_for_each(Goals::Safety, "deep search", share / 8, Self::search_deep_violation)?;
                it.step_for_each(Goals::Safety, "thorough inference", share, Self::infer_from_more_samples)?;
            }
            Ok(())
        })
    }

    /// The tasks that seldom succeed, each once.
    fn take_last_resorts(&mut self) -> Result<()> {
        let Plan { searches_deeply, inference_time, .. } = *self.prover.plan;
        // It repeats a model check that was complete, so its cost is known and it is sure to decide.
        self.run_step("complete search", Duration::MAX, Charge::Nothing, |it| {
            it.for_each(Goals::Open, Division::Greedy, |it, goal, _| it.prover.prove_by_model_check(goal))
        })?;
        self.step(
            "full round",
            self.share(FULL_ROUND).max(self.work_left() / 2),
            Self::solve_with_full_budget,
        )?;
        if searches_deeply && inference_time.is_none() {
            self.step_for_each(
                Goals::Safety,
                "deep search",
                self.share(DEEP_SEARCH),
                Self::search_deep_violation,
            )?;
        }
        Ok(())
    }

    /// Gives one round to the goals that are violated with other constants, under the assumptions that exclude those.
    /// It begins again only if another violation has changed them.
    fn take_up_violated_goals(&mut self) -> Result<()> {
        let n_proofs = self.prover.pool.proofs.len();
        let mut n_exclusions = 0;
        while n_exclusions < self.prover.pool.n_exclusions() {
            n_exclusions = self.prover.pool.n_exclusions();
            self.step_for_each(
                Goals::Violated,
                "larger instances",
                self.share(LARGER_INSTANCES),
                Self::search_larger_instances,
            )?;
            self.kernel(Goals::Violated, Effort::Strengthened, self.share(KERNEL_STATED))?;
            self.sorted_round(Goals::Violated, self.share(2 * FIRST_ROUND), Round::Moderate)?;
        }

        // Other goals may have waited for these.
        if self.prover.pool.proofs.len() > n_proofs {
            self.sorted_round(Goals::Open, self.share(FIRST_ROUND), Round::Moderate)?;
        }
        Ok(())
    }

    fn narrow_families(&mut self) -> Result<()> {
        self.step("narrowest family", self.share(NARROWEST_FAMILY), |it| {
            for goals in [Goals::Open, Goals::Violated] {
                it.for_each_where(goals, Self::needs_invariant, Division::Even, |it, goal, allowance| {
                    prove_for_narrowest_family(&mut it.prover, &mut it.invariants, goal, allowance)
                })?;
            }
            Ok(())
        })
    }

    /// Proves the inductive part of what a failed `infer` has selected, however little work is left.
    fn keep_partial_inference(&mut self) -> Result<()> {
        self.run_step("lemmas", Duration::MAX, Charge::Nothing, |it| {
            it.for_each(Goals::Safety, Division::Greedy, |it, goal, _| {
                prove_lemmas(&mut it.prover, &mut it.invariants, goal)
            })
        })
    }

    fn explain(&mut self) -> Result<()> {
        self.kept = self.request.kept;
        let share = self.explanation_share();
        let allowed = self.work_left().max(share);
        self.run_step("explanation", allowed, self.prover.plan.charge, |it| {
            explain_failures(&mut it.prover, &it.liveness, share)
        })
    }
}
