//! One thread of a search: it generates successors and checks them, in the order in which TLC does.
//!
//! It takes states from its queue in *chunks*. A successor that is new as far as it knows is a *discovery*,
//! which it reports to the *ledger*, the shared record of all states.

use std::collections::VecDeque;
use std::time::Instant;

use lang::source::Span;

use super::NO_PARENT;
use super::fingerprints::{FingerprintSet, SeenView};
use super::ledger::{Discovery, Expansion, Passed};
use super::queue::{Chunk, Unnumbered};
use crate::compile::Operand;
use crate::heap::{Id, Symmetry};
use crate::liveness::Lasso;
use crate::machine::{Budget, Failure, Machine};
use crate::model::description::SearchCounts;
use crate::model::{Deadlock, Model};
use crate::options::{Arrival, Limit, Options};
use crate::report::{ErrorKind, EvaluationError, ViolationKind};
use crate::trace::Label;
use crate::value::Value;

/// The number of slots in [`Worker::views`].
const N_VIEWS: usize = 1 << 18;

/// A reason to end the search.
#[derive(Clone, Debug)]
pub(super) enum Finding {
    /// The formula at this position of the list for its kind is false.
    Violated(ViolationKind, usize),
    Lasso(Box<Lasso>),
    Error(EvaluationError),
    Limit(Limit),
}

/// A finding with the end of its trace.
#[derive(Clone, Debug)]
pub(super) struct Event {
    pub(super) finding: Finding,
    /// The state that was being expanded.
    pub(super) parent: u32,
    /// The successor that was being checked.
    pub(super) successor: Option<Vec<Value>>,
}

impl Event {
    pub(super) fn stateless(finding: Finding) -> Self {
        Self { finding, parent: NO_PARENT, successor: None }
    }
}

/// The private data of one thread.
pub(super) struct Worker<'a> {
    pub(super) m: Machine<'a>,
    pub(super) model: &'a Model,
    pub(super) options: &'a Options<'a>,
    /// The states to expand, in the order of their numbers.
    pub(super) queue: VecDeque<Chunk>,
    /// The variables of the states in the chunk that is being expanded.
    pub(super) parents: Vec<Id>,
    /// The first number in that chunk.
    pub(super) last_parent: usize,
    /// The results for that chunk so far, and the variables of its discoveries.
    pub(super) found: Expansion,
    pub(super) discovered_values: Vec<Id>,
    /// The discoveries of earlier chunks that the ledger has not answered yet.
    pub(super) unnumbered: VecDeque<Unnumbered>,
    /// The fingerprints of recent discoveries, which the ledger may not have yet.
    pub(super) recent: FingerprintSet,
    /// For the liveness check: the row in [`Machine::produced`] and the fingerprint of each successor of the
    /// current state that satisfies the constraints.
    pub(super) successors: Vec<(usize, u64)>,
    /// The states that were generated, duplicates included.
    pub(super) n_generated: u64,
    /// For each predicate under `_POSSIBLE`, how often it was true.
    pub(super) witnessed: Vec<u64>,
    /// The size of the heap after the last garbage collection, and the growth that triggers the next.
    pub(super) n_live_bytes: usize,
    pub(super) n_garbage_bytes: usize,
    /// The labels of the last successors, if the slower evaluator `Options::fallback` produced them.
    pub(super) fallback_labels: Vec<Label>,
    /// The state that is being expanded.
    pub(super) current: Vec<Id>,
    /// The result of [`Self::prefetch`].
    fingerprints: Vec<u64>,
    /// Scratch space for fingerprints under symmetry.
    sums: Vec<u64>,
    /// Under both a symmetry and a view: recent orbits, each with the fingerprint of the view of its least state.
    views: Vec<(u64, u64)>,
}

impl<'a> Worker<'a> {
    pub(super) fn new(model: &'a Model, options: &'a Options<'a>, started: Instant) -> Self {
        let mut m = model.machine(Budget {
            steps: options.limits.steps,
            bytes: options.limits.memory,
            stop: options.stop,
        });
        (m.effects.started, m.print) = (Some(started), options.print);
        Self {
            n_live_bytes: m.heap.n_used_bytes(),
            n_garbage_bytes: 0,
            m,
            model,
            options,
            queue: VecDeque::new(),
            parents: Vec::new(),
            last_parent: 0,
            found: Expansion { transitions: vec![0; model.actions.len()], ..Expansion::default() },
            discovered_values: Vec::new(),
            unnumbered: VecDeque::new(),
            recent: FingerprintSet::default(),
            successors: Vec::new(),
            n_generated: 0,
            witnessed: vec![0; model.code.possible.len()],
            fallback_labels: Vec::new(),
            current: Vec::new(),
            fingerprints: Vec::new(),
            sums: Vec::new(),
            views: Vec::new(),
        }
    }

    /// The finding for the failure that the machine has recorded.
    #[cold]
    pub(super) fn failure(&mut self, span: Span) -> Finding {
        self.m.recover().into_error(span).map_or_else(Finding::Limit, Finding::Error)
    }

    #[inline]
    fn test(&mut self, formula: &Operand) -> Result<bool, Finding> {
        formula.test(&mut self.m).map_err(|_| self.failure(formula.span))
    }

    #[inline]
    fn all_hold(&mut self, formulas: &[Operand]) -> Result<bool, Finding> {
        for formula in formulas {
            if !self.test(formula)? {
                return Ok(false);
            }
        }
        Ok(true)
    }

    #[inline]
    pub(super) fn require(&mut self, formulas: &[Operand], kind: ViolationKind) -> Result<(), Finding> {
        for (position, formula) in formulas.iter().enumerate() {
            let holds = match (self.test(formula), self.options.fallback) {
                (Err(Finding::Error(_)), Some(fallback)) if kind == ViolationKind::Invariant => {
                    !fallback.violates(position, &self.export(&self.m.registers[..self.m.n_variables]))
                }
                (Err(Finding::Error(error)), _) => {
                    return Err(Finding::Error(EvaluationError { formula: Some(kind), ..error }));
                }
                (result, _) => result?,
            };
            if !holds {
                return Err(Finding::Violated(kind, position));
            }
        }
        Ok(())
    }

    pub(super) fn check_assumptions(&mut self) -> Result<(), Finding> {
        let actions = self.model.coverage(|_| (0, 0));
        let before_search = SearchCounts { initial: (0, 0), actions: &actions };
        let during_search =
            std::mem::replace(&mut self.m.effects.description, self.model.describe(Some(&before_search)));

        let result = self.require(&self.model.code.assumptions, ViolationKind::Assumption);
        self.m.effects.description = during_search;
        result
    }

    pub(super) fn symmetry(&mut self) -> Result<Option<Symmetry>, Finding> {
        let Some(code) = &self.model.code.symmetry else { return Ok(None) };
        self.model.symmetry(&mut self.m).map_err(|_| self.failure(code.span))
    }

    pub(super) fn export(&self, state: &[Id]) -> Vec<Value> {
        state.iter().map(|value| self.m.heap.export(*value)).collect()
    }

    /// Puts the successors of [`Self::current`], or the initial states, into [`Machine::produced`]. After a
    /// failure, the states that were produced before it are there.
    pub(super) fn generate(&mut self, is_initial: bool) -> Result<(), Finding> {
        let (Some([init, next]), Some(behavior)) = (&self.model.generators, &self.model.task.behavior) else {
            return Ok(());
        };
        let n = self.m.n_variables;
        self.m.produced.clear();
        self.fallback_labels.clear();
        self.m.registers[..2 * n].fill(Id::UNSET);
        let (code, span) = if is_initial { (init, behavior.init.span) } else { (next, behavior.next.span) };
        if !is_initial {
            self.m.registers[..n].copy_from_slice(&self.current);
        }

        // As in TLC, the level is 0 until there is a state.
        let level = self.m.effects.counters.level;
        (self.m.effects.counters.level, self.m.n_initial) = (if is_initial { 0 } else { level }, 0);
        let mut result =
            self.m.tick().and_then(|()| code(&mut self.m)).map(drop).map_err(|_| self.failure(span));
        self.m.effects.counters.level = level;

        if let Some(row) = self.m.produced.chunks_exact(n + 1).position(|row| row[..n].contains(&Id::UNSET)) {
            result = Err(self.unassigned(row, is_initial, span));
        }
        match (&result, self.options.fallback) {
            (Err(Finding::Error(_)), Some(fallback)) => {
                self.m.produced.clear();
                let from = (!is_initial).then(|| self.export(&self.current));
                let steps = fallback.steps(from.as_deref());
                // The fallback heeds the same limits, and fails when they are reached.
                for step in steps
                    .map_err(|error| (self.options.stop)().map_or(Finding::Error(error), Finding::Limit))?
                {
                    let action = self.model.actions.keys().position(|(name, _)| *name == step.label.action);
                    self.m.produced.extend(step.state.iter().map(|value| self.m.heap.import(value)));
                    self.m.produced.push(Id(action.unwrap_or(0) as u32));
                    self.fallback_labels.push(step.label);
                }
                (self.options.stop)().map_or(Ok(()), |limit| Err(Finding::Limit(limit)))
            }
            _ => result,
        }
    }

    /// Drops the produced states from the incomplete one on, and reports that one.
    #[cold]
    fn unassigned(&mut self, row: usize, is_initial: bool, span: Span) -> Finding {
        let n = self.m.n_variables;
        let state = self.m.produced.split_off(row * (n + 1));
        let missing = self.model.variables().zip(&state).filter(|(_, value)| **value == Id::UNSET);
        let missing: Vec<String> = missing.map(|(name, _)| format!("`{name}`")).collect();
        let action = self.model.actions.get_index(state[n].0 as usize).filter(|_| !is_initial);
        let (subject, span) = action
            .map_or(("the initial predicate".to_owned(), span), |((name, span), _)| {
                (format!("`{name}`"), *span)
            });
        let message = format!("{subject} does not assign a value to {}", missing.join(", "));
        Finding::Error(EvaluationError::new(ErrorKind::Unassigned, message, span))
    }

    /// Evaluates formulas of a state.
    #[inline]
    fn in_state<T>(&mut self, state: &[Id], is_initial: bool, evaluate: impl FnOnce(&mut Self) -> T) -> T {
        self.m.registers[..state.len()].copy_from_slice(state);
        self.m.effects.counters.level += usize::from(!is_initial);
        let result = evaluate(self);
        self.m.effects.counters.level -= usize::from(!is_initial);
        result
    }

    /// Prepares for formulas of the step from [`Self::current`] to a state.
    #[inline]
    fn load_step(&mut self, state: &[Id]) {
        let n = state.len();
        self.m.registers[..n].copy_from_slice(&self.current);
        self.m.registers[n..2 * n].copy_from_slice(state);
    }

    /// Whether a successor satisfies the constraints.
    #[inline]
    pub(super) fn is_in_model(&mut self, state: &[Id], is_initial: bool) -> Result<bool, Finding> {
        let code = &self.model.code;
        if !code.constraints.is_empty()
            && !self.in_state(state, is_initial, |this| this.all_hold(&code.constraints))?
        {
            return Ok(false);
        }
        if is_initial || code.action_constraints.is_empty() {
            return Ok(true);
        }
        self.load_step(state);
        self.all_hold(&code.action_constraints)
    }

    #[inline]
    pub(super) fn fingerprint(&mut self, state: &[Id], symmetry: Option<&Symmetry>) -> Result<u64, Finding> {
        match (&self.model.code.view, symmetry) {
            (None, None) => Ok(self.m.heap.state_fingerprint(state)),
            (None, Some(symmetry)) => Ok(self.m.heap.orbit_fingerprint(state, symmetry, &mut self.sums)),
            (Some(view), None) => self.view_fingerprint(view, state),
            (Some(view), Some(symmetry)) => {
                // Finding the least state costs far more than recognizing its orbit.
                let orbit = self.m.heap.orbit_fingerprint(state, symmetry, &mut self.sums);
                let slot = orbit as usize % N_VIEWS;
                self.views.resize(N_VIEWS, (0, 0));
                if self.views[slot].0 != orbit || self.model.is_view_volatile {
                    let least = self.m.heap.least_of_orbit(state, symmetry);
                    self.views[slot] = (orbit, self.view_fingerprint(view, &least)?);
                }
                Ok(self.views[slot].1)
            }
        }
    }

    fn view_fingerprint(&mut self, view: &Operand, state: &[Id]) -> Result<u64, Finding> {
        let value = self.in_state(state, false, |this| view.value(&mut this.m));
        value.map(|value| self.m.heap.state_fingerprint(&[value])).map_err(|_| self.failure(view.span))
    }

    /// Tells the observer of a state that the current one leads to, or of an initial state.
    #[cold]
    fn observe(
        &mut self,
        row: &[Id],
        to: u64,
        is_new: bool,
        symmetry: Option<&Symmetry>,
    ) -> Result<(), Finding> {
        let (model, n) = (self.model, self.m.n_variables);
        let action = model.actions.get_index(row[n].0 as usize).map_or("", |((name, _), _)| name);
        let from = if self.current.is_empty() {
            None
        } else {
            Some((self.fingerprint(&self.current.clone(), symmetry)?, action))
        };

        let state = is_new.then(|| self.export(&row[..n]));
        self.options.observer.inspect(|observer| observer(Arrival { from, to, state }));
        Ok(())
    }

    /// For each predicate under `_POSSIBLE`, how often it was true for any of the workers.
    pub(super) fn witnessed_by(workers: &[Self]) -> Vec<u64> {
        (0..workers[0].witnessed.len())
            .map(|it| workers.iter().map(|worker| worker.witnessed[it]).sum())
            .collect()
    }

    /// Checks the properties of a step, and those of the state after it if that `is_new`.
    #[inline]
    pub(super) fn check(&mut self, state: &[Id], is_initial: bool, is_new: bool) -> Result<(), Finding> {
        let code = &self.model.code;
        if is_new {
            self.in_state(state, is_initial, |this| {
                this.require(&code.invariants, ViolationKind::Invariant)
            })?;
            if is_initial {
                self.require(&code.initial_properties, ViolationKind::InitialProperty)?;
            }
        }
        if !is_initial && !code.action_properties.is_empty() {
            self.load_step(state);
            self.require(&code.action_properties, ViolationKind::ActionProperty)?;
        }
        for (position, (formula, named)) in code.possible.iter().zip(&self.model.task.possible).enumerate() {
            let is_true = if named.formula.level < lang::resolved::Level::Action {
                self.in_state(state, is_initial, |this| this.test(formula))?
            } else {
                !is_initial && {
                    self.load_step(state);
                    self.test(formula)?
                }
            };
            self.witnessed[position] += u64::from(is_true);
        }
        Ok(())
    }

    /// Computes the fingerprints of some successors, if that is cheap, and reads their slots. The processor then
    /// waits for all slots at once.
    #[inline]
    fn prefetch(&mut self, produced: &[Id], symmetry: Option<&Symmetry>, seen: &SeenView) {
        self.fingerprints.clear();
        if symmetry.is_none() && self.model.code.view.is_none() {
            let (n, heap) = (self.m.n_variables, &self.m.heap);
            self.fingerprints
                .extend(produced.chunks_exact(n + 1).map(|row| heap.state_fingerprint(&row[..n])));
            seen.prefetch(&self.fingerprints);
        }
    }

    /// Generates and checks the successors of [`Self::current`], whose number is `parent`.
    pub(super) fn expand(
        &mut self,
        parent: u32,
        symmetry: Option<&Symmetry>,
        seen: &SeenView,
    ) -> Result<(), Event> {
        let (n, is_initial) = (self.m.n_variables, parent == NO_PARENT);
        let generated = self.generate(is_initial);
        let produced = std::mem::take(&mut self.m.produced);
        let liveness = self.model.liveness().filter(|_| !is_initial);
        self.successors.clear();
        self.prefetch(&produced, symmetry, seen);
        for (position, row) in produced.chunks_exact(n + 1).enumerate() {
            let (state, action) = (&row[..n], row[n].0);
            self.n_generated += 1;
            self.found.transitions[action as usize] += u64::from(!is_initial);
            let n_discovered = self.found.discovered.len();
            let mut visit = || {
                self.m.tick().map_err(|_| self.limit())?;
                let mut is_new = true;
                if self.is_in_model(state, is_initial)? {
                    let known = self.fingerprints.get(position).copied();
                    let fingerprint = known.map_or_else(|| self.fingerprint(state, symmetry), Ok)?;
                    is_new = !seen.contains(fingerprint) && self.recent.insert(fingerprint);
                    if is_new {
                        self.found.discovered.push(Discovery { fingerprint, parent, action });
                        self.discovered_values.extend_from_slice(state);
                    }
                    if liveness.is_some() {
                        self.successors.push((position, fingerprint));
                    }
                    if self.options.observer.is_some() {
                        self.observe(row, fingerprint, is_new, symmetry)?;
                    }
                } else {
                    self.found.edges.is_constrained = true;
                }
                self.check(state, is_initial, is_new)
            };
            if let Err(finding) = visit() {
                let successor = self.export(state);
                let (&Finding::Violated(kind, position), true) = (&finding, self.options.continues) else {
                    return Err(Event { finding, parent, successor: Some(successor) });
                };
                let is_of_discovery =
                    kind != ViolationKind::ActionProperty && n_discovered < self.found.discovered.len();
                self.found.passed.push((
                    is_of_discovery.then_some(n_discovered),
                    Passed { kind, position, parent, successor },
                ));
            }
        }
        let is_stuck = produced.is_empty() && !is_initial;
        let end = |finding| Event { finding, parent, successor: None };
        generated.map_err(end)?;
        if let Some(liveness) = liveness {
            self.record_edges(liveness, &produced).map_err(end)?;
        }
        self.m.produced = if is_initial { Vec::new() } else { produced };
        match self.model.task.deadlock {
            _ if self.m.effects.wants_exit => return Err(end(Finding::Limit(Limit::Exit))),
            Deadlock::Forbid(_) if is_stuck => {
                return Err(end(Finding::Violated(ViolationKind::Deadlock, 0)));
            }
            Deadlock::Warn if is_stuck => self.found.deadlock = self.found.deadlock.or(Some(parent)),
            Deadlock::Forbid(_) | Deadlock::Warn | Deadlock::Allow => {}
        }
        Ok(())
    }

    /// The limit that `Machine::tick` has reached.
    #[cold]
    pub(super) fn limit(&mut self) -> Finding {
        match self.m.recover() {
            Failure::Limit(limit) => Finding::Limit(limit),
            Failure::Error { .. } => unreachable!("the budget fails with a limit only"),
        }
    }
}
