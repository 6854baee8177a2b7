//! The pool of candidate invariants generated so far, and the sample states in which they must hold.
//!
//! Invariant: a live candidate is true in every state that was reached or is presumed reachable.
//!
//! A *language* is the set of clauses within the current size limits. A `Swarm` is a set of random walks,
//! with the states that they have visited.

use std::collections::BTreeSet;
use std::panic::resume_unwind;
use std::thread;

use eval::search::Swarm;
use eval::value::{State, Value};
use indexmap::IndexMap;
use lang::ids::{Id, define_id};
use lang::typed::Expr;
use refute::StepExample;

use crate::candidate::Candidate;
use crate::result::Violation;
use crate::separate::{Clause, Language, Separator};
use crate::states::{Explorer, InstanceId, InstanceSet, STACK_BYTES};

/// The initial and the maximum number of sample states of the first instance.
const FIRST_STATES: usize = 400;
const MAX_STATES: usize = 25_600;
/// The number of states explored from a state that is presumed reachable.
const PRESUMED_SUCCESSORS: usize = 40;

define_id! {
    /// The index of a candidate in the pool.
    pub(crate) struct CandidateId;
}

/// The generated candidates and the sample states.
pub(crate) struct Pool<'a> {
    explorer: Explorer<'a>,
    instance_set: &'a InstanceSet,
    /// The random walks of each instance.
    swarms: Vec<Swarm<'a>>,
    n_states: usize,
    /// The number of counterexamples that [`Self::exclude`] was given.
    n_counterexamples: usize,
    separator: Separator<'a>,
    candidates: IndexMap<Clause, (Candidate, Expr)>,
    alive: BTreeSet<CandidateId>,
    /// A violation of a property, if a walk has found one.
    pub(crate) violation: Option<Box<Violation>>,
}

impl<'a> Pool<'a> {
    /// Creates a pool without candidates and samples the first states.
    pub(crate) fn new(explorer: Explorer<'a>, instances: &'a InstanceSet, separator: Separator<'a>) -> Self {
        let swarms = instances
            .instances
            .iter()
            .map(|instance| Swarm::new(explorer.task(instance), explorer.options.seed))
            .collect();
        let (made, alive, violation) = Default::default();
        let mut pool = Self {
            explorer,
            instance_set: instances,
            swarms,
            n_states: 0,
            n_counterexamples: 0,
            separator,
            candidates: made,
            alive,
            violation,
        };
        pool.grow_to(FIRST_STATES);
        pool
    }

    /// The states that the walks have reached.
    pub(crate) fn reached_states(&self) -> Vec<(InstanceId, &State)> {
        let swarms = self.instance_set.instances.ids().zip(&self.swarms);
        swarms
            .flat_map(|(instance_id, swarm)| swarm.states().map(move |state| (instance_id, state)))
            .collect()
    }

    /// The name of a variable that holds a function with an infinite domain, which the SAT encoding cannot
    /// represent.
    pub(crate) fn infinite_function(&self) -> Option<String> {
        let first = self.swarms.first()?.states().next()?;
        let (id, _) = first.iter_enumerated().find(|(_, value)| has_infinite_function(value))?;
        Some(self.explorer.module.variables[id].name.clone())
    }

    pub(crate) fn candidate(&self, id: CandidateId) -> &Candidate {
        &self.candidates[id.index()].0
    }

    pub(crate) fn formula(&self, id: CandidateId) -> &Expr {
        &self.candidates[id.index()].1
    }

    /// The candidates that are neither falsified nor banned.
    pub(crate) fn alive(&self) -> &BTreeSet<CandidateId> {
        &self.alive
    }

    /// Switches to another clause language.
    pub(crate) fn set_language(&mut self, language: Language) {
        self.separator.set_language(language);
    }

    /// Discards a candidate and prevents it from being generated again.
    pub(crate) fn ban(&mut self, id: CandidateId) {
        if self.alive.remove(&id) {
            self.separator.ban(self.candidates.keys()[id.index()].clone());
        }
    }

    /// Whether the search must end, because it found a violation, used up its budget or was stopped.
    pub(crate) fn is_over(&self) -> bool {
        let is_spent =
            self.explorer.options.budget.is_some_and(|it| self.n_counterexamples > it.n_counterexamples);
        self.violation.is_some() || is_spent || self.explorer.stop.is_set()
    }

    /// Finds a candidate outside `held` that excludes the state before a counterexample step: the cheapest
    /// live one, or else a new one if the language has any.
    pub(crate) fn exclude(
        &mut self,
        instance_id: InstanceId,
        case: &StepExample,
        held: &[CandidateId],
    ) -> Option<CandidateId> {
        self.n_counterexamples += 1;
        let state = &case.before;
        let mut known: Vec<CandidateId> =
            self.alive.iter().copied().filter(|id| !held.contains(id)).collect();
        known.sort_by_key(|id| self.candidate(*id).cost);
        let clauses = known.iter().filter_map(|id| Some(self.candidates.get_index(id.index())?.0));
        if let Some(position) = self.separator.first_false(instance_id, state, clauses) {
            return Some(known[position]);
        }
        // When many candidates are generated, most are not invariants, and more states are the cheapest way
        // to find out.
        if self.candidates.len().pow(2) > self.n_states {
            self.grow();
        }
        let (clause, candidate) = self.separator.separate(instance_id, state, &case.variations)?;
        let entry = self.candidates.entry(clause);
        let id = CandidateId::from_index(entry.index());
        let formula = candidate.formula(self.explorer.protocol.next.span);
        entry.or_insert((candidate, formula));
        // If the candidate was already live, the SAT encoding and the evaluator disagree about it, so it is
        // unusable.
        if !self.alive.insert(id) {
            self.ban(id);
        }
        Some(id)
    }

    /// Presumes a state reachable because no invariant of the current language excludes it; the same then
    /// holds for its successors. If one of these states falsifies a property, returns its index: this
    /// language cannot prove it.
    pub(crate) fn presume_reachable(&mut self, instance_id: InstanceId, state: State) -> Option<usize> {
        let mut swarm = self.swarms[instance_id.index()].restarted(state, self.explorer.options.seed);
        let violated = self.explorer.walk(&mut swarm, PRESUMED_SUCCESSORS);
        let n_good = self.separator.n_good();
        swarm.states().for_each(|state| self.separator.add_good_state(instance_id, state, false));
        if violated.is_none() {
            self.drop_false(n_good);
        }
        violated.map(|(_, claim)| claim)
    }

    /// Doubles the number of sample states.
    pub(crate) fn grow(&mut self) {
        self.grow_to(MAX_STATES.min(2 * self.n_states));
    }

    /// Samples up to `n_states` states of the first instance, and a proportional number of each other
    /// instance.
    pub(crate) fn grow_to(&mut self, n_states: usize) {
        if self.n_states >= n_states {
            return;
        }
        self.n_states = n_states;
        let n_good = self.separator.n_good();
        let (explorer, instances) = (self.explorer, self.instance_set);
        let walked: Vec<_> = thread::scope(|scope| {
            let threads =
                instances.instances.ids().zip(self.swarms.iter_mut()).map(|(instance_id, swarm)| {
                    let n_known = swarm.states().len();
                    thread::Builder::new().stack_size(STACK_BYTES).spawn_scoped(scope, move || {
                        (n_known, explorer.walk(swarm, n_states / instances.sample_divisors[instance_id]))
                    })
                });
            let threads: Vec<_> = threads.collect();
            threads
                .into_iter()
                .map(|handle| {
                    handle.expect("a thread starts").join().unwrap_or_else(|panic| resume_unwind(panic))
                })
                .collect()
        });
        for (instance_id, (n_known, violated)) in instances.instances.ids().zip(walked) {
            let swarm = &self.swarms[instance_id.index()];
            if let (Some((state, claim)), None) = (violated, &self.violation) {
                self.violation = self.explorer.violation_from_walk(swarm, state, claim);
            }
            swarm
                .states()
                .skip(n_known)
                .for_each(|state| self.separator.add_good_state(instance_id, state, true));
        }
        self.drop_false(n_good);
    }

    fn drop_false(&mut self, n_good: usize) {
        self.alive.retain(|id| {
            self.explorer.stop.is_set()
                || self.separator.holds_since(&self.candidates.keys()[id.index()], n_good)
        });
    }
}

fn has_infinite_function(value: &Value) -> bool {
    if let Value::Function(entries) = value {
        entries.iter().any(|(_, value)| has_infinite_function(value))
    } else if let Value::Record(_, _, items) | Value::Tuple(items) = value {
        items.iter().any(has_infinite_function)
    } else {
        matches!(value, Value::Sparse(_))
    }
}
