//! Decides when a search uses learned diagrams, and with which layout. No result depends on these decisions.
//!
//! It keeps a *balance*: the time that the closures would have taken, less the time that was taken. Learning may lose a
//! small share of the time that the search is expected to take. Beyond that the search returns to the closures, until
//! it has grown enough to afford another attempt.

use std::collections::BTreeSet;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use super::Search;
use super::expansion::Expansion;
use super::queue::Form;
use super::worker::Worker;
use crate::heap::{Id, mix};
use crate::learned::{Layout, Misfit};
use crate::options::Learning;

/// Learning may lose this share of the expected time, but at most this share of the time so far, since a violation can
/// end the search early. It starts with at least this allowance, in seconds.
const SHARE_OF_EXPECTED: f64 = 0.04;
const SHARE_OF_SPENT: f64 = 0.15;
const MIN_ALLOWANCE: f64 = 0.005;
/// The allowance of a search that always learns.
const TESTING_ALLOWANCE: f64 = 10.0;
/// The first rounds with a layout learn most of its diagram, and may exceed the allowance by this factor. Another
/// attempt needs an allowance of as many times the loss.
const N_FIRST_ROUNDS: usize = 4;
const LOSS_FACTOR: f64 = 3.0;
/// Each queued state is expected to lead to this many more.
const EXPECTED_DESCENDANTS: usize = 4;
/// Learning needs this many queued states for its batches, and this much memory for each thread.
const MIN_QUEUED: usize = 256;
const MIN_BYTES: usize = 48 << 20;
/// With a larger symmetry group, the sums make the rows too long.
const MAX_ORDER: usize = 1024;
/// A dictionary only grows. If all its copies exceed this fraction of the memory, the search returns to
/// the closures until no queued state needs it, and then begins a new one.
const DICTIONARY_DIVISOR: usize = 8;
/// The time of the closures is averaged over about this many seconds.
const RECENT_TIME: f64 = 0.02;
/// That time is at first too high, while the memo tables fill. Unless the diagrams seem this many times as fast, the
/// closures take over whenever their share of the time has fallen to this, until it has doubled.
const CERTAIN_RATIO: f64 = 6.0;
const MIN_CLOSURE_SHARE: f64 = 0.015;
/// A layout is made from this many queued states, and from walks of this length that have at most this many steps in all.
const N_SAMPLES: usize = 64;
const WALK_STEPS: usize = 32;
const MAX_SAMPLING_STEPS: usize = 1024;

/// How the jobs of a round use diagrams.
pub(super) struct Plan {
    pub(super) layout: Arc<Layout>,
    /// A job retreats after this time, and this much more for each of its states.
    pub(super) max_time: Duration,
    pub(super) time_per_state: Duration,
}

#[derive(Default)]
pub(super) struct Controller {
    is_active: bool,
    /// Whether the closures have taken over only to be timed.
    is_comparing: bool,
    layout: Option<Arc<Layout>>,
    /// All layouts that may still have queued states.
    layouts: Vec<Weak<Layout>>,
    misfits: BTreeSet<Misfit>,
    /// In seconds: the time of all jobs, that of the closures, the balance, and its change in the last round.
    spent: f64,
    spent_on_closures: f64,
    balance: f64,
    gain: f64,
    /// The rounds with the present layout.
    n_rounds: usize,
    /// The recent time of the closures, the states that they expanded in it, and those with their successors.
    closure_time: f64,
    n_closure_states: f64,
    n_closure_visits: f64,
    pub(super) n_learned: usize,
    pub(super) n_audited: usize,
    pub(super) n_layouts: usize,
}

#[expect(clippy::cast_precision_loss, reason = "these are estimates")]
impl Controller {
    /// The memory of the dictionaries.
    pub(super) fn n_bytes(&self) -> usize {
        self.layouts.iter().filter_map(Weak::upgrade).map(|it| it.n_bytes()).sum()
    }

    /// The seconds that the closures take for this many states.
    fn time_of(&self, n_states: usize) -> f64 {
        n_states as f64 * self.closure_time / self.n_closure_states.max(1.0)
    }

    pub(super) fn record(&mut self, expansions: &[Expansion]) {
        let spent_before = self.spent;
        self.gain = 0.0;
        self.n_rounds += 1;
        for expansion @ Expansion { numbers, cost, form, found, .. } in expansions {
            let n_visits = (numbers.len() + expansion.n_successors()) as f64;
            let mut expected = n_visits * self.closure_time / self.n_closure_visits.max(1.0);
            if let Some(time) = cost.closure_time {
                expected = time.as_secs_f64();
                self.spent_on_closures += expected;
                let weight = RECENT_TIME / (RECENT_TIME + expected);
                self.closure_time = weight * self.closure_time + expected;
                self.n_closure_states = weight * self.n_closure_states + numbers.len() as f64;
                self.n_closure_visits = weight * self.n_closure_visits + n_visits;
            }
            self.spent += cost.time.as_secs_f64();
            self.gain += if self.is_active { expected - cost.time.as_secs_f64() } else { 0.0 };

            if let Some(misfit) = cost.misfit {
                self.misfits.insert(misfit);
                self.layout = None;
            }
            self.n_learned += if let Form::Rows(_) = form { numbers.len() } else { 0 };
            self.n_audited += found.n_audited;
        }

        let is_certain = self.gain > (CERTAIN_RATIO - 1.0) * (self.spent - spent_before);
        let wanted_share = if self.is_comparing { 2.0 * MIN_CLOSURE_SHARE } else { MIN_CLOSURE_SHARE };
        self.is_comparing = !is_certain && self.spent_on_closures < wanted_share * self.spent;
    }
}

impl Search<'_> {
    /// Whether the model and the options allow learning.
    pub(super) fn may_learn(&self) -> bool {
        let (model, options) = (self.model, self.options);
        options.learning != Learning::Never
            && !model.is_sequential
            && !model.is_view_volatile
            && model.code.possible.is_empty()
            && model.source.graph.n_variables > 0
            && options.observer.is_none()
            && options.limits.steps == u64::MAX
            && self.workers[0].fingerprinter.symmetry.as_ref().is_none_or(|it| it.order() <= MAX_ORDER)
    }

    /// The plan for the next round, if that is to use diagrams.
    pub(super) fn plan_learning(&mut self) -> Option<Plan> {
        if !self.may_learn() || self.workers[0].fingerprinter.sums.is_none() {
            return None;
        }
        let (limits, controller) = (self.options.limits, &mut self.learning);
        let (n_states, n_expanded) = (self.ledger.origins.len(), self.ledger.totals.n_expanded);
        let n_queued = n_states - n_expanded;

        // At the limit on states, the same share of them as now will be expanded.
        let n_allowed = (limits.states / n_states).saturating_mul(n_expanded);
        let expected = controller.time_of((n_states + EXPECTED_DESCENDANTS * n_queued).min(n_allowed));
        let mut allowance = (SHARE_OF_EXPECTED * expected).min(SHARE_OF_SPENT * controller.spent);
        controller.balance = (controller.balance + controller.gain).min(LOSS_FACTOR * allowance);

        controller.is_active = if self.options.learning == Learning::Always {
            (allowance, controller.is_comparing) = (TESTING_ALLOWANCE, false);
            true
        } else if controller.is_active {
            let factor = if controller.n_rounds < N_FIRST_ROUNDS { LOSS_FACTOR } else { 1.0 };
            controller.gain > 0.0 || controller.balance > -factor * allowance
        } else {
            let has_room = n_queued >= MIN_QUEUED && limits.memory / self.threads.count >= MIN_BYTES;
            has_room && allowance >= MIN_ALLOWANCE.max(-LOSS_FACTOR * controller.balance)
        };

        let max_bytes = limits.memory / DICTIONARY_DIVISOR / (self.workers.len() + 1);
        controller.layout.take_if(|it| !controller.is_active || it.n_bytes() > max_bytes);
        controller.is_active &= controller.layout.is_some() || controller.n_bytes() <= max_bytes;
        if controller.is_active && controller.layout.is_none() {
            self.lay_out(Duration::from_secs_f64(allowance / 2.0));
        }
        Some(Plan {
            layout: self.learning.layout.clone().filter(|_| !self.learning.is_comparing)?,
            max_time: Duration::from_secs_f64(LOSS_FACTOR * allowance),
            time_per_state: Duration::from_secs_f64(self.learning.time_of(2)),
        })
    }

    fn lay_out(&mut self, time: Duration) {
        let (started, controller) = (Instant::now(), &mut self.learning);
        let Some(job) = self.queue.jobs(0..usize::MAX, N_SAMPLES).next() else { return };
        let worker = &mut self.workers[job.owner().unwrap_or(0)];
        let Some(mut states) = worker.values_of(&job) else { return };

        worker.m.effects.counters.level = job.level();
        worker.sample(&mut states, started + time);
        let depths =
            &worker.fingerprinter.sums.as_ref().expect("a search that learns has sums").hasher.depths;
        let layout = Arc::new(Layout::new(&mut worker.m.heap, &states, depths, &controller.misfits));

        controller.layouts.retain(|it| it.strong_count() > 0);
        controller.layouts.push(Arc::downgrade(&layout));
        controller.layout = Some(layout);
        controller.n_layouts += 1;
        controller.n_rounds = 0;
        controller.balance -= started.elapsed().as_secs_f64();
    }
}

impl Worker<'_> {
    /// Adds the states of random walks from some states, since deeper states have larger values.
    fn sample(&mut self, states: &mut Vec<Id>, deadline: Instant) {
        let (n, n_given) = (self.m.n_variables, states.len() / self.m.n_variables);
        let (bounded, fallback) = (self.m.effects.bounded.clone(), self.fallback.take());
        (self.m.effects.is_repeating, self.m.deadline) = (true, Some(deadline));

        let mut n_left = 0;
        for step in (1..=MAX_SAMPLING_STEPS as u64).take_while(|_| Instant::now() < deadline) {
            if n_left == 0 {
                (self.current, n_left) =
                    (states[mix(!step) as usize % n_given * n..][..n].to_vec(), WALK_STEPS);
            }

            // The search reports an error when it gets there.
            let _ = self.generate(false);

            let rows = self.m.produced.chunks_exact(n + 1).map(|row| &row[..n]);
            let moves: Vec<&[Id]> = rows.filter(|it| **it != self.current).collect();
            let Some(next) = moves.get(mix(step) as usize % moves.len().max(1)).map(|it| it.to_vec()) else {
                n_left = 0;
                continue;
            };
            states.extend(&next);
            if self.is_in_model(&next, false).unwrap_or(false) {
                self.current = next;
            }
            n_left -= 1;
        }

        self.m.deadline = None;
        (self.m.effects.is_repeating, self.m.effects.bounded, self.fallback) = (false, bounded, fallback);
    }
}
