//! Behaviours that violate a claim: among the nearest states, on long walks, and as a SAT solver finds them.
//!
//! Invariant: the strict evaluator has confirmed each step of what is given out.

use std::time::{Duration, Instant};

use eval::behaviour::Refinement;
use eval::instance::Instance;
use eval::search::symmetry::Symmetry;
use eval::search::{
    Confirmation, End, Limit, Limits, Swarm, Task, Trace, confirm, search, violating_step, violating_walk,
};
use eval::successors::Stepper;
use lang::print_typed::expr as print;
use lang::typed::Expr;
use refute::{Behaviours, Bound, unroll};

use crate::answer::Violation;
use crate::protocol::Protocol;
use crate::states::{Explorer, SHARE};

/// How many states walks meet for a first look, and in each round of a long search.
const FEW_STATES: usize = 50;
const MANY_STATES: usize = 2_000;
/// How many steps the solver is asked about.
const MAX_DEPTH: usize = 30;

/// What came of a search for a violation.
#[derive(Debug)]
pub(crate) enum Searched {
    Violated(Box<Violation>),
    /// There are no more states.
    All,
    Some,
}

impl Explorer<'_> {
    /// Looks far from the initial states, until the search ends: by walks and by a solver in turns, each turn longer.
    pub(crate) fn far_violation(&self, instance: &Instance) -> Option<Box<Violation>> {
        let (mut seed, mut depth) = (self.options.seed, 0);
        (1..).take_while(|_| !self.stop.is_set()).find_map(|turn| {
            let time = self.options.time / SHARE * turn;
            let until = Instant::now() + time;
            while Instant::now() < until && !self.stop.is_set() {
                seed = seed.wrapping_add(1);
                if let found @ Some(_) = self.on_walks(instance, seed, MANY_STATES) {
                    return found;
                }
            }
            self.unrolled(instance, &mut depth, time)
        })
    }

    /// A violation that walks to so many states meet.
    fn on_walks(&self, instance: &Instance, seed: u64, n_states: usize) -> Option<Box<Violation>> {
        let mut swarm = Swarm::new(Vec::new(), seed);
        if let Some((state, claim)) = self.walk(instance, &mut swarm, n_states) {
            return self.walked_into(instance, &swarm, state, claim);
        }
        self.protocol.refinements.iter().find_map(|refinement| {
            let trace = violating_walk(self.steps, refinement, (instance, &swarm), &|| self.stop.is_set())?;
            Some(self.not_refining(refinement, instance, trace))
        })
    }

    /// A violation after `depth` steps or more, as a solver finds it; `depth` becomes the first that is not searched.
    fn unrolled(&self, instance: &Instance, depth: &mut usize, time: Duration) -> Option<Box<Violation>> {
        let Protocol { init, next, claims, .. } = self.protocol;
        if claims.is_empty() || *depth > MAX_DEPTH {
            return None;
        }
        let claims = claims.iter().map(|claim| claim.formula.clone()).collect();
        let behaviours =
            Behaviours { module: self.module, instance, init: init.clone(), next: next.clone(), claims };
        let bound =
            Bound { depths: *depth..=MAX_DEPTH, deadline: Instant::now() + time, stop: self.stop.flag() };
        let mut found = None;
        let unrolled = unroll(&behaviours, &bound, &mut |run| {
            let trace = Trace::through(&Stepper::new(self.steps, &run.instance), run.states.clone());
            let Some(own) = trace.and_then(|trace| self.confirmed(&run.instance, trace, run.claim)) else {
                return false;
            };
            found = Some(own);
            true
        });
        *depth = unrolled.searched.map_or(*depth, |searched| searched + 1);
        found
    }

    fn not_refining(&self, refinement: &Refinement, instance: &Instance, trace: Trace) -> Box<Violation> {
        Box::new(Violation {
            claim: print(self.module, &refinement.conclusion),
            instance: instance.clone(),
            trace,
        })
    }

    /// The behaviour by which walks came to a state in which a claim is false, or a shorter one.
    pub(crate) fn walked_into(
        &self,
        instance: &Instance,
        swarm: &Swarm,
        state: usize,
        claim: usize,
    ) -> Option<Box<Violation>> {
        let walked =
            self.confirmed(instance, swarm.trace(&Stepper::new(self.steps, instance), state)?, claim)?;
        match self.false_claim(instance, usize::MAX, Instant::now() + self.options.time / SHARE) {
            Searched::Violated(shortest) => Some(shortest),
            Searched::All | Searched::Some => Some(walked),
        }
    }

    /// What tells elements apart.
    fn formulas(&self) -> Vec<&Expr> {
        let Protocol { init, next, claims, .. } = self.protocol;
        claims.iter().map(|claim| &claim.formula).chain([init, next]).collect()
    }

    /// Looks for a behaviour that comes to a state in which a claim is false, or that takes a step which refines nothing,
    /// among so many states.
    pub(crate) fn violation(&self, instance: &Instance, n_states: usize, time: Duration) -> Searched {
        let until = Instant::now() + time;
        let found = self.false_claim(instance, n_states, until);
        let refinements = &self.protocol.refinements;
        if matches!(found, Searched::Violated(_)) || refinements.is_empty() {
            return found;
        }
        let is_enough = |n: usize| n > n_states || Instant::now() >= until || self.stop.is_set();
        for refinement in refinements {
            if let Some(trace) = violating_step(self.module, refinement, instance, &is_enough) {
                return Searched::Violated(self.not_refining(refinement, instance, trace));
            }
        }
        self.on_walks(instance, self.options.seed, FEW_STATES).map_or(Searched::Some, Searched::Violated)
    }

    fn false_claim(&self, instance: &Instance, n_states: usize, until: Instant) -> Searched {
        let claims = &self.protocol.claims;
        if claims.is_empty() {
            return Searched::Some;
        }
        let task = Task { steps: self.steps, instance, predicates: claims };
        let stop = || {
            let is_late = (Instant::now() >= until).then_some(Limit::Time);
            is_late.or(self.stop.is_set().then_some(Limit::Interrupted))
        };
        let limits = Limits { states: n_states, depth: usize::MAX, stop: &stop };
        let symmetry = Symmetry::of(self.module, instance, &self.formulas());
        let found = search(task, &symmetry, limits, self.n_workers);
        let (predicate, trace) = match found.end {
            End::Violated { predicate, trace } => (predicate, trace),
            End::Exhausted => return Searched::All,
            End::Limited(_) | End::Failed { .. } => return Searched::Some,
        };
        self.confirmed(instance, trace, predicate).map_or(Searched::Some, Searched::Violated)
    }

    /// A violation, if the strict evaluator agrees with each step of it.
    fn confirmed(&self, instance: &Instance, trace: Trace, claim: usize) -> Option<Box<Violation>> {
        let Protocol { claims, behaviour, .. } = self.protocol;
        let task = Task { steps: self.steps, instance, predicates: claims };
        let is_confirmed = confirm(task, behaviour, &trace, &claims[claim]) == Confirmation::Confirmed;
        let claim = self.protocol.claim_text(self.module, claim);
        is_confirmed.then(|| Box::new(Violation { claim, instance: instance.clone(), trace }))
    }
}
