//! Selects an inductive set of candidates, working backward from the properties.
//!
//! The *support* of a goal is a set of candidates relative to which the goal is inductive. Each candidate in
//! a support becomes a goal in turn. If a goal has a counterexample to induction, a candidate that excludes
//! the state before the step is added, much as in IC3.
//!
//! Invariant: the selection is inductive on a few finite instances, provided that their circuits are faithful
//! to TLA+. Only the prover can establish it for all instances.
//!
//! A *circuit* is the SAT encoding of one step of a finite instance. `Claim` in names means a property to
//! prove.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use eval::value::State;
use lang::typed::Expr;
use refute::{Gate, StepExample, StepSolver};

use crate::pool::{CandidateId, Pool};
use crate::protocol::is_type_constraint;
use crate::states::InstanceId;

/// The SAT conflict budgets for checking that a goal is preserved, and for each attempt to drop a candidate.
const CHECK_CONFLICTS: u64 = 300_000;
const MINIMIZE_CONFLICTS: u64 = 20_000;
/// The SAT conflict budget for checking an additional instance. A counterexample, if any, is usually found
/// early.
const PROBE_CONFLICTS: u64 = 1_500;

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
enum Preservation {
    /// The goal is preserved, and this subset of the candidates suffices (an unsat core).
    Preserved(Vec<CandidateId>),
    /// The circuit with this index has a counterexample to induction.
    Counterexample(usize),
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
    circuits: Vec<(InstanceId, StepSolver<'a>)>,
    /// The support of each goal that has one so far.
    supports: BTreeMap<Goal, Vec<CandidateId>>,
    /// Whether the candidates must imply the properties. If not, the properties are also assumed before each
    /// step.
    are_implied: bool,
}

impl<'a> Chooser<'a> {
    pub(crate) fn new(pool: Pool<'a>, claims: Claims<'a>, circuit: (InstanceId, StepSolver<'a>)) -> Self {
        Self { pool, claims, circuits: vec![circuit], supports: BTreeMap::new(), are_implied: false }
    }

    /// Sets whether the candidates must imply the properties, and returns the previous setting.
    pub(crate) fn set_must_imply_claims(&mut self, are_implied: bool) -> bool {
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
        !self.are_implied || self.claims.of_states.get(at).is_none_or(is_type_constraint)
    }

    /// Selects a small set of candidates that is inductive together with the properties.
    pub(crate) fn choose(&mut self) -> Result<Vec<CandidateId>, Unsupported> {
        loop {
            let (chosen, open) = self.dependencies();
            let Some(goal) = open.first().copied() else { return Ok(self.remove_redundant(chosen)) };
            if let Some(support) = self.find_support(goal, &chosen)? {
                self.supports.insert(goal, support);
            }
        }
    }

    /// Returns the candidates that the properties transitively depend on, and the goals that still lack a
    /// support.
    pub(crate) fn dependencies(&self) -> (Vec<CandidateId>, Vec<Goal>) {
        let (mut chosen, mut open) = (Vec::new(), Vec::new());
        let mut work: Vec<Goal> = self.claims().collect();
        let mut position = 0;
        while let Some(goal) = work.get(position).copied() {
            position += 1;
            let support =
                self.supports.get(&goal).filter(|ids| ids.iter().all(|id| self.pool.alive().contains(id)));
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
    pub(crate) fn implies_claims(&mut self, chosen: &[CandidateId]) -> bool {
        let were_implied = std::mem::replace(&mut self.are_implied, true);
        let mut goals = self.claims().chain(chosen.iter().copied().map(Goal::Candidate));
        let holds = goals.all(|goal| {
            matches!(self.check_preservation(goal, chosen, MINIMIZE_CONFLICTS), Preservation::Preserved(_))
        });
        self.are_implied = were_implied;
        holds
    }

    /// Whether the circuit of an instance is in use.
    pub(crate) fn has_circuit(&self, instance_id: InstanceId) -> bool {
        self.circuits.iter().any(|(id, _)| *id == instance_id)
    }

    /// Adds the circuit of another instance if `chosen` does not preserve one of `goals` there. Returns
    /// whether it was added.
    pub(crate) fn add_circuit_if_needed(
        &mut self,
        circuit: (InstanceId, StepSolver<'a>),
        goals: &[Goal],
        chosen: &[CandidateId],
    ) -> bool {
        let known = std::mem::replace(&mut self.circuits, vec![circuit]);
        let is_needed = goals.iter().any(|goal| {
            matches!(self.check_preservation(*goal, chosen, PROBE_CONFLICTS), Preservation::Counterexample(_))
        });
        let new = std::mem::replace(&mut self.circuits, known);
        if is_needed {
            self.circuits.extend(new);
            self.supports.clear();
        }
        is_needed
    }

    /// Finds a small support for a goal, preferring candidates in `chosen`. Returns `None` if the goal is a
    /// candidate that must be discarded.
    fn find_support(
        &mut self,
        goal: Goal,
        chosen: &[CandidateId],
    ) -> Result<Option<Vec<CandidateId>>, Unsupported> {
        self.reset_circuits();
        if let Some((instance_id, state)) = self.falsifying_initial_state(goal) {
            return self.give_up(goal, Some((instance_id, state))).map(|()| None);
        }
        let mut offered = chosen.to_vec();
        loop {
            if self.pool.is_over() {
                return Err(Unsupported::Budget);
            }
            if matches!(goal, Goal::Candidate(candidate_id) if !self.pool.alive().contains(&candidate_id)) {
                return Ok(None);
            }
            offered.retain(|id| self.pool.alive().contains(id));
            let counterexample = match self.check_preservation(goal, &offered, CHECK_CONFLICTS) {
                Preservation::Preserved(core) => return Ok(Some(self.minimize_support(goal, core, chosen))),
                Preservation::Counterexample(circuit) => self.counterexample_in(circuit, goal, &offered),
                Preservation::Unknown if self.pool.is_over() => return Err(Unsupported::Budget),
                Preservation::Unknown => None,
            };
            let Some((instance_id, case)) = counterexample else {
                return self.give_up(goal, None).map(|()| None);
            };
            match self.pool.exclude(instance_id, &case, &offered) {
                Some(candidate) => offered.push(candidate),
                None if self.pool.is_over() => return Err(Unsupported::Budget),
                None => return self.give_up(goal, Some((instance_id, case.after))).map(|()| None),
            }
        }
    }

    /// Abandons a goal: bans a candidate, or returns an error for a property. `state` falsifies the goal and
    /// cannot be excluded.
    fn give_up(&mut self, goal: Goal, state: Option<(InstanceId, State)>) -> Result<(), Unsupported> {
        match goal {
            Goal::Claim(claim) => Err(Unsupported::Claim(claim)),
            Goal::Candidate(candidate) => {
                if let Some(claim) =
                    state.and_then(|(instance_id, state)| self.pool.presume_reachable(instance_id, state))
                {
                    return Err(Unsupported::Claim(claim));
                }
                self.pool.ban(candidate);
                Ok(())
            }
        }
    }

    /// Searches for an initial state, missed by the random walks, that falsifies a candidate.
    fn falsifying_initial_state(&mut self, goal: Goal) -> Option<(InstanceId, State)> {
        let Goal::Candidate(candidate) = goal else { return None };
        let (instance_id, step) = &mut self.circuits[0];
        let assumed =
            [step.before(self.claims.init), step.is_taken(), !step.before(self.pool.formula(candidate))];
        let found = (step.is_satisfiable(&assumed, MINIMIZE_CONFLICTS) == Some(true)).then(|| step.states());
        step.reset_solver();
        Some((*instance_id, found??.0))
    }

    /// Minimizes a support by dropping the most expensive candidates first. Those in `chosen` are always
    /// available.
    fn minimize_support(
        &mut self,
        goal: Goal,
        mut core: Vec<CandidateId>,
        chosen: &[CandidateId],
    ) -> Vec<CandidateId> {
        let alive = chosen.iter().copied().filter(|id| self.pool.alive().contains(id));
        let chosen: Vec<CandidateId> = alive.collect();
        for redundant in self.costliest_first(&core) {
            if core.contains(&redundant) && !chosen.contains(&redundant) {
                let new = core.iter().filter(|id| **id != redundant && !chosen.contains(id));
                let fewer: Vec<CandidateId> = chosen.iter().chain(new).copied().collect();
                if let Preservation::Preserved(smaller) =
                    self.check_preservation(goal, &fewer, MINIMIZE_CONFLICTS)
                {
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
    fn remove_redundant(&mut self, mut chosen: Vec<CandidateId>) -> Vec<CandidateId> {
        for redundant in self.costliest_first(&chosen) {
            let rest: Vec<CandidateId> = chosen.iter().copied().filter(|id| *id != redundant).collect();
            let goals = self.claims().chain(rest.iter().copied().map(Goal::Candidate));
            let users: Vec<Goal> = goals.filter(|goal| self.supports[goal].contains(&redundant)).collect();
            self.reset_circuits();
            let otherwise = |goal: Goal| match self.check_preservation(goal, &rest, MINIMIZE_CONFLICTS) {
                Preservation::Preserved(core) => Some((goal, core)),
                Preservation::Counterexample(_) | Preservation::Unknown => None,
            };
            if let Some(supports) = users.into_iter().map(otherwise).collect::<Option<Vec<_>>>() {
                self.supports.extend(supports);
                chosen = self.dependencies().0;
            }
        }
        chosen
    }

    /// The support of a goal.
    pub(crate) fn support_of(&self, goal: Goal) -> &[CandidateId] {
        self.supports.get(&goal).map_or(&[], Vec::as_slice)
    }

    /// Finds a counterexample to induction for a goal, with `held` assumed before the step.
    pub(crate) fn find_counterexample(
        &mut self,
        goal: Goal,
        held: &[CandidateId],
    ) -> Option<(InstanceId, StepExample)> {
        self.reset_circuits();
        let Preservation::Counterexample(circuit) = self.check_preservation(goal, held, MINIMIZE_CONFLICTS)
        else {
            return None;
        };
        self.counterexample_in(circuit, goal, held)
    }

    fn counterexample_in(
        &mut self,
        circuit: usize,
        goal: Goal,
        held: &[CandidateId],
    ) -> Option<(InstanceId, StepExample)> {
        let assumed = self.counterexample_assumptions(circuit, goal, held);
        let n_reasons = 1 + usize::from(self.is_after_step(goal));
        let (instance_id, step) = &mut self.circuits[circuit];
        Some((*instance_id, step.minimal_example(&assumed, &assumed[..n_reasons])?))
    }

    fn reset_circuits(&mut self) {
        self.circuits.iter_mut().for_each(|(_, step)| step.reset_solver());
    }

    fn check_preservation(&mut self, goal: Goal, held: &[CandidateId], conflicts: u64) -> Preservation {
        let mut core = Vec::new();
        for circuit in 0..self.circuits.len() {
            let assumed = self.counterexample_assumptions(circuit, goal, held);
            let step = &mut self.circuits[circuit].1;
            match step.is_satisfiable(&assumed, conflicts) {
                Some(true) => return Preservation::Counterexample(circuit),
                Some(false) => {
                    let gates = held.iter().zip(&assumed[assumed.len() - held.len()..]);
                    core.extend(gates.filter(|(_, gate)| step.is_in_core(**gate)).map(|(id, _)| *id));
                }
                None => return Preservation::Unknown,
            }
        }
        Preservation::Preserved(held.iter().copied().filter(|id| core.contains(id)).collect())
    }

    /// Builds the SAT assumptions for a counterexample, in this order: the negated goal, the step, the
    /// properties, and `held`.
    fn counterexample_assumptions(&mut self, circuit: usize, goal: Goal, held: &[CandidateId]) -> Vec<Gate> {
        let Claims { of_states, of_steps, .. } = self.claims;
        let is_after_step = self.is_after_step(goal);
        let step = &mut self.circuits[circuit].1;
        let goal_gate = match goal {
            Goal::Claim(at) if at >= of_states.len() => step.before(&of_steps[at - of_states.len()].1),
            Goal::Claim(at) if !is_after_step => step.before(&of_states[at]),
            Goal::Claim(at) => step.after(&of_states[at]),
            Goal::Candidate(assumption) => step.after(self.pool.formula(assumption)),
        };
        let mut assumed = vec![!goal_gate];
        assumed.extend(is_after_step.then(|| step.is_taken()));
        let known = of_states.iter().filter(|claim| !self.are_implied || is_type_constraint(claim));
        assumed.extend(
            known
                .chain(held.iter().map(|id| self.pool.formula(*id)))
                .map(|assumption| step.before(assumption)),
        );
        assumed
    }
}
