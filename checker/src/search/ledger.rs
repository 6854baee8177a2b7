//! The record of a breadth-first search: which states exist, their numbers and their parents.
//!
//! An *expansion* is the result of generating and checking the successors of a *chunk*, a run of
//! consecutively numbered states. Expansions are committed in the order of their states, so nothing here
//! depends on the number of threads.

use std::ops::Range;

use serde::{Deserialize, Serialize};

use super::disk::Disk;
use super::fingerprints::{Seen, SeenView};
use super::origins::Origins;
use super::worker::{Event, Finding};
use super::{CHUNK_STATES, NO_PARENT};
use crate::liveness::{Allowance, Edges, StateGraph};
use crate::machine::Counters;
use crate::model::Model;
use crate::options::{Limit, Options, Progress, Storage};
use crate::report::ViolationKind;
use crate::value::Value;

/// State numbers have 32 bits.
const MAX_STATES: usize = NO_PARENT as usize;
/// After the limit on states is reached, about this many more states of that level are expanded, so that
/// their successors are still checked.
const LOOKAHEAD_STATES: usize = 32 * CHUNK_STATES;
/// Lassos are looked for when this many states are expanded, then whenever their number has grown by the
/// factor, and at the end. So a lasso is found even in an infinite model.
const FIRST_LASSO_CHECK: usize = 512 * CHUNK_STATES;
const LASSO_CHECK_FACTOR: usize = 8;
/// Of the violations after which a search goes on, this many get a trace.
const MAX_PASSED: usize = 1000;

/// The result of expanding one chunk, or of generating the initial states.
#[derive(Default)]
pub(super) struct Expansion {
    /// The numbers of the expanded states.
    pub(super) states: Range<usize>,
    /// Their level: 1 for initial states, 2 for their successors, and so on.
    pub(super) level: usize,
    pub(super) discovered: Vec<Discovery>,
    /// The number of steps that each action generated.
    pub(super) transitions: Vec<u64>,
    pub(super) edges: Edges,
    /// The first state without successors.
    pub(super) deadlock: Option<u32>,
    /// The number of initial states that were generated.
    pub(super) n_initial: u64,
    /// The violations after which it went on, each with its discovery if it counts only for a new state.
    pub(super) passed: Vec<(Option<usize>, Passed)>,
    /// The [`SeenView::n_spills`] of the view that lacked the discoveries.
    pub(super) n_spills: usize,
    /// The reason for which the expansion ended early.
    pub(super) event: Option<Event>,
}

/// A state that is new as far as one worker knows. Its values stay with that worker.
#[derive(Clone, Copy, Debug)]
pub(super) struct Discovery {
    pub(super) fingerprint: u64,
    pub(super) parent: u32,
    pub(super) action: u32,
}

/// The ledger's answer to an [`Expansion`].
pub(super) struct Receipt {
    /// The [`Expansion::states`].
    pub(super) parents: Range<usize>,
    /// For each discovery, whether it was given a number.
    pub(super) is_new: Vec<bool>,
    /// The first of those numbers, which are consecutive.
    pub(super) first: usize,
    /// The level of the new states.
    pub(super) level: usize,
}

/// The part of the ledger that a worker needs to expand a chunk. It may be out of date.
#[derive(Clone)]
pub(super) struct Snapshot {
    pub(super) seen: SeenView,
    pub(super) n_states: usize,
    pub(super) depth: usize,
    pub(super) n_initial: usize,
    /// The memory that the ledger leaves to the workers.
    pub(super) n_free_bytes: usize,
}

/// A violation after which the search went on.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Passed {
    pub(super) kind: ViolationKind,
    pub(super) position: usize,
    pub(super) parent: u32,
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
    pub(super) deadlock: Option<u32>,
    /// The first violations after which the search went on, and the number of all.
    pub(super) passed: Vec<Passed>,
    pub(super) n_passed: usize,
    /// The distinct initial states, and the generated states besides those of `transitions`.
    n_initial: usize,
    pub(super) n_other_states: u64,
    pub(super) n_walks: u64,
    next_lasso_check: usize,
}

impl Totals {
    pub(super) fn n_generated(&self) -> u64 {
        self.n_other_states + self.transitions.iter().sum::<u64>()
    }
}

/// Everything that a search shares. One thread at a time changes it.
pub(super) struct Ledger<'a> {
    model: &'a Model,
    options: &'a Options<'a>,
    pub(super) disk: &'a Disk<'a>,
    pub(super) seen: Seen,
    pub(super) origins: Origins,
    pub(super) totals: Totals,
    pub(super) graph: Option<StateGraph>,
    /// Once the limit on states is reached: the number and the level at which the search ends.
    overflow: Option<(usize, usize)>,
    /// The expansion that reached a limit, while a checkpoint of the search before it is saved.
    pub(super) withheld: Option<Expansion>,
    event: Option<Event>,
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
            withheld: None,
            event: None,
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

    /// Whether the next expansion ends the search without an answer.
    pub(super) fn reaches_limit(&self, Expansion { discovered, event, .. }: &Expansion) -> bool {
        if let Some(event) = event {
            return matches!(event.finding, Finding::Limit(limit) if limit != Limit::Exit);
        }

        let room = self.max_states().saturating_sub(self.origins.len());
        if discovered.len() <= room {
            return false;
        }
        let seen = self.seen.view();
        discovered.iter().filter(|it| !seen.contains(it.fingerprint)).count() > room
    }

    /// Ends the search with the withheld expansion, if there is one.
    pub(super) fn commit_withheld(&mut self) {
        if let Some(expansion) = self.withheld.take() {
            self.commit(expansion);
            self.event.get_or_insert(Event::stateless(Finding::Limit(Limit::States)));
        }
    }

    fn max_states(&self) -> usize {
        self.options.limits.states.min(MAX_STATES)
    }

    pub(super) fn is_over(&self) -> bool {
        self.event.is_some() || self.disk.failure().is_some() || self.totals.n_expanded == self.origins.len()
    }

    pub(super) fn snapshot(&self) -> Snapshot {
        let (n_states, depth) = (self.origins.len(), self.totals.depth);
        Snapshot {
            seen: self.seen.view(),
            n_states,
            depth,
            n_initial: self.totals.n_initial,
            n_free_bytes: self.n_free_bytes(),
        }
    }

    /// The memory that is left besides the ledger.
    fn n_free_bytes(&self) -> usize {
        let n_bytes = self.seen.n_peak_bytes()
            + self.origins.n_bytes()
            + self.graph.as_ref().map_or(0, StateGraph::n_peak_bytes);
        self.options.limits.memory.saturating_sub(n_bytes)
    }

    /// Records the expansion of the next states, and numbers its new states.
    pub(super) fn commit(&mut self, expansion: Expansion) -> Receipt {
        let Expansion {
            states,
            level,
            discovered,
            transitions,
            edges,
            deadlock,
            n_initial,
            passed,
            n_spills,
            event,
        } = expansion;
        let (first, is_new) = (self.origins.len(), Vec::with_capacity(discovered.len()));
        let mut receipt = Receipt { parents: states.clone(), is_new, first, level: level + 1 };
        if self.overflow.is_some_and(|(end, end_level)| states.start >= end || level >= end_level) {
            self.event = Some(Event::stateless(Finding::Limit(Limit::States)));
            return receipt;
        }
        let depth = self.totals.depth;
        let max_states = self.max_states();
        for Discovery { fingerprint, parent, action } in discovered {
            if self.seen.is_full() {
                self.seen.spill(self.disk);
                self.origins.spill(self.disk);
            }
            let is_new = self.seen.insert(fingerprint, n_spills);
            if is_new && self.origins.len() >= max_states {
                let end = states.start - states.start % CHUNK_STATES + LOOKAHEAD_STATES;
                self.overflow.get_or_insert((end, level + 1));
                break;
            }
            receipt.is_new.push(is_new);
            if is_new {
                self.origins.push(parent, fingerprint);
                self.totals.discoveries[action as usize] += u64::from(parent != NO_PARENT);
                self.totals.n_initial += usize::from(parent == NO_PARENT);
                self.totals.depth = level;
                if let Some(graph) = &mut self.graph {
                    graph.add_state(fingerprint, parent == NO_PARENT);
                }
            }
        }
        for (discovery, violation) in passed {
            if discovery.is_none_or(|it| receipt.is_new.get(it) == Some(&true)) {
                self.totals.n_passed += 1;
                self.totals.passed.extend((self.totals.n_passed <= MAX_PASSED).then_some(violation));
            }
        }
        self.totals.n_other_states += n_initial;
        self.totals.transitions.iter_mut().zip(transitions).for_each(|(total, n)| *total += n);
        self.graph.iter_mut().for_each(|graph| graph.add_edges(&edges));
        // Where a chunk ends depends on the threads, so the count stops at the state of an event.
        let last = event.as_ref().map(|it| it.parent).filter(|it| *it != NO_PARENT);
        (self.totals.n_expanded, self.totals.deadlock, self.event) =
            (last.map_or(states.end, |it| it as usize + 1), self.totals.deadlock.or(deadlock), event);
        if self.totals.n_expanded.is_multiple_of(CHUNK_STATES) || self.totals.depth > depth {
            (self.options.progress)(self.progress());
        }
        if self.totals.n_expanded == self.totals.next_lasso_check && !self.is_over() {
            self.totals.next_lasso_check *= LASSO_CHECK_FACTOR;
            // A limit that ends this check is met again by the search, or by the last check.
            self.event = self.find_lasso().ok().flatten();
        }
        receipt
    }

    /// The event that ended the search, after the last check for lassos.
    pub(super) fn finish(&mut self) -> Option<Event> {
        let limit = |limit| Event::stateless(Finding::Limit(limit));
        let event = self.event.take().or(self.overflow.map(|_| limit(Limit::States)));
        if event.as_ref().is_some_and(|event| !matches!(event.finding, Finding::Limit(_))) {
            return event;
        }
        match (self.find_lasso(), &self.model.liveness) {
            (Ok(Some(lasso)), _) => Some(lasso),
            (Err(reached), _) => event.or(Some(limit(reached))),
            // A property that cannot be compiled does not keep the others from being checked.
            (Ok(None), Err(error)) => Some(Event::stateless(Finding::Error(error.clone()))),
            (Ok(None), Ok(_)) => event,
        }
    }

    fn find_lasso(&self) -> Result<Option<Event>, Limit> {
        let (Some(liveness), Some(graph)) = (self.model.liveness(), &self.graph) else { return Ok(None) };
        // The graph does not grow during the check, so the room for doubling it is free too.
        let n_bytes = self.n_free_bytes() + graph.n_peak_bytes() / 2;
        let lasso = liveness.find_lasso(graph, Allowance { n_bytes, stop: self.options.stop })?;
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
