//! Finds diverse states quickly with random walks that each avoid a random subset of the actions, as in swarm
//! testing.
//!
//! A uniform random walk keeps taking actions such as timeouts that restart the protocol, and rarely gets it
//! to completion. Avoiding some actions helps, and so does continuing from a state that a rare action
//! produced.
//!
//! Invariant: each state is a start state or a successor of its parent. The states are determined by the
//! seed.

use indexmap::IndexMap;
use lang::ids::Id;

use super::novelty::Novelty;
use super::symmetry::Symmetry;
use super::{SearchTask, Trace};
use crate::compiled::Generator;
use crate::dice::Dice;
use crate::hash::FastHash;
use crate::successors::{ActionId, Stepper, SuccessorError};
use crate::value::State;

/// The maximum number of steps in a walk, and the maximum distance from a start state.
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

/// The parent and depth of a state, on the shortest path seen.
#[derive(Clone, Copy, Debug, Default)]
struct Origin {
    parent: Option<usize>,
    depth: usize,
    /// The action of the last step, if a walk has taken it.
    action: Option<ActionId>,
}

/// A set of random walks, with the states that they have visited.
#[derive(Debug)]
pub struct Swarm<'m> {
    generator: Generator<'m>,
    states: IndexMap<State, Origin, FastHash>,
    /// For each action taken, the indices of the new states that it produced.
    states_by_action: IndexMap<usize, Vec<usize>>,
    /// If walks are scripted, the shortest known sequence of actions from a start state that ends with each action.
    scripts: Option<IndexMap<ActionId, Vec<ActionId>>>,
    /// The start state of the walks, if they do not start in initial states.
    start: Option<State>,
    /// The novelty counts, if walks are guided by them.
    novelty: Option<Novelty>,
    dice: Dice,
    n_fruitless: usize,
    /// The number of leading states whose successors are all known.
    n_expanded: usize,
    /// The number of consecutive walks without a new state after which the search ends.
    pub max_fruitless: usize,
    /// The evaluation error that last ended a walk, if any.
    pub error: Option<SuccessorError>,
}

impl<'m> Swarm<'m> {
    /// Creates a swarm whose walks start in initial states.
    pub fn new(task: SearchTask<'m>, seed: u64) -> Self {
        Self::with(Generator::new(task, &Symmetry::none()), None, seed)
    }

    /// Creates a swarm of short walks that continue from states with rare features, to search for a
    /// violation.
    pub fn with_novelty(task: SearchTask<'m>, seed: u64) -> Self {
        Self { novelty: Some(Novelty::default()), ..Self::new(task, seed) }
    }

    /// The same, but most walks follow *scripts*: they repeat the actions that have led to some action. A violation often
    /// takes a few whole operations of the protocol, each of which a random walk seldom completes.
    pub fn with_scripts(task: SearchTask<'m>, seed: u64) -> Self {
        Self { scripts: Some(IndexMap::new()), ..Self::with_novelty(task, seed) }
    }

    /// Creates a swarm for the same task whose walks start in `start`.
    #[must_use]
    pub fn restarted(&self, start: State, seed: u64) -> Self {
        Self::with(self.generator.fork(), Some(start), seed)
    }

    fn with(generator: Generator<'m>, start: Option<State>, seed: u64) -> Self {
        let (states, after) = Default::default();
        Self {
            generator,
            states,
            states_by_action: after,
            scripts: None,
            start,
            novelty: None,
            dice: Dice::new(seed),
            n_fruitless: 0,
            n_expanded: 0,
            max_fruitless: MAX_FRUITLESS_WALKS,
            error: None,
        }
    }

    /// The task.
    pub fn task(&self) -> SearchTask<'m> {
        self.generator.task()
    }

    /// The first predicate of the task that is false in the state at this position.
    pub fn false_predicate(&mut self, position: usize, is_over: &dyn Fn() -> bool) -> Option<usize> {
        self.generator.false_predicate(&self.states.keys()[position], is_over)
    }

    /// The visited states, in order of discovery.
    pub fn states(&self) -> impl ExactSizeIterator<Item = &State> {
        self.states.keys()
    }

    /// The number of distinct actions that have produced a new state.
    pub fn n_actions(&self) -> usize {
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
        while self.states.len() < n && !self.is_saturated() && !is_over() {
            let n_before = self.states.len();
            if let Err(trouble) = self.walk(is_over) {
                self.error = Some(trouble);
            }
            self.n_fruitless = match self.states.len() {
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
            && self.n_expanded < self.states.len()
            && self.states.len() < n
            && !is_over()
        {
            let parent = self.n_expanded;
            let origin = Origin { parent: Some(parent), depth: self.states[parent].depth + 1, action: None };
            self.n_expanded += 1;
            if origin.depth > MAX_DEPTH {
                continue;
            }

            match self.generator.successors(Some(&self.states.keys()[parent]), is_over) {
                Ok(successors) => {
                    for state in successors {
                        self.record_state(state, origin);
                    }
                }
                Err(error) => self.error = Some(error),
            }
        }
    }

    /// The trace to the state at this position.
    pub fn trace(&self, position: usize) -> Option<Trace> {
        let positions = std::iter::successors(Some(position), |at| self.states[*at].parent);
        let mut states: Vec<State> = positions.map(|at| self.states.keys()[at].clone()).collect();
        states.reverse();
        Trace::from_states(&Stepper::new(self.task().steps, self.task().instance), states)
    }

    /// The parent of the state at this position; `None` for a start state.
    pub fn parent_state(&self, position: usize) -> Option<&State> {
        Some(self.states.get_index(self.states[position].parent?)?.0)
    }

    fn walk(&mut self, is_over: &dyn Fn() -> bool) -> Result<(), SuccessorError> {
        let Some(mut at) = self.start(is_over)? else { return Ok(()) };
        if self.scripts.as_ref().is_some_and(|it| !it.is_empty()) && self.dice.below(FREE_WALK_PERIOD) != 0 {
            while let Some(parent) = self.states[at].parent {
                at = parent;
            }
            for _ in 0..SCRIPTS_PER_WALK {
                at = self.follow_script(at, is_over);
            }
            return Ok(());
        }

        let actions = self.task().steps.actions.iter();
        let rejection_weights: Vec<usize> =
            actions.map(|_| REJECTION_WEIGHTS[self.dice.below(REJECTION_WEIGHTS.len())]).collect();
        for _ in 0..if self.novelty.is_some() { SHORT_WALK_LENGTH } else { WALK_LENGTH } {
            let depth = self.states[at].depth + 1;
            if depth > MAX_DEPTH || is_over() {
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
        if self.states[at].depth == 0 && self.dice.below(2) == 0 {
            script.remove(self.dice.below(script.len()));
        }

        let mut step = |from: usize, action: &ActionId| {
            let state = self.generator.step_of(&self.states.keys()[from], *action, &self.dice)?;
            (self.states[from].depth < MAX_DEPTH && !is_over())
                .then(|| self.record_step(from, *action, state))
        };
        (0..TRIES_PER_SCRIPT).find_map(|_| script.iter().try_fold(at, &mut step)).unwrap_or(at)
    }

    /// Records a step from the state at a position, and returns that of its end.
    fn record_step(&mut self, from: usize, action: ActionId, state: State) -> usize {
        let (n_before, depth) = (self.states.len(), self.states[from].depth + 1);
        let at = self.record_state(state, Origin { parent: Some(from), depth, action: Some(action) });
        if at == n_before {
            self.states_by_action.entry(action.index()).or_default().push(at);
            if let Some(novelty) = &mut self.novelty {
                novelty.record_step(&self.states.keys()[from], &self.states.keys()[at], at, depth);
            }
        }

        if let Some(scripts) = &mut self.scripts
            && scripts.get(&action).is_none_or(|known| depth < known.len())
        {
            let earlier = std::iter::successors(Some(from), |it| self.states[*it].parent);
            let mut script: Vec<ActionId> =
                [action].into_iter().chain(earlier.filter_map(|it| self.states[it].action)).collect();
            script.reverse();
            scripts.insert(action, script);
        }
        at
    }

    /// Picks the start of a walk. Half of the walks continue from a state produced by a uniformly chosen
    /// action, which favors rare actions.
    fn start(&mut self, is_over: &dyn Fn() -> bool) -> Result<Option<usize>, SuccessorError> {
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
            return Ok(some.min_by_key(|at| self.states[*at].depth));
        }
        let first = match &self.start {
            Some(state) => Some(state.clone()),
            None => self.generator.pick(None, &self.dice, 1, &|_| 0, is_over)?.map(|(_, state)| state),
        };
        Ok(first.map(|state| self.record_state(state, Origin::default())))
    }

    /// Picks a non-stuttering step from the state at this position.
    fn step(
        &mut self,
        from: usize,
        rejection_weights: &[usize],
        is_over: &dyn Fn() -> bool,
    ) -> Result<Option<(ActionId, State)>, SuccessorError> {
        let penalty = |action: ActionId| self.dice.below(rejection_weights[action.index()]);
        self.generator.pick(Some(&self.states.keys()[from]), &self.dice, MAX_OFFERS, &penalty, is_over)
    }

    fn record_state(&mut self, state: State, origin: Origin) -> usize {
        let entry = self.states.entry(state);
        let position = entry.index();
        let known = entry.or_insert(origin);
        if origin.depth < known.depth {
            *known = origin;
        }
        position
    }
}
