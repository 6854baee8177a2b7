//! The end of a search: postconditions, the trace, its confirmation, and the report.

use lang::source::Span;

use super::ledger::Passed;
use super::worker::{Event, Finding};
use super::{Search, needs_one_thread};
use crate::liveness::{Lasso, Property};
use crate::machine::Machine;
use crate::model::description::SearchCounts;
use crate::model::{Deadlock, Named};
use crate::options::{Learning, Limit};
use crate::reference::confirm;
use crate::registers::Registers;
use crate::report::{
    Confirmation, Coverage, Effort, ErrorKind, EvaluationError, Outcome, Report, Violation, ViolationKind,
};
use crate::trace::Trace;
use crate::value::Value;

/// The register in which TLC counts how often each predicate under `_POSSIBLE` is true.
const POSSIBLE_REGISTER: &str = "s:_possible";

impl Search<'_> {
    pub(super) fn conclude(self, event: Option<Event>) -> Report {
        let trace = event.as_ref().map(|event| match &event.finding {
            Finding::Limit(_) => Trace::default(),
            Finding::Lasso(lasso) => self.trace_of(lasso, &|state| self.ledger.origins.check(state as usize)),
            Finding::Violated(..) | Finding::Error(_) => {
                self.trace_to(event.parent, event.successor.as_deref())
            }
        });
        let deadlock = self.ledger.totals.deadlock.map(|state| self.trace_to(state, None));
        Report { deadlock, ..self.report(event.map(|event| event.finding), trace.unwrap_or_default()) }
    }

    pub(super) fn report(mut self, finding: Option<Finding>, trace: Trace) -> Report {
        let is_finished = matches!(finding, None | Some(Finding::Limit(Limit::Exit)));
        let is_liveness_checked = finding.is_none();
        if is_finished && (self.options.stop)() == Some(Limit::Exit) {
            // The postconditions are checked after the caller has ended the search.
            self.workers[0].m.budget.stop = &|| None;
        }

        let finding = is_finished.then(|| self.check_postconditions().err()).flatten().or(finding);
        let outcome = match finding {
            None => Outcome::Complete,
            Some(Finding::Limit(limit)) => Outcome::Stopped(limit),
            Some(Finding::Error(error)) if error.kind == ErrorKind::Assertion => {
                let confirmation = confirm(self.model, &trace, None).0;
                let violation = Violation::new(ViolationKind::Assertion, error.message, error.span, trace);
                Outcome::Violation(Violation { confirmation, within: error.formula, ..violation })
            }
            Some(Finding::Lasso(lasso)) => self.lasso_outcome(*lasso, trace),
            Some(Finding::Error(error)) => Outcome::EvaluationError(error, trace),
            Some(Finding::Violated(kind, position)) => {
                Outcome::Violation(self.violation(kind, position, trace))
            }
        };
        let has_passed = matches!(outcome, Outcome::Complete | Outcome::Stopped(Limit::Depth | Limit::Exit))
            && self.ledger.totals.n_passed == 0;
        let is_complete = matches!(outcome, Outcome::Complete);
        let asymmetry =
            (has_passed && self.options.tests_symmetry).then(|| self.find_asymmetry(is_complete)).flatten();
        let coverage = self.coverage();
        let mut bounded: Vec<_> =
            self.workers.iter().flat_map(|worker| worker.m.effects.bounded.clone()).collect();
        bounded.sort_unstable();
        bounded.dedup();
        Report {
            outcome,
            n_states: self.ledger.origins.len(),
            n_transitions: coverage.iter().map(|action| action.n_transitions).sum(),
            depth: self.ledger.totals.depth,
            coverage,
            deadlock: None,
            walks: Vec::new(),
            is_liveness_checked,
            may_hide_loops: self.ledger.graph.as_ref().is_some_and(|graph| graph.is_constrained),
            has_no_fair_behavior: self.ledger.has_no_fair_behavior,
            asymmetry,
            n_permutations: self.workers[0].fingerprinter.symmetry.as_ref().map_or(1, |it| it.n_permutations),
            is_trace_guided: false,
            progress: self.ledger.progress(),
            passed: self.ledger.totals.passed.iter().map(|it| self.passed_violation(it)).collect(),
            n_passed: self.ledger.totals.n_passed,
            disk_error: None,
            effort: Effort {
                n_learned: self.learning.counts.learned_states,
                n_audited: self.learning.counts.audited_states,
                n_layouts: self.learning.counts.layouts,
                time: self.started.elapsed(),
                parallel_time: self.threads.parallel_time.get(),
                needs_one_thread: needs_one_thread(self.model, self.options)
                    .filter(|_| self.options.threads > 1),
                needs_closures: self.needs_closures(),
            },
            bounded,
        }
    }

    fn needs_closures(&self) -> Option<Span> {
        let effects = &self.model.source.side_effects;
        let place = effects.prevents_learning.or(effects.needs_closures);
        place.filter(|_| self.options.learning != Learning::Never)
    }

    fn coverage(&self) -> Vec<Coverage> {
        let totals = &self.ledger.totals;
        self.model.coverage(|action| (totals.transitions[action], totals.discoveries[action]))
    }

    fn passed_violation(&self, Passed { kind, position, parent, successor }: &Passed) -> Violation {
        self.violation(*kind, *position, self.trace_to(*parent, Some(successor)))
    }

    fn check_postconditions(&mut self) -> Result<(), Finding> {
        let counts = self.ledger.witnessed.clone();
        let (actions, counters) = (self.coverage(), self.ledger.counters());
        let n_transitions: u64 = actions.iter().map(|action| action.n_transitions).sum();
        let initial = (counters.generated.saturating_sub(n_transitions), counters.initial as u64);

        self.registers().for_each(Registers::commit);
        let others = self.other_registers();
        let Machine { effects, heap, .. } = &mut self.workers[0].m;
        (effects.counters, effects.other_registers) = (counters, others);
        effects.description = self.model.describe(Some(&SearchCounts { initial, actions: &actions }));
        if !counts.is_empty() {
            let names = self.model.task.possible.iter().map(|it| it.name.as_str());
            let record = Value::record(names.zip(counts.iter().map(|it| Value::Int(it.cast_signed()))));
            effects
                .registers
                .set(heap.import(&Value::Str(POSSIBLE_REGISTER.to_owned())), heap.import(&record));
        }

        self.workers[0].require(&self.model.code.postconditions, ViolationKind::Postcondition)?;
        let impossible = counts.iter().position(|count| *count == 0);
        impossible.map_or(Ok(()), |position| Err(Finding::Violated(ViolationKind::Impossible, position)))
    }

    pub(super) fn violation(&self, kind: ViolationKind, position: usize, trace: Trace) -> Violation {
        let task = &self.model.task;
        let Named { name, formula } = match (kind, task.deadlock) {
            (ViolationKind::Deadlock, Deadlock::Forbid(span)) => {
                let confirmation = confirm(self.model, &trace, None).0;
                return Violation {
                    confirmation,
                    ..Violation::new(kind, "deadlock".to_owned(), span, trace)
                };
            }
            (ViolationKind::Assumption, _) => {
                task.assumptions.iter().chain(&task.periodic).nth(position).expect("the assumption exists")
            }
            (ViolationKind::InitialProperty, _) => &task.initial_properties[position],
            (ViolationKind::ActionProperty, _) => &task.action_properties[position],
            (ViolationKind::Liveness, _) => &task.liveness[position],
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
        let (span, bindings) = culprit.map_or((formula.span, Vec::new()), |it| (it.span, it.bindings));
        Violation { position, confirmation, bindings, ..Violation::new(kind, name.clone(), span, trace) }
    }

    fn lasso_outcome(&self, lasso: Lasso, trace: Trace) -> Outcome {
        let liveness = self.model.liveness().expect("a lasso violates a property");
        let Property { position, span, bindings, .. } = &liveness.properties[lasso.property];
        let is_closed = trace.cycle.is_some();
        let violation = self.violation(ViolationKind::Liveness, *position, trace);
        let view = self.model.task.view.as_ref();
        if !is_closed || (view.is_some() && matches!(violation.confirmation, Confirmation::Denied(_))) {
            let cause = match view {
                Some(_) => "the `VIEW` identifies states that behave differently",
                None => "its steps depend on `TLCGet`",
            };
            let message =
                format!("a loop that seems to violate `{}` cannot be replayed: {cause}", violation.name);
            let span = view.map_or(*span, |view| view.span);
            let error = EvaluationError::new(ErrorKind::Unsupported, message, span);
            return Outcome::EvaluationError(error, Trace::default());
        }
        // Under a view, the loop may return to a state that only looks like its first.
        if let Confirmation::Partial(span) = violation.confirmation
            && view.is_some()
        {
            let message = format!(
                "a loop that seems to violate `{}` cannot be confirmed: this cannot be evaluated on it",
                violation.name
            );
            let error = EvaluationError::new(ErrorKind::Unsupported, message, span);
            return Outcome::EvaluationError(error, violation.trace);
        }
        Outcome::Violation(Violation {
            span: *span,
            bindings: bindings.clone(),
            starved: lasso.starved,
            ..violation
        })
    }
}
