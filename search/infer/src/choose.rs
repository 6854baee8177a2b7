//! Selects an inductive set of candidates, working backward from the properties along the proof graph.
//!
//! The *support* of a goal is a set of candidates that excludes all of its known counterexamples to induction.
//! Each candidate in a support becomes a goal in turn, much as in IC3. When every goal has a support, new
//! counterexamples are searched for, and reopen only the goals that they falsify.
//!
//! Invariant: the selection has no known counterexample. Only the prover can establish that it is inductive.
//!
//! `Claim` in names means a property to prove. A *helper* is a claim that was not asked for, but that may join the
//! roots of the graph.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use eval::value::State;
use lang::typed::VariableId;

use crate::counterexamples::circuit::{Answer, Circuits};
use crate::counterexamples::sampling::Sampler;
use crate::counterexamples::{Claims, Goal, Path, Query, StepId, Store};
use crate::pool::{CandidateId, Pool};
use crate::precondition::{Cube, Preconditions, Transition};
use crate::states::{Explorer, InstanceId};

/// The number of states that sampling visits before a selection counts as inductive. A circuit leaves only
/// the other instances and well-definedness to be tested.
const SAMPLING_BUDGET: usize = 20_000;
const SAMPLING_BUDGET_WITH_CIRCUIT: usize = 3_000;
/// The same for a protocol so small that a proof costs no more than sampling.
const SAMPLING_BUDGET_IF_TINY: usize = 600;
/// The maximum number of shortcuts that are offered to the prover.
const MAX_SHORTCUTS: usize = 8;
/// The number of a goal's latest counterexamples whose preconditions are added after a failed proof.
const MAX_EXPLAINED: usize = 4;

/// The reason why no inductive set was selected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Unsupported {
    /// No set of candidates supports the property with this index.
    Claim(usize),
    /// The budget ran out.
    Budget,
}

/// The state of the backward search for an inductive set of candidates.
pub(crate) struct Chooser<'a> {
    pub(crate) pool: Pool<'a>,
    explorer: Explorer<'a>,
    claims: Claims<'a>,
    store: Store,
    circuits: Circuits<'a>,
    sampler: Sampler<'a>,
    preconditions: Preconditions<'a>,
    /// The goals that need a support for their own sake.
    roots: Vec<Goal>,
    /// The helpers, among the roots or not.
    helpers: BTreeSet<usize>,
    /// The helpers that have been given up.
    given_up: Vec<usize>,
    /// The goals that are known to be invariants, and so need no support.
    proved: BTreeSet<Goal>,
    /// The number of stored steps when each candidate was last considered by [`Self::drop_early`].
    checked_early: BTreeMap<CandidateId, usize>,
    supports: BTreeMap<Goal, Vec<CandidateId>>,
    /// Whether the candidates must imply the properties. If not, the properties are also assumed before each
    /// step.
    are_implied: bool,
    /// The last counterexample for which a new clause was needed.
    open: Option<(Goal, StepId)>,
}

impl<'a> Chooser<'a> {
    pub(crate) fn new(
        explorer: Explorer<'a>,
        pool: Pool<'a>,
        claims: Claims<'a>,
        circuits: Circuits<'a>,
        preconditions: Preconditions<'a>,
    ) -> Self {
        Self {
            pool,
            explorer,
            claims,
            store: Store::default(),
            circuits,
            sampler: Sampler::new(explorer, claims),
            preconditions,
            roots: Vec::new(),
            helpers: BTreeSet::new(),
            given_up: Vec::new(),
            proved: BTreeSet::new(),
            supports: BTreeMap::new(),
            checked_early: BTreeMap::new(),
            are_implied: false,

            open: None,
        }
    }

    /// Starts a search for the `required` claims. The helpers that are types join at once, because the circuits
    /// assume them.
    pub(crate) fn set_claims(&mut self, required: &[usize], helpers: &[usize]) {
        self.circuits.add_first(&self.pool);
        self.helpers = helpers.iter().copied().filter(|it| !self.is_proved(Goal::Claim(*it))).collect();
        (self.are_implied, self.open) = (false, None);

        let types = self.helpers.iter().filter(|claim| self.claims.is_type(**claim));
        let claims: BTreeSet<usize> = required.iter().chain(types).copied().collect();
        // Well-definedness is a goal only if the sampled states suggest that it holds.
        let defined = (!self.pool.has_evaluation_error()).then_some(Goal::Defined);
        self.roots = claims.into_iter().map(Goal::Claim).chain(defined).collect();
    }

    pub(crate) fn is_proved(&self, goal: Goal) -> bool {
        self.proved.contains(&goal)
    }

    pub(crate) fn mark_proved(&mut self, goals: impl IntoIterator<Item = Goal>) {
        self.proved.extend(goals);
    }

    /// Whether no counterexample to the current selection is known or found.
    pub(crate) fn is_inductive(&mut self) -> bool {
        !self.proof_graph().1.into_iter().any(|goal| self.is_open(goal)) && !self.has_counterexample(false)
    }

    /// The claims among the roots that depend on a goal with an open counterexample.
    pub(crate) fn open_claims(&mut self) -> Vec<usize> {
        let mut claims = self.claims();
        claims.retain(|claim| {
            self.reachable(vec![Goal::Claim(*claim)]).into_iter().any(|goal| self.is_open(goal))
        });
        claims
    }

    /// Gives up the helpers that depend on a goal with an open counterexample. Returns whether there are any.
    pub(crate) fn give_up_open_helpers(&mut self) -> bool {
        let open = self.open_claims();
        self.give_up_helpers(&open)
    }

    /// Gives up the helpers among these claims. Returns whether there are any.
    pub(crate) fn give_up_helpers(&mut self, claims: &[usize]) -> bool {
        let n_given_up = self.given_up.len();
        for claim in claims {
            if self.helpers.remove(claim) {
                self.given_up.push(*claim);
                self.drop_goal(Goal::Claim(*claim));
            }
        }
        self.given_up.len() > n_given_up
    }

    /// Takes the helpers that have been given up.
    pub(crate) fn take_given_up(&mut self) -> Vec<usize> {
        std::mem::take(&mut self.given_up)
    }

    /// Sets whether the candidates must imply the properties, and returns the previous setting.
    pub(crate) fn set_must_imply_claims(&mut self, are_implied: bool) -> bool {
        std::mem::replace(&mut self.are_implied, are_implied)
    }

    /// Adds the *shortcuts* as goals: simple facts such as `m.mbal < m.bal` that hold in all sampled states.
    /// Returns whether any is not selected yet.
    ///
    /// An invariant may be inductive for a reason that the solver cannot find, such as an induction over ballots.
    /// No counterexample then leads to the fact that would make the proof short.
    pub(crate) fn add_shortcuts(&mut self) -> bool {
        let (chosen, mut facts) = (self.proof_graph().0, self.pool.shortcuts());
        facts.retain(|id| !chosen.contains(id));
        facts.truncate(MAX_SHORTCUTS);
        if !facts.is_empty() {
            // Keep the selection: a conjunct that a shortcut makes redundant may follow only by a long argument.
            self.roots.extend(facts.iter().copied().chain(chosen).map(Goal::Candidate));
        }
        !facts.is_empty()
    }

    /// Removes the shortcuts from the goals.
    pub(crate) fn drop_shortcuts(&mut self) {
        self.roots.retain(|goal| !matches!(goal, Goal::Candidate(_)));
    }

    /// Gives up on a goal.
    pub(crate) fn drop_goal(&mut self, goal: Goal) {
        self.roots.retain(|root| *root != goal);
        if let Goal::Candidate(id) = goal {
            self.pool.ban(id);
        }
    }

    /// The properties that are still goals.
    pub(crate) fn claims(&self) -> Vec<usize> {
        let is_goal = |goal| self.roots.contains(&goal) && !self.is_proved(goal);
        (0..self.claims.len()).filter(|claim| is_goal(Goal::Claim(*claim))).collect()
    }

    /// The state properties that hold before each step.
    fn assumed(&self) -> Rc<[usize]> {
        let is_assumed = |claim: &usize| {
            let goal = Goal::Claim(*claim);
            self.is_proved(goal)
                || (self.roots.contains(&goal) && (!self.are_implied || self.claims.is_type(*claim)))
        };
        (0..self.claims.of_states.len()).filter(is_assumed).collect()
    }

    /// Selects a small set of candidates that is inductive together with the properties.
    pub(crate) fn choose(&mut self) -> Result<Vec<CandidateId>, Unsupported> {
        loop {
            if self.explorer.stop.is_set() || self.pool.is_over() {
                return Err(Unsupported::Budget);
            }
            let (chosen, goals) = self.proof_graph();
            if let Some(goal) = goals.into_iter().find(|goal| self.is_open(*goal)) {
                if !self.drop_early(goal) {
                    self.find_support(goal, &chosen)?;
                }
            } else if self.ask_circuits(false) != Some(true)
                && !self.remove_redundant(&chosen)
                && !self.has_counterexample(self.circuits.are_tiny())
            {
                return if self.explorer.stop.is_set() { Err(Unsupported::Budget) } else { Ok(chosen) };
            }
        }
    }

    /// The live candidates that the roots transitively depend on, and all unproved goals, in breadth-first order.
    pub(crate) fn proof_graph(&self) -> (Vec<CandidateId>, Vec<Goal>) {
        let mut goals = self.reachable(self.roots.clone());
        let candidates = goals.iter().filter_map(|goal| match goal {
            Goal::Candidate(id) => Some(*id),
            Goal::Claim(_) | Goal::Defined => None,
        });
        let candidates = candidates.collect();

        goals.retain(|goal| !self.is_proved(*goal));
        (candidates, goals)
    }

    /// These goals if they are live, and those that they depend on.
    fn reachable(&self, mut goals: Vec<Goal>) -> Vec<Goal> {
        goals.retain(|goal| !matches!(goal, Goal::Candidate(id) if !self.pool.alive().contains(id)));
        let mut position = 0;
        while let Some(goal) = goals.get(position).copied() {
            position += 1;
            for needed in self.support_of(goal).into_iter().map(Goal::Candidate) {
                if !goals.contains(&needed) {
                    goals.push(needed);
                }
            }
        }
        goals
    }

    /// The live candidates in the support of a goal.
    pub(crate) fn support_of(&self, goal: Goal) -> Vec<CandidateId> {
        let support =
            self.supports.get(&goal).filter(|_| !self.is_proved(goal)).into_iter().flatten().copied();
        support.filter(|id| self.pool.alive().contains(id)).collect()
    }

    /// Whether a goal has a known counterexample that its support does not exclude.
    pub(crate) fn is_open(&mut self, goal: Goal) -> bool {
        !self.is_proved(goal) && self.known_counterexample(goal, &self.support_of(goal)).is_some()
    }

    /// A known counterexample to a goal that satisfies the candidates in `held`.
    pub(crate) fn known_counterexample(&mut self, goal: Goal, held: &[CandidateId]) -> Option<Path> {
        let assumed = self.assumed();
        let steps = self.store.falsifying(&mut self.pool, &mut self.sampler, goal, &assumed);
        let step = steps.into_iter().find(|step| !self.store.is_excluded(&mut self.pool, *step, held))?;
        Some(self.store.path(step, goal))
    }

    /// Searches for new counterexamples to the selection: on the circuits, and then by sampling.
    /// The search `is_brief` if a failed proof would cost little.
    pub(crate) fn has_counterexample(&mut self, is_brief: bool) -> bool {
        match self.ask_circuits(true) {
            Some(is_found) if is_brief => is_found || self.sample(SAMPLING_BUDGET_IF_TINY),
            Some(is_found) => is_found || self.sample(SAMPLING_BUDGET_WITH_CIRCUIT),
            None => self.sample(if self.circuits.is_empty() { SAMPLING_BUDGET } else { SAMPLING_BUDGET / 4 }),
        }
    }

    /// Whether the circuits have a new counterexample to the selection, if they can tell.
    fn ask_circuits(&mut self, retries: bool) -> Option<bool> {
        let ((held, goals), assumed) = (self.proof_graph(), self.assumed());
        let query = Query { goals: &goals, assumed: &assumed, held: &held };
        loop {
            match self.circuits.search(&self.pool, query, retries) {
                Answer::Preserved => return Some(false),
                Answer::Unknown => return None,
                Answer::Counterexample(path) if self.record([path.clone()]) => return Some(true),
                Answer::Counterexample(path) => self.circuits.abandon(path.instance),
            }
        }
    }

    /// Searches for new counterexamples to the selection by sampling, visiting at most `budget` states.
    pub(crate) fn sample(&mut self, budget: usize) -> bool {
        let ((held, goals), assumed) = (self.proof_graph(), self.assumed());
        let query = Query { goals: &goals, assumed: &assumed, held: &held };
        let paths = self.sampler.search(&mut self.pool, query, budget);
        self.record(paths)
    }

    /// Records a state from the prover, with its successor, if it leads to a counterexample to the selection.
    pub(crate) fn examine(&mut self, instance: InstanceId, before: &State, after: Option<&State>) -> bool {
        let ((held, goals), assumed) = (self.proof_graph(), self.assumed());
        let query = Query { goals: &goals, assumed: &assumed, held: &held };
        let path = self.sampler.examine(&mut self.pool, query, instance, before, after);
        let is_admitted = self.record(path);
        // The instance has a structure that the others lack, and probably more counterexamples.
        if is_admitted && self.pool.n_reached(instance) > 0 {
            self.circuits.add(&self.pool, instance);
        }
        is_admitted
    }

    /// Stores paths, and returns whether the selection admits one.
    fn record(&mut self, paths: impl IntoIterator<Item = Path>) -> bool {
        let (held, assumed, mut is_admitted) = (self.proof_graph().0, self.assumed(), false);
        for path in paths {
            let step = self.store.add(&mut self.pool, path, &assumed);
            is_admitted |= !self.store.is_excluded(&mut self.pool, step, &held);
        }
        is_admitted
    }

    /// Whether the selection seems to be inductive without the properties, and to imply them. The circuits must
    /// show this, unless it has a computed fact: those are strong, and too large for a circuit.
    pub(crate) fn implies_claims(&mut self) -> bool {
        let were_implied = self.set_must_imply_claims(true);
        let ((held, goals), assumed) = (self.proof_graph(), self.assumed());
        let query = Query { goals: &goals, assumed: &assumed, held: &held };
        self.are_implied = were_implied;
        were_implied
            || match self.circuits.search(&self.pool, query, false) {
                Answer::Preserved => true,
                Answer::Unknown => held.iter().any(|id| self.pool.is_computed_fact(*id)),
                Answer::Counterexample(_) => false,
            }
    }

    /// Finds a small support for a goal, preferring candidates in `chosen`, or gives the goal up.
    fn find_support(&mut self, goal: Goal, chosen: &[CandidateId]) -> Result<(), Unsupported> {
        let assumed = self.assumed();
        let steps = self.store.falsifying(&mut self.pool, &mut self.sampler, goal, &assumed);
        let mut support: Vec<CandidateId> =
            chosen.iter().copied().filter(|id| Goal::Candidate(*id) != goal).collect();
        for step in &steps {
            if !self.store.is_excluded(&mut self.pool, *step, &support) {
                let n_roots = self.roots.len();
                let found = self.exclude(goal, *step);
                if self.roots.len() > n_roots
                    || matches!(goal, Goal::Candidate(id) if !self.pool.alive().contains(&id))
                {
                    return Ok(());
                }
                let Some(candidate) = found else { return self.give_up(goal, *step) };
                support.push(candidate);
                support.retain(|id| self.pool.alive().contains(id));
            }
        }
        let mut order = support.clone();
        order.sort_by_key(|id| (chosen.contains(id), Reverse(self.pool.candidate(*id).cost), *id));
        for redundant in order {
            let rest: Vec<CandidateId> = support.iter().copied().filter(|id| *id != redundant).collect();
            let mut is_covered = |step: &StepId| {
                !self.store.is_excluded(&mut self.pool, *step, &[redundant])
                    || self.store.is_excluded(&mut self.pool, *step, &rest)
            };
            if steps.iter().all(&mut is_covered) {
                support = rest;
            }
        }
        self.supports.insert(goal, support);
        Ok(())
    }

    /// Finds a candidate that is false before a step: the cheapest live one that is false in its variations too, or
    /// else the best clause of the language. If a helper is false in all of them, that joins the roots instead.
    fn exclude(&mut self, goal: Goal, step: StepId) -> Option<CandidateId> {
        let mut known: Vec<CandidateId> = self.pool.alive().iter().copied().collect();
        known.retain(|id| {
            Goal::Candidate(*id) != goal && self.store.is_excluded(&mut self.pool, step, &[*id])
        });
        known.sort_by_key(|id| (!self.is_proved(Goal::Candidate(*id)), self.pool.candidate(*id).cost));
        let is_best =
            |id: &CandidateId| self.pool.is_computed_fact(*id) || self.is_proved(Goal::Candidate(*id));
        if self.pool.is_over() || known.first().is_some_and(is_best) {
            return known.first().copied();
        }
        let path = self.store.path(step, goal);
        let mut variations = match &path.variations {
            Some(known) => known.clone(),
            None => self.with_goal(&path, Sampler::variations),
        };
        if !variations.is_empty() {
            variations.extend(self.with_goal(&path, Sampler::saturated));
        }
        let varied: Vec<_> = variations.iter().map(|state| self.pool.intern(path.instance, state)).collect();
        if let Some(general) =
            known.iter().find(|id| varied.iter().all(|state| !self.pool.holds(**id, state)))
        {
            return Some(*general);
        }
        if let Some(helper) = self.helper_against(&path, &variations) {
            tracing::debug!(?goal, "joined by {}", self.claims.of_states[helper].name);
            self.roots.push(Goal::Claim(helper));
            return None;
        }

        self.open = Some((goal, step));
        let cube = self.explain(&path);
        loop {
            let Some(id) = self.pool.learn(path.instance, path.states.last()?, &variations, cube.as_ref())
            else {
                return known.into_iter().find(|id| self.pool.alive().contains(id));
            };
            if known.contains(&id) {
                return Some(id);
            }
            tracing::debug!(?goal, "learned {id:?}: {}", self.pool.text(id));
            // The walks may have missed an initial state.
            let Some((instance, initial)) = self.circuits.falsifying_initial_state(self.pool.formula(id))
            else {
                return Some(id);
            };
            self.pool.presume_reachable(instance, initial, &self.claims());
            self.pool.ban(id);
        }
    }

    /// Why the last step of a path falsifies its goal.
    fn explain(&self, path: &Path) -> Option<Cube> {
        // There are few properties, so their preconditions may be a little larger.
        let (formula, growth) = match path.falsified {
            Goal::Claim(claim) => (self.claims.formula(claim), 1),
            Goal::Candidate(id) => (self.pool.formula(id), 0),
            Goal::Defined => return None,
        };

        let instance = self.pool.instance(path.instance);
        let transition = Transition { instance, before: path.states.last()?, after: path.after.as_ref()? };
        self.preconditions.explain(formula, transition, growth)
    }

    /// Adds the preconditions of the known counterexamples to some properties as roots, and returns whether any is new.
    ///
    /// If the prover fails where no counterexample is left, the support may have excluded them for an accidental
    /// reason. A precondition states the real one.
    pub(crate) fn add_preconditions(&mut self, claims: &[usize]) -> bool {
        let (chosen, assumed) = (self.proof_graph().0, self.assumed());
        let mut found: Vec<CandidateId> = Vec::new();
        for goal in claims.iter().copied().map(Goal::Claim) {
            let steps = self.store.falsifying(&mut self.pool, &mut self.sampler, goal, &assumed);
            for step in steps.into_iter().rev().take(MAX_EXPLAINED) {
                let path = self.store.path(step, goal);
                if self.store.is_excluded(&mut self.pool, step, &found) {
                    continue;
                }

                let Some((cube, before)) = self.explain(&path).zip(path.states.last()) else { continue };
                found.extend(self.pool.negate(path.instance, before, &cube));
            }
        }

        found.retain(|id| !chosen.contains(id) && !self.is_proved(Goal::Candidate(*id)));
        for id in &found {
            tracing::debug!("precondition {id:?}: {}", self.pool.text(*id));
        }
        self.roots.extend(found.iter().copied().map(Goal::Candidate));
        !found.is_empty()
    }

    /// A helper outside the roots that is false before the last step of a path, and in its variations.
    fn helper_against(&mut self, path: &Path, variations: &[State]) -> Option<usize> {
        let Self { helpers, roots, sampler, pool, are_implied, .. } = self;
        let states = || path.states.last().into_iter().chain(variations);
        let mut waiting =
            helpers.iter().copied().filter(|it| !*are_implied && !roots.contains(&Goal::Claim(*it)));
        waiting.find(|claim| states().all(|state| !sampler.holds(pool, path.instance, *claim, state)))
    }

    /// Runs a function of the sampler on a path, assuming only the types and the path's own goal.
    fn with_goal<T>(
        &mut self,
        path: &Path,
        run: fn(&mut Sampler<'a>, &mut Pool<'a>, Query<'_>, &Path) -> T,
    ) -> T {
        let is_kept = |claim: &usize| path.falsified == Goal::Claim(*claim) || self.claims.is_type(*claim);
        let assumed = self.assumed().iter().copied().filter(is_kept).collect();
        let held = if let Goal::Candidate(id) = path.falsified { vec![id] } else { Vec::new() };
        run(
            &mut self.sampler,
            &mut self.pool,
            Query { goals: &[path.falsified], assumed: &assumed, held: &held },
            path,
        )
    }

    /// The last counterexample for which a new clause was needed.
    pub(crate) fn open_counterexample(&self) -> Option<Path> {
        self.open.map(|(goal, step)| self.store.path(step, goal))
    }

    /// The variables on which a counterexample depends, if tests can tell.
    pub(crate) fn relevant_variables(&mut self, path: &Path) -> Option<Vec<VariableId>> {
        self.with_goal(path, Sampler::relevant_variables)
    }

    /// Abandons a goal with a counterexample that no clause excludes.
    fn give_up(&mut self, goal: Goal, step: StepId) -> Result<(), Unsupported> {
        tracing::debug!(?goal, "no clause excludes a counterexample");
        let Path { instance, after, .. } = self.store.path(step, goal);
        let unsupported = match (goal, after) {
            _ if self.pool.is_over() => Some(Unsupported::Budget),
            (Goal::Claim(claim), _) => Some(Unsupported::Claim(claim)),
            (Goal::Candidate(_), Some(after)) => {
                self.pool.presume_reachable(instance, after, &self.claims()).map(Unsupported::Claim)
            }
            (Goal::Candidate(_) | Goal::Defined, _) => None,
        };
        if let Some(Unsupported::Claim(claim)) = unsupported
            && self.give_up_helpers(&[claim])
        {
            self.pool.forget_presumptions();
            return Ok(());
        }
        unsupported.map_or(Ok(()), Err)?;
        self.drop_goal(goal);
        Ok(())
    }

    /// Removes candidates whose known counterexamples the others exclude too, most expensive first. Returns
    /// whether there were any.
    fn remove_redundant(&mut self, chosen: &[CandidateId]) -> bool {
        let mut order = chosen.to_vec();
        order.retain(|id| !self.roots.contains(&Goal::Candidate(*id)));
        order.sort_by_key(|id| (Reverse(self.pool.candidate(*id).cost), *id));
        for id in order {
            self.remove_if_redundant(id);
        }
        self.proof_graph().0.len() < chosen.len()
    }

    /// Removes a redundant candidate before clauses are learned for its sake. Returns whether it did.
    ///
    /// Two candidates may replace each other, so each is dropped at most once for each new counterexample.
    fn drop_early(&mut self, goal: Goal) -> bool {
        let Goal::Candidate(id) = goal else { return false };
        let n_steps = self.store.n_steps();
        !self.roots.contains(&goal)
            && self.checked_early.insert(id, n_steps) != Some(n_steps)
            && self.remove_if_redundant(id)
    }

    fn remove_if_redundant(&mut self, redundant: CandidateId) -> bool {
        let (mut rest, mut users) = self.proof_graph();
        rest.retain(|id| *id != redundant);
        users.retain(|goal| self.support_of(*goal).contains(&redundant));
        let is_redundant = users.iter().all(|goal| self.known_counterexample(*goal, &rest).is_none());
        for goal in users.into_iter().filter(|_| is_redundant) {
            // All counterexamples are excluded, so this only selects among the rest.
            let _ = self.find_support(goal, &rest);
        }
        is_redundant
    }
}
