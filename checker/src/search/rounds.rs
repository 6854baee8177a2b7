//! The loop of a breadth-first search, which takes the front of the queue through one round after the other.

use std::io;
use std::ops::ControlFlow;
use std::time::Duration;

use super::Search;
use super::expansion::{Expansion, Round};
use super::guided::Guide;
use super::learning::Plan;
use super::worker::{Event, Finding};
use crate::learned::N_LANES;
use crate::options::{Limit, Storage};
use crate::registers::Registers;
use crate::report::Report;

/// The states of the first job, and the least for which threads divide one.
const MIN_JOB_STATES: usize = 16;
/// The most states in a job for the closures, and in one for a diagram.
const CLOSURE_JOB_STATES: usize = 128;
const LEARNED_JOB_STATES: usize = 2048;
/// A job has about this many successors at most.
const JOB_SUCCESSORS: usize = 1 << 15;
/// Several threads get this many jobs each, so that they wait for a small part of a round. The jobs are made
/// smaller if they would take longer than this.
const JOBS_PER_THREAD: usize = 32;
const JOB_TIME: Duration = Duration::from_millis(2);
/// The discoveries of a round take about this fraction of the free memory at most.
const ROUND_DIVISOR: usize = 12;

/// The cost of one state in the last round.
struct Pace {
    n_successors: usize,
    time: Duration,
    n_bytes: usize,
}

impl Search<'_> {
    pub(super) fn explore(mut self) -> Report {
        let disk = self.ledger.disk;
        disk.checked(self.start());

        let mut pace =
            Pace { n_successors: JOB_SUCCESSORS / MIN_JOB_STATES, time: Duration::ZERO, n_bytes: 0 };
        let mut index = 0;
        let mut guide = Guide::new(&self);
        while !self.ledger.is_over() {
            let found = guide.take_turn(&mut self, |search, end| {
                while !search.ledger.is_over() && search.ledger.totals.n_expanded < end {
                    let expansions = search.expand_round(index, &pace, end);
                    pace = Pace::of(&expansions);
                    search.commit_round(expansions);
                    index += 1;
                }
            });
            if let Some(found) = found {
                return self.conclude_guided(found);
            }
        }

        let can_save = self.ledger.can_save_at_limit() && disk.failure().is_none();
        let failure = disk.failure().map(|_| Event::stateless(Finding::Limit(Limit::Disk)));
        let event = failure.or_else(|| self.ledger.finish(&self.threads));
        // All states are expanded, but the last check for lassos has reached a limit.
        if can_save && matches!(event, Some(Event { finding: Finding::Limit(_), .. })) {
            self.save_checkpoint();
        }
        self.conclude(event)
    }

    /// Queues the initial states, or restores a checkpoint.
    fn start(&mut self) -> io::Result<()> {
        if let Some(mut input) = self.options.storage.map_or(Ok(None), Storage::checkpoint_to_resume)? {
            return self.restore(&mut input).inspect_err(|_| self.ledger.totals.n_expanded = 0);
        }
        self.choose_fingerprints(self.may_learn().then(Vec::new));

        let initial = self.workers[0].discover_initial(&self.ledger);
        self.ledger.totals.n_other_states = self.workers[0].n_initial;
        self.commit(vec![initial]);
        self.keep_initial_registers();
        Ok(())
    }

    /// Expands some of the states before `end`.
    fn expand_round(&mut self, index: usize, pace: &Pace, end: usize) -> Vec<Expansion> {
        self.ledger.update_statistics();
        let (mut numbers, n_threads) = (self.ledger.next_states(), self.threads.count);
        numbers.end = numbers.end.min(end);
        let needs_all = self.large_state == Some(numbers.start);
        if let Some(large) = self.large_state.filter(|it| numbers.contains(it)) {
            numbers.end = large + usize::from(needs_all);
        }

        let (n_bytes, plan) = (self.make_room(needs_all), self.plan_learning().filter(|_| !needs_all));
        let max_states = (n_bytes / ROUND_DIVISOR / pace.n_bytes.max(1)).max(1);

        let size = self.job_size(pace, plan.as_ref(), numbers.len()).min(max_states);
        let n_jobs = if n_threads == 1 { 1 } else { n_threads * JOBS_PER_THREAD.min(max_states / size) };

        let end = numbers.end.min(numbers.start + n_jobs * size);
        let jobs: Vec<_> = self
            .queue
            .jobs(numbers.start..end, size)
            .take(if n_threads == 1 { 1 } else { usize::MAX })
            .collect();
        let n_shards = if jobs.len() == 1 {
            1
        } else if n_threads.is_power_of_two() {
            n_threads
        } else {
            4 * n_threads.next_power_of_two()
        };
        let round = Round {
            index,
            n_shards: n_shards.min(self.ledger.seen.table.n_segments()),
            n_bytes,
            is_timed: plan.is_some() || numbers.len() >= MIN_JOB_STATES,
            plan,
        };

        self.dispatch(jobs, |worker, job, ledger| {
            let expansion = worker.expand_job(job, &round, ledger);
            if expansion.event.is_some() {
                ControlFlow::Break(expansion)
            } else {
                ControlFlow::Continue(expansion)
            }
        })
    }

    fn job_size(&self, pace: &Pace, plan: Option<&Plan>, n_queued: usize) -> usize {
        let (unit, mut size) =
            if plan.is_some() { (N_LANES, LEARNED_JOB_STATES) } else { (MIN_JOB_STATES, CLOSURE_JOB_STATES) };
        if plan.is_some() || self.threads.count > 1 {
            size = size.min((JOB_TIME.as_nanos() / pace.time.as_nanos().max(1)) as usize);
        }
        if plan.is_some() && self.threads.count > 1 {
            size = size.min(n_queued / self.threads.count / JOBS_PER_THREAD);
        }

        let most =
            (JOB_SUCCESSORS / pace.n_successors.max(1)).min(plan.map_or(usize::MAX, Plan::max_states)).max(1);
        size.max(1).next_multiple_of(unit).min(if most > unit { most - most % unit } else { most })
    }

    /// Commits as many expansions at once as cannot end the search. Those that are dropped stay in the queue.
    fn commit_round(&mut self, mut expansions: Vec<Expansion>) {
        self.learning.record(&expansions);

        // A successor is not checked if an earlier job has found it in another form, so such a job is
        // repeated.
        let has_other_forms =
            self.model.code.view.is_some() || self.workers[0].fingerprinter.symmetry.is_some();
        if has_other_forms && expansions.len() > 1 {
            expansions.pop_if(|it| it.event.as_ref().is_some_and(|event| event.successor.is_some()));
        }

        self.postpone_large_state(&mut expansions);

        // The registers of the workers fit only the states between two rounds.
        let has_registers = self.model.source.side_effects.writes_registers();
        if has_registers && self.ledger.can_save_at_limit() && self.may_reach_limit(&expansions) {
            self.save_checkpoint();
        }

        let is_beyond_limit = self.ledger.is_beyond_limit();
        while !expansions.is_empty() && is_beyond_limit == self.ledger.is_beyond_limit() {
            let n_ordinary = self.ledger.n_ordinary(&expansions);
            let may_save = n_ordinary == 0 && !has_registers && self.ledger.can_save_at_limit();
            if may_save && self.ledger.reaches_limit(&expansions[0]) {
                self.save_checkpoint();
            }
            let rest = expansions.split_off(n_ordinary.max(1));
            self.commit(std::mem::replace(&mut expansions, rest));
        }

        self.registers().for_each(Registers::commit);
        self.ledger.end_round(&self.threads);
        if !self.ledger.is_over() {
            self.ledger.event = self.check_periodic().err().map(Event::stateless);
        }
        if !self.ledger.is_over() && self.ledger.is_checkpoint_due() {
            self.save_checkpoint();
        }
    }

    fn may_reach_limit(&self, expansions: &[Expansion]) -> bool {
        match expansions {
            [only] => self.ledger.reaches_limit(only),
            _ => self.ledger.n_ordinary(expansions) < expansions.len(),
        }
    }

    /// A worker that has run out of memory had only its share, which the earlier states of the round had
    /// filled. So the search ends only if the state also fails in a round of its own, with the queue on disk.
    fn postpone_large_state(&mut self, expansions: &mut Vec<Expansion>) {
        let Some(Expansion {
            numbers,
            event: Some(Event { finding: Finding::Limit(Limit::Memory), parent, .. }),
            ..
        }) = expansions.last()
        else {
            return;
        };
        let state = Some(if numbers.contains(parent) { *parent } else { numbers.start });
        if state == self.large_state || self.options.storage.is_none() {
            return;
        }
        self.large_state = state;
        expansions.pop();
        if self.model.source.side_effects.writes_registers() {
            expansions.clear();
            self.registers().for_each(|registers| *registers = registers.committed());
        }
    }

    fn commit(&mut self, expansions: Vec<Expansion>) {
        self.ledger.commit(expansions, &mut self.queue, &self.threads);
    }
}

impl Pace {
    fn of(expansions: &[Expansion]) -> Self {
        let n_states = expansions.iter().map(|it| it.numbers.len()).sum::<usize>().max(1);
        Self {
            n_successors: expansions.iter().map(Expansion::n_successors).sum::<usize>() / n_states,
            time: expansions.iter().map(|it| it.cost.time).sum::<Duration>() / n_states as u32,
            n_bytes: expansions.iter().map(|it| it.cost.n_bytes).sum::<usize>() / n_states,
        }
    }
}
