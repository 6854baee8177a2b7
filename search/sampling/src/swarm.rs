//! Finds diverse states quickly with random walks that each avoid a random subset of the actions, as in swarm
//! testing.
//!
//! A uniform random walk keeps taking actions such as timeouts that restart the protocol, and rarely gets it
//! to completion. Avoiding some actions helps, and so does continuing from a state that a rare action
//! produced.
//!
//! Invariant: each state is a start state or a successor of its parent. The states are determined by the
//! seed.

use std::ops::Deref;

use indexmap::IndexMap;

use crate::novelty::Novelty;
use crate::reached::Origin;
use crate::{Dice, Reached, Space};

/// The default of [`Swarm::walk_length`], and the maximum distance from a start state, unless a walk is longer.
const WALK_LENGTH: usize = 40;
const MAX_DEPTH: usize = 80;
/// The maximum number of steps in a novelty-guided walk.
const SHORT_WALK_LENGTH: usize = 8;
/// The weights assigned at random to actions. A walk accepts a step of an action with weight `n` once in `n`
/// times.
const REJECTION_WEIGHTS: [usize; 5] = [1, 1, 2, 8, 32];
/// After this many rejected steps, the one with the lowest *penalty* is taken. That is a random number below
/// the weight of its action; a step is accepted at once if it is 0.
const MAX_OFFERS: usize = 24;
/// Among scripted walks, one in this many is free, and finds further actions.
const FREE_WALK_PERIOD: usize = 8;
/// The number of scripts in a walk, and the number of random ones of which each is the longest.
const SCRIPTS_PER_WALK: usize = 3;
const SCRIPTS_PER_DRAW: usize = 4;
/// How often a script is begun, since the random arguments of one step may disable the next.
const TRIES_PER_SCRIPT: usize = 4;
/// The default of [`Swarm::max_fruitless`].
const MAX_FRUITLESS_WALKS: usize = 30;

/// A set of random walks, with the states that they have visited.
#[derive(Debug)]
pub struct Swarm<S: Space> {
    /// The space in which they walk.
    pub space: S,
    reached: Reached<S::State>,
    /// For each action taken, the indices of the new states that it produced.
    states_by_action: IndexMap<usize, Vec<usize>>,
    /// If walks are scripted, the shortest known sequence of actions from a start state that ends with each action.
    scripts: Option<IndexMap<usize, Vec<usize>>>,
    /// The start state of the walks, if they do not start in initial states.
    start: Option<S::State>,
    /// The novelty counts, if walks are guided by them.
    novelty: Option<Novelty>,
    dice: Dice,
    n_fruitless: usize,
    /// The number of leading states whose successors are all known.
    n_expanded: usize,
    /// The most steps of a walk.
    pub walk_length: usize,
    /// The most steps that are computed for each that is taken. With one, no action is avoided.
    pub max_offers: usize,
    /// The number of consecutive walks without a new state after which the search ends.
    pub max_fruitless: usize,
    /// The evaluation error that last ended a walk, if any.
    pub error: Option<S::Error>,
}

impl<S: Space> Swarm<S> {
    /// Creates a swarm whose walks start in initial states.
    pub fn new(space: S, seed: u64) -> Self {
        Self {
            space,
            reached: Reached::default(),
            states_by_action: IndexMap::new(),
            scripts: None,
            start: None,
            novelty: None,
            dice: Dice::new(seed),
            n_fruitless: 0,
            n_expanded: 0,
            walk_length: WALK_LENGTH,
            max_offers: MAX_OFFERS,
            max_fruitless: MAX_FRUITLESS_WALKS,
            error: None,
        }
    }

    /// Creates a swarm of short walks that continue from states with rare features, to search for a
    /// violation.
    pub fn with_novelty(space: S, seed: u64) -> Self {
        Self { novelty: Some(Novelty::default()), walk_length: SHORT_WALK_LENGTH, ..Self::new(space, seed) }
    }

    /// The same, but most walks follow *scripts*: they repeat the actions that have led to some action. A violation often
    /// takes a few whole operations of the protocol, each of which a random walk seldom completes.
    pub fn with_scripts(space: S, seed: u64) -> Self {
        Self { scripts: Some(IndexMap::new()), ..Self::with_novelty(space, seed) }
    }

    /// Creates a swarm whose walks start in a given state.
    pub fn starting_in(space: S, start: S::State, seed: u64) -> Self {
        Self { start: Some(start), ..Self::new(space, seed) }
    }

    /// Has the space examine the state at a position.
    pub fn examine<T>(&mut self, position: usize, work: impl FnOnce(&mut S, &S::State) -> T) -> T {
        work(&mut self.space, self.reached.state(position))
    }

    /// Ends the walks.
    pub fn into_reached(self) -> Reached<S::State> {
        self.reached
    }

    /// The number of distinct actions that have produced a new state.
    pub fn n_actions_taken(&self) -> usize {
        self.states_by_action.len()
    }

    /// Whether the walks have stopped finding new states.
    pub fn is_saturated(&self) -> bool {
        self.n_fruitless >= self.max_fruitless
    }

    /// Whether a state to start from is found.
    pub fn has_initial_state(&mut self, is_over: &dyn Fn() -> bool) -> bool {
        matches!(self.start(is_over), Ok(Some(_)))
    }

    /// Runs walks until about `n` states are known, no new ones are found, or `is_over` returns true.
    pub fn grow(&mut self, n: usize, is_over: &dyn Fn() -> bool) {
        while self.reached.len() < n && !self.is_saturated() && !is_over() {
            let n_before = self.reached.len();
            if let Err(trouble) = self.walk(is_over) {
                self.error = Some(trouble);
            }
            self.n_fruitless = match self.reached.len() {
                0 => self.max_fruitless,
                n if n == n_before => self.n_fruitless + 1,
                _ => 0,
            };
        }
    }

    /// Once the walks find nothing new, adds the successors that they have missed, until about `n` states are
    /// known. Walks rarely pass many steps in a row that each have an alternative which ends the behavior.
    pub fn complete(&mut self, n: usize, is_over: &dyn Fn() -> bool) {
        while self.is_saturated()
            && self.n_expanded < self.reached.len()
            && self.reached.len() < n
            && !is_over()
        {
            let parent = self.n_expanded;
            let origin =
                Origin { parent: Some(parent), depth: self.reached.origin(parent).depth + 1, action: None };
            self.n_expanded += 1;
            if !self.may_continue(parent) {
                continue;
            }

            match self.space.successors(Some(self.reached.state(parent)), is_over) {
                Ok(successors) => {
                    for state in successors {
                        self.reached.record(state, origin);
                    }
                }
                Err(error) => self.error = Some(error),
            }
        }
    }

    /// Whether a walk may take a step from the state at this position.
    fn may_continue(&mut self, position: usize) -> bool {
        self.reached.origin(position).depth < MAX_DEPTH.max(self.walk_length)
            && self.examine(position, S::is_within)
    }

    fn walk(&mut self, is_over: &dyn Fn() -> bool) -> Result<(), S::Error> {
        let Some(mut at) = self.start(is_over)? else { return Ok(()) };
        if self.scripts.as_ref().is_some_and(|it| !it.is_empty()) && self.dice.below(FREE_WALK_PERIOD) != 0 {
            while let Some(parent) = self.reached.origin(at).parent {
                at = parent;
            }
            for _ in 0..SCRIPTS_PER_WALK {
                at = self.follow_script(at, is_over);
            }
            return Ok(());
        }

        let actions = 0..self.space.n_actions();
        let rejection_weights: Vec<usize> =
            actions.map(|_| REJECTION_WEIGHTS[self.dice.below(REJECTION_WEIGHTS.len())]).collect();
        for _ in 0..self.walk_length {
            if !self.may_continue(at) || is_over() {
                break;
            }
            let Some((action, state)) = self.step(at, &rejection_weights, is_over)? else { break };
            at = self.record_step(at, action, state);
        }
        Ok(())
    }

    /// Follows a random script from the state at a position. Returns that of its end, or the same if it gets stuck.
    fn follow_script(&mut self, at: usize, is_over: &dyn Fn() -> bool) -> usize {
        let Some(scripts) = &self.scripts else { return at };
        let drawn = (0..SCRIPTS_PER_DRAW).map(|_| &scripts[self.dice.below(scripts.len())]);
        let mut script = drawn.max_by_key(|it| it.len()).cloned().unwrap_or_default();

        // From a start state, leaving out a step shows whether the script needs it.
        if self.reached.origin(at).depth == 0 && self.dice.below(2) == 0 {
            script.remove(self.dice.below(script.len()));
        }

        let mut step = |from: usize, action: &usize| {
            let state = self.space.step_of(self.reached.state(from), *action, &self.dice)?;
            (self.may_continue(from) && !is_over()).then(|| self.record_step(from, *action, state))
        };
        (0..TRIES_PER_SCRIPT).find_map(|_| script.iter().try_fold(at, &mut step)).unwrap_or(at)
    }

    /// Records a step from the state at a position, and returns that of its end.
    fn record_step(&mut self, from: usize, action: usize, state: S::State) -> usize {
        let (n_before, depth) = (self.reached.len(), self.reached.origin(from).depth + 1);
        let at = self.reached.record(state, Origin { parent: Some(from), depth, action: Some(action) });
        if at == n_before && self.examine(at, S::is_within) {
            self.states_by_action.entry(action).or_default().push(at);
            if let Some(novelty) = &mut self.novelty {
                let [old, all] = [from, at].map(|it| self.space.facts(self.reached.state(it)));
                novelty.record_step(&old, &all, at, depth);
            }
        }

        if let Some(scripts) = &mut self.scripts
            && scripts.get(&action).is_none_or(|known| depth < known.len())
        {
            let mut script: Vec<usize> = [action].into_iter().chain(self.reached.actions_to(from)).collect();
            script.reverse();
            scripts.insert(action, script);
        }
        at
    }

    /// Picks the start of a walk. Half of the walks continue from a state produced by a uniformly chosen
    /// action, which favors rare actions.
    fn start(&mut self, is_over: &dyn Fn() -> bool) -> Result<Option<usize>, S::Error> {
        if let Some(novelty) = &mut self.novelty
            && self.dice.below(4) != 0
            && let Some(rare) = novelty.pick_rare_state(&self.dice)
        {
            return Ok(Some(rare));
        }
        if self.dice.below(2) == 0
            && let Some((_, states)) =
                self.states_by_action.get_index(self.dice.below(self.states_by_action.len()))
        {
            // Prefer shallow states, which leave more room for further steps.
            let some = (0..3).filter_map(|_| self.dice.pick(states).copied());
            return Ok(some.min_by_key(|at| self.reached.origin(*at).depth));
        }
        let first = match &self.start {
            Some(state) => Some(state.clone()),
            None => self.space.pick(None, &self.dice, 1, &|_| 0, is_over)?.map(|(_, state)| state),
        };
        Ok(first.map(|state| self.reached.record(state, Origin::default())))
    }

    /// Picks a non-stuttering step from the state at this position.
    fn step(
        &mut self,
        from: usize,
        rejection_weights: &[usize],
        is_over: &dyn Fn() -> bool,
    ) -> Result<Option<(usize, S::State)>, S::Error> {
        let penalty = |action: usize| self.dice.below(rejection_weights[action]);
        self.space.pick(Some(self.reached.state(from)), &self.dice, self.max_offers, &penalty, is_over)
    }
}

impl<S: Space> Deref for Swarm<S> {
    type Target = Reached<S::State>;

    fn deref(&self) -> &Reached<S::State> {
        &self.reached
    }
}
