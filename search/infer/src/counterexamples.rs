//! Counterexamples to induction: the queries for them, and the store of all that were found.
//!
//! They have three sources. `circuit` decides a query on one small instance with a SAT solver. `sampling`
//! mutates reachable states and walks on from them, which works on instances of any size but may miss some.
//! The prover contributes those that its own search finds for unproved obligations.
//!
//! `Claim` in names means a property to prove.

pub(crate) mod circuit;
pub(crate) mod sampling;

use std::collections::BTreeMap;
use std::rc::Rc;

use eval::search::Predicate;
use eval::value::State;
use lang::ids::{Id, IdVec, define_id};
use lang::typed::Expr;

use self::sampling::Sampler;
use crate::pool::{CandidateId, Pool};
use crate::protocol::is_type_constraint;
use crate::separate::InternedState;
use crate::states::InstanceId;

/// A formula that every step must preserve or satisfy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Goal {
    /// A property, by index: state properties come first, then step properties.
    Claim(usize),
    /// The next-state action is well defined.
    Defined,
    Candidate(CandidateId),
}

/// The properties to make inductive.
#[derive(Clone, Copy)]
pub(crate) struct Claims<'a> {
    /// The module's state properties, followed by the inferred types, which have their text as their name.
    pub(crate) of_states: &'a [Predicate],
    /// The same with [bounded quantifiers](crate::bounded).
    pub(crate) bounded: &'a [Predicate],
    /// The number of the module's state properties.
    pub(crate) n_written: usize,
    pub(crate) of_steps: &'a [(String, Expr)],
}

impl<'a> Claims<'a> {
    pub(crate) fn len(self) -> usize {
        self.of_states.len() + self.of_steps.len()
    }

    /// Whether a state property only gives the type of a variable.
    pub(crate) fn is_type(self, claim: usize) -> bool {
        claim >= self.n_written || is_type_constraint(self.formula(claim))
    }

    /// The formula of a property.
    pub(crate) fn formula(self, claim: usize) -> &'a Expr {
        match self.of_states.get(claim) {
            Some(predicate) => &predicate.formula,
            None => &self.of_steps[claim - self.of_states.len()].1,
        }
    }
}

/// Asks for a step that falsifies one of the goals.
#[derive(Clone, Copy)]
pub(crate) struct Query<'q> {
    pub(crate) goals: &'q [Goal],
    /// The state properties that hold before the step. A state property that is a goal but is not listed
    /// here must follow from the others without a step.
    pub(crate) assumed: &'q Rc<[usize]>,
    /// The candidates that hold before the step.
    pub(crate) held: &'q [CandidateId],
}

/// An answer to a [`Query`]: consecutive states that satisfy its premises. No inductive invariant that implies
/// the falsified goal contains any of them.
#[derive(Clone, Debug)]
pub(crate) struct Path {
    pub(crate) instance: InstanceId,
    pub(crate) states: Vec<State>,
    /// The successor of the last state that falsifies the goal; `None` if that state itself does.
    pub(crate) after: Option<State>,
    pub(crate) falsified: Goal,
    /// Copies of the last state that differ in parts on which the failure does not depend, if known.
    pub(crate) variations: Option<Vec<State>>,
}

define_id! {
    /// The index of a step in the [`Store`].
    pub(crate) struct StepId;
}

/// A step of a [`Path`], by the positions of its states in the store.
#[derive(Debug)]
struct Step {
    before: usize,
    after: Option<usize>,
    /// The goal that it was found for, if it is the last of its path.
    falsified: Option<Goal>,
    assumed: Rc<[usize]>,
    variations: Option<Vec<State>>,
}

/// All steps of all paths. Once a candidate excludes the last state of a path, the step into that state is a
/// counterexample for that candidate, so one path serves a chain of goals.
#[derive(Debug, Default)]
pub(crate) struct Store {
    states: Vec<InternedState>,
    steps: IdVec<StepId, Step>,
    /// For each candidate and state, whether the candidate is true, once that is known.
    truths: Vec<Vec<Option<bool>>>,
    /// The same for each state property.
    claim_truths: BTreeMap<(usize, usize), bool>,
}

impl Store {
    /// Adds the steps of a path, and returns the last.
    pub(crate) fn add(&mut self, pool: &mut Pool<'_>, path: Path, assumed: &Rc<[usize]>) -> StepId {
        let first = self.states.len();
        let last = first + path.states.len() - 1;
        self.states.extend(path.states.iter().chain(&path.after).map(|it| pool.intern(path.instance, it)));
        let step = |before, after| Step {
            before,
            after,
            falsified: None,
            assumed: Rc::clone(assumed),
            variations: None,
        };
        for before in first..last {
            self.steps.push(step(before, Some(before + 1)));
        }
        let after = path.after.map(|_| last + 1);
        self.steps.push(Step {
            falsified: Some(path.falsified),
            variations: path.variations,
            ..step(last, after)
        })
    }

    pub(crate) fn n_steps(&self) -> usize {
        self.steps.len()
    }

    /// A step as a one-step path.
    pub(crate) fn path(&self, id: StepId, falsified: Goal) -> Path {
        let step = &self.steps[id];
        let before = &self.states[step.before];
        Path {
            instance: before.instance_id,
            states: vec![before.state.clone()],
            after: step.after.map(|at| self.states[at].state.clone()),
            falsified,
            variations: step.variations.clone().filter(|_| step.falsified == Some(falsified)),
        }
    }

    /// The steps that falsify a goal from a state that satisfies the `assumed` properties.
    pub(crate) fn falsifying<'a>(
        &mut self,
        pool: &mut Pool<'a>,
        sampler: &mut Sampler<'a>,
        goal: Goal,
        assumed: &[usize],
    ) -> Vec<StepId> {
        let mut found = Vec::new();
        for id in self.steps.ids() {
            let Step { before, after, falsified, .. } = self.steps[id];
            let falsifies = match (goal, after) {
                _ if falsified == Some(goal) => true,
                (Goal::Candidate(it), Some(after)) => {
                    !self.holds(pool, it, after) && self.holds(pool, it, before)
                }
                (Goal::Candidate(_), None) | (Goal::Claim(_) | Goal::Defined, _) => false,
            };
            let InternedState { instance_id, state, .. } = &self.states[before];
            let mut is_true = |claim: &usize| {
                let evaluate = || sampler.holds(pool, *instance_id, *claim, state);
                self.steps[id].assumed.contains(claim)
                    || *self.claim_truths.entry((*claim, before)).or_insert_with(evaluate)
            };
            if falsifies && assumed.iter().all(&mut is_true) {
                found.push(id);
            }
        }
        found
    }

    /// Whether one of the candidates is false before a step.
    pub(crate) fn is_excluded(&mut self, pool: &mut Pool<'_>, step: StepId, by: &[CandidateId]) -> bool {
        by.iter().any(|candidate| !self.holds(pool, *candidate, self.steps[step].before))
    }

    fn holds(&mut self, pool: &mut Pool<'_>, candidate: CandidateId, state: usize) -> bool {
        if self.truths.len() <= candidate.index() {
            self.truths.resize(candidate.index() + 1, Vec::new());
        }
        let truths = &mut self.truths[candidate.index()];
        truths.resize(self.states.len(), None);
        *truths[state].get_or_insert_with(|| pool.holds(candidate, &self.states[state]))
    }
}
