//! Selects an inductive set of candidates, working backward from the properties.
//!
//! The *support* of a goal is a set of candidates relative to which the goal is inductive. Each candidate in
//! a support becomes a goal in turn. If a goal has a counterexample to induction, a candidate that excludes
//! the state before the step is added, much as in IC3.
//!
//! Invariant: the selection is inductive on a few finite instances, provided that their circuits are faithful
//! to TLA+. Only the prover can establish it for all instances.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use eval::value::State;
use lang::typed::Expr;
use refute::{Case, Gate, OneStep};

use crate::pool::{CandidateId, Pool};
use crate::protocol::is_place;
use crate::states::WorldId;

/// The SAT conflict budgets for checking that a goal is preserved, and for each attempt to drop a candidate.
const NARROW: u64 = 300_000;
const WITHOUT: u64 = 20_000;
/// The SAT conflict budget for checking an additional instance. A counterexample, if any, is usually found
/// early.
const GLANCE: u64 = 1_500;

/// A formula that every step must preserve.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Goal {
    /// A property, by index: state properties come first, then step properties.
    Claim(usize),
    Candidate(CandidateId),
}

/// The reason why no inductive set was selected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Unsupported {
    /// No set of candidates supports the property with this index.
    Claim(usize),
    /// The time ran out.
    Budget,
}

/// The result of checking whether a goal is inductive relative to some candidates.
enum Kept {
    /// The goal is preserved, and this subset of the candidates suffices (an unsat core).
    By(Vec<CandidateId>),
    /// The circuit with this index has a counterexample to induction.
    Not(usize),
    Unknown,
}

/// The properties to make inductive, with the initial predicate.
#[derive(Clone, Copy)]
pub(crate) struct Claims<'a> {
    pub(crate) init: &'a Expr,
    pub(crate) of_states: &'a [Expr],
    pub(crate) of_steps: &'a [(String, Expr)],
}

/// The state of the backward search for an inductive set of candidates.
pub(crate) struct Chooser<'a> {
    pub(crate) pool: Pool<'a>,
    claims: Claims<'a>,
    /// The one-step circuit of each instance in use, smallest first.
    circuits: Vec<(WorldId, OneStep<'a>)>,
    /// The support of each goal that has one so far.
    supports: BTreeMap<Goal, Vec<CandidateId>>,
    /// Whether the candidates must imply the properties. If not, the properties are also assumed before each
    /// step.
    are_implied: bool,
}

impl<'a> Chooser<'a> {
    pub(crate) fn new(pool: Pool<'a>, claims: Claims<'a>, circuit: (WorldId, OneStep<'a>)) -> Self {
        Self { pool, claims, circuits: vec![circuit], supports: BTreeMap::new(), are_implied: false }
    }

    /// Sets whether the candidates must imply the properties, and returns the previous setting.
    pub(crate) fn imply(&mut self, are_implied: bool) -> bool {
        if self.are_implied != are_implied {
            self.supports.clear();
        }
        std::mem::replace(&mut self.are_implied, are_implied)
    }

    pub(crate) fn claims(&self) -> impl Iterator<Item = Goal> + use<> {
        (0..self.claims.of_states.len() + self.claims.of_steps.len()).map(Goal::Claim)
    }

    /// Whether a goal is checked after a step, rather than in an arbitrary state.
    pub(crate) fn is_after_step(&self, goal: Goal) -> bool {
        let Goal::Claim(at) = goal else { return true };
        !self.are_implied || self.claims.of_states.get(at).is_none_or(is_place)
    }

    /// Selects a small set of candidates that is inductive together with the properties.
    pub(crate) fn choose(&mut self) -> Result<Vec<CandidateId>, Unsupported> {
        loop {
            let (chosen, open) = self.so_far();
            let Some(goal) = open.first().copied() else { return Ok(self.without_needless(chosen)) };
            if let Some(support) = self.support(goal, &chosen)? {
                self.supports.insert(goal, support);
            }
        }
    }

    /// Returns the candidates that the properties transitively depend on, and the goals that still lack a
    /// support.
    pub(crate) fn so_far(&self) -> (Vec<CandidateId>, Vec<Goal>) {
        let (mut chosen, mut open) = (Vec::new(), Vec::new());
        let mut work: Vec<Goal> = self.claims().collect();
        let mut position = 0;
        while let Some(goal) = work.get(position).copied() {
            position += 1;
            let support =
                self.supports.get(&goal).filter(|own| own.iter().all(|id| self.pool.alive().contains(id)));
            open.extend(support.is_none().then_some(goal));
            for candidate in support.into_iter().flatten() {
                if !chosen.contains(candidate) {
                    chosen.push(*candidate);
                    work.push(Goal::Candidate(*candidate));
                }
            }
        }
        (chosen, open)
    }

    /// Whether these candidates are inductive without the properties, and imply them.
    pub(crate) fn implies(&mut self, chosen: &[CandidateId]) -> bool {
        let were_implied = std::mem::replace(&mut self.are_implied, true);
        let mut goals = self.claims().chain(chosen.iter().copied().map(Goal::Candidate));
        let is_so = goals.all(|goal| matches!(self.kept(goal, chosen, WITHOUT), Kept::By(_)));
        self.are_implied = were_implied;
        is_so
    }

    /// Whether the circuit of an instance is in use.
    pub(crate) fn asks(&self, world: WorldId) -> bool {
        self.circuits.iter().any(|(own, _)| *own == world)
    }

    /// Adds the circuit of another instance if `chosen` does not preserve one of `goals` there. Returns
    /// whether it was added.
    pub(crate) fn widen(
        &mut self,
        circuit: (WorldId, OneStep<'a>),
        goals: &[Goal],
        chosen: &[CandidateId],
    ) -> bool {
        let known = std::mem::replace(&mut self.circuits, vec![circuit]);
        let is_needed = goals.iter().any(|goal| matches!(self.kept(*goal, chosen, GLANCE), Kept::Not(_)));
        let new = std::mem::replace(&mut self.circuits, known);
        if is_needed {
            self.circuits.extend(new);
            self.supports.clear();
        }
        is_needed
    }

    /// Finds a small support for a goal, preferring candidates in `chosen`. Returns `None` if the goal is a
    /// candidate that must be discarded.
    fn support(
        &mut self,
        goal: Goal,
        chosen: &[CandidateId],
    ) -> Result<Option<Vec<CandidateId>>, Unsupported> {
        self.forget();
        if let Some((world, state)) = self.false_at_first(goal) {
            return self.give_up(goal, Some((world, state))).map(|()| None);
        }
        let mut offered = chosen.to_vec();
        loop {
            if self.pool.is_over() {
                return Err(Unsupported::Budget);
            }
            if matches!(goal, Goal::Candidate(own) if !self.pool.alive().contains(&own)) {
                return Ok(None);
            }
            offered.retain(|id| self.pool.alive().contains(id));
            let breach = match self.kept(goal, &offered, NARROW) {
                Kept::By(core) => return Ok(Some(self.fewest(goal, core, chosen))),
                Kept::Not(circuit) => self.breach_in(circuit, goal, &offered),
                Kept::Unknown if self.pool.is_over() => return Err(Unsupported::Budget),
                Kept::Unknown => None,
            };
            let Some((world, case)) = breach else { return self.give_up(goal, None).map(|()| None) };
            match self.pool.exclude(world, &case, &offered) {
                Some(candidate) => offered.push(candidate),
                None if self.pool.is_over() => return Err(Unsupported::Budget),
                None => return self.give_up(goal, Some((world, case.after))).map(|()| None),
            }
        }
    }

    /// Abandons a goal: bans a candidate, or returns an error for a property. `state` falsifies the goal and
    /// cannot be excluded.
    fn give_up(&mut self, goal: Goal, state: Option<(WorldId, State)>) -> Result<(), Unsupported> {
        match goal {
            Goal::Claim(claim) => Err(Unsupported::Claim(claim)),
            Goal::Candidate(own) => {
                if let Some(claim) = state.and_then(|(world, state)| self.pool.presume(world, state)) {
                    return Err(Unsupported::Claim(claim));
                }
                self.pool.ban(own);
                Ok(())
            }
        }
    }

    /// Searches for an initial state, missed by the random walks, that falsifies a candidate.
    fn false_at_first(&mut self, goal: Goal) -> Option<(WorldId, State)> {
        let Goal::Candidate(own) = goal else { return None };
        let (world, step) = &mut self.circuits[0];
        let assumed = [step.before(self.claims.init), step.is_taken(), !step.before(self.pool.formula(own))];
        let found = (step.is_possible(&assumed, WITHOUT) == Some(true)).then(|| step.states());
        step.forget();
        Some((*world, found??.0))
    }

    /// Minimizes a support by dropping the most expensive candidates first. Those in `chosen` are always
    /// available.
    fn fewest(&mut self, goal: Goal, mut core: Vec<CandidateId>, chosen: &[CandidateId]) -> Vec<CandidateId> {
        let alive = chosen.iter().copied().filter(|id| self.pool.alive().contains(id));
        let chosen: Vec<CandidateId> = alive.collect();
        for needless in self.costliest_first(&core) {
            if core.contains(&needless) && !chosen.contains(&needless) {
                let new = core.iter().filter(|id| **id != needless && !chosen.contains(id));
                let fewer: Vec<CandidateId> = chosen.iter().chain(new).copied().collect();
                if let Kept::By(smaller) = self.kept(goal, &fewer, WITHOUT) {
                    core = smaller;
                }
            }
        }
        core
    }

    fn costliest_first(&self, all: &[CandidateId]) -> Vec<CandidateId> {
        let mut order = all.to_vec();
        order.sort_by_key(|id| (Reverse(self.pool.candidate(*id).cost), *id));
        order
    }

    /// Removes the candidates that the others do not need, most expensive first.
    fn without_needless(&mut self, mut chosen: Vec<CandidateId>) -> Vec<CandidateId> {
        for needless in self.costliest_first(&chosen) {
            let rest: Vec<CandidateId> = chosen.iter().copied().filter(|id| *id != needless).collect();
            let goals = self.claims().chain(rest.iter().copied().map(Goal::Candidate));
            let users: Vec<Goal> = goals.filter(|goal| self.supports[goal].contains(&needless)).collect();
            self.forget();
            let otherwise = |goal: Goal| match self.kept(goal, &rest, WITHOUT) {
                Kept::By(core) => Some((goal, core)),
                Kept::Not(_) | Kept::Unknown => None,
            };
            if let Some(supports) = users.into_iter().map(otherwise).collect::<Option<Vec<_>>>() {
                self.supports.extend(supports);
                chosen = self.so_far().0;
            }
        }
        chosen
    }

    /// The support of a goal.
    pub(crate) fn rests_on(&self, goal: Goal) -> &[CandidateId] {
        self.supports.get(&goal).map_or(&[], Vec::as_slice)
    }

    /// Finds a counterexample to induction for a goal, with `held` assumed before the step.
    pub(crate) fn breach(&mut self, goal: Goal, held: &[CandidateId]) -> Option<(WorldId, Case)> {
        self.forget();
        let Kept::Not(circuit) = self.kept(goal, held, WITHOUT) else { return None };
        self.breach_in(circuit, goal, held)
    }

    fn breach_in(&mut self, circuit: usize, goal: Goal, held: &[CandidateId]) -> Option<(WorldId, Case)> {
        let assumed = self.against(circuit, goal, held);
        let n_reasons = 1 + usize::from(self.is_after_step(goal));
        let (world, step) = &mut self.circuits[circuit];
        Some((*world, step.small_case(&assumed, &assumed[..n_reasons])?))
    }

    fn forget(&mut self) {
        self.circuits.iter_mut().for_each(|(_, step)| step.forget());
    }

    fn kept(&mut self, goal: Goal, held: &[CandidateId], conflicts: u64) -> Kept {
        let mut core = Vec::new();
        for circuit in 0..self.circuits.len() {
            let assumed = self.against(circuit, goal, held);
            let step = &mut self.circuits[circuit].1;
            match step.is_possible(&assumed, conflicts) {
                Some(true) => return Kept::Not(circuit),
                Some(false) => {
                    let gates = held.iter().zip(&assumed[assumed.len() - held.len()..]);
                    core.extend(gates.filter(|(_, gate)| step.is_reason(**gate)).map(|(id, _)| *id));
                }
                None => return Kept::Unknown,
            }
        }
        Kept::By(held.iter().copied().filter(|id| core.contains(id)).collect())
    }

    /// Builds the SAT assumptions for a counterexample, in this order: the negated goal, the step, the
    /// properties, and `held`.
    fn against(&mut self, circuit: usize, goal: Goal, held: &[CandidateId]) -> Vec<Gate> {
        let Claims { of_states, of_steps, .. } = self.claims;
        let is_after_step = self.is_after_step(goal);
        let step = &mut self.circuits[circuit].1;
        let broken = match goal {
            Goal::Claim(at) if at >= of_states.len() => step.before(&of_steps[at - of_states.len()].1),
            Goal::Claim(at) if !is_after_step => step.before(&of_states[at]),
            Goal::Claim(at) => step.after(&of_states[at]),
            Goal::Candidate(own) => step.after(self.pool.formula(own)),
        };
        let mut assumed = vec![!broken];
        assumed.extend(is_after_step.then(|| step.is_taken()));
        let known = of_states.iter().filter(|claim| !self.are_implied || is_place(claim));
        assumed.extend(known.chain(held.iter().map(|id| self.pool.formula(*id))).map(|own| step.before(own)));
        assumed
    }
}
