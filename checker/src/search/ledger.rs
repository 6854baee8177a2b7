//! The record of a breadth-first search: which states exist, their numbers and their parents.
//!
//! Expansions are committed in the order of their states, so nothing here depends on the number of threads.
//! The work for each state is done in parallel; only that for each expansion is serial.

use std::ops::Range;

use serde::{Deserialize, Serialize};

use super::NO_PARENT;
use super::disk::Disk;
use super::expansion::{Discovery, Expansion, Findings};
use super::origins::{Block, Origins};
use super::queue::{Chunk, Queue};
use super::seen::Seen;
use super::worker::{Event, Finding};
use crate::liveness::{Allowance, StateGraph};
use crate::machine::Counters;
use crate::model::Model;
use crate::options::{Limit, Options, Progress, Storage};
use crate::report::ViolationKind;
use crate::threads::{Threads, lock};
use crate::value::Value;

/// Progress is reported after this many states at the earliest, and at each new level.
pub(super) const PROGRESS_STATES: usize = 128;
/// After the limit on states is reached, about this many more states of that level are expanded, so that
/// their successors are still checked. No job is as long.
const LOOKAHEAD_STATES: usize = 32 * PROGRESS_STATES;
/// Lassos are looked for when this many states are expanded, then whenever their number has grown by the
/// factor, and at the end. So a lasso is found even in an infinite model.
const FIRST_LASSO_CHECK: usize = 1 << 16;
const LASSO_CHECK_FACTOR: usize = 8;
/// The statistics of `TLCGet` are exact for this many states. Afterwards they are updated between blocks of states,
/// which threads and batches can share. A block is at most this fraction of the search, and has this many states.
const N_EXACT_STATES: usize = 1 << 14;
const BLOCK_DIVISOR: usize = 16;
const MAX_BLOCK_STATES: usize = 1 << 13;
/// Of the violations after which a search goes on, this many get a trace.
pub(super) const MAX_PASSED: usize = 1000;

/// An expansion with only those of its discoveries that get a number.
struct Numbered {
    expansion: Expansion,
    origins: Block,
    /// The number of discoveries of each action.
    discoveries: Vec<u64>,
    /// For the liveness check.
    fingerprints: Vec<u64>,
    n_bytes: usize,
    /// The parent of the first discovery beyond the limit on states.
    overflow: Option<usize>,
}

/// A violation after which the search went on.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Passed {
    pub(super) kind: ViolationKind,
    pub(super) position: usize,
    pub(super) parent: usize,
    pub(super) successor: Vec<Value>,
}

/// The counts and minor findings of a search.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Totals {
    /// The states with lower numbers are expanded and committed.
    pub(super) n_expanded: usize,
    /// The greatest number of steps from an initial state.
    pub(super) depth: usize,
    /// For each action, the number of steps that it generated, and of states that it discovered.
    pub(super) transitions: Vec<u64>,
    pub(super) discoveries: Vec<u64>,
    /// The first state without successors.
    pub(super) deadlock: Option<usize>,
    /// The first violations after which the search went on, and the number of all.
    pub(super) passed: Vec<Passed>,
    pub(super) n_passed: usize,
    /// The distinct initial states, and the generated states besides those of `transitions`.
    pub(super) n_initial: usize,
    pub(super) n_other_states: u64,
    pub(super) n_walks: u64,
    next_lasso_check: usize,
}

impl Totals {
    pub(super) fn n_generated(&self) -> u64 {
        self.n_other_states + self.transitions.iter().sum::<u64>()
    }
}

/// What the threads of a search share, besides the queue.
pub(super) struct Ledger<'a> {
    model: &'a Model,
    options: &'a Options<'a>,
    pub(super) disk: &'a Disk<'a>,
    pub(super) seen: Seen,
    pub(super) origins: Origins,
    pub(super) totals: Totals,
    pub(super) graph: Option<StateGraph>,
    /// For each predicate under `_POSSIBLE`, how often it was true.
    pub(super) witnessed: Vec<u64>,
    /// The figures for `TLCGet` in the current block of states.
    pub(super) statistics: Counters,
    /// The memory of a guided search beside this one.
    pub(super) n_reserved_bytes: usize,

    /// Once the limit on states is reached: the state at which the search ends.
    overflow: Option<usize>,
    pub(super) event: Option<Event>,
    pub(super) has_no_fair_behavior: bool,
}

impl<'a> Ledger<'a> {
    pub(super) fn new(model: &'a Model, options: &'a Options<'a>, disk: &'a Disk<'a>) -> Self {
        let liveness = model.liveness().filter(|_| options.walks.is_none());
        // The graph of a liveness check stays in memory, and outweighs the fingerprints.
        let may_spill = disk.storage.is_some() && liveness.is_none();
        let totals = Totals {
            transitions: vec![0; model.actions.len()],
            discoveries: vec![0; model.actions.len()],
            next_lasso_check: FIRST_LASSO_CHECK,
            ..Totals::default()
        };
        Self {
            model,
            options,
            disk,
            seen: Seen::new(may_spill.then_some(options.limits.memory)),
            origins: Origins::default(),
            totals,
            graph: liveness.map(|liveness| StateGraph::new(liveness.atoms.len())),
            overflow: None,
            witnessed: vec![0; model.code.possible.len()],
            statistics: Counters::default(),
            n_reserved_bytes: 0,
            event: None,
            has_no_fair_behavior: false,
        }
    }

    /// Past the limit on states, some fingerprints have no number, so the search could not be resumed.
    pub(super) fn is_checkpoint_due(&self) -> bool {
        self.overflow.is_none() && self.disk.storage.is_some_and(Storage::is_checkpoint_due)
    }

    /// Whether a checkpoint is wanted at a limit, and could be resumed if it were saved now.
    pub(super) fn can_save_at_limit(&self) -> bool {
        self.event.is_none()
            && self.overflow.is_none()
            && self.disk.storage.is_some_and(Storage::saves_at_limit)
    }

    pub(super) fn is_beyond_limit(&self) -> bool {
        self.overflow.is_some()
    }

    /// The number of further states that get a number.
    fn room(&self) -> usize {
        self.options.limits.states.saturating_sub(self.origins.len())
    }

    /// How many of the next expansions certainly reach no limit and have no event.
    pub(super) fn n_ordinary(&self, expansions: &[Expansion]) -> usize {
        let totals = expansions.iter().scan(0, |total, it| {
            *total += it.found.discovered.len();
            it.event.is_none().then_some(*total)
        });
        totals.take_while(|total| *total <= self.room()).count()
    }

    /// Whether the next expansion ends the search without an answer.
    pub(super) fn reaches_limit(&self, Expansion { found, event, .. }: &Expansion) -> bool {
        match event {
            Some(event) => matches!(event.finding, Finding::Limit(limit) if limit != Limit::Exit),
            None => {
                found.discovered.iter().filter(|it| !self.seen.table.contains(it.fingerprint)).count()
                    > self.room()
            }
        }
    }

    /// The states that the next round may expand.
    pub(super) fn next_states(&self) -> Range<usize> {
        let lasso_check = if self.graph.is_some() { self.totals.next_lasso_check } else { usize::MAX };
        let first = self.totals.n_expanded;
        let block_end = self.block_size().map_or(usize::MAX, |size| (first + 1).next_multiple_of(size));
        first..self.overflow.unwrap_or(usize::MAX).min(self.origins.len()).min(lasso_check).min(block_end)
    }

    /// The number of states that see the same statistics, if the model reads any.
    fn block_size(&self) -> Option<usize> {
        self.model.source.side_effects.reads_statistics.then(|| match self.totals.n_expanded {
            ..N_EXACT_STATES => 1,
            n_expanded => MAX_BLOCK_STATES.min(1 << (n_expanded / BLOCK_DIVISOR).ilog2()),
        })
    }

    /// Updates the statistics if a block begins, or the search has just been resumed.
    pub(super) fn update_statistics(&mut self) {
        let is_due = self.block_size().is_some_and(|size| self.totals.n_expanded.is_multiple_of(size));
        if is_due || self.statistics.distinct == 0 {
            let counters = self.counters();
            self.statistics = Counters { queue: counters.queue.saturating_sub(1), ..counters };
        }
    }

    pub(super) fn is_over(&self) -> bool {
        self.event.is_some()
            || self.disk.failure().is_some()
            || self.totals.n_expanded >= self.overflow.unwrap_or(self.origins.len())
    }

    /// Whether the search is over, and not only by a limit.
    pub(super) fn has_answer(&self) -> bool {
        match &self.event {
            Some(event) => !matches!(event.finding, Finding::Limit(limit) if limit != Limit::Exit),
            None => self.overflow.is_none() && self.is_over(),
        }
    }

    /// Makes room for the discoveries of a round.
    pub(super) fn make_room(&mut self, threads: &Threads) {
        if self.seen.make_room(self.disk, threads) {
            self.origins.spill(self.disk, threads);
        }
    }

    /// The memory that is left besides the ledger.
    pub(super) fn n_free_bytes(&self) -> usize {
        let n_bytes = self.seen.n_peak_bytes()
            + self.n_reserved_bytes
            + self.origins.n_bytes()
            + self.graph.as_ref().map_or(0, StateGraph::n_peak_bytes);
        self.options.limits.memory.saturating_sub(n_bytes)
    }

    /// Records the expansions of the next states, and queues their new states. If there are several, they are
    /// ordinary.
    pub(super) fn commit(&mut self, expansions: Vec<Expansion>, queue: &mut Queue, threads: &Threads) {
        let table = &mut self.seen.table;
        let n_discovered = expansions.iter().map(|it| it.found.discovered.len()).sum();
        table.reserve(n_discovered, threads);
        let known =
            threads.map(table.shards(expansions[0].shards.len()).enumerate(), |(position, mut shard)| {
                expansions.iter().map(|it| shard.insert_all(&it.shards[position])).collect::<Vec<_>>()
            });
        table.len += n_discovered - known.iter().flatten().map(Vec::len).sum::<usize>();

        let numbered = threads.map(expansions.into_iter().enumerate(), |(position, expansion)| {
            self.number(expansion, known.iter().flat_map(|of_shard| &of_shard[position]))
        });

        let before = (self.totals.n_expanded / PROGRESS_STATES, self.totals.depth);
        for it in numbered {
            self.append(it, queue);
        }
        queue.advance(self.totals.n_expanded);
        if before != (self.totals.n_expanded / PROGRESS_STATES, self.totals.depth)
            || self.totals.n_expanded == 0
        {
            (self.options.progress)(self.progress());
        }
    }

    /// Drops the discoveries of an expansion that were known, or are beyond the limit.
    fn number<'k>(&self, mut expansion: Expansion, known: impl Iterator<Item = &'k u32>) -> Numbered {
        let discovered = std::mem::take(&mut expansion.found.discovered);
        let mut kept = (0..discovered.len() as u32).collect::<Vec<_>>();
        known.for_each(|position| kept[*position as usize] = u32::MAX);
        kept.retain(|it| *it != u32::MAX);
        let overflow = kept.get(self.room()).map(|it| discovered[*it as usize].parent);
        kept.truncate(self.room());

        let (mut origins, mut discoveries) =
            (Block::with_capacity(kept.len()), vec![0; self.model.actions.len()]);
        let new = kept.iter().map(|it| discovered[*it as usize]);
        for Discovery { fingerprint, parent, action } in new.clone() {
            origins.push(parent, fingerprint as u32);
            discoveries[action as usize] += u64::from(parent != NO_PARENT);
        }
        let fingerprints =
            if self.graph.is_some() { new.map(|it| it.fingerprint).collect() } else { Vec::new() };

        expansion.shards = Vec::new();
        expansion
            .found
            .passed
            .retain(|(discovery, _)| discovery.is_none_or(|it| kept.binary_search(&(it as u32)).is_ok()));
        let positions = (kept.len() < discovered.len()).then_some(&kept[..]);
        let n_kept_bytes = lock(&expansion.states).keep(positions, self.model.source.graph.n_variables);
        let n_bytes = lock(&expansion.states).pack().unwrap_or(n_kept_bytes);
        Numbered { expansion, origins, discoveries, fingerprints, n_bytes, overflow }
    }

    fn append(&mut self, numbered: Numbered, queue: &mut Queue) {
        let Numbered { expansion, origins, discoveries, fingerprints, n_bytes, overflow } = numbered;
        let (Expansion { numbers, level, found, form, states, event, .. }, totals) =
            (expansion, &mut self.totals);
        let new = self.origins.len()..self.origins.len() + origins.len();
        if let (Some(parent), None) = (overflow, self.overflow) {
            let end = (parent - parent % PROGRESS_STATES).saturating_add(LOOKAHEAD_STATES);
            self.overflow = Some(end.min(queue.end_of_level(level).unwrap_or(new.start)));
        }

        totals.n_initial += if level == 0 { new.len() } else { 0 };
        totals.depth = if new.is_empty() { totals.depth } else { level };
        self.origins.push(origins);
        queue.push(Chunk { numbers: new, level: level + 1, form, states, n_bytes });
        if let Some(graph) = &mut self.graph {
            graph.add_states(fingerprints, level == 0);
            graph.add_edges(found.edges);
        }

        totals.n_passed += found.passed.len();
        totals.passed.extend(found.passed.into_iter().map(|it| it.1).take(MAX_PASSED - totals.passed.len()));
        totals.deadlock = totals.deadlock.or(found.deadlock);
        add_counts(&mut totals.transitions, &found.transitions);
        add_counts(&mut totals.discoveries, &discoveries);
        add_counts(&mut self.witnessed, &found.witnessed);

        // Where a job ends depends on the threads, so the count stops at the state of an event.
        totals.n_expanded = match &event {
            Some(Event { parent: NO_PARENT, .. }) => numbers.start,
            Some(Event { parent, .. }) => parent + 1,
            None => numbers.end,
        };
        self.event = event;
    }

    /// Records what a depth-first search has found from one state of a level. It keeps the origins itself.
    pub(super) fn record_without_origins(&mut self, found: &Findings, level: usize, threads: &Threads) {
        self.make_room(threads);
        self.seen.add(&found.discovered.iter().map(|it| it.fingerprint).collect::<Vec<_>>(), threads);
        self.count_without_origins(found, level);
    }

    /// Does the same for a search that also keeps the fingerprints.
    pub(super) fn count_without_origins(&mut self, found: &Findings, level: usize) {
        self.origins.skip(found.discovered.len());
        let totals = &mut self.totals;
        totals.n_expanded += usize::from(level > 0);
        totals.n_passed += found.passed.len();
        for discovery in &found.discovered {
            totals.depth = totals.depth.max(level);
            totals.n_initial += usize::from(level == 0);
            totals.discoveries[discovery.action as usize] += u64::from(level > 0);
        }
        add_counts(&mut totals.transitions, &found.transitions);
        add_counts(&mut self.witnessed, &found.witnessed);
    }

    /// Looks for a lasso if that is due.
    pub(super) fn end_round(&mut self, threads: &Threads) {
        if self.totals.n_expanded >= self.totals.next_lasso_check && !self.is_over() {
            self.totals.next_lasso_check *= LASSO_CHECK_FACTOR;
            // A limit that ends this check is met again by the search, or by the last check.
            self.event = self.find_lasso(threads).ok().flatten();
        }
    }

    /// The event that ended the search, after the last check for lassos.
    pub(super) fn finish(&mut self, threads: &Threads) -> Option<Event> {
        let limit = |limit| Event::stateless(Finding::Limit(limit));
        // The states beyond the limit take memory too.
        self.event
            .take_if(|it| self.overflow.is_some() && matches!(it.finding, Finding::Limit(Limit::Memory)));
        let event = self.event.take().or(self.overflow.map(|_| limit(Limit::States)));
        if event.as_ref().is_some_and(|event| !matches!(event.finding, Finding::Limit(_))) {
            return event;
        }
        match (self.find_lasso(threads), &self.model.liveness) {
            (Ok(Some(lasso)), _) => Some(lasso),
            (Err(reached), _) => event.or(Some(limit(reached))),
            // A property that cannot be compiled does not keep the others from being checked.
            (Ok(None), Err(error)) => Some(Event::stateless(Finding::Error(error.clone()))),
            (Ok(None), Ok(_)) => event.or_else(|| self.check_fairness().err().map(limit)),
        }
    }

    fn check_fairness(&mut self) -> Result<(), Limit> {
        if let Some((liveness, graph)) = self.model.liveness().zip(self.graph.as_ref()) {
            self.has_no_fair_behavior = liveness.has_no_fair_behavior(graph, self.allowance(graph))?;
        }
        Ok(())
    }

    fn allowance(&self, graph: &StateGraph) -> Allowance<'a> {
        // The graph does not grow during a check, so the room for doubling it is free too.
        Allowance { n_bytes: self.n_free_bytes() + graph.n_peak_bytes() / 2, stop: self.options.stop }
    }

    fn find_lasso(&mut self, threads: &Threads) -> Result<Option<Event>, Limit> {
        if let Some(graph) = &mut self.graph {
            graph.resolve_edges(threads);
        }
        let (Some(liveness), Some(graph)) = (self.model.liveness(), &self.graph) else { return Ok(None) };
        let lasso = liveness.find_lasso(graph, self.allowance(graph), threads)?;
        Ok(lasso.map(|lasso| Event::stateless(Finding::Lasso(Box::new(lasso)))))
    }

    pub(super) fn progress(&self) -> Progress {
        Progress {
            n_states: self.origins.len(),
            n_initial: self.totals.n_initial,
            n_generated: self.totals.n_generated(),
            n_walks: self.totals.n_walks,
            n_queued: self.origins.len() - self.totals.n_expanded,
            depth: self.totals.depth,
        }
    }

    /// The figures for `TLCGet` after the search.
    pub(super) fn counters(&self) -> Counters {
        let progress = self.progress();
        Counters {
            level: 0,
            diameter: progress.depth + 1,
            distinct: progress.n_states,
            generated: progress.n_generated,
            queue: progress.n_queued,
            initial: progress.n_initial,
            walks: progress.n_walks,
        }
    }
}

pub(super) fn add_counts(totals: &mut [u64], counts: &[u64]) {
    totals.iter_mut().zip(counts).for_each(|(total, n)| *total += n);
}
