//! Many different states, quickly: random walks, each of which is reluctant to take some of the actions.
//!
//! A walk that takes all steps alike mostly times out and starts over, and hardly ever gets a protocol to its end. One
//! that shuns some actions does, and so does one that goes on from where a rare action was taken.
//!
//! Invariant: each state is a first one, or follows from its parent by a step; the same seed gives the same states.

use indexmap::IndexMap;
use lang::ids::Id;

use super::novelty::Novelty;
use super::symmetry::Symmetry;
use super::{Task, Trace};
use crate::compiled::Generator;
use crate::dice::Dice;
use crate::hash::FastHash;
use crate::successors::{ActionId, Stepper, Trouble};
use crate::value::State;

/// How many steps a walk takes at most, and how far it may get from a first state.
const WALK: usize = 40;
const MAX_DEPTH: usize = 80;
/// How many a curious one takes.
const SHORT_WALK: usize = 8;
/// A walk takes a step of an action once in so many times that it is offered.
const RELUCTANCE: [usize; 5] = [1, 1, 2, 8, 32];
/// After so many steps that were offered, the least unwelcome one is taken.
const MAX_OFFERS: usize = 24;
/// After so many walks that met nothing new there are no more.
const WALKS_IN_VAIN: usize = 30;

/// How a state was first met.
#[derive(Clone, Copy, Debug, Default)]
struct Origin {
    parent: Option<usize>,
    depth: usize,
}

/// The states that walks have met so far.
#[derive(Debug)]
pub struct Swarm<'m> {
    generator: Generator<'m>,
    states: IndexMap<State, Origin, FastHash>,
    /// For each action that was taken, the states that it led to.
    after: IndexMap<usize, Vec<usize>>,
    /// The state in which walks begin, if not in initial states.
    start: Option<State>,
    /// What is rare, if walks are to look for that.
    novelty: Option<Novelty>,
    dice: Dice,
    n_in_vain: usize,
    /// Why a walk could not go on, if one could not.
    pub trouble: Option<Trouble>,
}

impl<'m> Swarm<'m> {
    /// Walks from the initial states.
    pub fn new(task: Task<'m>, seed: u64) -> Self {
        Self::with(Generator::new(task, &Symmetry::none()), None, seed)
    }

    /// Short walks that go on from states with rare features, to look for a violation.
    pub fn curious(task: Task<'m>, seed: u64) -> Self {
        Self { novelty: Some(Novelty::default()), ..Self::new(task, seed) }
    }

    /// New walks of the same task, from this state.
    #[must_use]
    pub fn restarted(&self, start: State, seed: u64) -> Self {
        Self::with(self.generator.fork(), Some(start), seed)
    }

    fn with(generator: Generator<'m>, start: Option<State>, seed: u64) -> Self {
        let (states, after) = Default::default();
        Self {
            generator,
            states,
            after,
            start,
            novelty: None,
            dice: Dice::new(seed),
            n_in_vain: 0,
            trouble: None,
        }
    }

    /// The task.
    pub fn task(&self) -> Task<'m> {
        self.generator.task()
    }

    /// The first predicate of the task that is false in the state at this position.
    pub fn false_predicate(&mut self, position: usize, is_over: &dyn Fn() -> bool) -> Option<usize> {
        self.generator.false_predicate(&self.states.keys()[position], is_over)
    }

    /// The states, in the order in which they were met.
    pub fn states(&self) -> impl ExactSizeIterator<Item = &State> {
        self.states.keys()
    }

    /// How many different actions have led to a new state.
    pub fn n_actions(&self) -> usize {
        self.after.len()
    }

    /// Whether walks have stopped meeting new states.
    pub fn is_spent(&self) -> bool {
        self.n_in_vain >= WALKS_IN_VAIN
    }

    /// Walks until about `n` states are known, or nothing new is met, or `is_over`.
    pub fn grow(&mut self, n: usize, is_over: &dyn Fn() -> bool) {
        while self.states.len() < n && !self.is_spent() && !is_over() {
            let n_before = self.states.len();
            if let Err(trouble) = self.walk(is_over) {
                self.trouble = Some(trouble);
            }
            self.n_in_vain = match self.states.len() {
                0 => WALKS_IN_VAIN,
                n if n == n_before => self.n_in_vain + 1,
                _ => 0,
            };
        }
    }

    /// The behaviour by which the state at this position was first met.
    pub fn trace(&self, position: usize) -> Option<Trace> {
        let positions = std::iter::successors(Some(position), |at| self.states[*at].parent);
        let mut states: Vec<State> = positions.map(|at| self.states.keys()[at].clone()).collect();
        states.reverse();
        Trace::through(&Stepper::new(self.task().steps, self.task().instance), states)
    }

    /// The state from which the one at this position was first met; nothing for a first state.
    pub(super) fn before(&self, position: usize) -> Option<&State> {
        Some(self.states.get_index(self.states[position].parent?)?.0)
    }

    fn walk(&mut self, is_over: &dyn Fn() -> bool) -> Result<(), Trouble> {
        let Some(mut at) = self.start(is_over)? else { return Ok(()) };
        let actions = self.task().steps.actions.iter();
        let reluctance: Vec<usize> = actions.map(|_| RELUCTANCE[self.dice.below(RELUCTANCE.len())]).collect();
        for _ in 0..if self.novelty.is_some() { SHORT_WALK } else { WALK } {
            let depth = self.states[at].depth + 1;
            if depth > MAX_DEPTH || is_over() {
                break;
            }
            let Some((action, state)) = self.step(at, &reluctance, is_over)? else { break };
            let (n_before, from) = (self.states.len(), at);
            at = self.note(state, Origin { parent: Some(at), depth });
            if at == n_before {
                self.after.entry(action.index()).or_default().push(at);
                if let Some(novelty) = &mut self.novelty {
                    novelty.note((&self.states.keys()[from], &self.states.keys()[at]), at, depth);
                }
            }
        }
        Ok(())
    }

    /// Every other walk goes on from a state after some action, a rare one as often as any.
    fn start(&mut self, is_over: &dyn Fn() -> bool) -> Result<Option<usize>, Trouble> {
        if let Some(novelty) = &mut self.novelty
            && self.dice.below(4) != 0
            && let Some(rare) = novelty.rare(&self.dice)
        {
            return Ok(Some(rare));
        }
        if self.dice.below(2) == 0
            && let Some((_, states)) = self.after.get_index(self.dice.below(self.after.len()))
        {
            // Early states have more of their life before them.
            let some = (0..3).filter_map(|_| self.dice.pick(states).copied());
            return Ok(some.min_by_key(|at| self.states[*at].depth));
        }
        let first = match &self.start {
            Some(state) => Some(state.clone()),
            None => self.generator.pick(None, (&self.dice, 1), &|_| 0, is_over)?.map(|(_, state)| state),
        };
        Ok(first.map(|state| self.note(state, Origin::default())))
    }

    /// A step that changes something, from the state at this position.
    fn step(
        &mut self,
        from: usize,
        reluctance: &[usize],
        is_over: &dyn Fn() -> bool,
    ) -> Result<Option<(ActionId, State)>, Trouble> {
        let penalty = |action: ActionId| self.dice.below(reluctance[action.index()]);
        self.generator.pick(Some(&self.states.keys()[from]), (&self.dice, MAX_OFFERS), &penalty, is_over)
    }

    fn note(&mut self, state: State, origin: Origin) -> usize {
        let entry = self.states.entry(state);
        let position = entry.index();
        let known = entry.or_insert(origin);
        if origin.depth < known.depth {
            *known = origin;
        }
        position
    }
}
