//! The end of a search: postconditions, the trace, its confirmation, and the report.

use super::Search;
use super::worker::{Event, Finding};
use crate::heap::Symmetry;
use crate::model::{Deadlock, Named};
use crate::options::Limit;
use crate::reference::confirm;
use crate::report::{Confirmation, Coverage, ErrorKind, Outcome, Report, Violation, ViolationKind};
use crate::trace::Trace;

impl Search<'_> {
    pub(super) fn conclude(self, event: Option<Event>) -> Report {
        let traced = event.as_ref().filter(|event| !matches!(event.finding, Finding::Limit(_)));
        let trace = traced.map(|event| self.trace_to(event.parent, event.successor.as_deref()));
        let deadlock = self.deadlock.map(|state| self.trace_to(state, None));
        Report { deadlock, ..self.report(event.map(|event| event.finding), trace.unwrap_or_default()) }
    }

    pub(super) fn report(mut self, finding: Option<Finding>, trace: Trace) -> Report {
        let is_finished = matches!(finding, None | Some(Finding::Limit(Limit::Exit)));
        let finding = is_finished.then(|| self.check_postconditions().err()).flatten().or(finding);
        let outcome = match finding {
            None => Outcome::Complete,
            Some(Finding::Limit(limit)) => Outcome::Stopped(limit),
            Some(Finding::Error(error)) if error.kind == ErrorKind::Assertion => {
                let confirmation = confirm(self.model, &trace, None).0;
                Outcome::Violation(Violation {
                    kind: ViolationKind::Assertion,
                    position: 0,
                    name: error.message,
                    span: error.span,
                    trace,
                    confirmation,
                })
            }
            Some(Finding::Error(error)) => Outcome::EvaluationError(error, trace),
            Some(Finding::Violated(kind, position)) => {
                Outcome::Violation(self.violation(kind, position, trace))
            }
        };
        let mut coverage = Vec::new();
        for (action, ((name, span), info)) in self.model.actions.iter().enumerate() {
            let n_transitions = self.workers.iter().map(|worker| worker.transitions[action]).sum();
            if n_transitions > 0 || !info.is_group {
                coverage.push(Coverage {
                    action: name.clone(),
                    span: *span,
                    n_transitions,
                    n_states: self.discoveries[action],
                });
            }
        }
        let mut bounded: Vec<_> =
            self.workers.iter().flat_map(|worker| worker.m.effects.bounded.clone()).collect();
        bounded.sort_unstable();
        bounded.dedup();
        Report {
            outcome,
            n_states: self.origins.len(),
            n_transitions: coverage.iter().map(|action| action.n_transitions).sum(),
            depth: self.depth,
            coverage,
            deadlock: None,
            n_permutations: self.symmetry.as_ref().map_or(1, Symmetry::order),
            printed: self.workers.into_iter().flat_map(|worker| worker.m.effects.printed).collect(),
            bounded,
        }
    }

    fn check_postconditions(&mut self) -> Result<(), Finding> {
        self.workers[0].m.effects.counters = self.counters();
        self.workers[0].require(&self.model.code.postconditions, ViolationKind::Postcondition)?;
        let is_impossible = |position: &usize| self.workers.iter().all(|worker| !worker.witnessed[*position]);
        let impossible = (0..self.model.task.possible.len()).find(is_impossible);
        impossible.map_or(Ok(()), |position| Err(Finding::Violated(ViolationKind::Impossible, position)))
    }

    fn violation(&self, kind: ViolationKind, position: usize, trace: Trace) -> Violation {
        let task = &self.model.task;
        let Named { name, formula } = match (kind, task.deadlock) {
            (ViolationKind::Deadlock, Deadlock::Forbid(span)) => {
                let confirmation = confirm(self.model, &trace, None).0;
                return Violation { kind, position, name: "deadlock".to_owned(), span, trace, confirmation };
            }
            (ViolationKind::Assumption, _) => &task.assumptions[position],
            (ViolationKind::InitialProperty, _) => &task.initial_properties[position],
            (ViolationKind::ActionProperty, _) => &task.action_properties[position],
            (ViolationKind::Postcondition, _) => &task.postconditions[position],
            (ViolationKind::Impossible, _) => &task.possible[position],
            (ViolationKind::Invariant | ViolationKind::Assertion | ViolationKind::Deadlock, _) => {
                &task.invariants[position]
            }
        };
        let (confirmation, culprit) = if kind == ViolationKind::Impossible {
            (Confirmation::Partial(formula.span), None)
        } else {
            confirm(self.model, &trace, Some((formula, kind)))
        };
        Violation {
            kind,
            position,
            name: name.clone(),
            span: culprit.unwrap_or(formula.span),
            trace,
            confirmation,
        }
    }
}
