//! The pool of candidate invariants generated so far, and the sample states in which they must hold.
//!
//! Invariant: a live candidate is true in every state that was reached or is presumed reachable.
//!
//! A *language* is the set of clauses within the current size limits. A `Swarm` is a set of random walks,
//! with the states that they have visited.

use eval::compiled::Generator;
use sampling::Swarm;
use std::collections::BTreeSet;
use std::num::NonZero;
use std::thread;

use budget::Budget;
use eval::instance::Instance;
use eval::value::{State, Value};
use indexmap::IndexMap;
use lang::ids::{Id, define_id};
use lang::print_typed::expr as print;
use lang::typed::Expr;
use sampling::Dice;

use crate::candidate::Candidate;
use crate::precondition::Cube;
use crate::pretty::readable_formula;
use crate::result::Violation;
use crate::separate::{Clause, InternedState, Language, Separator};
use crate::states::{Explorer, InstanceId, InstanceSet, SAMPLE_DIVISOR};
use crate::vocabulary::WordId;

/// The initial and the maximum number of sample states of the first instance.
const FIRST_STATES: usize = 400;
const MAX_STATES: usize = 25_600;
/// The number of states of all instances at which the samples stop growing, to save memory.
const MAX_STATES_TO_DOUBLE: usize = 32_000;
/// The number of new candidates after which more states are sampled, as long as these falsify some.
const CANDIDATES_PER_GROWTH: usize = 8;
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
    /// The random walks of each instance, with the divisor of its sample size. An instance may occur twice.
    swarms: Vec<(Swarm<Generator<'a>>, usize)>,
    n_states: usize,
    /// The number of candidates at which more states are sampled next.
    next_growth: usize,
    /// The number of counterexamples that [`Self::learn`] was given.
    n_counterexamples: usize,
    /// The number at which the search pauses, if any.
    pause_at: Option<usize>,
    separator: Separator<'a>,
    candidates: IndexMap<Clause, (Candidate, Expr)>,
    alive: BTreeSet<CandidateId>,
    computed_facts: BTreeSet<CandidateId>,
    /// A violation of a property, if a walk has found one.
    pub(crate) violation: Option<Box<Violation>>,
}

impl<'a> Pool<'a> {
    /// Creates a pool without candidates and samples the first states.
    pub(crate) fn new(explorer: Explorer<'a>, instances: &'a InstanceSet, separator: Separator<'a>) -> Self {
        let (made, alive, violation) = Default::default();
        let mut pool = Self {
            explorer,
            instance_set: instances,
            swarms: Vec::new(),
            n_states: 0,
            next_growth: CANDIDATES_PER_GROWTH,
            n_counterexamples: 0,
            pause_at: None,
            separator,
            candidates: made,
            alive,
            computed_facts: BTreeSet::new(),
            violation,
        };
        for (instance, divisor) in instances.instances.iter().zip(instances.sample_divisors.iter().copied()) {
            pool.push_swarm(
                Swarm::new(Generator::new(explorer.sampling_task(instance)), explorer.options.seed),
                divisor,
            );
        }
        pool.grow_to(FIRST_STATES);
        pool
    }

    fn push_swarm(&mut self, swarm: Swarm<Generator<'a>>, divisor: usize) -> InstanceId {
        self.separator.add_instance(swarm.space.task().instance);
        self.swarms.push((swarm, divisor));
        InstanceId::from_index(self.swarms.len() - 1)
    }

    fn instance_ids(&self) -> impl Iterator<Item = InstanceId> + use<> {
        (0..self.swarms.len()).map(InstanceId::from_index)
    }

    /// The id of an instance. A new one is sampled, unless there is no room for it.
    pub(crate) fn adopt_instance(&mut self, instance: &Instance) -> Option<InstanceId> {
        let id = self.find_or_add_instance(instance, SAMPLE_DIVISOR / 4)?;
        if self.n_reached(id) == 0 {
            self.walk_all();
        }
        Some(id)
    }

    fn find_or_add_instance(&mut self, instance: &Instance, divisor: usize) -> Option<InstanceId> {
        self.instance_ids().find(|id| self.instance(*id) == instance).or_else(|| {
            let room = self.instance_set.spare.iter().find(|room| room.get().is_none())?;
            let task = self.explorer.sampling_task(room.get_or_init(|| instance.clone()));
            Some(self.push_swarm(Swarm::new(Generator::new(task), self.explorer.options.seed), divisor))
        })
    }

    pub(crate) fn instance(&self, id: InstanceId) -> &'a Instance {
        self.swarms[id.index()].0.space.task().instance
    }

    /// The instances that have states, with those that the walks have reached.
    pub(crate) fn samples(&self) -> Vec<(&Instance, Vec<&State>)> {
        let swarms = self.swarms.iter().map(|(swarm, _)| swarm).filter(|swarm| swarm.states().len() > 0);
        swarms.map(|swarm| (swarm.space.task().instance, swarm.states().collect())).collect()
    }

    /// The instances that have states, each repeated in proportion to its sample size.
    pub(crate) fn weighted_instances(&self) -> Vec<InstanceId> {
        let sampled = self.instance_ids().zip(&self.swarms).filter(|(id, _)| self.n_reached(*id) > 0);
        sampled.flat_map(|(id, (_, divisor))| std::iter::repeat_n(id, SAMPLE_DIVISOR / divisor)).collect()
    }

    /// The number of states that the walks have reached in an instance.
    pub(crate) fn n_reached(&self, id: InstanceId) -> usize {
        self.swarms[id.index()].0.states().len()
    }

    /// One of these states.
    pub(crate) fn sample(&self, id: InstanceId, dice: &Dice) -> Option<&State> {
        self.swarms[id.index()].0.states().nth(dice.below(self.n_reached(id)))
    }

    /// Whether a walk has met an expression that cannot be evaluated.
    pub(crate) fn has_evaluation_error(&self) -> bool {
        self.swarms.iter().any(|(swarm, _)| swarm.error.is_some())
    }

    /// The states that the walks have reached.
    pub(crate) fn reached_states(&self) -> Vec<(InstanceId, &State)> {
        let swarms = self.instance_ids().zip(&self.swarms);
        swarms.flat_map(|(id, (swarm, _))| swarm.states().map(move |state| (id, state))).collect()
    }

    /// Whether a variable holds a function with an infinite domain, which the SAT encoding cannot represent.
    pub(crate) fn has_infinite_function(&self) -> bool {
        let first = self.swarms.first().and_then(|(swarm, _)| swarm.states().next());
        first.is_some_and(|state| state.iter().any(has_infinite_function))
    }

    pub(crate) fn n_candidates(&self) -> usize {
        self.candidates.len()
    }

    pub(crate) fn candidate(&self, id: CandidateId) -> &Candidate {
        &self.candidates[id.index()].0
    }

    pub(crate) fn formula(&self, id: CandidateId) -> &Expr {
        &self.candidates[id.index()].1
    }

    /// A candidate as TLA+.
    pub(crate) fn text(&self, id: CandidateId) -> String {
        readable_formula(self.explorer.module, self.separator.vocabulary(), self.candidate(id)).text
    }

    /// Prepares a state for [`Self::holds`].
    pub(crate) fn intern(&mut self, instance: InstanceId, state: &State) -> InternedState {
        self.separator.intern(instance, state)
    }

    /// Whether a candidate is true in a state.
    pub(crate) fn holds(&mut self, id: CandidateId, state: &InternedState) -> bool {
        self.separator.holds(&self.candidates.keys()[id.index()], state)
    }

    /// The first of these candidates that reads a variable in `mask` and is not true in a state.
    pub(crate) fn first_false(
        &mut self,
        instance: InstanceId,
        state: &State,
        candidates: impl Iterator<Item = CandidateId>,
        mask: u64,
    ) -> Option<CandidateId> {
        let clauses = candidates.filter_map(|id| Some((id, self.candidates.get_index(id.index())?.0)));
        self.separator.first_false(instance, state, clauses, mask)
    }

    /// The candidates that are neither falsified nor banned.
    pub(crate) fn alive(&self) -> &BTreeSet<CandidateId> {
        &self.alive
    }

    /// Switches to another clause language.
    pub(crate) fn set_language(&mut self, language: Language) {
        self.separator.set_language(language);
        self.add_computed_facts();
    }

    /// Forgets the states that are only presumed reachable, and the bans.
    pub(crate) fn forget_presumptions(&mut self) {
        self.set_language(self.separator.language());
    }

    pub(crate) fn is_computed_fact(&self, id: CandidateId) -> bool {
        self.computed_facts.contains(&id)
    }

    /// Makes the computed facts of the current samples available, which are then preferred to new clauses.
    fn add_computed_facts(&mut self) {
        for (clause, candidate) in self.separator.computed_facts() {
            let id = self.add(clause, candidate);
            if self.computed_facts.insert(id) {
                tracing::debug!("computed {id:?}: {}", self.text(id));
            }
        }
    }

    /// Discards a candidate and prevents it from being generated again.
    pub(crate) fn ban(&mut self, id: CandidateId) {
        self.alive.remove(&id);
        self.separator.ban(self.candidates.keys()[id.index()].clone());
    }

    /// The largest word in these candidates that quantifies over numbers and compares them.
    ///
    /// Such a word, like "the next live process", may make a clause inductive on every finite instance, while the
    /// proof for all sizes needs an induction over those numbers.
    pub(crate) fn inductive_word(&self, candidates: &[CandidateId]) -> Option<WordId> {
        let words =
            candidates.iter().flat_map(|id| self.separator.words(&self.candidates.keys()[id.index()]));
        let size = |id: WordId| self.separator.word(id).n_ordered_nodes(self.explorer.module);
        words.map(|id| (size(id), id)).filter(|(size, _)| *size > 0).max().map(|(_, id)| id)
    }

    /// Discards all candidates with a word, and prevents new ones in this language.
    pub(crate) fn ban_word(&mut self, word: WordId) {
        tracing::debug!("banned {}", print(self.explorer.module, &self.separator.word(word).body));
        self.alive.retain(|id| !self.separator.words(&self.candidates.keys()[id.index()]).contains(&word));
        self.separator.ban_word(word);
    }

    /// Whether the search must end, because it found a violation, used up its budget or was stopped.
    pub(crate) fn is_over(&self) -> bool {
        let is_paused = self.pause_at.is_some_and(|limit| self.n_counterexamples >= limit);
        self.violation.is_some() || self.separator.is_over() || is_paused
    }

    /// Limits the work of the search that begins now.
    pub(crate) fn set_allowance(&mut self, allowance: Budget) {
        self.separator.set_allowance(allowance);
        self.pause_at = None;
    }

    /// Makes the search end after this many more counterexamples, or lifts that limit.
    pub(crate) fn pause_after(&mut self, n_more: Option<usize>) {
        self.pause_at = n_more.map(|n_more| self.n_counterexamples + n_more);
    }

    /// Learns a new candidate that is false in a state, and preferably in its variations, if the language has
    /// one.
    pub(crate) fn learn(
        &mut self,
        instance: InstanceId,
        state: &State,
        variations: &[State],
        cube: Option<&Cube>,
    ) -> Option<CandidateId> {
        self.n_counterexamples += 1;
        // When many candidates are generated, most are not invariants, and more states are the cheapest way
        // to find out.
        if self.candidates.len() >= self.next_growth {
            self.grow();
        }
        let (clause, candidate) = self.separator.separate(instance, state, variations, cube)?;
        Some(self.add(clause, candidate))
    }

    /// The candidate that negates a cube of a state, if one holds in the samples.
    pub(crate) fn negate(&mut self, instance: InstanceId, state: &State, cube: &Cube) -> Option<CandidateId> {
        let (clause, candidate) = self.separator.negate_cube(instance, state, cube)?;
        Some(self.add(clause, candidate))
    }

    /// The simple facts that hold in all sample states.
    pub(crate) fn shortcuts(&mut self) -> Vec<CandidateId> {
        let facts = self.separator.shortcuts().into_iter();
        facts.map(|(clause, candidate)| self.add(clause, candidate)).collect()
    }

    fn add(&mut self, clause: Clause, candidate: Candidate) -> CandidateId {
        let entry = self.candidates.entry(clause);
        let id = CandidateId::from_index(entry.index());
        let formula = candidate.formula(self.explorer.protocol.next.span);
        entry.or_insert((candidate, formula));
        self.alive.insert(id);
        id
    }

    /// Presumes a state reachable because no invariant of the current language excludes it; the same then
    /// holds for its successors. If one of these states falsifies one of the `claims`, returns it: this
    /// language cannot prove it.
    pub(crate) fn presume_reachable(
        &mut self,
        instance_id: InstanceId,
        state: State,
        claims: &[usize],
    ) -> Option<usize> {
        let mut swarm = Swarm::starting_in(
            self.swarms[instance_id.index()].0.space.fork(),
            state,
            self.explorer.options.seed,
        );
        let violated =
            self.explorer.walk(&mut swarm, PRESUMED_SUCCESSORS).filter(|(_, it)| claims.contains(it));
        let n_good = self.separator.n_good();
        swarm.states().for_each(|state| self.separator.add_good_state(instance_id, state, false));
        if violated.is_none() {
            self.drop_false(n_good);
        }
        violated.map(|(_, claim)| claim)
    }

    /// Samples more states, unless that has been done.
    pub(crate) fn grow_once(&mut self) {
        if self.n_states == FIRST_STATES {
            self.grow();
        }
    }

    /// Doubles the number of sample states, and again while that falsifies several candidates.
    fn grow(&mut self) {
        // Plain walks soon stop finding states of a new kind, so the main instances get novelty-guided ones too.
        if self.n_states == FIRST_STATES {
            for id in self.instance_ids() {
                if self.swarms[id.index()].1 < SAMPLE_DIVISOR {
                    let swarm = Swarm::with_novelty(
                        Generator::new(self.swarms[id.index()].0.space.task()),
                        self.explorer.options.seed,
                    );
                    self.push_swarm(swarm, 2 * self.swarms[id.index()].1);
                }
            }
            for instance in self.explorer.unusual_instances() {
                self.find_or_add_instance(&instance, SAMPLE_DIVISOR / 2);
            }
        }
        let n_before = self.alive.len();
        loop {
            let n_alive = self.alive.len();
            if self.separator.n_good() < MAX_STATES_TO_DOUBLE {
                self.grow_to(MAX_STATES.min(2 * self.n_states));
            }
            if self.alive.len() + 1 >= n_alive || self.separator.is_over() {
                break;
            }
        }
        self.add_computed_facts();
        let n_candidates = self.candidates.len();
        self.next_growth =
            CANDIDATES_PER_GROWTH + if self.alive.len() < n_before { n_candidates } else { 2 * n_candidates };
    }

    /// Samples up to `n_states` states of the first instance, and a proportional number of each other
    /// instance.
    fn grow_to(&mut self, n_states: usize) {
        if self.n_states < n_states {
            self.n_states = n_states;
            self.walk_all();
            tracing::debug!(n_states = self.separator.n_good(), "sampled reachable states");
        }
    }

    /// Continues the walks of each instance up to its sample size.
    fn walk_all(&mut self) {
        let (explorer, n_states, n_good) = (self.explorer, self.n_states, self.separator.n_good());
        let known: Vec<_> = self.instance_ids().map(|id| (id, self.n_reached(id))).collect();
        let n_workers = thread::available_parallelism().map_or(1, NonZero::get);
        let walks = budget::threads::map(n_workers, &mut self.swarms, |_, (swarm, divisor)| {
            budget::measure(|| explorer.walk(swarm, n_states / *divisor))
        });

        for ((id, n_known), (violated, work)) in known.into_iter().zip(walks) {
            budget::charge(work);
            let swarm = &self.swarms[id.index()].0;
            if let (Some((state, claim)), None) = (violated, &self.violation) {
                self.violation = self.explorer.violation_from_walk(swarm, state, claim);
            }
            swarm.states().skip(n_known).for_each(|state| self.separator.add_good_state(id, state, true));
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
