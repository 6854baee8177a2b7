//! One step of a random walk on the closures. Every successor that it generates is checked.

use super::replay::Waypoint;
use super::walks::Walk;
use super::worker::{Finding, Worker};
use crate::compile::Alternative;
use crate::heap::{Id, mix};
use crate::machine::Sampling;
use crate::options::{Limit, Stepping};

/// The instances of the next-state action, with their values in one heap.
pub(super) struct Instances {
    pub(super) choices: Vec<Vec<Id>>,
    /// The numbers that have no common divisor with that of the instances.
    strides: Vec<usize>,
}

/// The instances in the order in which a step tries them. As in TLC, it begins anywhere, and has a random stride.
#[derive(Clone)]
pub(super) struct Tour {
    next: usize,
    stride: usize,
    n_instances: usize,
    n_left: usize,
}

impl Instances {
    fn new(choices: Vec<Vec<Id>>) -> Self {
        let is_coprime = |stride: &usize| {
            let mut a = choices.len();
            let mut b = *stride;
            while b > 0 {
                (a, b) = (b, a % b);
            }
            a == 1
        };
        Self { strides: (1..=choices.len().max(1)).filter(is_coprime).collect(), choices }
    }

    pub(super) fn tour(&self, random: u64) -> Tour {
        let n_instances = self.choices.len();
        let stride = self.strides[below(random as u32, self.strides.len())];
        Tour { next: below((random >> 32) as u32, n_instances), stride, n_instances, n_left: n_instances }
    }

    /// Its ids, for a garbage collection.
    pub(super) fn roots(&mut self) -> impl Iterator<Item = &mut [Id]> {
        self.choices.iter_mut().map(Vec::as_mut_slice)
    }
}

impl Iterator for Tour {
    type Item = usize;

    #[inline]
    fn next(&mut self) -> Option<usize> {
        self.n_left = self.n_left.checked_sub(1)?;
        let instance = self.next;
        let after = self.next + self.stride;
        self.next = if after < self.n_instances { after } else { after - self.n_instances };
        Some(instance)
    }
}

/// Scales a random number to those below `n`, without a division.
fn below(random: u32, n: usize) -> usize {
    ((u64::from(random) * n as u64) >> 32) as usize
}

/// The one of some successors that a step takes.
pub(super) fn pick<T: Copy>(successors: &[T], random: u64) -> Option<T> {
    successors.get(mix(random) as usize % successors.len().max(1)).copied()
}

impl<'a> Worker<'a> {
    pub(super) fn alternatives(&self) -> &'a Alternative {
        self.model.alternatives.as_ref().expect("there are steps")
    }

    pub(super) fn instances(&mut self) -> Result<&Instances, Finding> {
        if self.instances.is_none() {
            let mut choices = Vec::new();
            let added = self.alternatives().add_instances(&mut self.m, &mut Vec::new(), &mut choices);
            added.map_err(|_| self.limit())?;
            self.instances = Some(Instances::new(choices));
        }
        Ok(self.instances.as_ref().expect("they have been listed"))
    }

    /// Takes a step from [`Self::current`], if there is one inside the constraints.
    pub(super) fn advance(&mut self, walk: &mut Walk) -> Result<bool, Finding> {
        self.m.tick().map_err(|_| self.limit())?;
        self.m.effects.counters.level = walk.path.len();

        let n_before = walk.n_other_states;
        let chosen = match self.options.stepping {
            Stepping::Instance => self.choose_by_instance(walk)?,
            Stepping::All | Stepping::Sampled => self.choose_by_action(walk)?,
        };
        let Some((position, waypoint)) = chosen else {
            walk.is_stuck = walk.n_other_states == n_before;
            return Ok(false);
        };

        let n = self.m.n_variables;
        let produced = std::mem::take(&mut self.m.produced);
        let row = &produced[position * (n + 1)..][..=n];
        if let Some(liveness) = self.model.liveness() {
            let fingerprint = self.fingerprint(&row[..n])?;
            self.successors = vec![(position, fingerprint)];
            self.record_edges(liveness, &produced)?;
            walk.visited.push(fingerprint);
        }

        walk.n_other_states -= 1;
        walk.path.push(waypoint);
        walk.actions.push(row[n].0);
        self.current.copy_from_slice(&row[..n]);
        self.m.produced = produced;
        Ok(true)
    }

    /// Chooses among the successors by the first instance that has any inside the constraints.
    fn choose_by_instance(&mut self, walk: &mut Walk) -> Result<Option<(usize, Waypoint<'static>)>, Finding> {
        let random = walk.random();
        let mut tour = self.instances()?.tour(random);
        while let Some(instance) = self.generate_by_first(&mut tour, random)? {
            let waypoint = |position| Waypoint::ByInstance {
                instance: instance as u32,
                position: position as u32,
                random,
            };
            if let Some(position) = pick(&self.check_produced(walk, waypoint)?, random) {
                return Ok(Some((position, waypoint(position))));
            }
        }
        Ok(None)
    }

    /// Chooses an action, and then one of its successors.
    fn choose_by_action(&mut self, walk: &mut Walk) -> Result<Option<(usize, Waypoint<'static>)>, Finding> {
        let n = self.m.n_variables;
        let random = walk.random();
        self.generate_for_walk(false, random)?;
        let mut inside = self.check_produced(walk, |position| Waypoint::Position(position, random))?;

        let action_of = |position: &usize| self.m.produced[position * (n + 1) + n].0;
        let mut actions: Vec<u32> = inside.iter().map(action_of).collect();
        actions.sort_unstable();
        actions.dedup();
        let Some(&action) = actions.get(random as usize % actions.len().max(1)) else { return Ok(None) };

        inside.retain(|position| action_of(position) == action);
        Ok(pick(&inside, random).map(|position| (position, Waypoint::Position(position, random))))
    }

    /// A loop can be repeated only if the draws in a state are the same at each visit.
    fn seed_draws(&mut self, random: u64) {
        self.m.effects.walk = if self.model.liveness().is_some() { 0 } else { random };
    }

    /// Generates the successors by the first of some instances that has any, or that ends the search.
    #[inline]
    pub(super) fn generate_by_first(
        &mut self,
        mut instances: impl Iterator<Item = usize>,
        random: u64,
    ) -> Result<Option<usize>, Finding> {
        self.instances()?;
        self.seed_draws(random);
        let alternatives = self.alternatives();
        let mut enabled = None;
        let mut last = None;
        self.generate_with(false, |Self { m, instances: all, .. }| {
            let choices = &all.as_ref().expect("they have been listed").choices;
            while enabled.is_none()
                && let Some(instance) = instances.next()
            {
                last = Some(instance);
                m.tick()?;
                alternatives.run(m, &choices[instance])?;
                enabled = (!m.produced.is_empty() || m.effects.wants_exit).then_some(instance);
            }
            Ok(false)
        })?;
        // If an instance has failed, the fallback has produced the successors by all.
        Ok(enabled.or(last.filter(|_| !self.fallback_labels.is_empty())))
    }

    /// Generates the initial states, or the successors among which [`Self::choose_by_action`] chooses.
    pub(super) fn generate_for_walk(&mut self, is_initial: bool, random: u64) -> Result<(), Finding> {
        self.seed_draws(random);
        if self.options.stepping == Stepping::Sampled && !is_initial {
            self.m.sampling = Some(Sampling { random, n_wanted: 1, action: None });
            let result = self.generate(false);
            self.m.sampling = None;
            // A sample omits stuttering steps and most of a large set, so an empty one shows no deadlock.
            if result.is_err() || !self.m.produced.is_empty() {
                return result;
            }
        }
        self.generate(is_initial)
    }

    /// Checks and counts the produced states, and returns the positions of those that satisfy the constraints. One
    /// that fails becomes the end of the walk.
    pub(super) fn check_produced(
        &mut self,
        walk: &mut Walk,
        waypoint: impl Fn(usize) -> Waypoint<'static>,
    ) -> Result<Vec<usize>, Finding> {
        let n = self.m.n_variables;
        let is_initial = walk.path.is_empty();
        let produced = std::mem::take(&mut self.m.produced);
        let mut inside = Vec::new();
        for (position, row) in produced.chunks_exact(n + 1).enumerate() {
            self.m.effects.counters.generated += 1;
            let checked = self
                .check(&row[..n], is_initial, true)
                .and_then(|()| self.is_in_model(&row[..n], is_initial));
            if checked.inspect_err(|_| walk.path.push(waypoint(position)))? {
                inside.push(position);
            }
        }
        if self.m.effects.wants_exit {
            return Err(Finding::Limit(Limit::Exit));
        }

        walk.n_other_states += (produced.len() / (n + 1)) as u64;
        self.m.produced = produced;
        Ok(inside)
    }
}
