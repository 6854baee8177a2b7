//! The agenda: the table of tasks that each open goal goes through, cheapest first.
//!
//! The tasks form *levels* of growing effort. Within a level one goal is finished before the next is begun, and no
//! goal reaches a level before all have finished the one below. The first level is each goal's own share of the
//! budget. The others end once the search as a whole has done too much work in vain.

use std::collections::BTreeSet;
use std::time::Duration;

use anyhow::Result;
use solver::discharge::Round;
use vcgen::decompose::DerivationId;

use super::Search;
use super::pool::{GoalId, Status};
use super::solve::{Effort, Tactic};
use super::stored::StoredProof;
use crate::evidence::search::SearchEffort;
use crate::options::DEFAULT_SEARCH;

/// A way to make progress on a goal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Task {
    /// Derives it from the theorems before it.
    Written,
    /// Derives it from everything that has been proved since its last derivation.
    Derive,
    /// Gives its last derivation the solver's rounds up to this one.
    Solve(Round),
    /// Retries the few obligations that these rounds have left undecided.
    Retry(Tactic),
    /// Searches for counterexamples to its obligations, and for a trace that violates it.
    Refute(SearchEffort),
    /// Searches enlargements of the configured model for a violation.
    LargeInstances,
    /// Proves the inductive type invariants of its slice.
    Types(Round),
    /// Proves the inductive conjuncts of the module's predicates.
    Predicates(Round),
    /// Infers an invariant, with this percentage of `--search`.
    Infer(u32),
    /// Searches for a liveness proof, with this percentage of `--search`.
    Liveness(u32),
    /// Derives it with all assumptions that are true of the configured model, and infers with this percentage.
    NarrowestFamily(u32),
    /// Takes the complete search of a model without parameters as the proof.
    ModelCheck,
}

/// The tasks of each level.
const LEVELS: [&[Task]; 5] = [
    &[
        Task::Written,
        Task::Retry(Tactic::WithoutLemmas),
        Task::Derive,
        Task::Retry(Tactic::WithoutLemmas),
        Task::Refute(SearchEffort::Moderate),
        Task::Retry(Tactic::BreadthFirst),
        Task::LargeInstances,
        Task::Types(Round::Cheap),
        Task::Predicates(Round::Cheap),
        Task::Derive,
        Task::Infer(7),
    ],
    &[
        Task::Derive,
        Task::Solve(Round::Moderate),
        Task::Types(Round::Moderate),
        Task::Predicates(Round::Moderate),
        Task::Derive,
        Task::Infer(25),
        Task::Liveness(50),
    ],
    &[Task::Derive, Task::Solve(Round::Full), Task::Retry(Tactic::BreadthFirst), Task::Infer(90)],
    &[Task::NarrowestFamily(25), Task::Liveness(200)],
    &[Task::Derive, Task::Solve(Round::Full), Task::Retry(Tactic::DoubleBudget), Task::ModelCheck],
];

/// The work that the search may have done in vain at each level, in percent of `--search`. The later levels have a
/// reserve, because they try other things than the earlier ones.
const MAX_WASTE_PERCENT: [u32; LEVELS.len()] = [120, 120, 120, 150, 150];

/// The level and the task at a position of the agenda.
fn task_at(position: usize) -> Option<(usize, Task)> {
    let levels = LEVELS.iter().enumerate();
    levels.flat_map(|(level, tasks)| tasks.iter().map(move |task| (level, *task))).nth(position)
}

/// The position of the first task of a level.
fn start_of(level: usize) -> usize {
    LEVELS[..level].iter().map(|tasks| tasks.len()).sum()
}

impl Task {
    /// Whether it runs however much work has been wasted: it is cheap, and often all that a goal lacks.
    fn is_guaranteed(self, level: usize) -> bool {
        level == 0
            || matches!(self, Self::Derive | Self::NarrowestFamily(_) | Self::ModelCheck)
            || self == Self::Liveness(50)
    }
}

impl Search<'_, '_> {
    /// Derives all theorems as they are written, and solves them in one batch. Those that an earlier run has
    /// proved in another way are left to [`Self::replay`]. The `followed` theorems have their proof steps.
    pub(super) fn first_pass(&mut self, stored: &StoredProof, followed: &BTreeSet<String>) -> Result<()> {
        let mut batch = Vec::new();
        for goal in self.pool.goals.ids() {
            let written = self.derive_written(goal);
            batch.extend(written.filter(|_| !stored.replaces(self.pool.name(goal))));
        }
        self.reduce_budgets(&batch, followed);
        self.assign_shards();
        tracing::info!(n_obligations = self.pool.decomposition.tree.obligations.len(), "task: first pass");

        let effort = Effort { round: Round::Full, stops_at_failure: self.settings.stops_at_failure };
        self.solve(&batch, effort)?;
        self.settle()
    }

    /// Runs tasks until every goal is proved or has had all.
    pub(super) fn work_through_agenda(&mut self) -> Result<()> {
        while let Some((goal, level, task)) = self.next_task().filter(|_| !self.stop.is_set()) {
            self.pool.goals[goal].next_task += 1;
            if (self.work_left(level).is_zero() || self.waits_for_repair(goal)) && !task.is_guaranteed(level)
            {
                continue;
            }

            let (result, work) = budget::measure(|| self.run(goal, level, task));
            result?;
            if !work.is_zero() {
                tracing::info!(theorem = self.pool.name(goal), level, ?work, "task: {task:?}");
            }
            self.settle()?;
            if self.pool.goals[goal].proof.is_none() {
                self.pool.goals[goal].work += work;
                self.heed_violation(goal)?;
            }
        }
        Ok(())
    }

    /// Runs the last task for the goals that the time limit has kept from reaching it.
    pub(super) fn take_last_resorts(&mut self) -> Result<()> {
        for goal in self.pool.goals.ids().filter(|goal| self.is_open(*goal)).collect::<Vec<_>>() {
            self.prove_by_model_check(goal)?;
        }
        self.settle()
    }

    /// Whether the author has written the invariants for a goal, and one that it uses has a counterexample. The
    /// author then needs that counterexample, and not a search for another proof.
    fn waits_for_repair(&self, goal: GoalId) -> bool {
        let is_refuted = |fact: &usize| {
            let used = self.pool.goal_of_fact(*fact).filter(|used| self.pool.goals[*used].proof.is_none());
            used.and_then(|used| self.pool.goals[used].written).is_some_and(|id| self.has_counterexample(id))
        };
        let written = self.pool.goals[goal].written.filter(|id| self.pool.status(*id) > Status::Open);
        !self.is_plain_model && written.is_some_and(|id| self.pool.progress[&id].uses.iter().any(is_refuted))
    }

    /// The open goal that is at the lowest level, and comes first in the source. A type invariant has two levels at once,
    /// because the other goals need it.
    fn next_task(&self) -> Option<(GoalId, usize, Task)> {
        let open = self.pool.goals.ids().filter(|goal| self.is_open(*goal));
        let due = open.filter_map(|goal| Some((task_at(self.pool.goals[goal].next_task)?, goal)));
        let turn = |level: usize, goal| if level == 1 && self.is_type_invariant(goal) { 0 } else { level };
        due.min_by_key(|((level, _), goal)| (turn(*level, *goal), *goal))
            .map(|((level, task), goal)| (goal, level, task))
    }

    /// Whether most conjuncts of a goal that has had a task are type constraints.
    fn is_type_invariant(&self, goal: GoalId) -> bool {
        let conjuncts = || self.pool.goals[goal].subjects.iter().flatten().flat_map(|it| &it.conjuncts);
        2 * conjuncts().filter(|it| infer::is_type_constraint(&it.raw)).count() > conjuncts().count()
    }

    /// Whether a goal needs a proof, and may have one.
    pub(super) fn is_open(&self, goal: GoalId) -> bool {
        let known = &self.pool.goals[goal];
        let has_no_rule = |id| self.pool.derivation(id).plan.alternatives.is_empty();
        known.proof.is_none()
            && !known.is_false
            && !known.derivations.first().copied().is_some_and(has_no_rule)
    }

    /// A percentage of `--search`. A smaller value than the default does not shorten the search for a proof.
    pub(super) fn share(&self, percent: u32) -> Duration {
        let default = Duration::from_secs(DEFAULT_SEARCH.into());
        self.settings.learning.unwrap_or_default().max(default) * percent / 100
    }

    /// The work that the search may still do in vain at a level.
    fn work_left(&self, level: usize) -> Duration {
        // A user who selects obligations or sets their budget wants each to get all of it.
        if !self.selection.is_everything() || self.settings.rlimit.is_some() {
            return Duration::MAX;
        }

        let unproved = self.pool.goals.iter().filter(|goal| goal.proof.is_none());
        self.share(MAX_WASTE_PERCENT[level]).saturating_sub(unproved.map(|goal| goal.work).sum())
    }

    /// Whether tasks have been skipped or shortened for lack of budget.
    pub(super) fn has_spent_budget(&self) -> bool {
        self.work_left(0).is_zero()
    }

    fn run(&mut self, goal: GoalId, level: usize, task: Task) -> Result<()> {
        match task {
            Task::Derive => self.derive_again(goal),
            _ if self.settings.stops_at_failure => Ok(()),
            Task::Written => self.prove_as_written(goal),
            Task::Solve(round) => self.solve_latest(goal, round),
            Task::Retry(tactic) => self.retry(goal, tactic),
            Task::Refute(_) if self.is_plain_model => Ok(()),
            Task::Refute(effort) => {
                self.refute_goal(goal, effort);
                Ok(())
            }
            Task::ModelCheck => self.prove_by_model_check(goal),
            Task::Liveness(percent) => self.prove_liveness(goal, self.share(percent)),
            _ if !self.may_propose(goal, level) => Ok(()),
            Task::LargeInstances => self.search_large_instances(goal),
            Task::Types(round) if self.is_plain_model => self.prove_types(goal, round),
            Task::Types(_) | Task::Predicates(_) if level == 0 && !self.lacks_invariant(goal) => Ok(()),
            Task::Types(round) => self.prove_types(goal, round),
            Task::Predicates(round) => self.prove_predicates(goal, round),
            Task::Infer(percent) => {
                let allowance = if level == 0 {
                    self.share(percent)
                } else {
                    self.share(percent).min(self.work_left(level))
                };
                let is_refuted = self.pool.latest(goal).is_some_and(|id| self.lacks_invariant_in(id));
                self.infer(goal, allowance, level == 0 && !is_refuted)
            }
            Task::NarrowestFamily(percent) => {
                self.prove_for_narrowest_family(goal, self.share(percent).min(self.work_left(level)))
            }
        }
    }

    /// Whether proposers may work on a goal now. It waits for an earlier one that the solver may yet prove, unless
    /// it has a counterexample that this would not exclude.
    fn may_propose(&mut self, goal: GoalId, level: usize) -> bool {
        let is_whole = self.selection.selects_theorem(self.pool.name(goal)) && !self.selection.is_sharded();
        if !self.settings.may_redecompose || !is_whole || self.awaits_liveness(goal) {
            return false;
        }
        if level > 1 || self.pool.latest(goal).is_none_or(|id| self.has_counterexample(id)) {
            return true;
        }
        !self.is_after_promising_goal(goal)
    }

    /// Whether an earlier theorem about the same specification has neither a counterexample nor had all rounds.
    fn is_after_promising_goal(&mut self, goal: GoalId) -> bool {
        let is_promising = |other: &GoalId| {
            let has_rounds_left =
                |id| self.pool.progress[&id].round < Some(Round::Full) && !self.lacks_invariant_in(id);
            self.is_open(*other)
                && !self.pool.goals[*other].is_not_inductive
                && self
                    .pool
                    .latest(*other)
                    .is_some_and(|id| self.pool.status(id) == Status::Open && has_rounds_left(id))
        };
        let promising: Vec<GoalId> =
            self.pool.goals.ids().take_while(|id| *id < goal).filter(is_promising).collect();

        let own = self.pool.subjects(goal);
        let mut subjects = promising.into_iter().flat_map(|other| self.pool.subjects(other));
        subjects.any(|subject| own.iter().any(|it| it.key == subject.key))
    }

    /// Whether there is evidence that a goal needs another invariant.
    fn lacks_invariant(&self, goal: GoalId) -> bool {
        self.pool.goals[goal].is_not_inductive
            || self.pool.latest(goal).is_some_and(|id| self.lacks_invariant_in(id))
    }

    /// Whether a derivation has a counterexample, or cannot show that a term is well defined.
    fn lacks_invariant_in(&self, id: DerivationId) -> bool {
        self.has_counterexample(id) || self.has_undefined_term(id)
    }

    /// Derives a goal from the theorems before it, unless samples show that this would fail, or the next task
    /// has more to derive it from.
    fn prove_as_written(&mut self, goal: GoalId) -> Result<()> {
        let is_tried =
            self.pool.goals[goal].written.is_some_and(|id| self.pool.progress[&id].round.is_some());
        let is_superseded = self.is_plain_model && !self.pool.groups.is_empty();
        if is_tried || is_superseded || self.is_known_not_inductive(goal)? {
            return Ok(());
        }
        let Some(id) = self.derive_written(goal) else { return Ok(()) };
        self.solve(&[id], self.first_effort())
    }

    /// The effort for a new derivation that is expected to succeed.
    pub(super) fn first_effort(&self) -> Effort {
        let stops_at_failure = self.is_plain_model || self.settings.stops_at_failure;
        Effort { round: if self.is_plain_model { Round::Cheap } else { Round::Full }, stops_at_failure }
    }

    /// Whether inference has a counterexample to the induction of a goal, which the theorems before it are not
    /// about to exclude. It is asked only once it has samples.
    fn is_known_not_inductive(&mut self, goal: GoalId) -> Result<bool> {
        if !self.is_plain_model || !self.has_session(goal) || self.is_after_promising_goal(goal) {
            return Ok(false);
        }
        self.infer(goal, Duration::ZERO, true)?;
        Ok(self.pool.goals[goal].is_not_inductive)
    }

    /// Derives a goal from what is proved now, if that can make a difference.
    fn derive_again(&mut self, goal: GoalId) -> Result<()> {
        self.grant_relations(goal)?;
        let is_blocked =
            self.pool.goals[goal].derivations.iter().any(|id| self.pool.status(*id) > Status::Open);
        let is_independent =
            is_blocked && self.settings.may_redecompose && !self.is_after_promising_goal(goal);
        if self.selection.is_sharded() || self.awaits_liveness(goal) {
            return Ok(());
        }

        let assumptions = self.pool.goals[goal].assumptions.clone();
        let premises = self.pool.premises(goal, &assumptions, is_independent);
        let is_stale = self.pool.latest(goal).is_none_or(|id| self.may_gain(goal, id, &premises));
        if !is_stale || self.is_known_not_inductive(goal)? {
            return Ok(());
        }

        let Some(id) = self.derive(goal, premises, is_independent) else { return Ok(()) };
        let effort = if is_independent { Effort::until_failure(Round::Cheap) } else { self.first_effort() };
        self.solve(&[id], effort)
    }

    /// Proves a configured property by the model check, if that has covered everything that the theorem states.
    pub(super) fn prove_by_model_check(&mut self, goal: GoalId) -> Result<()> {
        // A theorem that the prover rejects may not mean what the checker has checked.
        let is_supported = |id: &DerivationId| !self.pool.derivation(*id).plan.alternatives.is_empty();
        let (name, stop) = (self.pool.name(goal), self.stop.clone());
        let is_settled = self.settings.may_redecompose
            && self.selection.is_everything()
            && self.pool.goals[goal].derivations.first().is_some_and(is_supported)
            && self
                .front
                .model
                .as_ref()
                .is_some_and(|it| it.is_settled_by_search(name, &self.solving(&stop)));
        if !is_settled {
            return Ok(());
        }

        let id = self.pool.decomposition.derive_by_model_check(self.pool.goals[goal].fact);
        self.pool.goals[goal].derivations.push(id);
        self.pool.progress.entry(id).or_default();
        self.solve(&[id], self.first_effort())
    }

    /// Gives the last derivation of a goal more solver rounds, unless it is known to fail.
    fn solve_latest(&mut self, goal: GoalId, round: Round) -> Result<()> {
        let Some(id) = self.pool.latest(goal) else { return Ok(()) };
        if self.pool.progress[&id].round >= Some(round)
            || self.has_counterexample(id)
            || self.is_known_not_inductive(goal)?
        {
            return Ok(());
        }
        self.solve(&[id], Effort::until_failure(round))
    }

    /// Proves what has become provable, and lets the goals that have had their last derivation have another.
    pub(super) fn settle(&mut self) -> Result<()> {
        loop {
            let proved = self.pool.settle(self.assumptions.granted(), self.assumptions.conditions());
            if proved.is_empty() {
                return Ok(());
            }

            for goal in proved {
                self.weaken_assumptions(goal)?;
                self.announce_proof(goal)?;
            }
            let last_level = start_of(LEVELS.len() - 1);
            for goal in self.pool.goals.ids() {
                let next_task = &mut self.pool.goals[goal].next_task;
                *next_task = last_level.min(*next_task);
            }
        }
    }
}
