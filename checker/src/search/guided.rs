//! A search for deep violations, which expands the states of rare kinds first.
//!
//! A breadth-first search of a real system stalls among variations of its messages and counters. This one gives a
//! state a *rank*, the logarithm of the number of earlier states in its cell, once for each projection (`cells`). The
//! projections take turns, and each expands a new state of its lowest rank; with the oldest one, a search among many
//! rare cells would stay shallow. No state is dropped, so it is complete if it ends. Its traces are real, but even after
//! their `shortening` there may be shorter ones.
//!
//! It runs alone, or as the [`Guide`] of a breadth-first search, with a worker and a table of its own.

use std::thread;

use super::cells::{self, Cells};
use super::expansion::Findings;
use super::ledger::PROGRESS_STATES;
use super::replay::Waypoint;
use super::seen::Seen;
use super::worker::{Finding, Worker};
use super::{NO_PARENT, Search};
use crate::heap::{Id, mix};
use crate::options::{Limit, Traversal};
use crate::report::{Report, ViolationKind};
use crate::threads::{STACK_BYTES, Threads};
use crate::trace::Trace;
use crate::value::Value;

/// The rank also grows with the level, so that an unbounded counter does not draw the search ever deeper.
const LEVELS_PER_RANK: u32 = 64;
const N_RANKS: usize = 40;
/// In one of this many turns, a projection takes any of its most recent states, so that the order of the actions does
/// not decide everything.
const RANDOM_INTERVAL: usize = 3;
const N_RECENT: usize = 32;
/// A guide begins when this many states are expanded, and has a turn whenever that number has grown by this fraction.
const FIRST_TURN: usize = 1 << 15;
const TURN_DIVISOR: usize = 4;
/// It generates one state for this many of the breadth-first search. It has no diagrams, so that is about a tenth of
/// the time.
const WORK_DIVISOR: u64 = 128;
/// It may take this fraction of the memory, and ends when that is full.
const MEMORY_DIVISOR: usize = 8;
/// The projections are chosen from walks that begin in at most this many initial states, and have this many steps
/// in all. A guide takes only as many as it may expand in its first turn.
const N_SAMPLED_STARTS: usize = 64;
const N_SAMPLED_STEPS: usize = 1024;

/// A finding with the states that lead to it.
pub(super) struct Found {
    finding: Finding,
    states: Vec<Vec<Value>>,
}

/// How a state was discovered.
#[derive(Clone, Copy)]
struct Origin {
    parent: usize,
    level: u32,
    is_expanded: bool,
}

/// The states that are not expanded, in the order of one projection.
struct Frontier {
    cells: Cells,
    /// The states by their rank. Some have been expanded since.
    stacks: [Vec<u32>; N_RANKS],
}

/// The state of a guided search. The `parents` of its worker are the variables of all its states.
struct GuidedSearch {
    seen: Seen,
    origins: Vec<Origin>,
    frontiers: Vec<Frontier>,
    n_expanded: usize,
    n_generated: u64,
    max_bytes: usize,
    n_sampled_steps: usize,
    /// Whether a state was left unexpanded at the limit on depth.
    is_cut: bool,
}

impl GuidedSearch {
    fn new(max_bytes: usize, n_sampled_steps: usize) -> Self {
        let (origins, frontiers) = Default::default();
        Self {
            seen: Seen::new(None),
            origins,
            frontiers,
            n_expanded: 0,
            n_generated: 0,
            max_bytes,
            n_sampled_steps,
            is_cut: false,
        }
    }

    /// Generates the initial states in the first call, and expands one state in each later one. Returns what it has
    /// discovered and the level of that state, unless no state is left.
    fn step(&mut self, worker: &mut Worker<'_>) -> Result<Option<(Findings, usize)>, Found> {
        let n = worker.m.n_variables;
        let (parent, level) = if self.frontiers.is_empty() {
            (NO_PARENT, 0)
        } else {
            let Some(number) = self.take_next(worker.options.limits.depth) else { return Ok(None) };
            (number, self.origins[number].level)
        };
        self.plan_memory(worker).map_err(|finding| Found { finding, states: Vec::new() })?;
        worker.current.clear();
        if parent != NO_PARENT {
            worker.current.extend_from_slice(&worker.parents[parent * n..][..n]);
        }
        worker.m.effects.counters.level = level.max(1) as usize;

        worker.recent.clear();
        let result = worker.expand(parent, &self.seen);
        let found = worker.take_findings();
        if let Err(event) = result {
            let mut path = self.path_to(worker, parent);
            path.extend(
                event.successor.map(|it| it.iter().map(|value| worker.m.heap.import(value)).collect()),
            );
            return Err(Found::shortened(worker, event.finding, path));
        }

        self.n_generated += found.transitions.iter().sum::<u64>();
        self.add(worker, &found, Origin { parent, level: level + 1, is_expanded: false })?;
        Ok(Some((found, level as usize)))
    }

    /// The next state of the projection whose turn it is.
    fn take_next(&mut self, max_depth: usize) -> Option<usize> {
        let turn = self.n_expanded % self.frontiers.len();
        let n_rounds = self.n_expanded / self.frontiers.len();
        let random = mix(self.n_expanded as u64) as usize;
        let n_candidates = if n_rounds.is_multiple_of(RANDOM_INTERVAL) { N_RECENT } else { 1 };
        let stacks = &mut self.frontiers[turn].stacks;
        while let Some(stack) = stacks.iter_mut().find(|it| !it.is_empty()) {
            let number = stack.swap_remove(stack.len() - 1 - random % stack.len().min(n_candidates));
            let origin = &mut self.origins[number as usize];
            if origin.level as usize > max_depth {
                self.is_cut = true;
            } else if !std::mem::replace(&mut origin.is_expanded, true) {
                self.n_expanded += 1;
                return Some(number as usize);
            }
        }
        None
    }

    fn plan_memory(&self, worker: &mut Worker<'_>) -> Result<(), Finding> {
        // A list may have twice its size.
        let n_bytes = self.seen.n_peak_bytes()
            + 2 * (size_of_val(&self.origins[..]) + size_of_val(&worker.parents[..]))
            + self.frontiers.iter().map(|it| it.cells.n_bytes() + 8 * self.origins.len()).sum::<usize>();
        worker.m.budget.bytes = self.max_bytes.saturating_sub(n_bytes);
        if self.origins.len() > i32::MAX as usize {
            return Err(Finding::Limit(Limit::Memory));
        }

        worker.allow_garbage(self.origins.len());
        worker.collect_garbage();
        worker.m.reserve(0).map_err(|_| worker.limit())
    }

    /// Numbers and queues the discoveries of a step.
    fn add(&mut self, worker: &mut Worker<'_>, found: &Findings, origin: Origin) -> Result<(), Found> {
        let n = worker.m.n_variables;
        let states = std::mem::take(&mut worker.discovered_values);
        if self.frontiers.is_empty() {
            self.choose_projections(worker, &states);
        }
        self.seen
            .add(&found.discovered.iter().map(|it| it.fingerprint).collect::<Vec<_>>(), &Threads::new(1));

        for position in 0..found.discovered.len() {
            let number = self.origins.len();
            let state = &states[position * n..][..n];
            self.origins.push(origin);
            worker.parents.extend_from_slice(state);
            let queued = self.frontiers.iter_mut().try_for_each(|Frontier { cells, stacks }| {
                let n_earlier = cells.add(worker, state)?;
                let rank = n_earlier.bit_width() + origin.level / LEVELS_PER_RANK;
                stacks[(rank as usize).min(N_RANKS - 1)].push(number as u32);
                Ok(())
            });
            queued.map_err(|finding| Found::new(worker, finding, &self.path_to(worker, number)))?;
        }
        Ok(())
    }

    fn choose_projections(&mut self, worker: &mut Worker<'_>, initial: &[Id]) {
        let mut samples = initial[..initial.len().min(N_SAMPLED_STARTS * worker.m.n_variables)].to_vec();
        let projections = if samples.is_empty() {
            vec![cells::Projection::Variables(Vec::new())]
        } else {
            worker.sample(&mut samples, self.n_sampled_steps, None);
            cells::choose(worker, &samples)
        };
        let frontier = |it| Frontier { cells: Cells::new(it), stacks: std::array::from_fn(|_| Vec::new()) };
        self.frontiers = projections.into_iter().map(frontier).collect();
    }

    /// The states from an initial one to this one.
    fn path_to(&self, worker: &Worker<'_>, mut number: usize) -> Vec<Vec<Id>> {
        let n = worker.m.n_variables;
        let mut path = Vec::new();
        while number != NO_PARENT {
            path.push(worker.parents[number * n..][..n].to_vec());
            number = self.origins[number].parent;
        }
        path.reverse();
        path
    }
}

impl Found {
    fn new(worker: &Worker<'_>, finding: Finding, path: &[Vec<Id>]) -> Self {
        Self { finding, states: path.iter().map(|state| worker.export(state)).collect() }
    }

    fn shortened(worker: &mut Worker<'_>, finding: Finding, path: Vec<Vec<Id>>) -> Self {
        let path = match finding {
            Finding::Violated(
                kind @ (ViolationKind::Invariant | ViolationKind::ActionProperty),
                position,
            ) => worker.shorten(path, kind, position),
            Finding::Limit(_) => Vec::new(),
            Finding::Violated(..) | Finding::Error(_) | Finding::Lasso(_) => path,
        };
        Self::new(worker, finding, &path)
    }
}

impl Search<'_> {
    /// Runs a guided search alone.
    pub(super) fn explore_guided(mut self) -> Report {
        self.choose_fingerprints(None);
        (self.workers[0].checks_liveness, self.ledger.graph) = (false, None);
        let mut search = GuidedSearch::new(self.options.limits.memory, N_SAMPLED_STEPS);
        let mut deadlock = None;
        let found = loop {
            self.workers[0].m.effects.counters = self.ledger.counters();
            let (found, level) = match search.step(&mut self.workers[0]) {
                Ok(Some(expanded)) => expanded,
                Ok(None) => {
                    break search
                        .is_cut
                        .then(|| Found { finding: Finding::Limit(Limit::Depth), states: Vec::new() });
                }
                Err(found) => break Some(found),
            };
            self.ledger.totals.n_other_states = self.workers[0].n_initial;
            self.ledger.count_without_origins(&found, level);
            deadlock = deadlock.or(found.deadlock);
            if search.n_expanded.is_multiple_of(PROGRESS_STATES) {
                (self.options.progress)(self.ledger.progress());
            }

            let is_enough = search.origins.len() > self.options.limits.states;
            if let Some(finding) =
                self.check_periodic().err().or(is_enough.then_some(Finding::Limit(Limit::States)))
            {
                break Some(Found { finding, states: Vec::new() });
            }
        };

        let worker = &self.workers[0];
        let path = deadlock.map(|number| search.path_to(worker, number));
        let deadlock =
            path.map(|path| self.trace_through(&path.iter().map(|it| worker.export(it)).collect::<Vec<_>>()));
        let is_liveness_checked = self.model.task.liveness.is_empty();
        let report = match found {
            Some(found) => self.conclude_guided(found),
            None => self.report(None, Trace::default()),
        };
        Report { deadlock, is_liveness_checked: is_liveness_checked && report.is_liveness_checked, ..report }
    }

    pub(super) fn conclude_guided(self, Found { finding, states }: Found) -> Report {
        let trace = self.trace_through(&states);
        let deadlock = self.ledger.totals.deadlock.map(|state| self.trace_to(state, None));
        Report { is_trace_guided: !states.is_empty(), deadlock, ..self.report(Some(finding), trace) }
    }

    fn trace_through(&self, states: &[Vec<Value>]) -> Trace {
        self.replay(&states.iter().map(|it| Waypoint::State(it)).collect::<Vec<_>>())
    }
}

/// The guided search beside a breadth-first one.
///
/// A *turn* lasts while the latter expands the states up to some number. The work of the guide in it is fixed at its
/// beginning, and the result is taken at its end. So nothing depends on whether they run at the same time.
pub(super) struct Guide<'a> {
    is_active: bool,
    running: Option<(Worker<'a>, GuidedSearch)>,
    /// The queued and the generated states of the breadth-first search when the last turn began.
    n_queued: usize,
    n_generated: u64,
    /// The states that it may have generated so far.
    allowance: u64,
}

impl<'a> Guide<'a> {
    pub(super) fn new(search: &Search<'a>) -> Self {
        let options = search.options;
        let is_active = options.traversal == Traversal::Mixed
            && options.observer.is_none()
            && !options.continues
            && search.model.suits_guidance();
        Self {
            is_active,
            running: None,
            n_queued: 0,
            n_generated: search.ledger.totals.n_generated(),
            allowance: 0,
        }
    }

    /// Lets `explore` expand the states before some number, and does its own share of the work. Returns a finding
    /// only if the breadth-first search has no answer.
    pub(super) fn take_turn(
        &mut self,
        search: &mut Search<'a>,
        explore: impl FnOnce(&mut Search<'a>, usize),
    ) -> Option<Found> {
        let progress = search.ledger.progress();
        let n_expanded = search.ledger.totals.n_expanded;
        if !self.is_active || n_expanded < FIRST_TURN {
            explore(search, if self.is_active { FIRST_TURN } else { usize::MAX });
            return None;
        }

        if progress.n_queued > self.n_queued {
            self.allowance += (progress.n_generated - self.n_generated) / WORK_DIVISOR;
        }
        (self.n_queued, self.n_generated) = (progress.n_queued, progress.n_generated);
        let end = n_expanded + n_expanded / TURN_DIVISOR;
        // It must generate all initial states again.
        let Some(allowance) = self.allowance.checked_sub(search.ledger.totals.n_other_states) else {
            explore(search, end);
            return None;
        };
        let (worker, guided) = self.running.get_or_insert_with(|| search.start_guide());
        search.ledger.n_reserved_bytes = guided.max_bytes;

        let mut work = || {
            while guided.n_generated < allowance {
                if guided.step(worker)?.is_none() {
                    break;
                }
            }
            Ok(())
        };
        let result: Result<(), Found> = if search.threads.count == 1 {
            explore(search, end);
            if search.ledger.has_answer() { Ok(()) } else { work() }
        } else {
            thread::scope(|scope| {
                let builder = thread::Builder::new().stack_size(STACK_BYTES);
                let running = builder.spawn_scoped(scope, work).expect("a thread can be started");
                explore(search, end);
                running.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
            })
        };

        let found = result.err().filter(|_| !search.ledger.has_answer())?;
        if let Finding::Limit(_) = found.finding {
            (self.is_active, self.running, search.ledger.n_reserved_bytes) = (false, None, 0);
            return None;
        }
        Some(found)
    }
}

impl<'a> Search<'a> {
    fn start_guide(&self) -> (Worker<'a>, GuidedSearch) {
        let mut worker = Worker::like(&self.workers[0].template(), self.options, &self.initial_registers);
        (worker.m.effects.is_repeating, worker.checks_liveness) = (true, false);
        (
            worker,
            GuidedSearch::new(
                self.options.limits.memory / MEMORY_DIVISOR,
                FIRST_TURN / WORK_DIVISOR as usize,
            ),
        )
    }
}
