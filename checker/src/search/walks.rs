//! Random walks. Every successor is checked. As in TLC's simulation mode, a step first picks an action, and
//! then one of its successors inside the constraints.
//!
//! A walk depends only on its number, and the results are taken in that order, so they do not depend on the
//! threads.

use std::ops::Range;

use super::cover::Cover;
use super::ledger::add_counts;
use super::replay::Waypoint;
use super::worker::{Finding, Worker};
use super::{Search, walk_graph};
use crate::heap::{Id, mix, mix_pair};
use crate::liveness::Allowance;
use crate::machine::{Counters, Sampling};
use crate::model::Deadlock;
use crate::options::{Limit, Progress, Walks};
use crate::report::{Report, ViolationKind};
use crate::trace::Trace;

/// The most walks that each of several threads takes before their results are collected.
const MAX_BATCH: u64 = 256;

/// The record of one walk.
#[derive(Default)]
struct Walk {
    path: Vec<Waypoint<'static>>,
    /// The action of each step.
    actions: Vec<u32>,
    /// The states that were generated but not taken, and the initial one.
    n_other_states: u64,
    /// For the liveness check: the fingerprint of each state, and the check of each state of a lasso.
    visited: Vec<u64>,
    checks: Vec<u32>,
    is_stuck: bool,
    finding: Option<Finding>,
}

impl Search<'_> {
    pub(super) fn walk(mut self, walks: Walks) -> Report {
        self.start_workers();
        let n_threads = self.threads.count;
        let (mut n_states, mut deadlock, mut last) = (0, None, Walk::default());
        let mut cover = Cover::default();

        while self.ledger.totals.n_walks < walks.count && last.finding.is_none() {
            let first = self.ledger.totals.n_walks;
            let size = if n_threads == 1 { 1 } else { first.clamp(1, MAX_BATCH) * n_threads as u64 };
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
        }

        for worker in &self.workers {
            add_counts(&mut self.ledger.witnessed, &worker.found.witnessed);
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
            let mut taken: Vec<Walk> = Vec::new();
            for number in numbers.clone().skip(worker.index * share as usize).take(share as usize) {
                if taken.last().is_some_and(|it| it.finding.is_some()) {
                    break;
                }
                worker.m.effects.counters = Counters { walks: number + 1, ..counters };
                taken.push(worker.take_walk(number, mix_pair(seed, number)));
            }
            taken
        };

        self.threads.each(self.workers.iter_mut(), take).into_iter().flatten().collect()
    }
}

impl Worker<'_> {
    fn take_walk(&mut self, number: u64, seed: u64) -> Walk {
        let mut walk = Walk::default();
        self.allow_garbage(0);
        self.found.edges = crate::liveness::Edges::default();

        let result = self.start(number, seed, &mut walk).and_then(|has_state| {
            while has_state
                && walk.path.len() <= self.options.limits.depth
                && self.advance(seed, &mut walk)?
            {}
            if walk.is_stuck && matches!(self.model.task.deadlock, Deadlock::Forbid(_)) {
                return Err(Finding::Violated(ViolationKind::Deadlock, 0));
            }
            let Some(liveness) = self.model.liveness().filter(|_| has_state) else { return Ok(()) };

            self.successors.clear();
            self.record_edges(liveness, &[])?;
            let allowance = Allowance { n_bytes: self.options.limits.memory, stop: self.options.stop };
            walk_graph::find_lasso(liveness, &walk.visited, &self.found.edges, allowance, &mut walk.checks)
        });
        Walk { finding: result.err(), ..walk }
    }

    /// Picks an initial state, if there is one. They are the same in every walk, so they are generated once
    /// and kept in `parents`, each with its position.
    fn start(&mut self, number: u64, seed: u64, walk: &mut Walk) -> Result<bool, Finding> {
        let n = self.m.n_variables;
        (self.m.effects.counters.level, self.m.effects.walk) = (1, 0);
        if self.parents.is_empty() {
            let (produced, inside) = self.checked_successors(walk, 0)?;
            walk.n_other_states = if number == 0 { (produced.len() / (n + 1)) as u64 } else { 0 };
            for position in inside {
                self.parents.extend_from_slice(&produced[position * (n + 1)..][..n]);
                self.parents.push(Id(position as u32));
            }
        }

        let n_initial = self.parents.len() / (n + 1);
        let Some(row) = self.parents.chunks_exact(n + 1).nth(mix_pair(seed, 0) as usize % n_initial.max(1))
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

    /// Takes a step, if there is one.
    fn advance(&mut self, seed: u64, walk: &mut Walk) -> Result<bool, Finding> {
        let (n, random, liveness) =
            (self.m.n_variables, mix_pair(seed, walk.path.len() as u64), self.model.liveness());
        self.m.tick().map_err(|_| self.limit())?;
        self.collect_garbage();
        self.m.effects.counters.level = walk.path.len();

        let (produced, mut inside) = self.checked_successors(walk, random)?;
        walk.is_stuck = produced.is_empty();
        walk.n_other_states += (produced.len() / (n + 1)) as u64 - u64::from(!inside.is_empty());
        let action_of = |position: &usize| produced[position * (n + 1) + n].0;
        let mut actions: Vec<u32> = inside.iter().map(action_of).collect();
        actions.sort_unstable();
        actions.dedup();
        let Some(&action) = actions.get(random as usize % actions.len().max(1)) else { return Ok(false) };

        inside.retain(|position| action_of(position) == action);
        let position = inside[mix(random) as usize % inside.len()];
        let state = &produced[position * (n + 1)..][..n];
        if let Some(liveness) = liveness {
            let fingerprint = self.fingerprint(state)?;
            self.successors = vec![(position, fingerprint)];
            self.record_edges(liveness, &produced)?;
            walk.visited.push(fingerprint);
        }

        walk.path.push(Waypoint::Position(position, random));
        walk.actions.push(action);
        self.current = state.to_vec();
        Ok(true)
    }

    /// Generates the states among which a walk chooses.
    pub(super) fn generate_for_walk(&mut self, is_initial: bool, random: u64) -> Result<(), Finding> {
        // A loop can be repeated only if the draws in a state are the same at each visit.
        self.m.effects.walk = if self.model.liveness().is_some() { 0 } else { random };

        if self.options.samples_steps && !is_initial {
            self.m.sampling = Some(Sampling { random, n_wanted: 1, action: None });
            let result = self.generate(false);
            self.m.sampling = None;
            // A sample omits stuttering steps and most of a large set, so an empty one shows no deadlock.
            if result.is_err() || !self.m.produced.is_empty() {
                return result;
            }
        }
        self.generate(is_initial)
    }

    /// Generates and checks the states that may come next. Returns them, and the positions of those that
    /// satisfy the constraints.
    fn checked_successors(&mut self, walk: &mut Walk, random: u64) -> Result<(Vec<Id>, Vec<usize>), Finding> {
        let (n, is_initial) = (self.m.n_variables, walk.path.is_empty());
        self.generate_for_walk(is_initial, random)?;
        let produced = std::mem::take(&mut self.m.produced);

        let mut inside = Vec::new();
        for (position, row) in produced.chunks_exact(n + 1).enumerate() {
            self.m.effects.counters.generated += 1;
            let checked = self
                .check(&row[..n], is_initial, true)
                .and_then(|()| self.is_in_model(&row[..n], is_initial));
            if checked.inspect_err(|_| walk.path.push(Waypoint::Position(position, random)))? {
                inside.push(position);
            }
        }
        if self.m.effects.wants_exit {
            return Err(Finding::Limit(Limit::Exit));
        }
        Ok((produced, inside))
    }
}
