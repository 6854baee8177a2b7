//! Rebuilds a trace by generating the successors of its states again, this time with labels.

use super::Search;
use super::worker::{Finding, Worker};
use crate::heap::Id;
use crate::liveness::Lasso;
use crate::machine::Witness;
use crate::options::{Limit, Limits, Options};
use crate::trace::{Cycle, Label, Step, Trace};
use crate::value::Value;

/// Identifies a state among the successors of the one before.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Waypoint<'a> {
    /// By the low half of its fingerprint.
    Check(u32),
    State(&'a [Value]),
    /// By its position; the number seeds the random choices in that step.
    Position(usize, u64),
    /// The same among the successors by one instance of an action.
    ByInstance {
        instance: u32,
        position: u32,
        random: u64,
    },
}

/// The evaluation steps of the first attempt to find a waypoint.
const FIRST_ATTEMPT_STEPS: u64 = 10_000_000;

/// The successor that a waypoint identifies.
struct Found {
    position: usize,
    /// Its values, and then its action.
    row: Vec<Id>,
    witnesses: Vec<Witness>,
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
        // The search has taken these steps already, and a violation needs its trace even after a limit.
        let limits = Limits { steps: u64::MAX, ..self.options.limits };
        let options = Options { limits, stop: &|| None, ..*self.options };
        let first = &self.workers[0];
        let mut worker =
            Worker::like(&first.template(), &options, &first.m.effects.registers.export(&first.m.heap));
        worker.m.effects.is_repeating = true;
        let (n, mut trace, mut states) = (worker.m.n_variables, Trace::default(), Vec::new());
        for (depth, waypoint) in path.iter().enumerate() {
            worker.m.effects.counters.level = depth.max(1);
            let Some(Found { position, row, witnesses }) = worker.find(*waypoint, depth == 0) else { break };
            let label = match worker.fallback_labels.get(position) {
                _ if depth == 0 => Label { action: "Init".to_owned(), ..Label::default() },
                Some(label) => label.clone(),
                None => worker.label(row[n].0, &witnesses),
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
    /// Generates successors until the wanted one is among them. A limit may have ended the search within this step, so
    /// the number of evaluation steps grows only as needed.
    fn find(&mut self, waypoint: Waypoint<'_>, is_initial: bool) -> Option<Found> {
        let registers = self.m.effects.registers.clone();
        let mut n_steps = FIRST_ATTEMPT_STEPS;
        loop {
            self.m.witnesses = Some((Vec::new(), Vec::new()));
            self.m.budget.steps = self.m.n_steps.saturating_add(n_steps);
            let generated = match waypoint {
                Waypoint::State(wanted) if is_initial => {
                    // There may be too many initial states to generate.
                    self.m.produced = wanted.iter().map(|it| self.m.heap.import(it)).chain([Id(0)]).collect();
                    Ok(())
                }
                Waypoint::Position(_, random) => self.generate_for_walk(is_initial, random),
                Waypoint::ByInstance { instance, random, .. } => {
                    self.generate_by_first(std::iter::once(instance as usize), random).map(drop)
                }
                Waypoint::Check(_) | Waypoint::State(_) => self.generate(is_initial),
            };
            self.m.budget.steps = u64::MAX;

            // A failure after the wanted successor does not matter.
            let found = self.find_among_produced(waypoint, is_initial);
            if found.is_some() || !matches!(generated, Err(Finding::Limit(Limit::Steps))) {
                return found;
            }
            self.m.effects.registers.clone_from(&registers);
            n_steps = n_steps.checked_mul(4)?;
        }
    }

    fn find_among_produced(&mut self, waypoint: Waypoint<'_>, is_initial: bool) -> Option<Found> {
        let n = self.m.n_variables;
        let produced = std::mem::take(&mut self.m.produced);
        let (_, witnesses) = self.m.witnesses.take().unwrap_or_default();
        let (position, row) =
            produced.chunks_exact(n + 1).enumerate().find(|(position, row)| match waypoint {
                Waypoint::Position(wanted, _) => *position == wanted,
                Waypoint::ByInstance { position: wanted, .. } => *position == wanted as usize,
                Waypoint::State(wanted) => {
                    wanted.iter().zip(*row).all(|(value, id)| self.m.heap.import(value) == *id)
                }
                Waypoint::Check(check) => {
                    self.fingerprint(&row[..n]).is_ok_and(|found| found as u32 == check)
                        && self.is_in_model(&row[..n], is_initial).unwrap_or(false)
                }
            })?;
        Some(Found {
            position,
            row: row.to_vec(),
            witnesses: witnesses.into_iter().nth(position).unwrap_or_default(),
        })
    }

    pub(super) fn label(&self, action: u32, witnesses: &[Witness]) -> Label {
        Label::of_step(self.model, &self.m.heap, action, witnesses)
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
