//! The search for a trace that violates an invariant or a refinement in a finite instance.
//!
//! Invariant: the strict evaluator, for which `Nat` is infinite, has confirmed the assumptions, every step and the
//! violation of a trace that is returned.

mod deep;
mod large_integers;
mod undefined;

use sampling::Swarm;
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use budget::Budget;
use eval::compiled::Generator;
use eval::evaluate::temporal::TemporalPart;
use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::instance::Instance;
use eval::samples::Samples;
use eval::search::symmetry::{Permutation, Symmetry};
use eval::search::{
    Confirmation, Limit, Limits, Predicate, SearchEnd, SearchTask, Trace, Visited, check_trace, conjuncts,
    search,
};
use eval::specification::{SafetySpec, invariance_claim, refinement};
use eval::successors::{SpecPlan, Stepper, SuccessorError};
use eval::value::State;
use lang::typed::{Expr, Fact, Module};

/// The work of confirming a trace. Evaluating assumptions about infinite sets may never finish.
const CONFIRMATION_WORK: Duration = Duration::from_secs(3);
/// The limits for finding a shorter trace than that of a random walk.
const SHORTENING_STATES: usize = 50_000;
const SHORTENING_WORK: Duration = Duration::from_secs(1);

/// What all behaviors of a specification should satisfy.
#[derive(Clone, Debug)]
pub enum Property {
    /// State predicates.
    Invariants(Vec<Predicate>),
    /// The safety part of a temporal formula.
    Refinement(Expr),
}

/// A way to explore an instance, with the most states that it visits.
#[derive(Clone, Copy, Debug)]
pub enum Method<'a> {
    /// Finds a shortest trace.
    BreadthFirst(usize),
    /// Searches breadth-first for the first state of a step that is known to violate the property.
    ToStep(usize, [&'a State; 2]),
    /// Takes random walks.
    Walks(usize),
}

/// A trace that violates the property.
#[derive(Clone, Debug)]
pub struct Violation {
    /// The instance.
    pub instance: Instance,
    /// The states and steps.
    pub trace: Trace,
    /// The position of the invariant that is false at its end; `None` for a refinement.
    pub invariant: Option<usize>,
}

/// Why a search has no violation.
#[derive(Clone, Debug)]
pub enum NoViolation {
    /// All states were visited, with numbers restricted to those of the instance.
    Exhausted {
        /// Their number, up to symmetry.
        n_states: usize,
    },
    /// A limit was reached, or a trace could not be confirmed.
    Incomplete {
        /// The number of visited states, up to symmetry.
        n_states: usize,
        /// The greatest distance from an initial state up to which the search got.
        depth: usize,
    },
    /// The states could not be enumerated.
    Failed(SuccessorError),
}

/// A specification with a property.
pub struct ViolationSearch<'a> {
    steps: SpecPlan<'a>,
    spec: SafetySpec,
    /// The property.
    pub property: Property,
    samples: Option<&'a Samples>,
    stop: &'a AtomicBool,
}

impl<'a> ViolationSearch<'a> {
    /// A search that ends once `stop` is set.
    pub fn new(module: &'a Module, spec: SafetySpec, property: Property, stop: &'a AtomicBool) -> Self {
        Self { steps: SpecPlan::new(module, &spec), spec, property, samples: None, stop }
    }

    /// The search for a theorem `Spec => []P` or `Spec => M!Spec`.
    pub fn of_theorem(module: &'a Module, theorem: &Fact, stop: &'a AtomicBool) -> Option<Self> {
        if let Some(claim) = invariance_claim(module, theorem) {
            let parts = claim.invariants.iter().flat_map(|formula| conjuncts(module, &theorem.name, formula));
            return Some(Self::new(module, claim.spec.clone(), Property::Invariants(parts.collect()), stop));
        }

        let claim = refinement(module, theorem)?;
        Some(Self::new(module, claim.spec, Property::Refinement(claim.conclusion), stop))
    }

    /// Adds the states of its walks and traces to a store.
    #[must_use]
    pub fn adding_to(self, samples: &'a Samples) -> Self {
        Self { samples: Some(samples), ..self }
    }

    /// Searches an instance for a violation. If an undefined term stops the search, it gets an arbitrary value.
    pub fn find(
        &self,
        instance: &Instance,
        method: Method<'_>,
        budget: Budget,
    ) -> Result<Violation, NoViolation> {
        self.past_undefined(instance, |instance| self.explore(instance, method, budget))
    }

    fn explore(
        &self,
        instance: &Instance,
        method: Method<'_>,
        budget: Budget,
    ) -> Result<Violation, NoViolation> {
        match (method, &self.property) {
            (Method::BreadthFirst(max_states), Property::Invariants(_)) => {
                self.check_states(instance, max_states, budget)
            }
            (Method::BreadthFirst(max_states), Property::Refinement(_)) => {
                self.check_steps(instance, max_states, None, budget)
            }
            (Method::ToStep(max_states, step), _) => {
                self.check_steps(instance, max_states, Some(step), budget)
            }
            (Method::Walks(max_states), _) => {
                self.walk(&mut Swarm::new(Generator::new(self.task(instance)), 0), max_states, budget)
            }
        }
    }

    /// A violation of each invariant that is the first false one in some state of scripted walks in an instance.
    pub fn find_each(&self, instance: &Instance, budget: Budget) -> Vec<Violation> {
        let mut found = BTreeMap::new();
        let _ = self.past_undefined(instance, |instance| self.walk_scripts(instance, budget, &mut found));
        found.into_values().flatten().collect()
    }

    /// Adds the first violation of each further invariant to `found`, or `None` if it is not confirmed.
    fn walk_scripts(
        &self,
        instance: &Instance,
        budget: Budget,
        found: &mut BTreeMap<usize, Option<Violation>>,
    ) -> Result<(), NoViolation> {
        let (mut swarm, is_over) =
            (Swarm::with_scripts(Generator::new(self.task(instance)), 0), || self.is_over(budget));
        let mut position = 0;
        while found.len() < self.invariants().len() && !is_over() {
            swarm.grow(position + 1, &is_over);
            if position == swarm.states().len() {
                return Err(end_of(&swarm));
            }

            if let Some(invariant) =
                swarm.examine(position, |space, state| space.false_predicate(state, &is_over))
            {
                found.entry(invariant).or_insert_with(|| {
                    self.confirm(instance, swarm.space.trace(swarm.path_to(position))?, Some(invariant))
                });
            }
            position += 1;
        }
        Ok(())
    }

    /// Confirms a trace whose end violates an invariant, or is known to violate the refinement.
    pub fn confirm(&self, instance: &Instance, trace: Trace, invariant: Option<usize>) -> Option<Violation> {
        let budget = Budget::new(CONFIRMATION_WORK);
        let is_over = || self.is_over(budget);
        let falsified = invariant.map(|position| &self.invariants()[position]);
        let is_confirmed = |instance: &Instance| {
            let evaluator = Evaluator::new(self.steps.module(), instance, Bounds::Strict).until(&is_over);
            check_trace(&evaluator, &self.spec, &trace, falsified) == Confirmation::Confirmed
        };

        let plain = instance.with_undefined(None);
        if is_confirmed(&plain) {
            self.keep(&plain, trace.states.iter());
            return Some(Violation { instance: plain, trace, invariant });
        }

        // The invariant itself must be defined.
        let (falsified, end) = (falsified?, Moment { now: trace.states.last(), next: None });
        let evaluator = Evaluator::new(self.steps.module(), &plain, Bounds::Strict).until(&is_over);
        let is_violation = *instance != plain
            && evaluator.formula(&falsified.formula, end) == Ok(false)
            && is_confirmed(instance)
            && self.recurs_with_other_values(instance, &trace, falsified, &is_over);
        is_violation.then(|| Violation { instance: instance.clone(), trace, invariant })
    }

    /// A shortest violation in the same instance, if that is found quickly.
    pub fn shortened(&self, violation: Violation) -> Violation {
        let method = Method::BreadthFirst(SHORTENING_STATES);
        let shortest = self.find(&violation.instance, method, Budget::new(SHORTENING_WORK)).ok();
        shortest.filter(|it| it.trace.states.len() <= violation.trace.states.len()).unwrap_or(violation)
    }

    fn keep<'s>(&self, instance: &Instance, states: impl Iterator<Item = &'s State>) {
        if let Some(samples) = self.samples.filter(|_| instance.choices.undefined.is_none()) {
            samples.add(&self.steps, instance, &states.collect::<Vec<_>>());
        }
    }

    fn invariants(&self) -> &[Predicate] {
        if let Property::Invariants(all) = &self.property { all } else { &[] }
    }

    fn task<'i>(&'i self, instance: &'i Instance) -> SearchTask<'i> {
        SearchTask { steps: &self.steps, instance, predicates: self.invariants() }
    }

    fn is_over(&self, budget: Budget) -> bool {
        budget.is_exhausted() || self.stop.load(Ordering::Relaxed)
    }

    fn symmetry(&self, instance: &Instance) -> Symmetry {
        let mut formulas: Vec<&Expr> =
            self.spec.init.iter().chain(self.spec.next.iter().map(|(action, _)| action)).collect();
        match &self.property {
            Property::Invariants(all) => formulas.extend(all.iter().map(|it| &it.formula)),
            Property::Refinement(formula) => formulas.push(formula),
        }
        Symmetry::of(self.steps.module(), instance, &formulas)
    }

    /// Whether the step to a state, or that state as the first, violates the refinement.
    fn violates_refinement(&self, evaluator: &Evaluator<'_>, before: Option<&State>, state: &State) -> bool {
        let Property::Refinement(formula) = &self.property else { return false };
        let (part, moment) = match before {
            Some(before) => (TemporalPart::Step, Moment { now: Some(before), next: Some(state) }),
            None => (TemporalPart::InitialState, Moment { now: Some(state), next: None }),
        };
        evaluator.temporal_part(formula, part, moment) == Ok(false)
    }

    fn confirm_states(
        &self,
        instance: &Instance,
        states: Vec<State>,
        invariant: Option<usize>,
    ) -> Option<Violation> {
        self.confirm(instance, Trace::from_states(&Stepper::new(&self.steps, instance), states)?, invariant)
    }

    /// Has the compiled model checker search for a state that violates an invariant.
    fn check_states(
        &self,
        instance: &Instance,
        max_states: usize,
        budget: Budget,
    ) -> Result<Violation, NoViolation> {
        let flag = self.stop;
        let stop = || (budget.is_exhausted() || flag.load(Ordering::Relaxed)).then_some(Limit::Time);
        let limits = Limits { states: max_states, depth: usize::MAX, stop: &stop };
        let found = search(self.task(instance), &self.symmetry(instance), limits, 1);

        let incomplete = NoViolation::Incomplete { n_states: found.states, depth: found.depth };
        match found.end {
            SearchEnd::Violated { predicate, trace } => {
                self.confirm(instance, trace, Some(predicate)).ok_or(incomplete)
            }
            SearchEnd::Exhausted if found.undecided.is_empty() => {
                Err(NoViolation::Exhausted { n_states: found.states })
            }
            SearchEnd::Exhausted | SearchEnd::Limited(_) => Err(incomplete),
            SearchEnd::Failed { trouble, .. } => Err(NoViolation::Failed(trouble)),
        }
    }

    /// Searches breadth-first for the `known` violating step, or without one, for any.
    fn check_steps(
        &self,
        instance: &Instance,
        max_states: usize,
        known: Option<[&State; 2]>,
        budget: Budget,
    ) -> Result<Violation, NoViolation> {
        let is_over = || self.is_over(budget);
        let evaluator = Evaluator::new(self.steps.module(), instance, Bounds::Strict).until(&is_over);
        // Infinite values are not permuted, so with symmetry the search might miss a state that has some.
        let is_finite = known.iter().flatten().all(|state| state.iter().all(eval::value::Value::is_finite));
        let symmetry = if is_finite { self.symmetry(instance) } else { Symmetry::none() };

        let mut visited = Visited::new(Generator::with_symmetry(self.task(instance), &symmetry));
        visited.add_initial(usize::MAX, &is_over).map_err(NoViolation::Failed)?;

        let mut position = 0;
        let last_step = loop {
            if let Some((step, reached)) = known.and_then(|step| Some((step, visited.position(step[0])?))) {
                break symmetric_successor(&symmetry, step, visited.state(reached))
                    .map(|after| (reached, after));
            }
            if position == visited.len() {
                return Err(NoViolation::Exhausted { n_states: position });
            }
            if visited.len() > max_states || is_over() {
                break None;
            }

            let mut successors = match visited.expand(position, &is_over) {
                Ok(successors) => successors.into_iter().filter(|_| known.is_none()),
                Err(_) if is_over() => break None,
                Err(error) => return Err(NoViolation::Failed(error)),
            };
            let before = Some(visited.state(position));
            if let Some(after) = successors.find(|after| self.violates_refinement(&evaluator, before, after))
            {
                break Some((position, after));
            }
            position += 1;
        };

        let states = last_step.map(|(before, after)| [visited.path(before), vec![after]].concat());
        let depth = visited.path(position).len() - 1;
        let found = states.and_then(|states| self.confirm_states(instance, states, None));
        found.ok_or(NoViolation::Incomplete { n_states: visited.len(), depth })
    }

    /// Continues random walks until one violates the property.
    fn walk(
        &self,
        swarm: &mut Swarm<Generator<'_>>,
        max_states: usize,
        budget: Budget,
    ) -> Result<Violation, NoViolation> {
        let (instance, is_over) = (swarm.space.task().instance, || self.is_over(budget));
        let evaluator = Evaluator::new(self.steps.module(), instance, Bounds::Strict).until(&is_over);

        let n_checked = swarm.states().len();
        for position in n_checked..max_states {
            swarm.grow(position + 1, &is_over);
            let Some(state) = swarm.states().nth(position) else { break };
            let is_bad_step = self.violates_refinement(&evaluator, swarm.parent(position), state);

            let invariant = swarm.examine(position, |space, state| space.false_predicate(state, &is_over));
            if is_bad_step || invariant.is_some() {
                let found = swarm
                    .space
                    .trace(swarm.path_to(position))
                    .and_then(|trace| self.confirm(instance, trace, invariant));
                return found.ok_or_else(|| end_of(swarm));
            }
        }

        if swarm.states().len() > n_checked {
            self.keep(instance, swarm.states());
        }
        Err(end_of(swarm))
    }
}

/// Why walks have ended without a violation.
fn end_of(swarm: &Swarm<Generator<'_>>) -> NoViolation {
    let incomplete = NoViolation::Incomplete { n_states: swarm.states().len(), depth: 0 };
    swarm.error.clone().map_or(incomplete, NoViolation::Failed)
}

/// The end of the step that corresponds to a given one, and starts in a symmetric state.
fn symmetric_successor(symmetry: &Symmetry, [before, after]: [&State; 2], start: &State) -> Option<State> {
    let image = |permutation: &Permutation, state: &State| {
        State::new(state.iter().map(|it| permutation.permute(it)).collect())
    };
    let permutation = symmetry.permutations().iter().find(|it| image(it, before) == *start)?;
    Some(image(permutation, after))
}
