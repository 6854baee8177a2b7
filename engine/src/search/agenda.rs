//! The agenda: takes each open goal through the rows of the plan.
//!
//! Within a level one goal is finished before the next is begun, and no goal reaches a level before all have finished
//! the one below.

use std::time::Duration;

use anyhow::Result;
use budget::Budget;
use solver::discharge::Round;
use vcgen::decompose::{DerivationId, has_written_proof};
use vcgen::expr::mentions_next;

use super::plan::{Condition, FirstPass, Limits, Row, Task};
use super::pool::{GoalId, Status};
use super::proposers::violations;
use super::prover::Prover;
use super::prover::solve::Effort;

use super::Search;
use super::stored::StoredProof;
use super::tasks::candidates::{prove_predicates, prove_types};
use super::tasks::inference::{has_session, infer, prove_for_narrowest_family, prove_lemmas};
use super::tasks::liveness::prove_liveness;
use crate::evidence::ViolatingTrace;
use crate::evidence::search::SearchEffort;

impl Search<'_, '_> {
    /// Derives theorems as they are written, and solves them together. Those that an earlier run has proved in another
    /// way are left to its replay.
    pub(super) fn first_pass(&mut self, stored: &StoredProof) -> Result<()> {
        let prover = &mut self.prover;
        let (decomposition, goals) = (&prover.pool.decomposition, &prover.pool.goals);
        let (program, theorem) =
            (&decomposition.program, |goal: &GoalId| &decomposition.program.module.facts[goals[*goal].fact]);
        let is_included = |goal: &GoalId| match prover.plan.first_pass {
            _ if goals[*goal].is_skipped => false,
            FirstPass::All => true,
            FirstPass::WithProofs => {
                has_written_proof(program, theorem(goal))
                    || !prover.selection.selects_theorem(&theorem(goal).name)
            }
        };

        // The time may be over before the steps of a large specification are decomposed, so other lemmas go first.
        let is_late = |goal: &GoalId| {
            prover.plan.limits == Limits::Everything
                && (decomposition.is_temporal(goals[*goal].fact)
                    || mentions_next(program, &theorem(goal).statement))
        };
        let (late, early): (Vec<GoalId>, Vec<GoalId>) = goals.ids().filter(is_included).partition(is_late);

        for goals in [early].into_iter().chain(Some(late).filter(|it| !it.is_empty())) {
            let mut batch = Vec::new();
            for goal in goals {
                batch
                    .extend(prover.derive_written(goal).filter(|_| !stored.replaces(prover.pool.name(goal))));
            }

            prover.assign_shards();
            tracing::info!(
                n_obligations = prover.pool.decomposition.tree.obligations.len(),
                "task: first pass"
            );

            if let Some(row) = prover.plan.before_full_round {
                prover.solve(&batch, Effort { round: Round::Moderate, ..prover.plan.first_effort })?;
                batch = left_by_kernel(prover, &batch, row)?;
            }
            prover.solve(&batch, Effort { round: Round::Full, ..prover.plan.first_effort })?;
            prover.settle()?;
        }
        Ok(())
    }

    /// Checks the written proofs of the goals that the first pass has left open, and derives those that others may need.
    pub(super) fn fall_back_on_written_proofs(&mut self) -> Result<()> {
        let prover = &mut self.prover;
        for goal in prover.check_written_proofs()? {
            let premises = prover.pool.premises(goal, prover.assumptions.initial(), true);
            let derived = prover.derive(goal, premises);
            prover.solve(derived.as_slice(), prover.plan.first_effort)?;
            prover.settle()?;
        }
        Ok(())
    }

    /// Runs tasks until every goal is proved or has had all.
    pub(super) fn work_through_agenda(&mut self) -> Result<()> {
        loop {
            self.run_due_rows()?;

            let is_over = self.prover.stop.is_set() || self.optional_work_left() == Some(Duration::ZERO);
            let Some((goal, row)) = self.next_row().filter(|_| !is_over) else { return Ok(()) };

            self.prover.pool.goals[goal].next_task += 1;
            if row.is_guaranteed || !self.work_left(row.level).is_zero() {
                self.run(goal, row)?;
            }
        }
    }

    /// Runs the rows that are due after some work, for the properties of a model.
    pub(super) fn run_due_rows(&mut self) -> Result<()> {
        let Prover { plan, front, .. } = self.prover;
        for row in &plan.rows {
            let is_due = row.due_after.is_some_and(|share| self.work >= self.prover.share(share));
            for goal in self.prover.pool.goals.ids().filter(|_| is_due) {
                let is_property =
                    front.model.as_ref().is_some_and(|it| it.is_configured(self.prover.pool.name(goal)));
                if is_property && !self.prover.stop.is_set() {
                    self.run(goal, *row)?;
                }
            }
        }
        Ok(())
    }

    /// Once the kernel has proved all open goals, the work that sorted proofs of them may still take.
    fn optional_work_left(&self) -> Option<Duration> {
        let Prover { pool, plan, .. } = &self.prover;
        let is_optional = pool.goals.ids().any(|it| self.prover.has_kernel_proof(it))
            && !pool.goals.ids().any(|it| self.prover.lacks_any_proof(it));
        is_optional.then(|| plan.optional_work.saturating_sub(self.optional_work))
    }

    /// Runs the tasks that an open goal gets even after the time limit.
    pub(super) fn take_last_resorts(&mut self) -> Result<()> {
        for row in self.prover.plan.rows.iter().filter(|row| row.is_last_resort()) {
            for goal in self.prover.pool.goals.ids() {
                if self.prover.pool.is_open(goal) {
                    self.run(goal, *row)?;
                }
            }
        }
        Ok(())
    }

    /// The open goal that is at the lowest level, and comes first in the source. A type invariant has two levels at once,
    /// because the other goals need it.
    fn next_row(&self) -> Option<(GoalId, Row)> {
        let Prover { pool, plan, .. } = &self.prover;
        let open = pool.goals.ids().filter(|goal| pool.is_open(*goal) || self.prover.lacks_any_proof(*goal));
        let due = open.filter_map(|goal| Some((goal, *plan.rows.get(pool.goals[goal].next_task)?)));
        let turn = |level, goal| if level == 1 && is_type_invariant(&self.prover, goal) { 0 } else { level };
        due.min_by_key(|(goal, row)| (turn(row.level, *goal), *goal))
    }

    /// The work that the search may still do in vain at a level.
    fn work_left(&self, level: u8) -> Duration {
        let unproved = self.prover.pool.goals.iter().filter(|goal| goal.proof.is_none());
        self.prover.plan.budget_at(level).saturating_sub(unproved.map(|goal| goal.work).sum())
    }

    /// Whether tasks have been skipped or shortened for lack of budget, in a search that reports its failures.
    pub(super) fn has_spent_budget(&self) -> bool {
        self.prover.plan.explanation.is_some() && self.work_left(0).is_zero()
    }

    /// Runs a row within its budget if its condition holds, and draws the consequences.
    fn run(&mut self, goal: GoalId, row: Row) -> Result<()> {
        // The kernel has its own budget, and needs no rule of the sorted prover.
        if matches!(row.task, Task::Untyped(_)) {
            return if is_met(&mut self.prover, goal, row) { self.run_task(goal, row) } else { Ok(()) };
        }
        if !self.prover.pool.is_open(goal) || (row.doubts_theorem() && self.prover.has_kernel_proof(goal)) {
            return Ok(());
        }

        let optional = self.optional_work_left();
        self.prover.budget =
            Budget::new(self.prover.plan.budget_of(row).min(optional.unwrap_or(Duration::MAX)));
        let (result, work) = budget::measure(|| {
            if is_met(&mut self.prover, goal, row) { self.run_task(goal, row) } else { Ok(()) }
        });
        self.prover.budget = Budget::UNLIMITED;
        result?;

        self.work += work;
        self.optional_work = self.optional_work.saturating_add(optional.map_or(Duration::ZERO, |_| work));
        if !work.is_zero() {
            tracing::info!(
                theorem = self.prover.pool.name(goal),
                level = row.level,
                ?work,
                "task: {:?}",
                row.task
            );
        }

        self.prover.settle()?;
        if self.prover.pool.goals[goal].proof.is_none() {
            self.prover.pool.goals[goal].work += work;
            self.prover.heed_violation(goal)?;
        }
        Ok(())
    }

    fn run_task(&mut self, goal: GoalId, row: Row) -> Result<()> {
        let left = self.prover.share(row.share).min(self.work_left(row.level));
        let Self { prover, invariants, liveness, answers, .. } = self;
        let allowance =
            if row.is_guaranteed { prover.share(row.share) } else { left }.min(prover.budget.left());

        match row.task {
            Task::Written => self.prove_as_written(goal),
            Task::Derive => self.derive_again(goal),
            Task::Solve(round) => self.solve_latest(goal, round),
            Task::Retry(tactic) => prover.retry(goal, tactic),
            Task::Refute => {
                prover.refute_goal(goal, SearchEffort::Moderate);
                Ok(())
            }
            Task::LargeInstances => {
                search_for_violation(prover, goal, |it| violations::in_large_instance(it, goal))
            }
            Task::DeepViolation => {
                search_for_violation(prover, goal, |it| violations::deep(it, goal, allowance))
            }
            Task::Walks => self.walk_near_model(allowance),
            Task::Untyped(_) if answers.have_counterexample() => Ok(()),
            Task::Untyped(effort) => prover.prove_untyped(goal, effort, allowance, &|it| {
                invariants.conjectures(it, effort == untyped::Effort::Thorough)
            }),
            Task::Types(round) => prove_types(prover, invariants, goal, round),
            Task::Predicates(round) => prove_predicates(prover, invariants, goal, round),
            Task::InferIfRefuted => {
                let is_refuted = prover.pool.latest(goal).is_some_and(|id| lacks_invariant_in(prover, id));
                infer(prover, invariants, goal, allowance, !is_refuted)
            }
            Task::Infer => infer(prover, invariants, goal, allowance, false),
            Task::InferThoroughly => {
                invariants.sample_thoroughly(prover);
                infer(prover, invariants, goal, allowance, false)
            }
            Task::Lemmas => prove_lemmas(prover, invariants, goal),

            Task::NarrowestFamily => prove_for_narrowest_family(prover, invariants, goal, left),
            Task::Liveness => prove_liveness(prover, liveness, invariants, goal, prover.share(row.share)),
            Task::ModelCheck => prover.prove_by_model_check(goal),
            Task::JudgeTogether => answers.judge_together(prover, invariants, goal),
            Task::JudgeAlone => answers.judge_alone(prover, goal),
        }
    }

    /// Searches for violations of all undecided properties of a model together, once.
    fn walk_near_model(&mut self, allowance: Duration) -> Result<()> {
        let prover = &mut self.prover;
        let Some(model) =
            prover.front.model.as_ref().filter(|_| !std::mem::replace(&mut self.has_walked, true))
        else {
            return Ok(());
        };

        let mut goals: Vec<GoalId> =
            prover.pool.goals.ids().filter(|it| model.is_configured(prover.pool.name(*it))).collect();
        goals.retain(|it| {
            prover.pool.is_open(*it)
                && prover.lacks_any_proof(*it)
                && prover.pool.goals[*it].violated.is_none()
        });
        for (goal, trace) in
            prover.ask(|it| violations::near_model(it, &goals, allowance)).unwrap_or_default()
        {
            prover.record_violation(goal, &trace)?;
        }
        Ok(())
    }

    /// Derives a goal from the theorems before it, unless samples show that this would fail, or the next task
    /// has more to derive it from.
    fn prove_as_written(&mut self, goal: GoalId) -> Result<()> {
        let pool = &self.prover.pool;
        let is_tried = pool.goals[goal].written.is_some_and(|id| pool.progress[&id].round.is_some());
        let is_superseded = !pool.groups.is_empty() || !pool.goals[goal].excluding.is_empty();
        if is_tried || is_superseded || self.is_known_not_inductive(goal)? {
            return Ok(());
        }

        let written = self.prover.derive_written(goal);
        self.prover.solve(written.as_slice(), self.prover.plan.first_effort)
    }

    /// Whether inference has a counterexample to the induction of a goal, which the theorems before it are not
    /// about to exclude. It is asked only once it has samples, and not about a theorem whose obligations are all
    /// reported.
    fn is_known_not_inductive(&mut self, goal: GoalId) -> Result<bool> {
        let Self { prover, invariants, .. } = self;
        let is_reported_fully = !prover.plan.first_effort.stops_at_failure;
        if is_reported_fully
            || !has_session(prover, invariants, goal)
            || is_after_promising_goal(prover, goal)
        {
            return Ok(false);
        }

        infer(prover, invariants, goal, Duration::ZERO, true)?;
        Ok(prover.pool.goals[goal].is_not_inductive)
    }

    /// Derives a goal from what is proved now, if that can make a difference.
    fn derive_again(&mut self, goal: GoalId) -> Result<()> {
        let prover = &mut self.prover;
        prover.grant_relations(goal)?;
        if prover.pool.awaits_liveness(goal) {
            return Ok(());
        }

        let is_blocked =
            prover.pool.goals[goal].derivations.iter().any(|id| prover.pool.status(*id) > Status::Open);
        let is_independent =
            is_blocked && prover.plan.varies_derivations && !is_after_promising_goal(prover, goal);
        let assumptions = prover.pool.goals[goal].assumptions.clone();
        let premises = prover.pool.premises(goal, &assumptions, is_independent);
        let is_stale = prover.pool.latest(goal).is_none_or(|id| prover.may_gain(goal, id, &premises));
        if !is_stale || self.is_known_not_inductive(goal)? {
            return Ok(());
        }

        let derived = self.prover.derive(goal, premises);
        let effort = if is_independent || self.optional_work_left().is_some() {
            Effort::until_failure(Round::Cheap)
        } else {
            self.prover.plan.first_effort
        };
        self.prover.solve(derived.as_slice(), effort)
    }

    /// Gives the last derivation of a goal more solver rounds, unless it is known to fail.
    fn solve_latest(&mut self, goal: GoalId, round: Round) -> Result<()> {
        let Some(id) = self.prover.pool.latest(goal) else { return Ok(()) };
        let has_had_round = self.prover.pool.progress[&id].round >= Some(round);
        if has_had_round || self.prover.has_counterexample(id) || self.is_known_not_inductive(goal)? {
            return Ok(());
        }
        self.prover.solve(&[id], Effort::until_failure(round))
    }
}

/// Runs a row of the kernel for the goals of some derivations. Returns the open ones whose goals it does not prove.
fn left_by_kernel(prover: &mut Prover<'_>, batch: &[DerivationId], row: Row) -> Result<Vec<DerivationId>> {
    let mut left = Vec::new();
    for goal in prover.pool.goals.ids() {
        let Some(id) = prover.pool.goals[goal].written.filter(|id| batch.contains(id)) else { continue };
        if is_met(prover, goal, row) {
            prover.prove_untyped(goal, untyped::Effort::Stated, prover.share(row.share), &|_| Vec::new())?;
        }
        left.extend(
            (prover.pool.status(id) < Status::Complete && !prover.has_kernel_proof(goal)).then_some(id),
        );
    }
    Ok(left)
}

fn search_for_violation(
    prover: &mut Prover<'_>,
    goal: GoalId,
    search: impl FnOnce(&Prover<'_>) -> Option<ViolatingTrace>,
) -> Result<()> {
    prover.ask(search).map_or(Ok(()), |trace| prover.record_violation(goal, &trace))
}

/// Whether a goal meets the condition of a row.
fn is_met(prover: &mut Prover<'_>, goal: GoalId, row: Row) -> bool {
    let needs_safety =
        prover.selection.selects_theorem(prover.pool.name(goal)) && !prover.pool.awaits_liveness(goal);
    let is_ready = |prover: &mut Prover<'_>| {
        prover.pool.latest(goal).is_none_or(|id| prover.has_counterexample(id))
            || !is_after_promising_goal(prover, goal)
    };

    match row.condition {
        Condition::Always => true,
        Condition::Lemma => prover.pool.subjects(goal).is_empty(),
        Condition::Temporal => !prover.pool.subjects(goal).is_empty(),
        Condition::Safety => needs_safety,
        Condition::Undecided => is_undecided(prover, goal) && !follows_from_false_theorem(prover, goal),
        Condition::Ready => needs_safety && is_ready(prover),
        Condition::LacksInvariant => needs_safety && is_ready(prover) && lacks_invariant(prover, goal),
    }
}

/// Whether the last derivation of a goal has an open obligation, but no counterexample.
fn is_undecided(prover: &Prover<'_>, goal: GoalId) -> bool {
    prover.pool.latest(goal).is_some_and(|id| {
        prover.pool.status(id) == Status::Open && !prover.has_counterexample(id) && !prover.is_violated(id)
    })
}

/// Whether the written derivation of a goal uses a false theorem. Such a goal is likely to be false too.
fn follows_from_false_theorem(prover: &Prover<'_>, goal: GoalId) -> bool {
    let pool = &prover.pool;
    let mut used = pool.goals[goal].written.iter().flat_map(|id| &pool.progress[id].uses);
    used.any(|fact| pool.goal_of_fact(*fact).is_some_and(|it| pool.goals[it].is_false))
}

/// Whether most conjuncts of a goal that has had a task are type constraints.
fn is_type_invariant(prover: &Prover<'_>, goal: GoalId) -> bool {
    let conjuncts = || prover.pool.goals[goal].subjects.iter().flatten().flat_map(|it| &it.conjuncts);
    2 * conjuncts().filter(|it| infer::is_type_constraint(&it.raw)).count() > conjuncts().count()
}

/// Whether an earlier theorem about the same specification has neither a counterexample nor had all rounds.
fn is_after_promising_goal(prover: &mut Prover<'_>, goal: GoalId) -> bool {
    let is_promising = |other: &GoalId| {
        let has_rounds_left =
            |id| prover.pool.progress[&id].round < Some(Round::Full) && !lacks_invariant_in(prover, id);
        prover.pool.is_open(*other)
            && !prover.pool.goals[*other].is_not_inductive
            && prover
                .pool
                .latest(*other)
                .is_some_and(|id| prover.pool.status(id) == Status::Open && has_rounds_left(id))
    };
    let promising: Vec<GoalId> =
        prover.pool.goals.ids().take_while(|id| *id < goal).filter(is_promising).collect();

    let own = prover.pool.subjects(goal);
    let mut subjects = promising.into_iter().flat_map(|other| prover.pool.subjects(other));
    subjects.any(|subject| own.iter().any(|it| it.key == subject.key))
}

/// Whether there is evidence that a goal needs another invariant.
fn lacks_invariant(prover: &Prover<'_>, goal: GoalId) -> bool {
    prover.pool.goals[goal].is_not_inductive
        || prover.pool.latest(goal).is_some_and(|id| lacks_invariant_in(prover, id))
}

/// Whether a derivation has a counterexample, or cannot show that a term is well defined.
fn lacks_invariant_in(prover: &Prover<'_>, id: DerivationId) -> bool {
    prover.has_counterexample(id) || prover.has_undefined_term(id)
}
