//! Searches for traces that violate a property, by breadth-first search, random walks and bounded model
//! checking.
//!
//! Invariant: the strict evaluator (which never approximates an infinite set) has confirmed every step of a
//! returned trace.
//!
//! A `Swarm` is a set of random walks, with the states that they have visited.

mod deep;

use std::ops::RangeInclusive;
use std::time::{Duration, Instant};

use budget::Budget;
use eval::instance::Instance;
use eval::search::symmetry::Symmetry;
use eval::search::{
    Confirmation, Limit, Limits, SearchEnd, Swarm, Trace, confirm_trace_until, search, violating_step,
    violating_walk,
};
use eval::specification::Refinement;
use eval::successors::Stepper;
use lang::print_typed::expr as print;
use lang::typed::Expr;
use refute::{InstanceScope, InstanceSize, TransitionSystem, UnrollEnd, UnrollLimits, unroll};
use vcgen::expr::{and, not};

use crate::protocol::Protocol;
use crate::result::Violation;
use crate::states::Explorer;

/// The number of states that a quick random search visits.
const FEW_STATES: usize = 50;
/// The smallest instance size, and the depth bound for bounded model checking without the implicit
/// assumption that certain constants are distinct.
const SMALLEST: InstanceSize =
    InstanceSize { elements: 1, other_elements: 1, highest: 1, slots: 8, inner_slots: 2 };
const FEW_STEPS: usize = 8;
/// The time limit for confirming a trace. Evaluating assumptions about infinite sets may never finish.
const CONFIRM_TIMEOUT: Duration = Duration::from_secs(3);
/// The limits for finding a shorter trace than that of a random walk.
const SHORTEN_STATES: usize = 50_000;
const SHORTEN_TIMEOUT: Duration = Duration::from_secs(1);

/// The result of a search for a violation.
#[derive(Debug)]
pub(crate) enum ViolationSearch {
    Violated(Box<Violation>),
    /// The state space was exhausted without a violation.
    Exhausted,
    Incomplete,
}

impl Explorer<'_> {
    /// Searches for a violation in instances where constants that are implicitly assumed to be distinct are
    /// not, for example where `None` is also an ordinary value.
    pub(crate) fn violation_without_distinctness(&self, time: Duration) -> Option<Box<Violation>> {
        let protocol = &Protocol {
            implicit_assumption: Some(not(self.protocol.implicit_assumption.as_ref()?)),
            ..self.protocol.clone()
        };
        Explorer { protocol, ..*self }.search_by_unrolling(
            InstanceScope::Size(&SMALLEST),
            &mut (0..=FEW_STEPS),
            time,
        )
    }

    /// Searches for a violation with random walks, within a state limit and a time limit.
    fn search_by_walks(
        &self,
        swarm: &mut Swarm<'_>,
        n_states: usize,
        time: Duration,
    ) -> Option<Box<Violation>> {
        let until = Budget::new(time);
        while swarm.states().len() < n_states && !swarm.is_saturated() && !self.is_past(until) {
            let n_known = swarm.states().len();
            if let Some((state, claim)) = self.walk_until(swarm, n_known + 1, until) {
                return self.violation_from_walk(swarm, state, claim);
            }
            for refinement in &self.protocol.refinements {
                if let Some(trace) = violating_walk(refinement, swarm, n_known, &|| self.is_past(until)) {
                    return Some(self.refinement_violation(refinement, swarm.task().instance, trace));
                }
            }
        }
        None
    }

    /// Searches for a violation by bounded model checking at the given `depths`. On return, `depths` holds
    /// those that more time could still decide.
    fn search_by_unrolling(
        &self,
        on: InstanceScope<'_>,
        depths: &mut RangeInclusive<usize>,
        time: Duration,
    ) -> Option<Box<Violation>> {
        let Protocol { init, next, claims, implicit_assumption: assumption, .. } = self.protocol;
        if claims.is_empty() || depths.is_empty() || self.stop.is_set() {
            return None;
        }
        let claims = claims.iter().map(|claim| claim.formula.clone()).collect();
        let init = and(assumption.iter().chain([init]).cloned(), init.span);
        let system =
            TransitionSystem { module: self.module, instances: on, init, next: next.clone(), claims };
        let bound =
            UnrollLimits { depths: depths.clone(), deadline: Instant::now() + time, stop: self.stop.flag() };
        let mut found = None;
        let unrolled = unroll(&system, &bound, &mut |run| {
            let trace = Trace::from_states(&Stepper::new(self.steps, &run.instance), run.states.clone());
            let Some(violation) =
                trace.and_then(|trace| self.confirm_violation(&run.instance, trace, run.claim))
            else {
                return false;
            };
            found = Some(violation);
            true
        });
        // More time helps only if the search was stopped.
        let next = unrolled.searched.map_or(*depths.start(), |searched| searched + 1);
        *depths = if unrolled.end == UnrollEnd::Stopped { next } else { usize::MAX }..=*depths.end();
        found
    }

    fn refinement_violation(
        &self,
        refinement: &Refinement,
        instance: &Instance,
        trace: Trace,
    ) -> Box<Violation> {
        Box::new(Violation {
            claim: print(self.module, &refinement.conclusion),
            theorems: Vec::new(),
            instance: instance.clone(),
            trace,
        })
    }

    /// Returns the trace of the walk that reached a violating state, or a shorter one if that is found
    /// quickly.
    pub(crate) fn violation_from_walk(
        &self,
        swarm: &Swarm<'_>,
        state: usize,
        claim: usize,
    ) -> Option<Box<Violation>> {
        let instance = swarm.task().instance;
        let walked = self.confirm_violation(instance, swarm.trace(state)?, claim)?;
        match self.search_invariant_violation(instance, SHORTEN_STATES, Budget::new(SHORTEN_TIMEOUT)) {
            ViolationSearch::Violated(shortest) => Some(shortest),
            ViolationSearch::Exhausted | ViolationSearch::Incomplete => Some(walked),
        }
    }

    /// The formulas that the symmetry must respect.
    fn formulas(&self) -> Vec<&Expr> {
        let Protocol { init, next, claims, .. } = self.protocol;
        claims.iter().map(|claim| &claim.formula).chain([init, next]).collect()
    }

    /// Searches up to `n_states` states for a violation of an invariant, or for a step that violates a
    /// refinement.
    pub(crate) fn search_violation(
        &self,
        instance: &Instance,
        n_states: usize,
        time: Duration,
    ) -> ViolationSearch {
        let until = Budget::new(time);
        let found = self.search_invariant_violation(instance, n_states, until);
        let refinements = &self.protocol.refinements;
        if matches!(found, ViolationSearch::Violated(_)) || refinements.is_empty() {
            return found;
        }
        let is_enough = |n: usize| n > n_states || self.is_past(until);
        for refinement in refinements {
            if let Some(trace) = violating_step(self.module, refinement, instance, &is_enough) {
                return ViolationSearch::Violated(self.refinement_violation(refinement, instance, trace));
            }
        }
        self.search_by_walks(&mut Swarm::new(self.task(instance), self.options.seed), FEW_STATES, time)
            .map_or(ViolationSearch::Incomplete, ViolationSearch::Violated)
    }

    fn search_invariant_violation(
        &self,
        instance: &Instance,
        n_states: usize,
        until: Budget,
    ) -> ViolationSearch {
        let claims = &self.protocol.claims;
        if claims.is_empty() {
            return ViolationSearch::Incomplete;
        }
        let task = self.task(instance);
        let stop = || {
            let is_late = until.is_exhausted().then_some(Limit::Time);
            is_late.or(self.stop.is_set().then_some(Limit::Interrupted))
        };
        let limits = Limits { states: n_states, depth: usize::MAX, stop: &stop };
        let symmetry = Symmetry::of(self.module, instance, &self.formulas());
        let found = search(task, &symmetry, limits, self.options.n_workers);
        let (predicate, trace) = match found.end {
            SearchEnd::Violated { predicate, trace } => (predicate, trace),
            SearchEnd::Exhausted => return ViolationSearch::Exhausted,
            SearchEnd::Limited(_) | SearchEnd::Failed { .. } => return ViolationSearch::Incomplete,
        };
        self.confirm_violation(instance, trace, predicate)
            .map_or(ViolationSearch::Incomplete, ViolationSearch::Violated)
    }

    /// Builds a violation if the strict evaluator confirms every step of the trace.
    fn confirm_violation(&self, instance: &Instance, trace: Trace, claim: usize) -> Option<Box<Violation>> {
        let Protocol { claims, safety_spec, .. } = self.protocol;
        let task = self.task(instance);
        let until = Budget::new(CONFIRM_TIMEOUT);
        let is_confirmed =
            confirm_trace_until(task, safety_spec, &trace, &claims[claim], &|| self.is_past(until))
                == Confirmation::Confirmed;
        let (theorems, claim) =
            (self.protocol.theorems_with(claim), self.protocol.claim_text(self.module, claim));
        is_confirmed.then(|| Box::new(Violation { claim, theorems, instance: instance.clone(), trace }))
    }
}
