//! Decides when a search uses learned diagrams, and with which layout. No result depends on these decisions.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicI64, Ordering::Relaxed};
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use super::Search;
use super::expansion::Expansion;
use super::queue::Form;
use super::time_account::TimeAccount;
use super::worker::Worker;
use crate::heap::{Id, mix};
use crate::learned::{Layout, Misfit};
use crate::options::Learning;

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
pub(super) const DICTIONARY_DIVISOR: usize = 8;
/// The time of the closures is at first too high, while the memo tables fill. Unless the diagrams seem this many times as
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
    account: TimeAccount,
    /// The seconds that the search had taken when the layout was made.
    spent_before_layout: f64,
    pub(super) counts: LearningCounts,
}

/// How much use a search has made of diagrams.
#[derive(Clone, Copy, Default)]
pub(super) struct LearningCounts {
    pub(super) learned_states: usize,
    pub(super) audited_states: usize,
    pub(super) layouts: usize,
}

impl LearningCounts {
    pub(super) fn add(&mut self, other: Self) {
        self.learned_states += other.learned_states;
        self.audited_states += other.audited_states;
        self.layouts += other.layouts;
    }
}

impl Controller {
    /// The memory of the dictionaries.
    pub(super) fn n_bytes(&self) -> usize {
        self.layouts.iter().filter_map(Weak::upgrade).map(|it| it.n_bytes()).sum()
    }

    pub(super) fn record(&mut self, expansions: &[Expansion]) {
        let account = &mut self.account;
        let spent_before = account.spent;
        let balance_before = account.balance;
        for expansion @ Expansion { numbers, cost, form, found, .. } in expansions {
            let n_visits = numbers.len() + expansion.n_successors();
            match cost.closure_time {
                Some(time) => {
                    account.record_closures(time, numbers.len(), n_visits);
                    if self.is_active {
                        account.record_learning(cost.time.saturating_sub(time), 0);
                    }
                }
                None => account.record_learning(cost.time, if self.is_active { n_visits } else { 0 }),
            }

            if let Some(misfit) = cost.misfit {
                self.misfits.insert(misfit);
                self.layout = None;
            }
            self.counts.learned_states += if let Form::Rows(_) = form { numbers.len() } else { 0 };
            self.counts.audited_states += found.n_audited;
        }

        let gain = account.balance - balance_before;
        let is_certain = gain > (CERTAIN_RATIO - 1.0) * (account.spent - spent_before);
        let wanted_share = if self.is_comparing { 2.0 * MIN_CLOSURE_SHARE } else { MIN_CLOSURE_SHARE };
        self.is_comparing = !is_certain && account.spent_on_closures < wanted_share * account.spent;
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
        let limits = self.options.limits;
        let controller = &mut self.learning;
        controller.account.update_allowance(self.ledger.progress().n_queued);

        if self.options.learning.is_forced() {
            controller.account.lift_limit();
            controller.is_active = true;
            controller.is_comparing = false;
        } else {
            if controller.account.spent > LAYOUT_LIFETIME * controller.spent_before_layout {
                controller.layout.take_if(|it| {
                    !controller.is_active || it.n_entries() * MIN_STATES_PER_ENTRY > self.ledger.origins.len()
                });
            }
            controller.is_active = if controller.is_active {
                controller.account.credit() > 0.0
            } else {
                self.ledger.next_states().len() >= MIN_QUEUED
                    && limits.memory / self.threads.count >= MIN_BYTES
                    && controller.account.may_begin()
            };
        }

        let max_bytes = limits.memory / DICTIONARY_DIVISOR / (self.workers.len() + 1);
        controller.layout.take_if(|it| it.n_bytes() > max_bytes);
        controller.is_active &= controller.layout.is_some() || controller.n_bytes() <= max_bytes;
        if controller.is_active && controller.layout.is_none() {
            let time = Duration::from_secs_f64(controller.account.credit() / 3.0);
            self.lay_out(time);
        }

        let Controller { layout: Some(layout), is_active: true, is_comparing: false, account, .. } =
            &self.learning
        else {
            return None;
        };
        Some(Plan {
            layout: Arc::clone(layout),
            credit: AtomicI64::new((1e9 * account.credit()) as i64),
            n_threads: self.threads.count as u64,
            closure_time: Duration::from_secs_f64(account.closure_time(1)),
        })
    }

    fn lay_out(&mut self, time: Duration) {
        let started = Instant::now();
        let controller = &mut self.learning;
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
        controller.counts.layouts += 1;
        controller.account.record_learning(started.elapsed(), 0);
        controller.spent_before_layout = controller.account.spent;
    }
}

impl Worker<'_> {
    pub(super) fn may_learn(&self) -> bool {
        let source = &self.model.source;
        let options = self.options;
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
