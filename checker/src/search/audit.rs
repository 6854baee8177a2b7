//! Compares the diagram's results for a sample of states with those of the closures, since a wrong diagram
//! would hide states without any sign.

use std::collections::BTreeSet;

use super::batches::{BatchExpander, BatchResult};
use super::worker::{Event, Finding};
use crate::heap::mix;
use crate::learned::{Learned, Retreat};
use crate::model::Model;
use crate::report::{ErrorKind, EvaluationError};

/// Whenever the number of states doubles, about this many are audited, but at least one in this many.
const AUDITS_PER_DOUBLING: usize = 16;
const MAX_INTERVAL: usize = 4096;
/// A search that always learns audits this many times as often.
const TESTING_FACTOR: usize = 16;

/// The finding of an audit that has failed.
pub(super) fn difference_on(model: &Model, subject: &str) -> Finding {
    let message = format!(
        "internal error: the learned diagrams and the closures differ on {subject} in a step from the last state"
    );
    let span = model.task.behavior.as_ref().expect("there are states").next.span;
    Finding::Error(EvaluationError::new(ErrorKind::Internal, message, span))
}

impl BatchExpander<'_, '_> {
    /// Audits the states of a batch, and returns the first difference.
    pub(super) fn audit(&mut self, result: &BatchResult) -> Learned<Result<(), Event>> {
        let factor = if self.worker.options.learning.is_forced() { TESTING_FACTOR } else { 1 };
        let interval = |number: usize| {
            (number / (2 * AUDITS_PER_DOUBLING)).next_power_of_two().min(MAX_INTERVAL).div_ceil(factor)
        };

        let least_interval = interval(self.first_number);
        for position in self.positions.clone() {
            let parent = self.first_number + position;
            let hash = mix(parent as u64) as usize;
            if hash & (least_interval - 1) != 0 || hash & (interval(parent) - 1) != 0 {
                continue;
            }

            let deadline = self.worker.m.deadline.take();
            let effects = self.worker.suspend_effects();
            let difference = self.difference(position, result);
            self.worker.resume_effects(effects);
            self.worker.m.deadline = deadline;
            self.worker.found.n_audited += 1;

            let subject = match difference {
                Ok(None) => continue,
                Ok(Some(subject)) => subject,
                Err(Finding::Limit(_)) => return Err(Retreat::Undecided),
                // The statements of this job are not executed yet, so a register may have no value.
                Err(Finding::Error(_)) if self.worker.model.source.side_effects.has_any => {
                    return Err(Retreat::Undecided);
                }
                Err(_) => "a violation or an error",
            };
            return Ok(Err(Event {
                finding: difference_on(self.worker.model, subject),
                parent,
                successor: None,
            }));
        }
        Ok(Ok(()))
    }

    /// What the closures find otherwise for the state at a position of the job.
    fn difference(&mut self, position: usize, result: &BatchResult) -> Result<Option<&'static str>, Finding> {
        let (n, lane, successors) =
            (self.worker.m.n_variables, position - self.positions.start, &result.successors);
        self.worker.current = self.decode(self.parents.row(position));
        self.worker.fingerprinter.rebase(&mut self.worker.m.heap, &self.worker.current);
        self.worker.generate(false)?;
        self.worker.successors.clear();
        let produced = std::mem::take(&mut self.worker.m.produced);

        let is_own = |successor: &usize| successors.origins[*successor].0 as usize == lane;
        let own: Vec<usize> = (0..successors.origins.len()).filter(is_own).collect();
        let [outside, new] = [&result.outside, &result.new]
            .map(|all| all.iter().map(|it| *it as usize).filter(is_own).collect::<BTreeSet<usize>>());

        if own.len() * (n + 1) != produced.len() {
            return Ok(Some("the number of successors"));
        }
        for (row, (expected, successor)) in produced.chunks_exact(n + 1).zip(own).enumerate() {
            let state = self.decode(successors.rows.row(successor));
            if state != expected[..n] || successors.origins[successor].1 != expected[n].0 {
                return Ok(Some("a successor"));
            }

            let is_inside = !outside.contains(&successor);
            if is_inside != self.worker.is_in_model(&state, false)? {
                return Ok(Some("a constraint"));
            }
            if is_inside && self.worker.fingerprint(&state)? != result.fingerprints[successor] {
                return Ok(Some("a fingerprint"));
            }
            self.worker.successors.extend(is_inside.then_some((row, result.fingerprints[successor])));
            self.worker.check(&state, false, !is_inside || new.contains(&successor))?;
        }

        let Some(liveness) = self.worker.model.liveness() else { return Ok(None) };
        let learned = std::mem::take(&mut self.worker.found.edges);
        let recorded = self.worker.record_edges(liveness, &produced);
        let expected = std::mem::replace(&mut self.worker.found.edges, learned);
        recorded?;
        Ok((self.worker.found.edges.of_state(position) != expected.of_state(0))
            .then_some("a temporal formula"))
    }
}
