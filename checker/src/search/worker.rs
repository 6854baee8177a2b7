//! One thread of a search: it generates the successors of a state with the closures, and checks them in the
//! order in which TLC does.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, Weak};
use std::time::Instant;

use lang::source::Span;

use super::NO_PARENT;
use super::batches::BatchResult;
use super::expansion::{Discovery, Findings};
use super::ledger::Passed;
use super::queue::States;
use super::seen::Seen;
use super::table::Recent;
use super::walk_batches::WalkLearning;
use super::walk_steps::Instances;
use crate::compile::Operand;
use crate::fingerprint::Fingerprinter;
use crate::heap::{Id, OrbitHash, Symmetry};
use crate::learned::{Codec, Diagram};
use crate::liveness::Lasso;
use crate::machine::{Budget, Eval, Failure, Machine, Witness};
use crate::model::description::SearchCounts;
use crate::model::{Deadlock, Model};
use crate::options::{Arrival, Fallback, Limit, Options};
use crate::registers::{Exported, Registers};
use crate::report::{ErrorKind, EvaluationError, ViolationKind};
use crate::trace::Label;
use crate::value::Value;

/// The lookups of this many successors overlap.
const MAX_PREFETCHED: usize = 64;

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
    pub(super) parent: usize,
    /// The successor that was being checked.
    pub(super) successor: Option<Vec<Value>>,
}

impl Event {
    pub(super) fn stateless(finding: Finding) -> Self {
        Self { finding, parent: NO_PARENT, successor: None }
    }
}

/// The private data of one thread, in cache lines of its own.
#[repr(align(128))]
pub(super) struct Worker<'a> {
    pub(super) index: usize,
    pub(super) m: Machine<'a>,
    pub(super) model: &'a Model,
    pub(super) options: &'a Options<'a>,
    pub(super) fallback: Option<&'a dyn Fallback>,
    pub(super) fingerprinter: Fingerprinter,
    /// Whether it records the edges that a liveness check needs.
    pub(super) checks_liveness: bool,
    /// The queued states whose values are in its heap.
    pub(super) held: VecDeque<Weak<Mutex<States>>>,
    /// The variables of the states in the job that is being expanded.
    pub(super) parents: Vec<Id>,
    /// The round of that job, and its first number.
    pub(super) last_job: (usize, usize),
    /// The results for that job so far, and the variables of its discoveries.
    pub(super) found: Findings,
    pub(super) discovered_values: Vec<Id>,
    /// The fingerprints of its discoveries in this round.
    pub(super) recent: Recent,
    /// One for each layout that is in use, and what it has learned for the latest.
    pub(super) codecs: Vec<Codec>,
    pub(super) diagram: Option<Diagram>,
    pub(super) batch_result: BatchResult,
    /// For the liveness check: the row in [`Machine::produced`] and the fingerprint of each successor of the
    /// current state that satisfies the constraints.
    pub(super) successors: Vec<(usize, u64)>,
    /// Scratch space for that check.
    pub(super) action_atoms: Vec<usize>,
    /// The initial states that were generated, duplicates included.
    pub(super) n_initial: u64,
    /// The size of the heap after the last garbage collection, and the growth that triggers the next.
    pub(super) n_live_bytes: usize,
    pub(super) n_garbage_bytes: usize,
    /// The labels of the last successors, if the slower evaluator `Options::fallback` produced them.
    pub(super) fallback_labels: Vec<Label>,
    /// The state that is being expanded.
    pub(super) current: Vec<Id>,
    /// The result of [`Self::prefetch`].
    pub(super) fingerprints: Vec<u64>,
    /// For random walks: the instances of the actions once they are needed, and the use of diagrams.
    pub(super) instances: Option<Instances>,
    pub(super) walk_learning: WalkLearning,
}

/// The effects of a worker before an evaluation that is no part of the search.
pub(super) struct SavedEffects {
    is_repeating: bool,
    wants_exit: bool,
    registers: Registers,
    witnessed: Vec<u64>,
}

/// What the workers of a search have in common.
pub(super) struct Template<'a> {
    model: &'a Model,
    started: Instant,
    seed: u64,
    symmetry: Option<Arc<Symmetry>>,
    depths: Option<Vec<usize>>,
}

impl<'a> Worker<'a> {
    /// A worker whose fingerprints have this seed.
    pub(super) fn new(model: &'a Model, options: &'a Options<'a>, started: Instant, seed: u64) -> Self {
        let mut m = model.machine(Budget {
            steps: options.limits.steps,
            bytes: options.limits.memory,
            stop: options.stop,
        });
        m.heap.reseed(seed);
        (m.effects.started, m.print) = (Some(started), options.print);
        Self {
            n_live_bytes: m.heap.n_used_bytes(),
            n_garbage_bytes: 0,
            m,
            model,
            options,
            index: 0,
            fallback: options.fallback,
            fingerprinter: Fingerprinter::default(),
            checks_liveness: true,
            held: VecDeque::new(),
            parents: Vec::new(),
            last_job: (0, 0),
            found: Findings::new(model),
            discovered_values: Vec::new(),
            recent: Recent::new(),
            codecs: Vec::new(),
            diagram: None,
            batch_result: BatchResult::default(),
            successors: Vec::new(),
            action_atoms: Vec::new(),
            n_initial: 0,

            fallback_labels: Vec::new(),
            current: Vec::new(),
            fingerprints: Vec::new(),
            instances: None,
            walk_learning: WalkLearning::default(),
        }
    }

    pub(super) fn template(&self) -> Template<'a> {
        Template {
            model: self.model,
            started: self.m.effects.started.expect("a worker has started"),
            seed: self.m.heap.arena.seed,
            symmetry: self.fingerprinter.symmetry.clone(),
            depths: self.fingerprinter.depths(),
        }
    }

    /// A worker with these registers that computes the same fingerprints as the one of the template.
    pub(super) fn like(template: &Template<'a>, options: &'a Options<'a>, registers: &Exported) -> Self {
        let Template { model, started, seed, symmetry, depths } = template;
        let mut worker = Self::new(model, options, *started, *seed);
        worker.fingerprinter = Fingerprinter::new(model, symmetry.clone(), depths.clone());
        worker.m.effects.registers = Registers::import(&mut worker.m.heap, registers);
        worker
    }

    /// Begins an evaluation that is no part of the search, and so must leave no effects and no counts. No garbage may
    /// be collected until [`Self::resume_effects`].
    pub(super) fn suspend_effects(&mut self) -> SavedEffects {
        let effects = &mut self.m.effects;
        SavedEffects {
            is_repeating: std::mem::replace(&mut effects.is_repeating, true),
            wants_exit: effects.wants_exit,
            registers: effects.registers.clone(),
            witnessed: self.found.witnessed.clone(),
        }
    }

    pub(super) fn resume_effects(&mut self, saved: SavedEffects) {
        let effects = &mut self.m.effects;
        (effects.is_repeating, effects.wants_exit) = (saved.is_repeating, saved.wants_exit);
        (effects.registers, self.found.witnessed) = (saved.registers, saved.witnessed);
    }

    /// The finding for the failure that the machine has recorded.
    #[cold]
    pub(super) fn failure(&mut self, span: Span) -> Finding {
        self.m.recover().into_error(span).map_or_else(Finding::Limit, Finding::Error)
    }

    #[inline]
    pub(super) fn test(&mut self, formula: &Operand) -> Result<bool, Finding> {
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
            let holds = match (self.test(formula), self.fallback) {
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

    pub(super) fn symmetry(&mut self, hash: OrbitHash) -> Result<Option<Symmetry>, Finding> {
        let Some(code) = &self.model.code.symmetry else { return Ok(None) };
        self.model.symmetry(&mut self.m, hash).map_err(|_| self.failure(code.span))
    }

    pub(super) fn export(&self, state: &[Id]) -> Vec<Value> {
        state.iter().map(|value| self.m.heap.export(*value)).collect()
    }

    /// Puts the successors of [`Self::current`], or the initial states, into [`Machine::produced`]. After a
    /// failure, the states that were produced before it are there.
    pub(super) fn generate(&mut self, is_initial: bool) -> Result<(), Finding> {
        let Some([init, next]) = &self.model.generators else { return Ok(()) };
        self.generate_with(is_initial, |this| if is_initial { init(&mut this.m) } else { next(&mut this.m) })
    }

    /// Does the same with the code for some of these states.
    #[inline]
    pub(super) fn generate_with(
        &mut self,
        is_initial: bool,
        code: impl FnOnce(&mut Self) -> Eval<bool>,
    ) -> Result<(), Finding> {
        let behavior = self.model.task.behavior.as_ref().expect("there are states");
        let n = self.m.n_variables;
        self.m.produced.clear();
        self.fallback_labels.clear();
        self.m.registers[..2 * n].fill(Id::UNSET);
        let span = if is_initial { behavior.init.span } else { behavior.next.span };
        if !is_initial {
            self.m.registers[..n].copy_from_slice(&self.current);
        }

        // As in TLC, the level is 0 until there is a state.
        let level = self.m.effects.counters.level;
        (self.m.effects.counters.level, self.m.n_initial) = (if is_initial { 0 } else { level }, 0);
        let mut result = self.m.tick().and_then(|()| code(self)).map(drop).map_err(|_| self.failure(span));
        self.m.effects.counters.level = level;

        if let Some(row) = self.m.produced.chunks_exact(n + 1).position(|row| row[..n].contains(&Id::UNSET)) {
            result = Err(self.unassigned(row, is_initial, span));
        }
        match (&result, self.fallback) {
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
    pub(super) fn fingerprint(&mut self, state: &[Id]) -> Result<u64, Finding> {
        let fingerprint = self.fingerprinter.of(self.model, &mut self.m, state);
        fingerprint
            .map_err(|_| self.failure(self.model.code.view.as_ref().expect("only a view can fail").span))
    }

    /// Tells the observer of a state that the current one leads to, or of an initial state.
    #[cold]
    fn observe(
        &mut self,
        row: &[Id],
        position: usize,
        witnesses: &[Witness],
        to: u64,
        is_new: bool,
    ) -> Result<(), Finding> {
        let (model, n) = (self.model, self.m.n_variables);
        let action = model.actions.get_index(row[n].0 as usize).map_or("", |((name, _), _)| name);
        let from = if self.current.is_empty() {
            None
        } else {
            Some((self.fingerprint(&self.current.clone())?, action))
        };

        let state = is_new.then(|| self.export(&row[..n]));
        let of_fallback = self.fallback_labels.get(position).cloned();
        let label = from.map(|_| of_fallback.unwrap_or_else(|| self.label(row[n].0, witnesses)));
        self.options.observer.inspect(|observer| observer(Arrival { from, label, to, state }));
        Ok(())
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
            self.found.witnessed[position] += u64::from(is_true);
        }
        Ok(())
    }

    /// Computes the fingerprints of some successors, if that is cheap, and requests their buckets. The
    /// processor then waits for all of them at once.
    #[inline]
    fn prefetch(&mut self, produced: &[Id], seen: &Seen) {
        self.fingerprints.clear();
        self.fingerprinter.rebase(&mut self.m.heap, &self.current);

        let (n, code) = (self.m.n_variables, &self.model.code);
        if code.view.is_none() && (self.fingerprinter.symmetry.is_none() || code.constraints.is_empty()) {
            for row in produced.chunks_exact(n + 1).take(MAX_PREFETCHED) {
                // An initial state is most like the one before.
                let known = if self.current.is_empty() {
                    self.fingerprinter.rebase(&mut self.m.heap, &row[..n])
                } else {
                    None
                };
                let Ok(fingerprint) = known.map_or_else(|| self.fingerprint(&row[..n]), Ok) else { break };
                seen.prefetch(fingerprint);
                self.recent.prefetch(fingerprint);
                self.fingerprints.push(fingerprint);
            }
        }
    }

    /// Generates and checks the successors of [`Self::current`], whose number is `parent`.
    pub(super) fn expand(&mut self, parent: usize, seen: &Seen) -> Result<(), Event> {
        let (n, is_initial) = (self.m.n_variables, parent == NO_PARENT);
        self.m.witnesses = self.options.observer.map(|_| Default::default());
        let generated = self.generate(is_initial);
        let witnesses = self.m.witnesses.take();
        let produced = std::mem::take(&mut self.m.produced);
        let liveness = self.model.liveness().filter(|_| !is_initial && self.checks_liveness);
        self.successors.clear();

        for (position, row) in produced.chunks_exact(n + 1).enumerate() {
            let (state, action) = (&row[..n], row[n].0);
            if position % MAX_PREFETCHED == 0 {
                self.prefetch(&produced[position * (n + 1)..], seen);
            }
            self.n_initial += u64::from(is_initial);
            self.found.transitions[action as usize] += u64::from(!is_initial);
            let n_discovered = self.found.discovered.len();
            let mut visit = || {
                self.m.tick().map_err(|_| self.limit())?;
                let mut is_new = true;
                if self.is_in_model(state, is_initial)? {
                    let known = self.fingerprints.get(position % MAX_PREFETCHED).copied();
                    let fingerprint = known.map_or_else(|| self.fingerprint(state), Ok)?;
                    is_new = !seen.contains(fingerprint) && self.recent.insert(fingerprint);
                    if is_new {
                        self.found.discovered.push(Discovery { fingerprint, parent, action });
                        self.discovered_values.extend_from_slice(state);
                    }
                    if liveness.is_some() {
                        self.successors.push((position, fingerprint));
                    }
                    if let Some((_, witnesses)) = &witnesses {
                        self.observe(
                            row,
                            position,
                            witnesses.get(position).map_or(&[], Vec::as_slice),
                            fingerprint,
                            is_new,
                        )?;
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
