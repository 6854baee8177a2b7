//! Random walks. Each takes `walk_steps` on the closures, or in `walk_batches` on a learned diagram.
//!
//! A walk depends only on its number, and the results are taken in that order, so they do not depend on the
//! threads.

use std::ops::Range;
use std::time::Instant;

use super::cover::Cover;
use super::ledger::add_counts;
use super::replay::Waypoint;
use super::worker::{Finding, Worker};
use super::{Search, walk_graph};
use crate::heap::{Id, mix_pair};
use crate::learned::N_LANES;
use crate::liveness::{Allowance, Edges};
use crate::machine::Counters;
use crate::model::Deadlock;
use crate::options::{Limit, Progress, Walks};
use crate::registers::Registers;
use crate::report::{Report, ViolationKind};
use crate::trace::Trace;

/// The statistics of `TLCGet` are updated after each block of walks, which is this fraction of the earlier walks.
const BLOCK_DIVISOR: u64 = 16;
const MAX_BLOCK_WALKS: u64 = 1024;
/// The walks of one thread that are recorded together have at most about this many steps.
const MAX_SHARE_STEPS: usize = 1 << 20;

/// The record of one walk.
#[derive(Clone, Default)]
pub(super) struct Walk {
    /// Determines its choices.
    pub(super) seed: u64,
    pub(super) path: Vec<Waypoint<'static>>,
    /// The action of each step.
    pub(super) actions: Vec<u32>,
    /// The states that were generated but not taken, and the initial one.
    pub(super) n_other_states: u64,
    /// For the liveness check: the fingerprint of each state, and the check of each state of a lasso.
    pub(super) visited: Vec<u64>,
    checks: Vec<u32>,
    /// Whether its last state has no successor at all.
    pub(super) is_stuck: bool,
    pub(super) finding: Option<Finding>,
}

impl Walk {
    pub(super) fn new(seed: u64, number: u64) -> Self {
        Self { seed: mix_pair(seed, number), ..Self::default() }
    }

    /// The number that determines its next step.
    pub(super) fn random(&self) -> u64 {
        mix_pair(self.seed, self.path.len() as u64)
    }
}

impl Search<'_> {
    pub(super) fn walk(mut self, walks: Walks) -> Report {
        self.start_workers();
        let (mut n_states, mut deadlock, mut last) = (0, None, Walk::default());
        let mut cover = Cover::default();

        while self.ledger.totals.n_walks < walks.count && last.finding.is_none() {
            let first = self.ledger.totals.n_walks;
            let size = self.n_next_walks();
            for walk in self.take_walks(first..walks.count.min(first.saturating_add(size)), walks.seed) {
                n_states += walk.path.len();
                self.record(&walk);
                if let Some(observer) = self.options.walk_observer {
                    observer(&self.replay(&walk.path));
                }
                if self.options.keeps_walks {
                    cover.offer(&walk.path, &walk.actions);
                }
                if walk.is_stuck && self.model.task.deadlock == Deadlock::Warn && deadlock.is_none() {
                    deadlock = Some(self.replay(&walk.path));
                }

                let is_enough = n_states >= self.options.limits.states;
                last = Walk {
                    finding: walk.finding.or(is_enough.then_some(Finding::Limit(Limit::States))),
                    ..walk
                };
                if last.finding.is_some() {
                    break;
                }
            }
            (self.options.progress)(Progress { n_states, ..self.ledger.progress() });

            self.registers().for_each(Registers::commit);
            last.finding = last.finding.or_else(|| match self.check_periodic().err()? {
                // As in TLC, that is how a simulation ends itself.
                Finding::Violated(..) => Some(Finding::Limit(Limit::Exit)),
                finding @ (Finding::Error(_) | Finding::Limit(_) | Finding::Lasso(_)) => Some(finding),
            });
        }

        for worker in &self.workers {
            add_counts(&mut self.ledger.witnessed, &worker.found.witnessed);
            self.learning.counts.add(worker.walk_learning.counts);
        }

        let trace = match &last.finding {
            Some(Finding::Violated(..) | Finding::Error(_)) => self.replay(&last.path),
            Some(Finding::Lasso(lasso)) => self.trace_of(lasso, &|state| last.checks[state as usize]),
            Some(Finding::Limit(_)) | None => Trace::default(),
        };
        // A property that cannot be compiled does not keep the others from being checked.
        let finding =
            last.finding.or_else(|| self.model.liveness.as_ref().err().cloned().map(Finding::Error));
        let walks = cover.into_paths().iter().map(|path| self.replay(path)).collect();
        Report { n_states, deadlock, walks, ..self.report(finding, trace) }
    }

    /// The number of walks that are taken before their results are collected.
    fn n_next_walks(&self) -> u64 {
        let totals = &self.ledger.totals;
        let n_threads = self.threads.count as u64;
        if self.model.source.side_effects.reads_statistics {
            return (totals.n_walks / BLOCK_DIVISOR).clamp(1, MAX_BLOCK_WALKS);
        }
        let may_batch = self.workers[0].may_batch_walks();
        if n_threads == 1 && !may_batch {
            return 1;
        }

        let most = (MAX_SHARE_STEPS / totals.depth.max(1)).clamp(1, N_LANES) as u64;
        n_threads
            * if may_batch && self.options.learning.is_forced() {
                most
            } else {
                totals.n_walks.clamp(1, most)
            }
    }

    fn record(&mut self, walk: &Walk) {
        let totals = &mut self.ledger.totals;
        totals.n_walks += 1;
        totals.n_other_states += walk.n_other_states;
        totals.depth = totals.depth.max(walk.path.len().saturating_sub(1));
        walk.actions.iter().for_each(|action| totals.transitions[*action as usize] += 1);
    }

    /// The walks with these numbers, in order, at least up to the first that has a finding.
    fn take_walks(&mut self, numbers: Range<u64>, seed: u64) -> Vec<Walk> {
        let (counters, share) =
            (self.ledger.counters(), (numbers.end - numbers.start).div_ceil(self.workers.len() as u64));
        let take = |worker: &mut Worker<'_>| {
            let first = numbers.start + worker.index as u64 * share;
            worker.take_walks(first..numbers.end.min(first + share), seed, counters)
        };
        self.threads.each(self.workers.iter_mut(), take).into_iter().flatten().collect()
    }
}

impl Worker<'_> {
    fn take_walks(&mut self, mut numbers: Range<u64>, seed: u64, counters: Counters) -> Vec<Walk> {
        let mut taken: Vec<Walk> = Vec::new();
        while !numbers.is_empty() && taken.last().is_none_or(|it| it.finding.is_none()) {
            self.allow_garbage(self.walk_learning.n_steps());
            if let Some(walks) = self.take_batch(numbers.clone(), seed) {
                numbers.start += walks.len() as u64;
                taken.extend(walks);
                continue;
            }

            self.m.effects.counters = Counters { walks: numbers.start + 1, ..counters };
            let mut walk = Walk::new(seed, numbers.start);
            match self.start(numbers.start, &mut walk) {
                Ok(true) => self.complete(&mut walk),
                result => walk.finding = result.err(),
            }
            taken.push(walk);
            numbers.start += 1;
        }
        taken
    }

    /// Takes the remaining steps of a walk on the closures, from [`Self::current`].
    pub(super) fn complete(&mut self, walk: &mut Walk) {
        let started = Instant::now();
        let n_before = walk.path.len();
        walk.finding = self.take_steps(walk).and_then(|()| self.check_end(walk)).err();
        self.walk_learning.record_closures(started.elapsed(), walk.path.len() + 1 - n_before);
    }

    fn take_steps(&mut self, walk: &mut Walk) -> Result<(), Finding> {
        self.found.edges = Edges::default();
        while walk.path.len() <= self.options.limits.depth {
            self.collect_garbage();
            if !self.advance(walk)? {
                break;
            }
            self.walk_learning.offer_sample(&self.current);
        }
        Ok(())
    }

    /// Checks for a deadlock and for a lasso.
    pub(super) fn check_end(&mut self, walk: &mut Walk) -> Result<(), Finding> {
        if walk.is_stuck && matches!(self.model.task.deadlock, Deadlock::Forbid(_)) {
            return Err(Finding::Violated(ViolationKind::Deadlock, 0));
        }
        let Some(liveness) = self.model.liveness() else { return Ok(()) };

        self.successors.clear();
        self.record_edges(liveness, &[])?;
        let allowance = Allowance { n_bytes: self.options.limits.memory, stop: self.options.stop };
        walk_graph::find_lasso(liveness, &walk.visited, &self.found.edges, allowance, &mut walk.checks)
    }

    /// Picks an initial state, if there is one. They are the same in every walk, so they are generated once
    /// and kept in `parents`, each with its position.
    pub(super) fn start(&mut self, number: u64, walk: &mut Walk) -> Result<bool, Finding> {
        let n = self.m.n_variables;
        (self.m.effects.counters.level, self.m.effects.walk) = (1, 0);
        if self.parents.is_empty() {
            self.generate_for_walk(true, 0)?;
            let inside = self.check_produced(walk, |position| Waypoint::Position(position, 0))?;
            let produced = std::mem::take(&mut self.m.produced);
            walk.n_other_states = if number == 0 { (produced.len() / (n + 1)) as u64 } else { 0 };
            for position in inside {
                self.parents.extend_from_slice(&produced[position * (n + 1)..][..n]);
                self.parents.push(Id(position as u32));
            }
        }

        let n_initial = self.parents.len() / (n + 1);
        let Some(row) = self.parents.chunks_exact(n + 1).nth(walk.random() as usize % n_initial.max(1))
        else {
            return Ok(false);
        };
        walk.path.push(Waypoint::Position(row[n].0 as usize, 0));
        self.current = row[..n].to_vec();
        if self.model.liveness().is_some() {
            walk.visited.push(self.fingerprint(&self.current.clone())?);
        }
        Ok(true)
    }
}
