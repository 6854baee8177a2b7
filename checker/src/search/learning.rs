//! Decides when a search uses learned diagrams, and with which layout. No result depends on these decisions.
//!
//! It keeps a *balance*: the time that the closures would have taken, less the time that was taken. Learning
//! may lose a small share of the time that the search is sure to take, the *allowance*. When that is used up, even within a job, the
//! search returns to the closures until the allowance has grown. So it is never much slower than they are,
//! whenever it ends.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicI64, Ordering::Relaxed};
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use super::Search;
use super::expansion::Expansion;
use super::queue::Form;
use super::worker::Worker;
use crate::heap::{Id, mix};
use crate::learned::{Layout, Misfit};
use crate::options::Learning;

/// The allowance is this share of the first seconds, and then a smaller one.
const FIRST_SHARE: f64 = 0.12;
const FIRST_SECONDS: f64 = 1.0;
const LATER_SHARE: f64 = 0.03;
/// An attempt begins with at least this many seconds to lose, and a search that always learns has this many.
const MIN_CREDIT: f64 = 0.003;
const TESTING_CREDIT: f64 = 30.0;
/// Earlier gains cover losses of at most this many allowances.
const MAX_SAVINGS: f64 = 4.0;
/// When the search has taken this many times as long as before a layout was made, it has better samples. It
/// replaces the layout if that is unused, or its dictionary has an entry for every few states.
const LAYOUT_LIFETIME: f64 = 6.0;
const MIN_STATES_PER_ENTRY: usize = 32;
/// Learning needs this many queued states for its batches, and this much memory for each thread.
const MIN_QUEUED: usize = 256;
const MIN_BYTES: usize = 48 << 20;
/// With more maps of a symmetry, the sums make the rows too long.
const MAX_MAPS: usize = 1024;
/// A dictionary only grows. If all its copies exceed this fraction of the memory, the search returns to
/// the closures until no queued state needs it, and then begins a new one.
const DICTIONARY_DIVISOR: usize = 8;
/// The time of the closures is averaged over about this many seconds.
const RECENT_TIME: f64 = 0.02;
/// That time is at first too high, while the memo tables fill. Unless the diagrams seem this many times as
/// fast, the closures take over whenever their share of the time has fallen to this, until it has doubled.
const CERTAIN_RATIO: f64 = 6.0;
const MIN_CLOSURE_SHARE: f64 = 0.015;
/// A layout is made from this many queued states, and from walks of this length that have at most this many
/// steps in all.
const N_SAMPLES: usize = 64;
const WALK_STEPS: usize = 32;
const MAX_SAMPLING_STEPS: usize = 1024;

/// How the jobs of a round use diagrams.
pub(super) struct Plan {
    pub(super) layout: Arc<Layout>,
    /// The nanoseconds that the jobs may still lose together.
    credit: AtomicI64,
    n_threads: u64,
    /// The time of the closures for a state.
    closure_time: Duration,
}

impl Plan {
    /// The time after which a job retreats.
    pub(super) fn max_time(&self) -> Duration {
        Duration::from_nanos(self.credit.load(Relaxed).max(0) as u64 / self.n_threads)
    }

    /// The states that the closures would expand in that time.
    pub(super) fn max_states(&self) -> usize {
        (self.max_time().as_nanos() / self.closure_time.as_nanos().max(1)) as usize
    }

    /// Records that a diagram has taken this time to expand this many states.
    pub(super) fn charge(&self, time: Duration, n_states: usize) {
        self.credit.fetch_add(
            (self.closure_time * n_states as u32).as_nanos() as i64 - time.as_nanos() as i64,
            Relaxed,
        );
    }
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
    /// In seconds: the time of all jobs, that of the closures, the first of these when the layout was made,
    /// and the balance.
    spent: f64,
    spent_on_closures: f64,
    spent_before_layout: f64,
    balance: f64,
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

    /// Besides the time so far, the closures would need some for the queued states.
    fn allowance(&self, n_queued: usize) -> f64 {
        let ahead = n_queued as f64 * self.closure_time / self.n_closure_states.max(1.0);
        LATER_SHARE * self.spent + (FIRST_SHARE - LATER_SHARE) * (self.spent + ahead).min(FIRST_SECONDS)
    }

    pub(super) fn record(&mut self, expansions: &[Expansion]) {
        let (spent_before, balance_before) = (self.spent, self.balance);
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
            self.balance += if self.is_active { expected - cost.time.as_secs_f64() } else { 0.0 };

            if let Some(misfit) = cost.misfit {
                self.misfits.insert(misfit);
                self.layout = None;
            }
            self.n_learned += if let Form::Rows(_) = form { numbers.len() } else { 0 };
            self.n_audited += found.n_audited;
        }

        let is_certain = self.balance - balance_before > (CERTAIN_RATIO - 1.0) * (self.spent - spent_before);
        let wanted_share = if self.is_comparing { 2.0 * MIN_CLOSURE_SHARE } else { MIN_CLOSURE_SHARE };
        self.is_comparing = !is_certain && self.spent_on_closures < wanted_share * self.spent;
    }
}

impl Search<'_> {
    /// Whether the model and the options allow learning.
    pub(super) fn may_learn(&self) -> bool {
        let symmetry = self.workers[0].fingerprinter.symmetry.as_ref();
        self.workers[0].may_learn() && symmetry.is_none_or(|it| it.n_maps() <= MAX_MAPS)
    }

    /// The plan for the next round, if that is to use diagrams.
    pub(super) fn plan_learning(&mut self) -> Option<Plan> {
        if !self.may_learn() || self.workers[0].fingerprinter.sums.is_none() {
            return None;
        }
        let (limits, controller) = (self.options.limits, &mut self.learning);
        let n_queued = self.ledger.next_states().len();
        let allowance = controller.allowance(self.ledger.progress().n_queued);
        controller.balance = controller.balance.min(MAX_SAVINGS * allowance);

        if !self.options.learning.is_forced()
            && controller.spent > LAYOUT_LIFETIME * controller.spent_before_layout
        {
            controller.layout.take_if(|it| {
                !controller.is_active || it.n_entries() * MIN_STATES_PER_ENTRY > self.ledger.origins.len()
            });
        }

        if self.options.learning.is_forced() {
            (controller.is_active, controller.is_comparing, controller.balance) =
                (true, false, TESTING_CREDIT);
        } else if controller.is_active {
            controller.is_active = allowance + controller.balance > 0.0;
        } else {
            let has_room = n_queued >= MIN_QUEUED && limits.memory / self.threads.count >= MIN_BYTES;
            controller.is_active =
                has_room && allowance + controller.balance >= MIN_CREDIT.max(allowance / 3.0);
        }

        let max_bytes = limits.memory / DICTIONARY_DIVISOR / (self.workers.len() + 1);
        controller.layout.take_if(|it| it.n_bytes() > max_bytes);
        controller.is_active &= controller.layout.is_some() || controller.n_bytes() <= max_bytes;
        if controller.is_active && controller.layout.is_none() {
            let time = Duration::from_secs_f64((allowance + controller.balance) / 3.0);
            self.lay_out(time);
        }

        let Controller { layout: Some(layout), is_active: true, is_comparing: false, balance, .. } =
            &self.learning
        else {
            return None;
        };
        Some(Plan {
            layout: Arc::clone(layout),
            credit: AtomicI64::new((1e9 * (allowance + balance)) as i64),
            n_threads: self.threads.count as u64,
            closure_time: Duration::from_secs_f64(
                self.learning.closure_time / self.learning.n_closure_states.max(1.0),
            ),
        })
    }

    fn lay_out(&mut self, time: Duration) {
        let (started, controller) = (Instant::now(), &mut self.learning);
        let Some(job) = self.queue.jobs(0..usize::MAX, N_SAMPLES).next() else { return };
        let worker = &mut self.workers[job.owner().unwrap_or(0)];
        let Some(mut states) = worker.values_of(&job) else { return };

        worker.m.effects.counters.level = job.level();
        worker.sample(&mut states, MAX_SAMPLING_STEPS, Some(started + time));
        let depths =
            &worker.fingerprinter.sums.as_ref().expect("a search that learns has sums").hasher.depths;
        let layout = Arc::new(Layout::new(&mut worker.m.heap, &states, depths, &controller.misfits));

        controller.layouts.retain(|it| it.strong_count() > 0);
        controller.layouts.push(Arc::downgrade(&layout));
        controller.layout = Some(layout);
        controller.n_layouts += 1;
        controller.spent_before_layout = controller.spent;
        controller.balance -= started.elapsed().as_secs_f64();
    }
}

impl Worker<'_> {
    pub(super) fn may_learn(&self) -> bool {
        let (source, options) = (&self.model.source, self.options);
        options.learning != Learning::Never
            && source.side_effects.prevents_learning.is_none()
            && source.graph.n_variables > 0
            && options.observer.is_none()
            && options.limits.steps == u64::MAX
    }

    /// Adds the states of random walks from some states, since deeper states have larger values.
    pub(super) fn sample(&mut self, states: &mut Vec<Id>, n_steps: usize, deadline: Option<Instant>) {
        let (n, n_given) = (self.m.n_variables, states.len() / self.m.n_variables);
        let (bounded, fallback) = (self.m.effects.bounded.clone(), self.fallback.take());
        let effects = self.suspend_effects();
        self.m.deadline = deadline;

        let mut n_left = 0;
        for step in (1..=n_steps as u64).take_while(|_| deadline.is_none_or(|it| Instant::now() < it)) {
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
        self.resume_effects(effects);
        (self.m.effects.bounded, self.fallback) = (bounded, fallback);
    }
}
