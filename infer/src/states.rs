//! Picks small finite instances and samples their reachable states, from which clauses are learned.

use std::cell::Cell;
use std::time::Instant;

use anyhow::{Result, bail};
use engine::stop::Stop;
use eval::instance::{Constant, Instance, Sizes, instances_until};
use eval::search::worlds::speaks_of_integers;
use eval::search::{Swarm, Task};
use eval::successors::{Steps, Trouble};
use eval::value::Value;
use lang::ids::{IdVec, define_id};
use lang::sort::Sort;
use lang::source::SourceMap;
use lang::typed::Module;

use crate::protocol::Protocol;
use crate::search::Options;

/// Sampling the states of one size may take the total time divided by this number.
const SHARE: u32 = 15;
/// The stack size of an evaluator thread, which must hold deeply nested formulas.
pub(crate) const STACK_BYTES: usize = 256 << 20;
/// The number of instances probed per size, the number of constant values tried to find them, and the number
/// of states sampled per probe.
const N_INSTANCES: usize = 5;
const MAX_TRIES: u32 = 20_000;
const PROBE: usize = 60;
/// The maximum number of instances scanned while skipping those in which a constant set is empty.
const MAX_HOLLOW: usize = 200;
/// The divisors of the sample size, relative to the first instance: for the preferred instance of each other
/// size, and for all remaining instances.
const FEWER_IF_NATURAL: usize = 2;
const FEWER: usize = 16;

define_id! {
    /// The index of an instance in an [`InstanceSet`].
    pub(crate) struct WorldId;
}

/// Small instances that have states. The first is the smallest that shows enough of the protocol's behavior.
#[derive(Debug)]
pub(crate) struct Worlds {
    pub(crate) instances: IdVec<WorldId, Instance>,
    /// For each instance, the divisor of its sample size relative to the first instance.
    pub(crate) fewer: IdVec<WorldId, usize>,
}

/// The context for exploring the states of a protocol.
#[derive(Clone, Copy)]
pub(crate) struct Explorer<'a> {
    pub(crate) module: &'a Module,
    pub(crate) protocol: &'a Protocol,
    pub(crate) steps: &'a Steps<'a>,
    pub(crate) options: Options,
    pub(crate) stop: &'a Stop,
    pub(crate) n_workers: usize,
}

impl<'a> Explorer<'a> {
    /// The search task for the protocol and its properties on an instance.
    pub(crate) fn task<'i>(&self, instance: &'i Instance) -> Task<'i>
    where
        'a: 'i,
    {
        Task { steps: self.steps, instance, predicates: &self.protocol.claims }
    }

    /// Picks instances of several sizes, since a formula that holds for only one size is not an invariant.
    pub(crate) fn worlds(&self, sources: &SourceMap) -> Result<Worlds> {
        let (module, size) = (self.module, self.options.size);
        let has_numbers =
            module.variables.iter().chain(&module.constants).any(|own| speaks_of_integers(module, &own.sort));
        let mut found: Vec<(usize, Instance)> = Vec::new();
        let mut trouble = None;
        // An integer constant is usually the number of processes, and two processes are too few.
        let [first, second] =
            if module.constants.iter().any(|own| own.sort == Sort::Int) { [3, 2] } else { [2, 3] };
        for (own, highest) in [(size, first), (size, second), (size + 1, 4), (2, 2), (1, 2)] {
            let sizes = Sizes::all(module, own, -1..=if has_numbers { highest } else { 2 });
            let probed = self.probed(&sizes, &mut trouble);
            // Instances are enumerated most natural first. Prefer the first, unless it shows much less
            // activity than another.
            let most = probed.iter().map(|(_, score)| *score).max();
            let natural = probed.iter().position(|(_, score)| most.is_some_and(|most| 3 * score > 2 * most));
            for (position, (instance, _)) in probed.into_iter().enumerate() {
                let is_natural = natural == Some(position) && (own >= size || found.is_empty());
                let is_like = |known: &Instance| {
                    (&known.constants, &known.sizes) == (&instance.constants, &instance.sizes)
                };
                if !found.iter().any(|(_, known)| *known == instance || !is_natural && is_like(known)) {
                    found.push((if is_natural { FEWER_IF_NATURAL } else { FEWER }, instance));
                }
            }
        }
        // Prefer instances without infinite constant sets, such as `Proc = Nat`, whose states cannot be
        // enumerated.
        let is_finite = |(_, own): &(usize, Instance)| {
            !own.constants.iter().any(|it| matches!(it, Constant::Value(Value::Whole(_))))
        };
        if found.iter().any(is_finite) {
            found.retain(is_finite);
        }
        found.sort_by_key(|(fewer, _)| *fewer);
        match (found.first_mut(), trouble) {
            (Some((fewer, _)), _) => *fewer = 1,
            (None, _) if self.stop.is_set() => {}
            (None, Some(Trouble::NotAssigned { variable, .. })) => {
                bail!("cannot generate states: `{}` is not assigned a value", module.variables[variable].name)
            }
            (None, Some(Trouble::Stuck(stuck))) => {
                bail!("cannot generate states: cannot evaluate `{}`: {}", sources.text(stuck.span), stuck.why)
            }
            (None, None) => {
                bail!(
                    "found no small instance that satisfies the assumptions and has an initial state: \
                     run `paxprove simulate` for details"
                )
            }
        }
        let fewer = found.iter().map(|(fewer, _)| *fewer).collect();
        Ok(Worlds { instances: found.into_iter().map(|(_, instance)| instance).collect(), fewer })
    }

    /// Returns the first instances of a size that have states, each with a score for its states and actions.
    fn probed(&self, sizes: &Sizes, trouble: &mut Option<Trouble>) -> Vec<(Instance, usize)> {
        let until = Instant::now() + self.options.time / SHARE;
        let is_over = || self.is_past(until);
        let n_tries = Cell::new(0);
        let half_way = Instant::now() + self.options.time / SHARE / 2;
        let is_enough = || n_tries.replace(n_tries.get() + 1) > MAX_TRIES || self.is_past(half_way);
        let instances = instances_until(self.module, sizes, &is_enough).map(|found| found.instance);
        let mut probe = |instance: Instance| {
            let mut swarm = Swarm::new(Task::unchecked(self.steps, &instance), self.options.seed);
            swarm.grow(PROBE, &is_over);
            let is_stuck = swarm.trouble.is_some() && swarm.n_actions() == 0;
            *trouble = trouble.take().or(swarm.trouble.take());
            let score = swarm.states().len().min(PROBE) * (swarm.n_actions() + 4);
            (score > 0 && !is_stuck).then_some((instance, score))
        };
        // If constant sets are disjoint, the first instances give all elements to one of them and leave the
        // others empty.
        let mut hollow = Vec::new();
        let mut instances = instances
            .take_while(|instance| instance.keeps_apart(self.module))
            .take(MAX_HOLLOW)
            .filter(|instance| {
                let is_hollow = instance.constants.iter().any(|own| *own == Constant::Value(Value::set([])));
                hollow.extend(is_hollow.then(|| instance.clone()));
                !is_hollow
            });
        let first: Vec<Instance> = instances.by_ref().take(N_INSTANCES).collect();
        let n_left = N_INSTANCES - first.len();
        let mut probed: Vec<_> = first.into_iter().filter_map(&mut probe).collect();
        if probed.is_empty() {
            // The initial predicate may constrain the constants more than the assumptions do.
            probed.extend(instances.find_map(&mut probe));
        }
        probed.extend(hollow.into_iter().take(n_left).filter_map(probe));
        probed
    }

    /// Continues the walks until about `n` states are known. If a new state violates a property, returns the
    /// indices of the state and the property.
    pub(crate) fn walk(&self, swarm: &mut Swarm<'_>, n: usize) -> Option<(usize, usize)> {
        self.walk_until(swarm, n, Instant::now() + self.options.time / SHARE)
    }

    /// Like [`Self::walk`], with an explicit deadline.
    pub(crate) fn walk_until(
        &self,
        swarm: &mut Swarm<'_>,
        n: usize,
        until: Instant,
    ) -> Option<(usize, usize)> {
        let is_over = || self.is_past(until);
        let n_known = swarm.states().len();
        swarm.grow(n, &is_over);
        let new = n_known..swarm.states().len();
        let mut broken = |position| Some((position, swarm.false_predicate(position, &is_over)?));
        // Checking a property costs more than a step, and a violation usually lasts several steps, so check
        // only some states at first.
        let stride = if n_known == 0 { 1 } else { 4 };
        let to_last = new.len().saturating_sub(1) % stride;
        let some =
            new.clone().skip(to_last).step_by(stride).take_while(|_| !is_over()).find_map(&mut broken)?;
        new.into_iter().find_map(broken).or(Some(some))
    }

    /// Whether `time` has passed or the search was stopped.
    pub(crate) fn is_past(&self, time: Instant) -> bool {
        self.stop.is_set() || Instant::now() >= time
    }
}
