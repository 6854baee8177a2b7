//! Searches for traces that violate a property, by breadth-first search, random walks and bounded model
//! checking.
//!
//! Invariant: the strict evaluator has confirmed every step of a returned trace.

mod far;

use std::ops::RangeInclusive;
use std::time::{Duration, Instant};

use eval::behaviour::Refinement;
use eval::instance::Instance;
use eval::search::symmetry::Symmetry;
use eval::search::{
    Confirmation, End, Limit, Limits, Swarm, Trace, confirm_until, search, violating_step, violating_walk,
};
use eval::successors::Stepper;
use lang::print_typed::expr as print;
use lang::typed::Expr;
use refute::{Behaviours, Bound, Ending, On, Size, unroll};
use vcgen::expr::{and, not};

use crate::answer::Violation;
use crate::protocol::Protocol;
use crate::states::Explorer;

/// The number of states that a quick random search visits.
const FEW_STATES: usize = 50;
/// The smallest instance size, and the depth bound for bounded model checking with coinciding model values.
const SMALLEST: Size = Size { elements: 1, few: 1, highest: 1, slots: 8, inner_slots: 2 };
const FEW_STEPS: usize = 8;
/// The time limit for confirming a trace. Evaluating assumptions about infinite sets may never finish.
const CONFIRMING: Duration = Duration::from_secs(3);
/// The time limit for finding a shorter trace than that of a random walk.
const SHORTENING: Duration = Duration::from_secs(1);

/// The result of a search for a violation.
#[derive(Debug)]
pub(crate) enum Searched {
    Violated(Box<Violation>),
    /// The state space was exhausted without a violation.
    All,
    Some,
}

impl Explorer<'_> {
    /// Searches for a violation in instances where presumed model values are not distinct, for example where
    /// `None` is also an ordinary value.
    pub(crate) fn where_alike(&self, time: Duration) -> Option<Box<Violation>> {
        let protocol =
            &Protocol { unsaid: Some(not(self.protocol.unsaid.as_ref()?)), ..self.protocol.clone() };
        Explorer { protocol, ..*self }.unrolled(On::Size(&SMALLEST), &mut (0..=FEW_STEPS), time)
    }

    /// Searches for a violation with random walks, within a state limit and a time limit.
    fn on_walks(&self, swarm: &mut Swarm<'_>, n_states: usize, time: Duration) -> Option<Box<Violation>> {
        let until = Instant::now() + time;
        while swarm.states().len() < n_states && !swarm.is_spent() && !self.is_past(until) {
            let n_known = swarm.states().len();
            if let Some((state, claim)) = self.walk_until(swarm, n_known + 1, until) {
                return self.walked_into(swarm, state, claim);
            }
            for refinement in &self.protocol.refinements {
                if let Some(trace) = violating_walk(refinement, swarm, n_known, &|| self.is_past(until)) {
                    return Some(self.not_refining(refinement, swarm.task().instance, trace));
                }
            }
        }
        None
    }

    /// Searches for a violation by bounded model checking at the given `depths`. On return, `depths` holds
    /// those that more time could still decide.
    fn unrolled(
        &self,
        on: On<'_>,
        depths: &mut RangeInclusive<usize>,
        time: Duration,
    ) -> Option<Box<Violation>> {
        let Protocol { init, next, claims, unsaid, .. } = self.protocol;
        if claims.is_empty() || depths.is_empty() || self.stop.is_set() {
            return None;
        }
        let claims = claims.iter().map(|claim| claim.formula.clone()).collect();
        let init = and(unsaid.iter().chain([init]).cloned(), init.span);
        let behaviours = Behaviours { module: self.module, on, init, next: next.clone(), claims };
        let bound = Bound { depths: depths.clone(), deadline: Instant::now() + time, stop: self.stop.flag() };
        let mut found = None;
        let unrolled = unroll(&behaviours, &bound, &mut |run| {
            let trace = Trace::through(&Stepper::new(self.steps, &run.instance), run.states.clone());
            let Some(own) = trace.and_then(|trace| self.confirmed(&run.instance, trace, run.claim)) else {
                return false;
            };
            found = Some(own);
            true
        });
        // More time helps only if the search was stopped.
        let next = unrolled.searched.map_or(*depths.start(), |searched| searched + 1);
        *depths = if unrolled.end == Ending::Stopped { next } else { usize::MAX }..=*depths.end();
        found
    }

    fn not_refining(&self, refinement: &Refinement, instance: &Instance, trace: Trace) -> Box<Violation> {
        Box::new(Violation {
            claim: print(self.module, &refinement.conclusion),
            instance: instance.clone(),
            trace,
        })
    }

    /// Returns the trace of the walk that reached a violating state, or a shorter one if that is found
    /// quickly.
    pub(crate) fn walked_into(
        &self,
        swarm: &Swarm<'_>,
        state: usize,
        claim: usize,
    ) -> Option<Box<Violation>> {
        let instance = swarm.task().instance;
        let walked = self.confirmed(instance, swarm.trace(state)?, claim)?;
        match self.false_claim(instance, usize::MAX, Instant::now() + SHORTENING) {
            Searched::Violated(shortest) => Some(shortest),
            Searched::All | Searched::Some => Some(walked),
        }
    }

    /// The formulas that the symmetry must respect.
    fn formulas(&self) -> Vec<&Expr> {
        let Protocol { init, next, claims, .. } = self.protocol;
        claims.iter().map(|claim| &claim.formula).chain([init, next]).collect()
    }

    /// Searches up to `n_states` states for a violation of an invariant, or for a step that violates a
    /// refinement.
    pub(crate) fn violation(&self, instance: &Instance, n_states: usize, time: Duration) -> Searched {
        let until = Instant::now() + time;
        let found = self.false_claim(instance, n_states, until);
        let refinements = &self.protocol.refinements;
        if matches!(found, Searched::Violated(_)) || refinements.is_empty() {
            return found;
        }
        let is_enough = |n: usize| n > n_states || self.is_past(until);
        for refinement in refinements {
            if let Some(trace) = violating_step(self.module, refinement, instance, &is_enough) {
                return Searched::Violated(self.not_refining(refinement, instance, trace));
            }
        }
        self.on_walks(&mut Swarm::new(self.task(instance), self.options.seed), FEW_STATES, time)
            .map_or(Searched::Some, Searched::Violated)
    }

    fn false_claim(&self, instance: &Instance, n_states: usize, until: Instant) -> Searched {
        let claims = &self.protocol.claims;
        if claims.is_empty() {
            return Searched::Some;
        }
        let task = self.task(instance);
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

    /// Builds a violation if the strict evaluator confirms every step of the trace.
    fn confirmed(&self, instance: &Instance, trace: Trace, claim: usize) -> Option<Box<Violation>> {
        let Protocol { claims, behaviour, .. } = self.protocol;
        let task = self.task(instance);
        let until = Instant::now() + CONFIRMING;
        let is_confirmed = confirm_until(task, behaviour, &trace, &claims[claim], &|| self.is_past(until))
            == Confirmation::Confirmed;
        let claim = self.protocol.claim_text(self.module, claim);
        is_confirmed.then(|| Box::new(Violation { claim, instance: instance.clone(), trace }))
    }
}
