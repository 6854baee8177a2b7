//! Rebuilds a trace by generating the successors of its states again, this time with labels.

use std::time::Instant;

use super::Search;
use super::worker::Worker;
use crate::heap::Id;
use crate::liveness::Lasso;
use crate::machine::Witness;
use crate::options::{Limits, Options};
use crate::trace::{Cycle, Label, Step, Trace};
use crate::value::Value;

/// Identifies a state among the successors of the one before.
#[derive(Clone, Copy)]
pub(super) enum Waypoint<'a> {
    /// By the low half of its fingerprint.
    Check(u32),
    State(&'a [Value]),
    /// By its position; the number seeds the random choices in that step.
    Position(usize, u64),
}

impl Search<'_> {
    /// The trace to the numbered state, and on to the successor.
    pub(super) fn trace_to(&self, state: usize, successor: Option<&[Value]>) -> Trace {
        let mut path: Vec<_> =
            self.ledger.origins.checks_to(state).into_iter().map(Waypoint::Check).collect();
        path.extend(successor.map(Waypoint::State));
        self.replay(&path)
    }

    /// The trace of a lasso, given the check of each of its states. It has no [`Trace::cycle`] if it ends
    /// early.
    pub(super) fn trace_of(&self, lasso: &Lasso, check: &dyn Fn(u32) -> u32) -> Trace {
        let closing = lasso.cycle.first().filter(|_| !lasso.is_stuttering);
        let states = lasso.prefix.iter().chain(&lasso.cycle).chain(closing);
        let path: Vec<_> = states.map(|it| Waypoint::Check(check(*it))).collect();
        let mut trace = self.replay(&path);
        if trace.steps.len() == path.len() {
            let closing = closing.and_then(|_| trace.steps.pop()).map(Box::new);
            trace.cycle = Some(Cycle { start: lasso.prefix.len(), closing });
        }
        trace
    }

    /// Follows a path from an initial state. Where `TLCGet` makes the steps differ this time, the trace ends
    /// early.
    pub(super) fn replay(&self, path: &[Waypoint<'_>]) -> Trace {
        // The search has taken these steps already, so they need no further limits.
        let limits = Limits { steps: u64::MAX, ..self.options.limits };
        let options = Options { limits, stop: &|| None, ..*self.options };
        let mut worker = Worker::new(self.model, &options, Instant::now());
        worker.m.effects.is_repeating = true;
        worker.fingerprinter = self.workers[0].fingerprinter.for_another_heap(self.model);
        worker.m.effects.registers.clone_from(&self.workers[0].m.effects.registers);
        let (n, mut trace, mut states) = (worker.m.n_variables, Trace::default(), Vec::new());
        for (depth, waypoint) in path.iter().enumerate() {
            worker.m.effects.counters.level = depth.max(1);
            worker.m.witnesses = Some((Vec::new(), Vec::new()));
            if let (0, Waypoint::State(wanted)) = (depth, waypoint) {
                // There may be too many initial states to generate.
                worker.m.produced = wanted.iter().map(|it| worker.m.heap.import(it)).chain([Id(0)]).collect();
            } else {
                // A failure after the wanted successor does not matter.
                let _ = match waypoint {
                    Waypoint::Position(_, random) => worker.generate_for_walk(depth == 0, *random),
                    Waypoint::Check(_) | Waypoint::State(_) => worker.generate(depth == 0),
                };
            }
            let (produced, witnesses) =
                (std::mem::take(&mut worker.m.produced), worker.m.witnesses.take().unwrap_or_default().1);
            let found = produced.chunks_exact(n + 1).enumerate().find(|(position, row)| match waypoint {
                Waypoint::Position(wanted, _) => position == wanted,
                Waypoint::State(wanted) => {
                    wanted.iter().zip(*row).all(|(value, id)| worker.m.heap.import(value) == *id)
                }
                Waypoint::Check(check) => {
                    worker.fingerprint(&row[..n]).is_ok_and(|found| found as u32 == *check)
                        && worker.is_in_model(&row[..n], depth == 0).unwrap_or(false)
                }
            });
            let Some((position, row)) = found else { break };
            let label = match worker.fallback_labels.get(position) {
                _ if depth == 0 => Label { action: "Init".to_owned(), ..Label::default() },
                Some(label) => label.clone(),
                None => worker.label(row[n].0, &witnesses[position]),
            };
            trace.steps.push(Step { label, state: worker.export(&row[..n]), alias: None });
            worker.current = row[..n].to_vec();
            states.push(worker.current.clone());
        }
        for (position, step) in trace.steps.iter_mut().enumerate() {
            worker.m.effects.counters.level = position + 1;
            step.alias =
                worker.alias(&states[position], states.get(position + 1).unwrap_or(&states[position]));
        }
        trace
    }
}

impl Worker<'_> {
    pub(super) fn label(&self, action: u32, witnesses: &[Witness]) -> Label {
        let Some(((name, _), info)) = self.model.actions.get_index(action as usize) else {
            return Label::default();
        };
        let pair = |name: &str, value: Id| (name.to_owned(), self.m.heap.export(value));
        let of_action = witnesses.iter().filter(|witness| witness.action == Some(action));
        let known = info.params.iter().zip(of_action).filter(|(_, witness)| witness.value != Id::UNSET);
        let args: Vec<(String, Value)> = known.map(|(param, witness)| pair(param, witness.value)).collect();
        let bound = witnesses.iter().filter(|witness| witness.action.is_none() && &*witness.name != "_");
        let bound =
            bound.map(|witness| pair(&witness.name, witness.value)).filter(|pair| !args.contains(pair));
        Label { action: name.clone(), witnesses: bound.collect(), args }
    }

    /// The fields of the `ALIAS`. As in TLC, the last state is followed by itself, and an error is shown as a
    /// field.
    fn alias(&mut self, state: &[Id], next: &[Id]) -> Option<Vec<(String, Value)>> {
        let code = self.model.code.alias.as_ref()?;
        self.m.registers[..2 * state.len()].copy_from_slice(&[state, next].concat());
        let problem = match code.value(&mut self.m).map(|value| self.m.heap.export(value)) {
            Ok(value) => match value.as_record() {
                Some(fields) => {
                    return Some(
                        fields.into_iter().map(|(name, value)| (name.to_owned(), value.clone())).collect(),
                    );
                }
                None => format!("expected a record, found {}", value.abbreviated()),
            },
            Err(_) => self.m.recover().into_error(code.span).ok()?.message,
        };
        let variables = self.model.variables().map(str::to_owned).zip(self.export(state));
        Some(variables.chain([("_ALIASEvalError".to_owned(), Value::Str(problem))]).collect())
    }
}
