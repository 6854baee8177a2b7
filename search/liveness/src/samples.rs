//! Samples states and steps of small instances.
//!
//! Invariant: every sampled step is a step of the specification, so the premises of a valid proof hold of all.

use eval::compiled::Generator;
use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::hash::FastHash;
use eval::instance::Instance;
use eval::replay::Counterexample;
use eval::samples::{Samples, Size, most_typical};
use eval::search::SearchTask;
use eval::specification::SafetySpec;
use eval::successors::SpecPlan;
use eval::value::State;
use indexmap::IndexSet;
use lang::typed::{Expr, Module, Quantifier};
use sampling::Dice;
use sampling::Swarm;
use vcgen::decompose::liveness::Goal;
use vcgen::expr::{and, quantifier};

/// The size of constant sets and the greatest integer of each instance, with the number of its states. On a
/// single small instance, terms that decrease by accident would pass for ranking functions.
/// In the last one, a threshold is well below the number of processes.
const SIZES: [(u32, u32, usize); 4] = [(3, 3, 250), (2, 2, 80), (4, 4, 100), (4, 2, 60)];
/// The number of states of the configured instance, and of the only one if there are no others.
const CONFIGURED_STATES: usize = 80;
const ONLY_STATES: usize = 500;
/// The number of states around a counterexample.
const NEARBY_STATES: usize = 20;
/// The length of a walk that stays in the tail of a violation.
const WALK_LENGTH: usize = 30;
/// The number of successors of one state that may be new.
const MAX_NEW_SUCCESSORS: usize = 12;

/// A *world*: the sampled states and steps of one instance.
pub(crate) struct World {
    pub(crate) instance: Instance,
    pub(crate) states: IndexSet<State, FastHash>,
    /// Pairs of positions in `states`, including the stuttering steps.
    pub(crate) steps: Vec<(usize, usize)>,
    pub(crate) is_reachable: bool,
}

/// The safety part of a goal's specification.
pub(crate) fn plan<'m>(module: &'m Module, goal: &Goal) -> SpecPlan<'m> {
    SpecPlan::new(module, &SafetySpec { init: goal.init.clone(), next: goal.next.clone() })
}

/// Samples the reachable states of instances of several sizes.
pub(crate) fn reachable(
    module: &Module,
    goal: &Goal,
    store: &Samples,
    configured: Option<&Instance>,
    is_over: &dyn Fn() -> bool,
) -> Vec<World> {
    let sampler = Sampler { module, constraints: &goal.constraints, plan: &plan(module, goal), is_over };
    let small = SIZES.iter().filter_map(|(size, highest, n_states)| {
        Some((sampler.pick_instance(store, *size, *highest)?, *n_states))
    });
    let mut picked: Vec<(Instance, usize)> = Vec::new();
    for (instance, n_states) in small.chain(configured.map(|it| (it.clone(), CONFIGURED_STATES))) {
        if picked.iter().all(|(known, _)| known.constants != instance.constants) {
            picked.push((instance, n_states));
        }
    }
    if let [(_, n_states)] = picked.as_mut_slice() {
        *n_states = ONLY_STATES;
    }
    let facts = goal.violation.suffixes.iter().flat_map(|suffix| suffix.states.iter().cloned());
    let in_tail = quantifier(Quantifier::Exists, goal.violation.fixed.clone(), and(facts, goal.span));
    let sample = |(instance, n_states): (Instance, usize)| {
        // Random walks reach deep states, and the neighbors of these add the steps that the walks did not take.
        let mut swarm = Swarm::new(Generator::new(SearchTask::unchecked(sampler.plan, &instance)), 0);
        swarm.grow(n_states / 2, is_over);
        let mut states: Vec<State> = swarm.states().cloned().collect();
        let evaluator = Evaluator::new(module, &instance, Bounds::Bounded);
        let is_in_tail =
            |state: &State| evaluator.formula(&in_tail, Moment { now: Some(state), next: None }) != Ok(false);
        let starts: Vec<State> = states.iter().filter(|state| is_in_tail(state)).cloned().collect();
        if 2 * starts.len() >= states.len() {
            return sampler.explore(&instance, states, n_states, &|_| true);
        }
        // Most walks soon reach the goal of the theorem, for example by a crash, and say nothing about its proof.
        states.truncate(n_states / 8);
        states.extend(sampler.walk_within(&instance, starts, n_states / 2, &is_in_tail));
        sampler.explore(&instance, states, n_states, &is_in_tail)
    };
    picked.into_iter().map(sample).filter(|world| !world.states.is_empty()).collect()
}

/// Instances of two sizes that have states, the smaller one first.
pub(crate) fn small_instances(
    module: &Module,
    specification: &SafetySpec,
    store: &Samples,
    is_over: &dyn Fn() -> bool,
) -> Vec<Instance> {
    let sampler = Sampler { module, constraints: &[], plan: &SpecPlan::new(module, specification), is_over };
    let mut instances: Vec<Instance> =
        [2, 3].into_iter().filter_map(|size| sampler.pick_instance(store, size, size)).collect();
    instances.dedup_by(|one, other| one.constants == other.constants);
    instances
}

/// The states of a counterexample, with some that follow them.
pub(crate) fn around(
    module: &Module,
    goal: &Goal,
    counterexample: &Counterexample,
    is_over: &dyn Fn() -> bool,
) -> World {
    let Counterexample { instance, before, after } = counterexample;
    let sampler = Sampler { module, constraints: &goal.constraints, plan: &plan(module, goal), is_over };
    let mut world =
        sampler.explore(instance, before.iter().chain(after).cloned().collect(), NEARBY_STATES, &|_| true);
    let position = |state: &Option<State>| world.states.get_index_of(state.as_ref()?);
    let step = position(before).zip(position(after)).filter(|step| !world.steps.contains(step));
    world.steps.extend(step);
    World { is_reachable: false, ..world }
}

struct Sampler<'a> {
    module: &'a Module,
    /// The state predicates that the specification requires of all states.
    constraints: &'a [Expr],
    plan: &'a SpecPlan<'a>,
    is_over: &'a dyn Fn() -> bool,
}

impl Sampler<'_> {
    /// The most typical instance of a size in which the constant sets are finite and not empty.
    fn pick_instance(&self, store: &Samples, members: u32, highest: u32) -> Option<Instance> {
        let sampled = store.of_size(self.plan, Size { members, highest: highest.into() }, self.is_over);
        let usual = sampled.all.iter().filter(|it| it.instance.is_finite() && !it.instance.has_empty_set());
        most_typical(usual).map(|it| it.instance.clone())
    }

    /// Adds to `starts` the states of random walks that never leave the wanted states.
    fn walk_within(
        &self,
        instance: &Instance,
        starts: Vec<State>,
        n_states: usize,
        is_wanted: &dyn Fn(&State) -> bool,
    ) -> IndexSet<State, FastHash> {
        let mut generator = Generator::new(SearchTask::unchecked(self.plan, instance));
        let (mut states, dice): (IndexSet<State, FastHash>, _) = (starts.into_iter().collect(), Dice::new(0));
        for _ in 0..n_states {
            let start = states.get_index(dice.below(states.len())).cloned();
            let Some(mut state) = start.filter(|_| states.len() < n_states && !(self.is_over)()) else {
                break;
            };
            for _ in 0..WALK_LENGTH {
                let steps = generator.random_steps(&state, &dice, MAX_NEW_SUCCESSORS, self.is_over);
                let Some((_, next)) = steps.into_iter().flatten().find(|(_, next)| is_wanted(next)) else {
                    break;
                };
                states.insert(next.clone());
                state = next;
            }
        }
        states
    }

    /// Adds wanted successors to `first`, breadth first, and records all steps among the resulting states.
    fn explore(
        &self,
        instance: &Instance,
        first: Vec<State>,
        n_states: usize,
        is_wanted: &dyn Fn(&State) -> bool,
    ) -> World {
        let evaluator = Evaluator::new(self.module, instance, Bounds::Bounded);
        let is_allowed = |state: &State| {
            let moment = Moment { now: Some(state), next: None };
            self.constraints.iter().all(|constraint| evaluator.formula(constraint, moment) == Ok(true))
        };
        let mut generator = Generator::new(SearchTask::unchecked(self.plan, instance));
        let mut states: IndexSet<State, FastHash> = first.into_iter().filter(is_allowed).collect();
        let (mut steps, mut from) = (Vec::new(), 0);
        while let Some(state) = states.get_index(from).cloned().filter(|_| !(self.is_over)()) {
            let successors = generator.successors(Some(&state), self.is_over).unwrap_or_default();
            let stride = successors.len().div_ceil(MAX_NEW_SUCCESSORS);
            steps.push((from, from));
            for (position, successor) in successors.into_iter().enumerate() {
                let may_add = states.len() < n_states && (position + from) % stride == 0;
                let to = states.get_index_of(&successor).or_else(|| {
                    (may_add && is_allowed(&successor) && is_wanted(&successor))
                        .then(|| states.insert_full(successor).0)
                });
                steps.extend(to.filter(|to| *to != from).map(|to| (from, to)));
            }
            from += 1;
        }
        World { instance: instance.clone(), states, steps, is_reachable: true }
    }
}
