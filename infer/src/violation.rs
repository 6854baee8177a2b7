//! Behaviours that violate a claim: among the nearest states, on long walks, and as a SAT solver finds them.
//!
//! Invariant: the strict evaluator has confirmed each step of what is given out.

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

/// How many states walks meet for a first look.
const FEW_STATES: usize = 50;
/// The smallest instances, and how far a solver looks on them for what constants that are alike do.
const SMALLEST: Size = Size { elements: 1, few: 1, highest: 1, slots: 8, inner_slots: 2 };
const FEW_STEPS: usize = 8;
/// How long the evaluator may take to confirm a behaviour: of assumptions about infinite sets it may never be sure.
const CONFIRMING: Duration = Duration::from_secs(3);
/// How long a shorter behaviour is looked for than one that a walk took.
const SHORTENING: Duration = Duration::from_secs(1);

/// What came of a search for a violation.
#[derive(Debug)]
pub(crate) enum Searched {
    Violated(Box<Violation>),
    /// There are no more states.
    All,
    Some,
}

impl Explorer<'_> {
    /// A violation where constants are alike that look as if they were apart, such as `None` and a value.
    pub(crate) fn where_alike(&self, time: Duration) -> Option<Box<Violation>> {
        let protocol =
            &Protocol { unsaid: Some(not(self.protocol.unsaid.as_ref()?)), ..self.protocol.clone() };
        Explorer { protocol, ..*self }.unrolled(On::Size(&SMALLEST), &mut (0..=FEW_STEPS), time)
    }

    /// A violation that walks to so many states meet in this time.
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

    /// A violation after so many steps, as a solver finds it; the `depths` that are left are worth more time.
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
        // More time would not help what ended otherwise.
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

    /// The behaviour by which walks came to a state in which a claim is false, or a shorter one.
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

    /// A violation, if the strict evaluator agrees with each step of it.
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
