//! Chooses between the diagram of a quantifier and its closure, by the time that each has taken.
//!
//! A closure wins where the quantifier has very many instances, but the variables that it reads have few
//! values.

use std::time::{Duration, Instant};

use super::batch::Batch;
use super::terms::{Instance, Operation, Term, TermId};
use super::{Lanes, Learned};

/// A closure is tried only once the diagram has taken this long in all, and for each lane.
const MIN_TOTAL: Duration = Duration::from_millis(10);
const MIN_PER_LANE: Duration = Duration::from_nanos(30);
/// The slower one is tried again whenever the faster one has taken this many times as long in all.
const RETRY_FACTOR: u32 = 16;
/// The weight of the last evaluation in the recent time is the inverse of this.
const N_RECENT: u32 = 8;

/// The times of the diagram and of the closure of one expression.
#[derive(Default)]
pub(super) struct Timings([Timing; 2]);

#[derive(Default)]
struct Timing {
    total: Duration,
    recent: Duration,
    n_recent_lanes: u32,
}

impl Timing {
    fn add(&mut self, time: Duration, n_lanes: usize) {
        self.total += time;
        self.recent = self.recent.saturating_sub(self.recent / N_RECENT) + time;
        self.n_recent_lanes = self.n_recent_lanes - self.n_recent_lanes / N_RECENT + n_lanes as u32;
    }
}

impl Timings {
    fn prefers_closure(&self) -> bool {
        let [diagram, closure] = &self.0;
        if diagram.total < MIN_TOTAL || diagram.recent < MIN_PER_LANE * diagram.n_recent_lanes {
            false
        } else if closure.recent * diagram.n_recent_lanes < diagram.recent * closure.n_recent_lanes {
            closure.total < diagram.total * RETRY_FACTOR
        } else {
            closure.total * RETRY_FACTOR < diagram.total
        }
    }
}

impl Batch<'_, '_> {
    /// Evaluates a term, or else the closure of its expression. That also takes over if the term retreats.
    pub(super) fn either<T>(
        &mut self,
        term: TermId,
        Instance { node, inputs }: Instance,
        lanes: Lanes,
        evaluate: impl Fn(&mut Self, TermId, Lanes) -> Learned<T>,
    ) -> Learned<T> {
        if self.has_fallback {
            return evaluate(self, term, lanes);
        }
        let entry = self.diagram.timings.entry(node);
        let position = entry.index();

        if !entry.or_default().prefers_closure() {
            let (started, mark) = (Instant::now(), self.diagram.pending.len());
            let (deadline, max_bytes) = (self.m.deadline, self.diagram.max_bytes);
            self.m.deadline = deadline.map(|it| started + it.saturating_duration_since(started) / 2);
            self.diagram.max_bytes = self.diagram.n_bytes().midpoint(max_bytes);
            self.has_fallback = true;
            let result = evaluate(self, term, lanes);
            (self.m.deadline, self.diagram.max_bytes, self.has_fallback) = (deadline, max_bytes, false);

            self.diagram.timings[position].0[0]
                .add(started.elapsed(), if result.is_ok() { lanes.len() } else { 0 });
            if result.is_ok() || self.m.is_overdue() {
                return result;
            }
            self.m.discard_partial_results();
            self.diagram.pending.truncate(mark);
        }

        let (started, closure) =
            (Instant::now(), self.diagram.terms.add(Term::Apply(Operation::Closure(node), inputs)));
        let result = evaluate(self, closure, lanes);
        self.diagram.timings[position].0[1].add(started.elapsed(), lanes.len());
        result
    }
}
