//! Depth-first search, as TLC's with its `StateDeque`: the state that was discovered last is expanded next.
//!
//! The parent of each state on the stack is on the path to the current state, so that path gives all traces.

use super::ledger::{MAX_PASSED, PROGRESS_STATES};
use super::replay::Waypoint;
use super::worker::{Event, Finding};
use super::{NO_PARENT, Search};
use crate::liveness::Edges;
use crate::machine::Counters;
use crate::options::Limit;
use crate::report::{Report, Violation};
use crate::trace::Trace;
use crate::value::Value;

#[derive(Default)]
struct Descent {
    /// The fingerprint and the level of each state that is not expanded. The worker's `parents` are their variables.
    stack: Vec<(u64, usize)>,
    /// From an initial state to the current one.
    path: Vec<Waypoint<'static>>,
    /// For the liveness check: each expanded state with its edges, and whether it is initial; and their memory.
    expanded: Vec<(u64, Edges, bool)>,
    n_edge_bytes: usize,
    deadlock: Option<Trace>,
    passed: Vec<Violation>,
}

impl Search<'_> {
    pub(super) fn explore_depth_first(mut self) -> Report {
        self.choose_fingerprints(None);
        let mut descent = Descent::default();
        let event = self.descend(&mut descent).err().or_else(|| self.check_liveness(&mut descent));

        let trace = match (&event, &self.ledger.graph) {
            (None | Some(Event { finding: Finding::Limit(_), .. }), _) => Trace::default(),
            (Some(Event { finding: Finding::Lasso(lasso), .. }), Some(graph)) => {
                self.trace_of(lasso, &|state| graph.fingerprint(state) as u32)
            }
            (Some(event), _) => self.trace_along(&descent.path, event.successor.as_deref()),
        };
        Report {
            deadlock: descent.deadlock,
            passed: descent.passed,
            ..self.report(event.map(|it| it.finding), trace)
        }
    }

    fn descend(&mut self, descent: &mut Descent) -> Result<(), Event> {
        self.expand_top(descent)?;
        while let Some((fingerprint, level)) = descent.stack.pop() {
            let worker = &mut self.workers[0];
            worker.current = worker.parents.split_off(descent.stack.len() * worker.m.n_variables);
            descent.path.truncate(level - 1);
            descent.path.push(Waypoint::Check(fingerprint as u32));

            self.check_limits(descent).and_then(|()| self.check_periodic()).map_err(Event::stateless)?;
            let edges = self.expand_top(descent)?;
            if self.ledger.graph.is_some() {
                descent.n_edge_bytes += edges.n_bytes();
                descent.expanded.push((fingerprint, edges, level == 1));
            }
        }
        Ok(())
    }

    fn check_limits(&mut self, descent: &Descent) -> Result<(), Finding> {
        let (limits, n_states, worker) =
            (self.options.limits, self.ledger.origins.len(), &mut self.workers[0]);
        let reached = [
            (n_states > limits.states, Limit::States),
            (descent.path.len() > limits.depth, Limit::Depth),
            (self.ledger.disk.failure().is_some(), Limit::Disk),
        ];
        if let Some((_, limit)) = reached.into_iter().find(|it| it.0) {
            return Err(Finding::Limit(limit));
        }

        // A list may have twice its size, and the edges are copied at the end.
        let n_bytes = size_of_val(&descent.stack[..])
            + size_of_val(&descent.path[..])
            + size_of_val(&descent.expanded[..])
            + size_of_val(&worker.parents[..])
            + descent.n_edge_bytes;
        worker.m.budget.bytes = self.ledger.n_free_bytes().saturating_sub(2 * n_bytes);
        worker.allow_garbage(n_states);
        worker.collect_garbage();
        worker.m.reserve(0).map_err(|_| worker.limit())
    }

    /// Pushes the new successors of the last state of the path, or the initial states. Returns its edges.
    fn expand_top(&mut self, descent: &mut Descent) -> Result<Edges, Event> {
        let (level, worker) = (descent.path.len(), &mut self.workers[0]);
        worker.m.effects.counters =
            Counters { level: level.max(1), queue: descent.stack.len(), ..self.ledger.counters() };
        worker.recent.clear();
        let result = worker
            .expand(if level == 0 { NO_PARENT } else { self.ledger.totals.n_expanded }, &self.ledger.seen);

        let found = worker.take_findings();
        worker.parents.append(&mut worker.discovered_values);
        descent.stack.extend(found.discovered.iter().map(|it| (it.fingerprint, level + 1)));
        self.ledger.totals.n_other_states = worker.n_initial;
        self.ledger.record_without_origins(&found, level, &self.threads);
        if self.ledger.totals.n_expanded.is_multiple_of(PROGRESS_STATES) {
            (self.options.progress)(self.ledger.progress());
        }

        if found.deadlock.is_some() && descent.deadlock.is_none() {
            descent.deadlock = Some(self.replay(&descent.path));
        }
        for (_, passed) in found.passed.iter().take(MAX_PASSED - descent.passed.len()) {
            let trace = self.trace_along(&descent.path, Some(&passed.successor));
            descent.passed.push(self.violation(passed.kind, passed.position, trace));
        }
        result.map(|()| found.edges)
    }

    /// Searches the complete graph for a lasso. Its initial states must have the lowest numbers.
    fn check_liveness(&mut self, descent: &mut Descent) -> Option<Event> {
        descent.path.clear();
        descent.expanded.sort_by_key(|(.., is_initial)| !is_initial);
        if let Some(graph) = &mut self.ledger.graph {
            for (fingerprint, edges, is_initial) in std::mem::take(&mut descent.expanded) {
                graph.add_states(vec![fingerprint], is_initial);
                graph.add_edges(edges);
            }
        }
        self.ledger.finish(&self.threads)
    }

    fn trace_along(&self, path: &[Waypoint<'_>], successor: Option<&[Value]>) -> Trace {
        self.replay(&[path, successor.map(Waypoint::State).as_slice()].concat())
    }
}
