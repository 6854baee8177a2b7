//! Bounded model checking: unrolls the next-state relation into one circuit.
//!
//! ```text
//! Init ─step→ state 0 ─step→ state 1 ─step→ … ; after each: is there a model that violates an invariant?
//! ```
//!
//! Invariant: this module is not trusted. It finds concrete states, which the evaluator checks. Finding
//! nothing is a statement about the circuit only, and the circuit is an approximation.

use std::ops::RangeInclusive;
use std::sync::atomic::AtomicBool;
use std::time::Instant;

use eval::instance::Instance;
use eval::search::symmetry::interchangeable_classes;
use eval::value::State;
use lang::ids::IdVec;
use lang::typed::{Expr, FactKind, Module, VariableId};

use crate::builder::{Builder, InstanceSize};
use crate::circuit::Lit;
use crate::evaluate::Polarity;
use crate::history_order::{Neighbors, neighbors};
use crate::sat::{Model, Sat, SatResult, StopCondition};
use crate::search::{MinimizeBudget, consistent_model, distinguishing, literals_among, minimize};
use crate::value::V;

/// The conflict budget of each depth. It is effectively unlimited: the deadline comes first.
const CONFLICTS: u64 = u64::MAX >> 1;
/// The maximum number of composite elements (slots) of a symbolic set.
const SLOTS: usize = 4;
const INNER_SLOTS: usize = 2;
/// Minimization is limited by conflicts, not time, so that its result is deterministic.
const MINIMIZE_BUDGET: MinimizeBudget = MinimizeBudget { conflicts: 300, total: 20_000, until: None };
/// The maximum number of candidate traces at one depth that the caller's `confirm` may reject.
const MAX_UNCONFIRMED: usize = 12;

/// The transition system to unroll, with the invariants to check.
#[derive(Clone, Debug)]
pub struct TransitionSystem<'m> {
    /// The module that declares the operators, bound variables, constants and variables.
    pub module: &'m Module,
    /// The finite instances to search.
    pub instances: InstanceScope<'m>,
    /// The initial predicate.
    pub init: Expr,
    /// The next-state relation.
    pub next: Expr,
    /// The invariants. The search looks for a last state that violates one of them.
    pub claims: Vec<Expr>,
}

/// The instances whose behaviors are searched.
#[derive(Clone, Copy, Debug)]
pub enum InstanceScope<'m> {
    /// One given instance.
    Instance(&'m Instance),
    /// All instances of a size that satisfy the module's assumptions.
    Size(&'m InstanceSize),
}

/// The limits of a search.
#[derive(Clone, Debug)]
pub struct UnrollLimits<'a> {
    /// The numbers of steps after which to check for a violation.
    pub depths: RangeInclusive<usize>,
    /// The wall-clock deadline.
    pub deadline: Instant,
    /// Set by the caller to cancel the search.
    pub stop: &'a AtomicBool,
}

/// A trace whose last state violates an invariant.
#[derive(Clone, Debug, PartialEq)]
pub struct ViolatingTrace {
    /// The instance, including the values that `CHOOSE` must take.
    pub instance: Instance,
    /// The states, starting with an initial state.
    pub states: Vec<State>,
    /// The index of the violated invariant.
    pub claim: usize,
}

/// The result of unrolling.
#[derive(Clone, Debug, PartialEq)]
pub struct UnrollResult {
    /// How the search ended.
    pub end: UnrollEnd,
    /// The greatest depth searched exhaustively, starting from the first requested depth, if any.
    pub searched: Option<usize>,
}

/// How unrolling ended.
#[derive(Clone, Debug, PartialEq)]
pub enum UnrollEnd {
    /// A confirmed violation was found.
    Found(Box<ViolatingTrace>),
    /// No violation was found at the requested depths.
    Exhausted,
    /// Time ran out, or the search was canceled.
    Stopped,
    /// The circuit became too large.
    TooLarge,
    /// There were candidates, but none was confirmed.
    Unconfirmed,
}

/// Searches for a behavior that ends in a violation, shortest first. `confirm` checks each candidate.
pub fn unroll(
    system: &TransitionSystem<'_>,
    bound: &UnrollLimits<'_>,
    confirm: &mut dyn FnMut(&ViolatingTrace) -> bool,
) -> UnrollResult {
    unroll_within(system, bound.depths.clone(), &|| StopCondition::until(bound.stop, bound.deadline), confirm)
}

/// Like [`unroll`], until a `limit` is over.
pub(crate) fn unroll_within<'s>(
    system: &TransitionSystem<'_>,
    depths: RangeInclusive<usize>,
    limit: &dyn Fn() -> StopCondition<'s>,
    confirm: &mut dyn FnMut(&ViolatingTrace) -> bool,
) -> UnrollResult {
    let watch = limit();
    let is_over = || watch.is_over();
    let mut unrolling = Unrolling::new(system, limit(), &is_over);
    let mut searched = None;
    for depth in 0..=*depths.end() {
        unrolling.grow(system, depth);
        if depth < *depths.start() {
            continue;
        }
        if let Some(end) = unrolling.violation(system, confirm) {
            let is_too_large = end == UnrollEnd::Stopped && !watch.is_over();
            return UnrollResult { end: if is_too_large { UnrollEnd::TooLarge } else { end }, searched };
        }
        searched = Some(depth);
    }
    UnrollResult { end: UnrollEnd::Exhausted, searched }
}

/// The circuit so far, and its states.
struct Unrolling<'a> {
    builder: Builder<'a>,
    sat: Sat<'a>,
    states: Vec<IdVec<VariableId, Option<V>>>,
    order: Vec<Neighbors>,
}

impl<'a> Unrolling<'a> {
    fn new(
        system: &'a TransitionSystem<'a>,
        limit: StopCondition<'a>,
        is_over: &'a dyn Fn() -> bool,
    ) -> Self {
        let TransitionSystem { module, instances: on, init, next, claims } = system;
        let formulas: Vec<&Expr> = claims.iter().chain([init, next]).collect();
        let (size, assumed) = match *on {
            InstanceScope::Instance(instance) => {
                let highest = *instance.integers.end();
                (
                    InstanceSize {
                        elements: 0,
                        other_elements: 0,
                        highest,
                        slots: SLOTS,
                        inner_slots: INNER_SLOTS,
                    },
                    Vec::new(),
                )
            }
            InstanceScope::Size(size) => {
                let assumed = module.facts.iter().filter(|fact| fact.kind != FactKind::Theorem);
                (size.clone(), assumed.map(|fact| fact.statement.clone()).collect())
            }
        };
        let literals = literals_among(module, formulas.iter().copied().chain(&assumed).cloned().collect());
        let mut builder = Builder::new(module, size, &literals, is_over);
        let mut sat = Sat::new(limit);
        let order = if let InstanceScope::Instance(instance) = on {
            builder.fix_instance(instance);
            neighbors(&interchangeable_classes(module, instance, &formulas))
        } else {
            let mut required = vec![builder.make_unknowns(&assumed, &[])];
            required.extend(assumed.iter().map(|condition| builder.formula(condition, Polarity::YES).yes));
            for condition in required {
                sat.require(&builder.circuit, &[condition]);
            }
            Vec::new()
        };
        // Record every nondeterministic choice, for minimization and blocking clauses.
        builder.is_state = true;
        Self { builder, sat, states: Vec::new(), order }
    }

    /// Appends a state: the initial state at depth 0, and otherwise a successor.
    fn grow(&mut self, system: &TransitionSystem<'_>, depth: usize) {
        let builder = &mut self.builder;
        let required =
            if depth == 0 { builder.initial_state(&system.init) } else { builder.step(&system.next) };
        builder.advance();
        builder.order_neighbors(&mut self.order);
        self.states.push(builder.now.clone());
        self.sat.require(&builder.circuit, &[required]);
    }

    /// Checks the last state for a violation. Returns `None` if there is none and the search should continue.
    fn violation(
        &mut self,
        system: &TransitionSystem<'_>,
        confirm: &mut dyn FnMut(&ViolatingTrace) -> bool,
    ) -> Option<UnrollEnd> {
        let builder = &mut self.builder;
        let claims: Vec<Lit> =
            system.claims.iter().map(|claim| builder.formula(claim, Polarity::NO).no).collect();
        if builder.has_stopped {
            return Some(UnrollEnd::Stopped);
        }
        let mut unconfirmed = None;
        let assumed = [builder.circuit.or(claims.iter().copied())];
        for _ in 0..MAX_UNCONFIRMED {
            // The invariants simplified to true, so the solver is not needed.
            if assumed.contains(&Lit::FALSE) {
                return unconfirmed;
            }
            let model = match consistent_model(&mut self.builder, &mut self.sat, &assumed, CONFLICTS) {
                Ok(model) => model,
                Err(SatResult::Unsatisfiable) => {
                    // The invariants also hold at this depth in longer behaviors; asserting that speeds up
                    // deeper searches.
                    self.sat.require(&self.builder.circuit, &[!assumed[0]]);
                    return unconfirmed;
                }
                Err(SatResult::Satisfiable | SatResult::Unknown) => return Some(UnrollEnd::Stopped),
            };
            let run = self.decode(system, &model, &claims);
            if let Some(run) = run.filter(|run| confirm(run)) {
                return Some(UnrollEnd::Found(Box::new(
                    self.minimize_trace(system, model, &claims, run, confirm),
                )));
            }
            unconfirmed = Some(UnrollEnd::Unconfirmed);
            let others = distinguishing(&self.builder, &model);
            self.sat.require(&self.builder.circuit, &others);
        }
        unconfirmed
    }

    /// Returns the minimized trace if it is also confirmed, and `run` otherwise.
    fn minimize_trace(
        &mut self,
        system: &TransitionSystem<'_>,
        model: Model,
        claims: &[Lit],
        run: ViolatingTrace,
        confirm: &mut dyn FnMut(&ViolatingTrace) -> bool,
    ) -> ViolatingTrace {
        let kept = [claims[run.claim]];
        let model = minimize(&mut self.builder, &mut self.sat, model, &kept, MINIMIZE_BUDGET);
        let smaller = self.decode(system, &model, claims);
        smaller.filter(|smaller| smaller.claim == run.claim && confirm(smaller)).unwrap_or(run)
    }

    fn decode(
        &mut self,
        system: &TransitionSystem<'_>,
        model: &Model,
        claims: &[Lit],
    ) -> Option<ViolatingTrace> {
        let claim = claims.iter().position(|claim| model.holds(*claim))?;
        let mut states = Vec::with_capacity(self.states.len());
        for values in self.states.clone() {
            states.push(self.builder.decode_state(model, &values)?);
        }
        let mut instance = match system.instances {
            InstanceScope::Instance(instance) => instance.clone(),
            InstanceScope::Size(_) => self.builder.decode_all(model, false, false)?.instance,
        };
        self.builder.decode_choices(model, &mut instance.choices);
        Some(ViolatingTrace { instance, states, claim })
    }
}

impl Builder<'_> {
    /// Builds the initial state, and returns the condition under which it satisfies `init`.
    fn initial_state(&mut self, init: &Expr) -> Lit {
        // When primed, an initial predicate is an action without a pre-state.
        self.is_primed = true;
        let required = self.step(init);
        self.is_primed = false;
        required
    }

    /// Makes the next state the current one.
    fn advance(&mut self) {
        let next = self.next.clone();
        let mut none = IdVec::new();
        let mut now = IdVec::new();
        for value in &next {
            now.push(value.map(|value| self.compact(value)));
            none.push(None);
        }
        self.now = now;
        self.next = none;
        self.n_versions += 1;
        self.version = self.n_versions;
        self.now_version = self.n_versions;
    }

    /// Fixes the sort sizes, the integers and the constants to those of an instance.
    pub(crate) fn fix_instance(&mut self, instance: &Instance) {
        self.sizes = Some(instance.sizes.clone());
        self.integers = instance.integers.clone().collect();
        for (id, constant) in instance.constants.iter_enumerated() {
            self.fix_constant(id, constant);
        }
    }
}
