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
use eval::search::symmetry::interchangeable;
use eval::value::State;
use lang::ids::IdVec;
use lang::typed::{Expr, FactKind, Module, VariableId};

use crate::builder::{Builder, Size};
use crate::circuit::Lit;
use crate::express::Want;
use crate::order::{Neighbours, neighbours};
use crate::sat::{Answer, Model, Sat, Watch};
use crate::search::{Minimising, consistent_model, distinguishing, literals_among, minimise};
use crate::value::V;

/// The conflict budget of each depth. It is effectively unlimited: the deadline comes first.
const CONFLICTS: u64 = u64::MAX >> 1;
/// The number of slots of an unknown set.
const SLOTS: usize = 4;
const INNER_SLOTS: usize = 2;
/// Minimization is limited by conflicts, not time, so that its result is deterministic.
const MINIMISING: Minimising = Minimising { conflicts: 300, total: 20_000, until: None };
/// The maximum number of unconfirmed candidates.
const MAX_UNCONFIRMED: usize = 12;

/// The transition system to unroll, with the invariants to check.
#[derive(Clone, Debug)]
pub struct Behaviours<'m> {
    /// The module that declares the operators, bound variables, constants and variables.
    pub module: &'m Module,
    /// The finite instances to search.
    pub on: On<'m>,
    /// The initial predicate.
    pub init: Expr,
    /// The next-state relation.
    pub next: Expr,
    /// The invariants. The search looks for a last state that violates one of them.
    pub claims: Vec<Expr>,
}

/// The instances whose behaviors are searched.
#[derive(Clone, Copy, Debug)]
pub enum On<'m> {
    /// One given instance.
    Instance(&'m Instance),
    /// All instances of a size that satisfy the module's assumptions.
    Size(&'m Size),
}

/// The limits of a search.
#[derive(Clone, Debug)]
pub struct Bound<'a> {
    /// The numbers of steps after which to check for a violation.
    pub depths: RangeInclusive<usize>,
    /// The wall-clock deadline.
    pub deadline: Instant,
    /// Set by the caller to cancel the search.
    pub stop: &'a AtomicBool,
}

/// A trace whose last state violates an invariant.
#[derive(Clone, Debug, PartialEq)]
pub struct Run {
    /// The instance, including the values that `CHOOSE` must take.
    pub instance: Instance,
    /// The states, starting with an initial state.
    pub states: Vec<State>,
    /// The index of the violated invariant.
    pub claim: usize,
}

/// The result of unrolling.
#[derive(Clone, Debug, PartialEq)]
pub struct Unrolled {
    /// How the search ended.
    pub end: Ending,
    /// The greatest depth searched exhaustively, starting from the first requested depth, if any.
    pub searched: Option<usize>,
}

/// How unrolling ended.
#[derive(Clone, Debug, PartialEq)]
pub enum Ending {
    /// A confirmed violation was found.
    Found(Box<Run>),
    /// No violation was found at the requested depths.
    Searched,
    /// Time ran out, or the search was canceled.
    Stopped,
    /// The circuit became too large.
    TooLarge,
    /// There were candidates, but none was confirmed.
    Unconfirmed,
}

/// Searches for a behavior that ends in a violation, shortest first. `confirm` checks each candidate.
pub fn unroll(
    behaviours: &Behaviours<'_>,
    bound: &Bound<'_>,
    confirm: &mut dyn FnMut(&Run) -> bool,
) -> Unrolled {
    let watch = Watch::new(bound.stop, bound.deadline);
    let is_over = || watch.is_over();
    let mut unrolling = Unrolling::new(behaviours, bound, &is_over);
    let mut searched = None;
    for depth in 0..=*bound.depths.end() {
        unrolling.grow(behaviours, depth);
        if depth < *bound.depths.start() {
            continue;
        }
        if let Some(end) = unrolling.violation(behaviours, confirm) {
            let is_too_large = end == Ending::Stopped && !watch.is_over();
            return Unrolled { end: if is_too_large { Ending::TooLarge } else { end }, searched };
        }
        searched = Some(depth);
    }
    Unrolled { end: Ending::Searched, searched }
}

/// The circuit so far, and its states.
struct Unrolling<'a> {
    builder: Builder<'a>,
    sat: Sat<'a>,
    states: Vec<IdVec<VariableId, Option<V>>>,
    order: Vec<Neighbours>,
}

impl<'a> Unrolling<'a> {
    fn new(behaviours: &'a Behaviours<'a>, bound: &'a Bound<'a>, is_over: &'a dyn Fn() -> bool) -> Self {
        let Behaviours { module, on, init, next, claims } = behaviours;
        let formulas: Vec<&Expr> = claims.iter().chain([init, next]).collect();
        let (size, assumed) = match *on {
            On::Instance(instance) => {
                let highest = *instance.integers.end();
                (Size { elements: 0, few: 0, highest, slots: SLOTS, inner_slots: INNER_SLOTS }, Vec::new())
            }
            On::Size(size) => {
                let assumed = module.facts.iter().filter(|fact| fact.kind != FactKind::Theorem);
                (size.clone(), assumed.map(|fact| fact.statement.clone()).collect())
            }
        };
        let literals = literals_among(module, formulas.iter().copied().chain(&assumed).cloned().collect());
        let mut builder = Builder::new(module, size, &literals, is_over);
        let mut sat = Sat::new(Watch::new(bound.stop, bound.deadline));
        let order = if let On::Instance(instance) = on {
            builder.fix(instance);
            neighbours(&interchangeable(module, instance, &formulas))
        } else {
            let mut required = vec![builder.make_unknowns(&assumed, &[])];
            required.extend(assumed.iter().map(|own| builder.formula(own, Want::YES).yes));
            for own in required {
                sat.require(&builder.circuit, &[own]);
            }
            Vec::new()
        };
        // Record every nondeterministic choice, for minimization and blocking clauses.
        builder.is_state = true;
        Self { builder, sat, states: Vec::new(), order }
    }

    /// Appends a state: the initial state at depth 0, and otherwise a successor.
    fn grow(&mut self, behaviours: &Behaviours<'_>, depth: usize) {
        let builder = &mut self.builder;
        let required =
            if depth == 0 { builder.first(&behaviours.init) } else { builder.step(&behaviours.next) };
        builder.advance();
        builder.order_neighbours(&mut self.order);
        self.states.push(builder.now.clone());
        self.sat.require(&builder.circuit, &[required]);
    }

    /// Checks the last state for a violation. Returns `None` if there is none and the search should continue.
    fn violation(
        &mut self,
        behaviours: &Behaviours<'_>,
        confirm: &mut dyn FnMut(&Run) -> bool,
    ) -> Option<Ending> {
        let builder = &mut self.builder;
        let claims: Vec<Lit> =
            behaviours.claims.iter().map(|claim| builder.formula(claim, Want::NO).no).collect();
        if builder.has_stopped {
            return Some(Ending::Stopped);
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
                Err(Answer::Unsatisfiable) => {
                    // The invariants also hold at this depth in longer behaviors; asserting that speeds up
                    // deeper searches.
                    self.sat.require(&self.builder.circuit, &[!assumed[0]]);
                    return unconfirmed;
                }
                Err(Answer::Satisfiable | Answer::Unknown) => return Some(Ending::Stopped),
            };
            let run = self.decode(behaviours, &model, &claims);
            if let Some(run) = run.filter(|run| confirm(run)) {
                return Some(Ending::Found(Box::new(
                    self.smallest(behaviours, model, &claims, run, confirm),
                )));
            }
            unconfirmed = Some(Ending::Unconfirmed);
            let others = distinguishing(&self.builder, &model);
            self.sat.require(&self.builder.circuit, &others);
        }
        unconfirmed
    }

    /// Returns the minimized trace if it is also confirmed, and `run` otherwise.
    fn smallest(
        &mut self,
        behaviours: &Behaviours<'_>,
        model: Model,
        claims: &[Lit],
        run: Run,
        confirm: &mut dyn FnMut(&Run) -> bool,
    ) -> Run {
        let kept = [claims[run.claim]];
        let model = minimise(&mut self.builder, &mut self.sat, model, &kept, MINIMISING);
        let smaller = self.decode(behaviours, &model, claims);
        smaller.filter(|smaller| smaller.claim == run.claim && confirm(smaller)).unwrap_or(run)
    }

    fn decode(&mut self, behaviours: &Behaviours<'_>, model: &Model, claims: &[Lit]) -> Option<Run> {
        let claim = claims.iter().position(|claim| model.holds(*claim))?;
        let mut states = Vec::with_capacity(self.states.len());
        for values in self.states.clone() {
            states.push(self.builder.decode_state(model, &values)?);
        }
        let mut instance = match behaviours.on {
            On::Instance(instance) => instance.clone(),
            On::Size(_) => self.builder.decode_all(model, false, false)?.instance,
        };
        self.builder.decode_choices(model, &mut instance.choices);
        Some(Run { instance, states, claim })
    }
}

impl Builder<'_> {
    /// Builds the initial state, and returns the condition under which it satisfies `init`.
    fn first(&mut self, init: &Expr) -> Lit {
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
            now.push(value.map(|value| self.settled(value)));
            none.push(None);
        }
        self.now = now;
        self.next = none;
        self.n_versions += 1;
        self.version = self.n_versions;
        self.now_version = self.n_versions;
    }

    /// Fixes the sort sizes, the integers and the constants to those of an instance.
    pub(crate) fn fix(&mut self, instance: &Instance) {
        self.sizes = Some(instance.sizes.clone());
        self.integers = instance.integers.clone().collect();
        for (id, constant) in instance.constants.iter_enumerated() {
            self.fix_constant(id, constant);
        }
    }
}
