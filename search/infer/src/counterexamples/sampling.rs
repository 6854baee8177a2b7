//! Finds counterexamples to induction by random testing: mutates a reachable state, keeps it if it satisfies
//! the premises of the query, and takes a few steps from it with the compiled evaluator.
//!
//! Such a counterexample differs little from a reachable state, so the clause that separates them is usually
//! about the cause. Budgets count visited states. `Claim` in names means a property to prove.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use budget::Budget;
use eval::compiled::Generator;
use eval::evaluate::{Bounds, Evaluator, Moment, StuckReason};
use eval::search::SearchTask;
use eval::space::Uninterned;
use eval::successors::{ActionId, Reads, SuccessorError};
use eval::value::{State, Value};
use indexmap::IndexMap;
use lang::ids::Id;
use lang::typed::{Time, VariableId};
use sampling::{Dice, Mutator, without_one_member};

use super::{Claims, Goal, Path, Query};
use crate::expr::variable_mask;
use crate::pool::Pool;
use crate::states::{Explorer, InstanceId};

/// The number of successors that a walk examines after each number of steps.
const WIDTHS: [usize; 5] = [8, 3, 2, 2, 1];
/// The number of successors among which a known failure is looked for again.
const ALL_SUCCESSORS: usize = 48;
/// A search ends with this many paths, or after this many more states than four times those of its first.
const MAX_PATHS: usize = 16;
const STATES_AFTER_FIRST: usize = 1_000;
/// The average work that a search may do for each state of its budget.
const MAX_WORK_PER_STATE: Duration = Duration::from_micros(200);
/// A call of the interpreter counts as this many states.
const INTERPRETER_COST: usize = 5;
/// The number of sampled states that supply the values for mutations.
const N_OBSERVED: usize = 300;
/// The number of attempts at a mutation that changes something.
const N_ATTEMPTS: usize = 8;
/// The number of mutants that are kept for further mutation.
const MAX_MUTANTS: usize = 200;
/// The number of variations of a counterexample, and the number of small mutations tried for each.
const N_VARIATIONS: usize = 2;
const MUTATIONS_PER_VARIATION: usize = 24;
/// The number of reachable states whose records are added to a counterexample, and the most records that are tried.
const N_DONORS: usize = 200;
const MAX_DONATED: usize = 64;
/// The number of attempts to remove an element from a counterexample.
const MAX_REMOVALS: usize = 100;

/// The random search for counterexamples.
pub(crate) struct Sampler<'a> {
    explorer: Explorer<'a>,
    claims: Claims<'a>,
    /// The variables that each property reads.
    masks: Vec<u64>,
    walkers: BTreeMap<InstanceId, Walker<'a>>,
    dice: Dice,
}

/// The search state of one instance.
struct Walker<'a> {
    generator: Generator<'a>,
    evaluator: Evaluator<'a>,
    mutator: Option<Mutator<Uninterned>>,
    /// The positions of the variables, each as often as it is worth changing.
    weighted: Vec<usize>,
    /// The number of reachable states when the mutator was built.
    n_sampled: usize,
    /// Unreachable states that satisfied an earlier query.
    mutants: Vec<State>,
}

/// A query on one instance.
struct Trial<'t, 'a> {
    query: Query<'t>,
    instance: InstanceId,
    walker: &'t mut Walker<'a>,
    pool: &'t mut Pool<'a>,
    explorer: Explorer<'a>,
    claims: Claims<'a>,
    masks: &'t [u64],
    dice: &'t Dice,
    n_states: usize,
}

impl<'a> Sampler<'a> {
    pub(crate) fn new(explorer: Explorer<'a>, claims: Claims<'a>) -> Self {
        let reads = Reads::new(explorer.module);
        let mask = |claim| {
            variable_mask(
                [Time::Now, Time::Next].into_iter().flat_map(|it| reads.of(claims.formula(claim), it)),
            )
        };
        let (masks, dice) = ((0..claims.len()).map(mask).collect(), Dice::new(explorer.options.seed));
        Self { explorer, claims, masks, walkers: BTreeMap::new(), dice }
    }

    /// Searches all instances for paths, visiting at most `budget` states.
    pub(crate) fn search(&mut self, pool: &mut Pool<'a>, query: Query<'_>, mut budget: usize) -> Vec<Path> {
        let (mut paths, mut spent, instances) = (Vec::new(), 0, pool.weighted_instances());
        let work = Budget::new(MAX_WORK_PER_STATE * u32::try_from(budget).unwrap_or(u32::MAX));
        while spent < budget
            && paths.len() < MAX_PATHS
            && !work.is_exhausted()
            && !self.explorer.stop.is_set()
        {
            let Some(instance) = self.dice.pick(&instances).copied() else { break };
            let mut trial = self.trial(pool, instance, query);
            let n_interpreted = trial.walker.generator.n_interpreted();
            paths.extend(trial.mutant().and_then(|start| trial.walk(start, &WIDTHS)));
            spent += 1 + trial.n_states;
            spent += INTERPRETER_COST * (trial.walker.generator.n_interpreted() - n_interpreted);
            if !paths.is_empty() {
                budget = budget.min(4 * spent + STATES_AFTER_FIRST);
            }
        }
        tracing::debug!(n_states = spent, n_paths = paths.len(), "sampled counterexamples");
        paths
    }

    /// Whether a state property is true in a state.
    pub(crate) fn holds(
        &mut self,
        pool: &mut Pool<'a>,
        instance: InstanceId,
        claim: usize,
        state: &State,
    ) -> bool {
        let query = Query { goals: &[], assumed: &[].into(), held: &[] };
        self.trial(pool, instance, query).false_claim(vec![claim], state).is_none()
    }

    /// Answers a query from a given state, and from its successor `after` if that is known. Later searches
    /// mutate the state.
    pub(crate) fn examine(
        &mut self,
        pool: &mut Pool<'a>,
        query: Query<'_>,
        instance: InstanceId,
        before: &State,
        after: Option<&State>,
    ) -> Option<Path> {
        let mut trial = self.trial(pool, instance, query);
        trial.keep(before);
        let falsified =
            after.filter(|_| trial.is_admitted(before)).and_then(|it| trial.falsified(before, it));
        match falsified {
            Some(goal) => Some(trial.path(vec![before.clone()], after.cloned(), goal)),
            None => trial.walk(before.clone(), &[ALL_SUCCESSORS]),
        }
    }

    /// Builds copies of the last state of a path that fail for the same reason, but differ in as many parts
    /// as possible. The first has minimal sets. `query` must have only the goal of the path.
    pub(crate) fn variations(&mut self, pool: &mut Pool<'a>, query: Query<'_>, path: &Path) -> Vec<State> {
        let mut trial = self.trial(pool, path.instance, query);
        let Some((start, action)) = trial.failure(path) else { return Vec::new() };
        let (mut least, mut n_needed) = (start.clone(), 0);
        for _ in 0..MAX_REMOVALS {
            let Some(smaller) = smaller_states(&least).nth(n_needed).filter(|_| !trial.pool.is_over()) else {
                break;
            };
            if trial.fails(&smaller, action) {
                least = smaller;
            } else {
                n_needed += 1;
            }
        }
        let vary = |_| {
            let (mut state, mut variables) = (start.clone(), start.ids());
            for _ in 0..start.len() + MUTATIONS_PER_VARIATION {
                let mutant = match variables.next() {
                    Some(variable) => trial.walker.replaced(&state, variable),
                    None => trial.walker.changed(&state, trial.dice),
                };
                state = mutant.filter(|it| !trial.pool.is_over() && trial.fails(it, action)).unwrap_or(state);
            }
            state
        };
        [least].into_iter().chain((0..N_VARIATIONS).map(vary)).collect()
    }

    /// Builds a copy of the last state of a path that fails for the same reason, and whose sets of records also
    /// have the most frequent members of reachable states. `query` must have only the goal of the path.
    ///
    /// A counterexample lacks most of the messages that would have preceded it, and a clause that only demands
    /// one of these misses the cause.
    pub(crate) fn saturated(&mut self, pool: &mut Pool<'a>, query: Query<'_>, path: &Path) -> Option<State> {
        let start = path.states.last()?;
        let mut members: IndexMap<(VariableId, Value), usize> = IndexMap::new();
        for sample in (0..N_DONORS).filter_map(|_| pool.sample(path.instance, &self.dice)) {
            for (variable, value) in sample.iter_enumerated() {
                let Value::Set(set) = value else { continue };
                let records = set.iter().filter(|it| matches!(it, Value::Record(..) | Value::Tuple(_)));
                records.for_each(|member| *members.entry((variable, member.clone())).or_default() += 1);
            }
        }
        members.sort_by(|_, one, _, other| other.cmp(one));
        members.truncate(MAX_DONATED);
        members.first()?;
        let mut trial = self.trial(pool, path.instance, query);
        let (mut state, action) = trial.failure(path)?;
        for (variable, member) in members.into_keys() {
            let Value::Set(set) = &state[variable] else { continue };
            let mut larger = state.clone();
            Arc::make_mut(&mut larger)[variable] = Value::set(set.iter().cloned().chain([member]));
            if larger != state && !trial.pool.is_over() && trial.fails(&larger, action) {
                state = larger;
            }
        }
        (state != *start).then_some(state)
    }

    /// The variables whose values matter to the failure at the end of a path, as far as tests show. `query`
    /// must have only the goal of the path.
    pub(crate) fn relevant_variables(
        &mut self,
        pool: &mut Pool<'a>,
        query: Query<'_>,
        path: &Path,
    ) -> Option<Vec<VariableId>> {
        let mut trial = self.trial(pool, path.instance, query);
        let (state, action) = trial.failure(path)?;
        let matters = |variable: &VariableId| {
            (0..MUTATIONS_PER_VARIATION).any(|_| {
                let mutant = trial.walker.replaced(&state, *variable);
                mutant.is_some_and(|it| !trial.fails(&it, action))
            })
        };
        Some(state.ids().filter(matters).collect()).filter(|all: &Vec<_>| !all.is_empty())
    }

    fn trial<'t>(
        &'t mut self,
        pool: &'t mut Pool<'a>,
        instance: InstanceId,
        query: Query<'t>,
    ) -> Trial<'t, 'a> {
        let Self { explorer, claims, .. } = *self;
        let walker = self.walkers.entry(instance).or_insert_with(|| {
            let instance = pool.instance(instance);
            let task = SearchTask { predicates: claims.bounded, ..explorer.sampling_task(instance) };
            Walker {
                generator: Generator::with_step_formulas(task, &explorer.bounded.of_steps),
                evaluator: Evaluator::new(explorer.module, instance, Bounds::Bounded),
                mutator: None,
                weighted: Vec::new(),
                n_sampled: 0,
                mutants: Vec::new(),
            }
        });
        if walker.n_sampled != pool.n_reached(instance) {
            walker.n_sampled = pool.n_reached(instance);
            let states = (0..N_OBSERVED).filter_map(|_| pool.sample(instance, &self.dice));
            walker.mutator =
                Mutator::new(&Uninterned, states.map(|it| it.iter().cloned().collect()).collect());
            if let Some(mutator) = &mut walker.mutator {
                mutator.seed(self.dice.roll());
                walker.weighted = mutator.weighted_variables();
            }
        }
        Trial {
            query,
            instance,
            walker,
            pool,
            explorer,
            claims,
            masks: &self.masks,
            dice: &self.dice,
            n_states: 0,
        }
    }
}

impl Walker<'_> {
    /// Changes one part of a state.
    fn changed(&self, state: &State, dice: &Dice) -> Option<State> {
        let mutator = self.mutator.as_ref()?;
        (0..N_ATTEMPTS).find_map(|_| {
            let variable = VariableId::from_index(*dice.pick(&self.weighted)?);
            with_value(state, variable, mutator.changed(&mut Uninterned, variable.index(), &state[variable]))
        })
    }

    /// Gives a variable the value that it has in another state, unless that is the same.
    fn replaced(&self, state: &State, variable: VariableId) -> Option<State> {
        with_value(state, variable, self.mutator.as_ref()?.value_of(variable.index()))
    }
}

/// The states that lack one element of a set, at any depth.
fn smaller_states(state: &State) -> impl Iterator<Item = State> {
    state.ids().flat_map(move |variable| {
        without_one_member(&state[variable]).into_iter().filter_map(move |it| with_value(state, variable, it))
    })
}

/// The state with another value of a variable; `None` if that is its own.
fn with_value(state: &State, variable: VariableId, value: Value) -> Option<State> {
    (state[variable] != value).then(|| {
        let mut changed = state.clone();
        Arc::make_mut(&mut changed)[variable] = value;
        changed
    })
}

impl Trial<'_, '_> {
    /// Applies a few mutations to a reachable state or to an earlier mutant.
    fn mutant(&self) -> Option<State> {
        let Self { walker, dice, .. } = self;
        let earlier = dice.pick(&walker.mutants).filter(|_| dice.below(3) == 0);
        let start = earlier.or_else(|| self.pool.sample(self.instance, dice))?;
        let (mutator, values) = (walker.mutator.as_ref()?, start.iter().as_slice());
        let mut mutants = (0..N_ATTEMPTS).map(|_| mutator.mutant(&mut Uninterned, values, &walker.weighted));
        Some(Arc::new(mutants.find(|it| it != values)?.into_iter().collect()))
    }

    fn keep(&mut self, state: &State) {
        let mutants = &mut self.walker.mutants;
        mutants.push(state.clone());
        if mutants.len() > MAX_MUTANTS {
            mutants.swap_remove(self.dice.below(MAX_MUTANTS));
        }
    }

    fn path(&self, states: Vec<State>, after: Option<State>, falsified: Goal) -> Path {
        Path { instance: self.instance, states, after, falsified, variations: None }
    }

    /// Walks from a state that satisfies the premises, until a goal is falsified.
    fn walk(&mut self, start: State, widths: &[usize]) -> Option<Path> {
        if !self.is_admitted(&start) {
            return None;
        }
        self.keep(&start);
        if let Some(goal) = self.falsified_in(&start) {
            return Some(self.path(vec![start], None, goal));
        }
        let mut states = vec![start];
        for width in widths {
            let before = states.last()?;
            let Some(steps) = self.steps(before, *width) else {
                let is_wanted = self.query.goals.contains(&Goal::Defined);
                return is_wanted.then(|| self.path(states, None, Goal::Defined));
            };
            self.n_states += steps.len();
            for (_, after) in &steps {
                if let Some(goal) = self.falsified(before, after) {
                    return Some(self.path(states, Some(after.clone()), goal));
                }
            }
            states.push(self.dice.pick(&steps)?.1.clone());
        }
        None
    }

    /// Random steps from a state; `None` if the next-state action is not well defined there.
    fn steps(&mut self, from: &State, limit: usize) -> Option<Vec<(ActionId, State)>> {
        match self.walker.generator.random_steps(from, self.dice, limit, &|| self.explorer.stop.is_set()) {
            Err(SuccessorError::Stuck(stuck)) if stuck.reason == StuckReason::Unspecified => None,
            result => Some(result.unwrap_or_default()),
        }
    }

    /// Whether a state satisfies the premises.
    fn is_admitted(&mut self, state: &State) -> bool {
        self.pool.first_false(self.instance, state, self.query.held.iter().copied(), u64::MAX).is_none()
            && self.first_failing(self.query.assumed.iter().copied(), state).is_none()
    }

    fn first_failing(&mut self, claims: impl Iterator<Item = usize>, state: &State) -> Option<usize> {
        self.walker.generator.first_failing(claims, state, &|| self.explorer.stop.is_set())
    }

    /// The first of these state properties that is false or undefined, also without bounds on its quantifiers.
    fn false_claim(&mut self, claims: Vec<usize>, state: &State) -> Option<usize> {
        let claim = self.first_failing(claims.into_iter(), state)?;
        let formula = self.claims.formula(claim);
        let moment = Moment { now: Some(state), next: None };
        let is_exact = formula.same_node(&self.claims.bounded[claim].formula);
        (is_exact || self.walker.evaluator.formula(formula, moment) != Ok(true)).then_some(claim)
    }

    /// The properties among the goals that read one of these variables: those of states, then those of steps.
    fn claims_reading(&self, mask: u64) -> (Vec<usize>, Vec<usize>) {
        let claims = self.query.goals.iter().filter_map(|goal| match goal {
            Goal::Claim(claim) => (self.masks[*claim] & mask != 0).then_some(*claim),
            Goal::Defined | Goal::Candidate(_) => None,
        });
        claims.partition(|claim| *claim < self.claims.of_states.len())
    }

    /// The first of these step properties that a step falsifies.
    fn false_step_claim(&mut self, claims: &[usize], before: &State, after: &State) -> Option<usize> {
        self.n_states += claims.len().min(INTERPRETER_COST);
        let moment = Moment { now: Some(before), next: Some(after) };
        let Walker { generator, evaluator, .. } = &mut *self.walker;
        let is_false = |claim: &usize| {
            generator.step_truth(claim - self.claims.of_states.len(), before, after) != Some(true)
                && evaluator.formula(self.claims.formula(*claim), moment) == Ok(false)
        };
        claims.iter().copied().find(is_false)
    }

    /// A goal that is false in a state without a step.
    fn falsified_in(&mut self, state: &State) -> Option<Goal> {
        let (mut of_states, mut of_steps) = self.claims_reading(u64::MAX);
        of_states.retain(|claim| !self.query.assumed.contains(claim));
        of_steps.retain(|_| self.explorer.protocol.includes_stuttering);
        let claim = self.false_claim(of_states, state);
        claim.or_else(|| self.false_step_claim(&of_steps, state, state)).map(Goal::Claim)
    }

    /// A goal that a step falsifies.
    fn falsified(&mut self, before: &State, after: &State) -> Option<Goal> {
        let changed = variable_mask(before.ids().filter(|variable| before[*variable] != after[*variable]));
        let (of_states, of_steps) = self.claims_reading(changed);
        let candidates = self.query.goals.iter().filter_map(|goal| match goal {
            Goal::Candidate(id) => Some(*id),
            Goal::Claim(_) | Goal::Defined => None,
        });
        let claim = self.false_claim(of_states, after);
        let claim = claim.or_else(|| self.false_step_claim(&of_steps, before, after)).map(Goal::Claim);
        claim
            .or_else(|| self.pool.first_false(self.instance, after, candidates, changed).map(Goal::Candidate))
    }

    /// The last state of a path with the action that fails there, if that failure can be repeated.
    fn failure(&mut self, path: &Path) -> Option<(State, Option<ActionId>)> {
        let before = path.states.last()?;
        let Some(after) = &path.after else { return Some((before.clone(), None)) };
        let mut steps = self.steps(before, ALL_SUCCESSORS)?;
        steps.sort_by_key(|(_, state)| state != after);
        let (action, _) = steps.into_iter().find(|(_, state)| self.falsified(before, state).is_some())?;
        Some((before.clone(), Some(action)))
    }

    /// Whether a state satisfies the premises, and a goal fails in a step of this action or without a step.
    fn fails(&mut self, state: &State, action: Option<ActionId>) -> bool {
        if self.explorer.stop.is_set() || !self.is_admitted(state) {
            return false;
        }
        match action {
            None if self.query.goals == [Goal::Defined] => self.steps(state, ALL_SUCCESSORS).is_none(),
            None => self.falsified_in(state).is_some(),
            Some(action) => {
                let steps = self.steps(state, ALL_SUCCESSORS).unwrap_or_default();
                steps.iter().any(|(taken, after)| *taken == action && self.falsified(state, after).is_some())
            }
        }
    }
}
