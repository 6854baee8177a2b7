//! Expands the states of a job, with the learned diagram or with the closures. That changes nothing that
//! threads share.

use std::ops::Range;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use super::NO_PARENT;
use super::learning::Plan;
use super::ledger::{Ledger, Passed};
use super::queue::{Form, Job, States};
use super::table::{Recent, range_of};
use super::worker::{Event, Finding, Worker};
use crate::learned::{Misfit, Retreat, Rows};
use crate::liveness::Edges;
use crate::machine::Counters;
use crate::model::Model;
use crate::options::Limit;

/// The size of the first batch of initial states, and the factor by which their total grows.
const FIRST_INITIAL_STATES: usize = 1 << 18;
const INITIAL_STATES_FACTOR: usize = 8;

/// What the jobs of a round have in common.
pub(super) struct Round {
    /// The number of earlier rounds.
    pub(super) index: usize,
    pub(super) n_shards: usize,
    /// The memory of each worker.
    pub(super) n_bytes: usize,
    /// Present if the diagrams are to be used.
    pub(super) plan: Option<Plan>,
    /// Whether the jobs are timed. With very few queued states, the clock would cost much and decide nothing.
    pub(super) is_timed: bool,
}

/// The result of expanding a job, or of generating the initial states.
pub(super) struct Expansion {
    pub(super) numbers: Range<usize>,
    /// The level of the expanded states.
    pub(super) level: usize,
    pub(super) found: Findings,
    /// The discovered states.
    pub(super) form: Form,
    pub(super) states: Arc<Mutex<States>>,
    /// For each shard, its discoveries: their fingerprints and positions.
    pub(super) shards: Vec<Vec<(u64, u32)>>,
    /// The reason for which it ended early.
    pub(super) event: Option<Event>,
    pub(super) cost: Cost,
}

#[derive(Default)]
pub(super) struct Findings {
    pub(super) discovered: Vec<Discovery>,
    /// The number of steps that each action generated.
    pub(super) transitions: Vec<u64>,
    /// For each predicate under `_POSSIBLE`, how often it was true.
    pub(super) witnessed: Vec<u64>,
    pub(super) edges: Edges,
    /// The first state without successors.
    pub(super) deadlock: Option<usize>,
    /// The violations after which it went on, each with its discovery if it counts only for a new state.
    pub(super) passed: Vec<(Option<usize>, Passed)>,
    pub(super) n_audited: usize,
}

/// A state that is new as far as one worker knows.
#[derive(Clone, Copy, Debug)]
pub(super) struct Discovery {
    pub(super) fingerprint: u64,
    pub(super) parent: usize,
    pub(super) action: u32,
}

/// What an expansion tells about the use of learning.
#[derive(Clone, Copy, Default)]
pub(super) struct Cost {
    pub(super) time: Duration,
    /// The part of that in which the closures expanded the states, if they did.
    pub(super) closure_time: Option<Duration>,
    pub(super) misfit: Option<Misfit>,
    /// The memory of its discoveries, with the growth of the heap.
    pub(super) n_bytes: usize,
}

impl Expansion {
    pub(super) fn n_successors(&self) -> usize {
        self.found.transitions.iter().sum::<u64>() as usize
    }
}

impl Findings {
    pub(super) fn new(model: &Model) -> Self {
        Self {
            transitions: vec![0; model.actions.len()],
            witnessed: vec![0; model.code.possible.len()],
            ..Self::default()
        }
    }
}

impl Worker<'_> {
    /// Generates and checks the initial states. They come in growing batches, so that a violation is found
    /// before a huge set is enumerated.
    pub(super) fn discover_initial(&mut self, ledger: &Ledger<'_>) -> Expansion {
        self.m.effects.counters.level = 1;
        self.m.wanted_initial = 0..FIRST_INITIAL_STATES;
        let event = loop {
            let event = self.expand(NO_PARENT, &ledger.seen).err();
            let end = self.m.wanted_initial.end;
            if event.is_some() || self.m.n_initial < end {
                break event;
            }
            self.m.wanted_initial = end..end.saturating_mul(INITIAL_STATES_FACTOR);
        };

        // Those beyond the first that exceeds the limit would only be dropped.
        let n_wanted = self.options.limits.states.saturating_add(1);
        self.found.discovered.truncate(n_wanted);
        self.discovered_values.truncate(n_wanted.saturating_mul(self.m.n_variables));
        self.recent = Recent::new();
        Expansion { event, ..self.end_expansion(0..0, 0, None, 1) }
    }

    pub(super) fn expand_job(&mut self, job: &Job, round: &Round, ledger: &Ledger<'_>) -> Expansion {
        let (started, n_heap_bytes, mut cost) =
            (round.is_timed.then(Instant::now), self.m.heap.n_used_bytes(), Cost::default());
        let (rows, event) = match self.discover(job, round, ledger, &mut cost) {
            Ok(rows) => (rows, None),
            Err(event) => (None, Some(event)),
        };

        let learned = rows.zip(round.plan.as_ref());
        let expansion = self.end_expansion(job.numbers.clone(), job.level(), learned, round.n_shards);
        cost.n_bytes = expansion.cost.n_bytes + self.m.heap.n_used_bytes().saturating_sub(n_heap_bytes);
        Expansion {
            event,
            cost: Cost { time: started.map_or(Duration::ZERO, |it| it.elapsed()), ..cost },
            ..expansion
        }
    }

    /// Returns the rows of the discoveries, unless the closures have found them.
    fn discover(
        &mut self,
        job: &Job,
        round: &Round,
        ledger: &Ledger<'_>,
        cost: &mut Cost,
    ) -> Result<Option<Rows>, Event> {
        if job.level() > self.options.limits.depth {
            return Err(Event::stateless(Finding::Limit(Limit::Depth)));
        }
        // A state belongs to the first parent that has it as a successor, so the discoveries of later parents
        // must be forgotten. Those of earlier rounds are in the table, or were dropped.
        if round.index != self.last_job.0 || job.numbers.start < self.last_job.1 {
            self.recent.clear();
        }
        self.last_job = (round.index, job.numbers.start);

        self.m.effects.counters = Counters { level: job.level(), ..ledger.statistics };
        self.plan_memory(round, ledger.origins.len());
        self.collect_garbage();

        if let Some(plan) = round.plan.as_ref().filter(|it| !it.max_time().is_zero()) {
            let started = Instant::now();
            self.m.deadline = Some(started + plan.max_time());
            let result = self.expand_learned(job, plan, &ledger.seen);
            self.m.deadline = None;
            plan.charge(started.elapsed(), if result.is_ok() { job.numbers.len() } else { 0 });

            match result {
                Ok(audited) => return audited.map(Some).inspect_err(|_| _ = self.take_findings()),
                Err(Retreat::Misfit(misfit)) => cost.misfit = Some(misfit),
                Err(Retreat::Undecided) => {}
            }
            self.take_findings();
            self.recent.clear();
            self.collect_garbage();
        }

        self.m.reserve(0).map_err(|_| Event::stateless(self.limit()))?;
        self.parents = self.values_of(job).ok_or(Event::stateless(Finding::Limit(Limit::Disk)))?;
        let (started, n) = (round.is_timed.then(Instant::now), self.m.n_variables);
        for (position, number) in job.numbers.clone().enumerate() {
            self.current.clear();
            self.current.extend_from_slice(&self.parents[position * n..][..n]);
            self.collect_garbage();
            self.expand(number, &ledger.seen)?;
        }
        cost.closure_time = started.map(|it| it.elapsed());
        Ok(None)
    }

    pub(super) fn take_findings(&mut self) -> Findings {
        let discovered = Vec::with_capacity(self.found.discovered.len().min(1 << 12));
        std::mem::replace(&mut self.found, Findings { discovered, ..Findings::new(self.model) })
    }

    fn end_expansion(
        &mut self,
        numbers: Range<usize>,
        level: usize,
        learned: Option<(Rows, &Plan)>,
        n_shards: usize,
    ) -> Expansion {
        let found = self.take_findings();
        let mut shards: Vec<_> =
            (0..n_shards).map(|_| Vec::with_capacity(found.discovered.len() * 9 / 8 / n_shards)).collect();
        for (Discovery { fingerprint, .. }, position) in found.discovered.iter().zip(0..) {
            shards[range_of(*fingerprint, n_shards)].push((*fingerprint, position));
        }

        let (form, mut states) = match learned {
            Some((rows, plan)) => (Form::Rows(Arc::clone(&plan.layout)), States::Rows(rows)),
            None => (Form::Values(self.index), States::Values(self.discovered_values.clone())),
        };
        self.discovered_values.clear();
        self.discovered_values.shrink_to(1 << 16);
        let n_bytes = states.keep(None, 0) + 4 * size_of_val(&found.discovered[..]);

        let states = Arc::new(Mutex::new(states));
        if let Form::Values(_) = form {
            self.hold(&states);
        }
        Expansion {
            numbers,
            level,
            found,
            form,
            states,
            shards,
            event: None,
            cost: Cost { n_bytes, ..Cost::default() },
        }
    }
}
