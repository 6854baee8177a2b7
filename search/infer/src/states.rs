//! Picks small finite instances and samples their reachable states, from which clauses are learned.
//!
//! A `Swarm` is a set of random walks, with the states that they have visited.

use eval::compiled::Generator;
use sampling::Swarm;
use std::cell::Cell;
use std::sync::OnceLock;

use anyhow::{Result, bail};
use budget::Budget;
use budget::stop::Stop;
use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::instance::{
    Choices, Constant, EnumeratedInstance, Instance, Sizes, instances_until, random_instance,
};
use eval::samples::{MAX_TRIES, Sample, Samples, Size, most_typical};
use eval::search::SearchTask;
use eval::successors::{SpecPlan, SuccessorError};
use eval::value::Value;
use lang::ids::{Id, IdVec, define_id};
use lang::sort::Sort;
use lang::source::SourceMap;
use lang::typed::Module;
use refute::violation::{Property, ViolationSearch};

use crate::bounded::BoundedClaims;
use crate::protocol::Protocol;
use crate::result::Violation;
use crate::session::Options;

/// Sampling the states of one size may take the total time divided by this number.
pub(crate) const TIME_DIVISOR: u32 = 15;
/// The number of states on which relaxed choices are tested.
const RELAXED_STATES: usize = 1_000;
/// The divisors of the sample size, relative to the first instance: for the preferred instance of each other
/// size, for that with two elements, and for all remaining instances.
const PREFERRED_SAMPLE_DIVISOR: usize = 2;
const SMALLEST_SAMPLE_DIVISOR: usize = 4;
pub(crate) const SAMPLE_DIVISOR: usize = 16;
/// The number of instances with random constants, and the maximum number of instances that are added later.
const N_RANDOM_INSTANCES: u64 = 3;
const N_SPARE_INSTANCES: usize = 48;

define_id! {
    /// The index of an instance in an [`InstanceSet`].
    pub(crate) struct InstanceId;
}

/// Small instances that have states. The first is the smallest that shows enough of the protocol's behavior.
#[derive(Debug)]
pub(crate) struct InstanceSet {
    pub(crate) instances: IdVec<InstanceId, Instance>,
    /// For each instance, the divisor of its sample size relative to the first instance.
    pub(crate) sample_divisors: IdVec<InstanceId, usize>,
    /// A typical instance with two elements of each sort, unless that is the first.
    pub(crate) smallest: Option<InstanceId>,
    /// Room for unusual instances, and for those of the prover's counterexamples.
    pub(crate) spare: Vec<OnceLock<Instance>>,
}

/// The number of constants that are sets with one member.
fn n_singletons(instance: &Instance) -> usize {
    let is_singleton =
        |it: &&Constant| matches!(it, Constant::Value(Value::Set(members)) if members.len() == 1);
    instance.constants.iter().filter(is_singleton).count()
}

/// The context for exploring the states of a protocol.
#[derive(Clone, Copy)]
pub(crate) struct Explorer<'a> {
    pub(crate) module: &'a Module,
    pub(crate) protocol: &'a Protocol,
    pub(crate) steps: &'a SpecPlan<'a>,
    /// The specification with relaxed choices, which is used for everything but violations.
    pub(crate) sampling_steps: &'a SpecPlan<'a>,
    /// The properties as sampling evaluates them.
    pub(crate) bounded: &'a BoundedClaims,
    pub(crate) options: Options,
    pub(crate) stop: &'a Stop,
}

impl<'a> Explorer<'a> {
    /// The search task for an instance, with relaxed choices and bounded quantifiers.
    pub(crate) fn sampling_task<'i>(&self, instance: &'i Instance) -> SearchTask<'i>
    where
        'a: 'i,
    {
        SearchTask { steps: self.sampling_steps, instance, predicates: &self.bounded.of_states }
    }

    /// Whether a sample of the states with relaxed choices satisfies the properties. If not, these may depend
    /// on the same choice being made twice.
    pub(crate) fn tolerates_relaxation(&self, instance: &Instance) -> bool {
        let mut swarm = Swarm::new(Generator::new(self.sampling_task(instance)), self.options.seed);
        self.walk(&mut swarm, RELAXED_STATES).is_none()
    }

    /// Picks instances of several sizes, since a formula that holds for only one size is not an invariant.
    /// `configured` is the instance of the TLC configuration.
    pub(crate) fn pick_instances(
        &self,
        samples: &Samples,
        sources: &SourceMap,
        configured: Option<Instance>,
    ) -> Result<InstanceSet> {
        let (module, size) = (self.module, self.options.size);
        let mut picked: Vec<(usize, Instance)> = Vec::new();
        let configured =
            configured.filter(|it| self.satisfies_assumptions(it)).map(|it| self.with_states(it));
        let (configured, mut trouble) = match configured {
            Some(Ok(instance)) => (instance, None),
            Some(Err(error)) => (None, Some(error)),
            None => (None, None),
        };
        // An integer constant is usually the number of processes, and two processes are too few.
        let [first, second] =
            if module.constants.iter().any(|entry| entry.sort == Sort::Int) { [3, 2] } else { [2, 3] };
        for (entry, highest) in [(size, first), (size, second), (size + 1, 4), (2, 2), (1, 2)] {
            let of_size =
                samples.of_size(self.steps, Size { members: entry, highest }, &|| self.stop.is_set());
            trouble = trouble.or_else(|| of_size.error.clone());
            if of_size.all.is_empty() && picked.is_empty() && configured.is_some() {
                // The assumptions are hard to satisfy by enumeration.
                break;
            }

            let typical = most_typical(of_size.all.iter()).map(Sample::instance_for_walks);
            for instance in of_size.all.iter().map(Sample::instance_for_walks) {
                let is_typical = typical.as_ref() == Some(&instance);
                let is_natural = is_typical && (entry >= size || picked.is_empty());
                let is_like = |known: &Instance| {
                    (&known.constants, &known.sizes) == (&instance.constants, &instance.sizes)
                };
                let divisor = match (is_natural, is_typical && entry == 2) {
                    (true, _) => PREFERRED_SAMPLE_DIVISOR,
                    (false, true) => SMALLEST_SAMPLE_DIVISOR,
                    (false, false) => SAMPLE_DIVISOR,
                };
                if !picked.iter().any(|(_, known)| *known == instance || !is_natural && is_like(known)) {
                    picked.push((divisor, instance));
                }
            }
        }
        if let Some(instance) = configured {
            // Disjoint sets share the elements of a sort, which may leave one with a single member. Clauses
            // learned there confuse "some" with "all".
            let first = picked.iter().min_by_key(|(divisor, _)| *divisor);
            let is_richer = first.is_some_and(|(_, first)| n_singletons(&instance) < n_singletons(first));
            let is_small = instance.sizes.iter().all(|n_elements| *n_elements <= 2 * size);
            picked.push((if is_richer && is_small { 1 } else { PREFERRED_SAMPLE_DIVISOR }, instance));
        }
        // Prefer instances without infinite constant sets, such as `Proc = Nat`, whose states cannot be
        // enumerated.
        if picked.iter().any(|(_, it)| it.is_finite()) {
            picked.retain(|(_, it)| it.is_finite());
        }
        picked.sort_by_key(|(fewer, _)| *fewer);
        match (picked.first_mut(), trouble) {
            (Some((fewer, _)), _) => *fewer = 1,
            (None, _) if self.stop.is_set() => {}
            (None, Some(SuccessorError::NotAssigned { variable, .. })) => {
                bail!("cannot generate states: `{}` is not assigned a value", module.variables[variable].name)
            }
            (None, Some(SuccessorError::Stuck(stuck))) => {
                bail!(
                    "cannot generate states: cannot evaluate `{}`: {}",
                    sources.text(stuck.span),
                    stuck.reason
                )
            }
            (None, None) => {
                bail!(
                    "found no small instance that satisfies the assumptions and has an initial state: \
                     run `paxprove simulate` for details"
                )
            }
        }
        let fewer = picked.iter().map(|(fewer, _)| *fewer).collect();
        Ok(InstanceSet {
            smallest: picked
                .iter()
                .position(|it| it.0 == SMALLEST_SAMPLE_DIVISOR)
                .map(InstanceId::from_index),
            instances: picked.into_iter().map(|(_, instance)| instance).collect(),
            sample_divisors: fewer,
            spare: vec![OnceLock::new(); N_SPARE_INSTANCES],
        })
    }

    /// Instances that refute clauses which the typical ones satisfy by accident: one for each sort in which that
    /// has a single element, and some with random constants.
    pub(crate) fn unusual_instances(&self) -> Vec<Instance> {
        let until = Budget::new(self.options.time / TIME_DIVISOR / 2);
        let n_tries = Cell::new(0);
        let is_enough = || n_tries.replace(n_tries.get() + 1) > MAX_TRIES || self.is_past(until);
        let singular = self.module.sorts.uninterpreted.ids().filter_map(|sort| {
            let mut sizes = Sizes::all(self.module, self.options.size, -1..=2);
            sizes.members[sort] = 1;
            n_tries.set(0);
            Some(instances_until(self.module, &sizes, &is_enough).next()?.instance)
        });
        let random = (0..N_RANDOM_INSTANCES).filter_map(|seed| {
            n_tries.set(0);
            let instance = random_instance(self.module, self.options.seed.wrapping_add(seed), &is_enough)?;
            Some(Instance { choices: Choices::default(), ..instance })
        });
        let all =
            singular.chain(random).filter(|it| it.has_distinct_model_values(self.module) && it.is_finite());
        all.filter_map(|instance| self.with_states(instance).ok()?).collect()
    }

    /// Whether no assumption is known to be false in an instance.
    fn satisfies_assumptions(&self, instance: &Instance) -> bool {
        let until = Budget::new(self.options.time / TIME_DIVISOR);
        let is_over = || self.is_past(until);
        instance.satisfies_assumptions(self.module, &is_over) != Some(false)
    }

    /// The instance, if it has states.
    fn with_states(&self, instance: Instance) -> Result<Option<Instance>, SuccessorError> {
        let until = Budget::new(self.options.time / TIME_DIVISOR);
        let found = EnumeratedInstance { instance, undecided: Vec::new() };
        Ok(Sample::of(self.steps, found, &|| self.is_past(until))?.map(|it| it.instance_for_walks()))
    }

    /// Continues the walks until about `n` states are known. If a new state violates a property, returns the
    /// indices of the state and the property.
    pub(crate) fn walk(&self, swarm: &mut Swarm<Generator<'_>>, n: usize) -> Option<(usize, usize)> {
        let until = Budget::new(self.options.time / TIME_DIVISOR);
        let is_over = || self.is_past(until);
        let n_known = swarm.states().len();
        swarm.grow(n, &is_over);
        swarm.complete(n, &is_over);
        let new = n_known..swarm.states().len();
        let evaluator =
            Evaluator::new(self.module, swarm.space.task().instance, Bounds::Bounded).until(&is_over);
        let mut violation_at = |position| {
            let claim = swarm.examine(position, |space, state| space.false_predicate(state, &is_over))?;
            let moment = Moment { now: swarm.states().nth(position), next: None };
            let is_false = evaluator.formula(&self.protocol.claims[claim].formula, moment) == Ok(false);
            is_false.then_some((position, claim))
        };
        // Checking a property costs more than a step, and a violation usually lasts several steps, so check
        // only some states at first.
        let stride = if n_known == 0 { 1 } else { 4 };
        let to_last = new.len().saturating_sub(1) % stride;
        let some = new
            .clone()
            .skip(to_last)
            .step_by(stride)
            .take_while(|_| !is_over())
            .find_map(&mut violation_at)?;
        new.into_iter().find_map(violation_at).or(Some(some))
    }

    /// The confirmed trace of a walk that has reached a violating state, or a shorter one.
    pub(crate) fn violation_from_walk(
        &self,
        swarm: &Swarm<Generator<'_>>,
        state: usize,
        claim: usize,
    ) -> Option<Box<Violation>> {
        let Self { module, protocol, .. } = self;
        let property = Property::Invariants(protocol.claims.clone());
        let search = ViolationSearch::new(module, protocol.safety_spec.clone(), property, self.stop.flag());
        let found = search.shortened(search.confirm(
            swarm.space.task().instance,
            swarm.space.trace(swarm.path_to(state))?,
            Some(claim),
        )?);

        let (theorems, claim) =
            (protocol.theorems_with(found.invariant?), protocol.claim_text(module, found.invariant?));
        Some(Box::new(Violation { claim, theorems, instance: found.instance, trace: found.trace }))
    }

    /// Whether a budget is exhausted, or the search was stopped.
    pub(crate) fn is_past(&self, budget: Budget) -> bool {
        self.stop.is_set() || budget.is_exhausted()
    }
}
