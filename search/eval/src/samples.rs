//! The store of samples: small instances of a specification, each with some of its reachable states.
//!
//! Inference, the search for liveness proofs, vacuity checks and the search for traces all take their instances
//! from here, so each size is enumerated and probed once. The searches for violations add the states that they reach.
//!
//! Invariant: no assumption is false in a sampled instance, and every sampled state is reachable.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use budget::Budget;
use lang::print_typed::expr as print;
use lang::sort::Sort;
use lang::typed::walk::reachable_constants;
use lang::typed::{ConstantId, ExprKind, FactKind, Module};
use sampling::Swarm;

use crate::compiled::Generator;
use crate::instance::{Arbitrary, Constant, EnumeratedInstance, Instance, Sizes, instances_until};
use crate::search::SearchTask;
use crate::successors::{SpecPlan, SuccessorError};
use crate::value::{State, Value};

/// The work on the instances of one size, unless the store was given another allowance.
const DEFAULT_ALLOWANCE: Duration = Duration::from_millis(700);
/// The number of instances of one size.
const N_INSTANCES: usize = 5;
/// The number of constant values that are tried to find instances.
pub const MAX_TRIES: u32 = 20_000;
/// The number of instances that are scanned while skipping those in which a constant set is empty.
const MAX_SCANNED: usize = 200;
/// The number of states of a sample, and of the walks without a new state after which it is complete.
const N_STATES: usize = 60;
const MAX_FRUITLESS_WALKS: usize = 4;
/// The number of searches whose states are kept for one specification.
const N_SEARCHES: usize = 8;

/// The size of an instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Size {
    /// The number of members of the largest constant set of each sort.
    pub members: u32,
    /// The greatest integer.
    pub highest: i64,
}

/// An instance that has states.
#[derive(Clone, Debug)]
pub struct Sample {
    /// The instance.
    pub instance: Instance,
    /// Whether the evaluator has confirmed all assumptions, with `Nat` infinite.
    pub is_confirmed: bool,
    /// The states that short random walks have reached.
    pub states: Vec<State>,
    /// The number of actions that they have taken.
    pub n_actions: usize,
    /// Whether one of them has ended at an undefined term.
    pub meets_undefined: bool,
}

impl Sample {
    /// Walks in an instance. Returns `Ok(None)` if it has no initial state.
    pub fn of(
        steps: &SpecPlan<'_>,
        found: EnumeratedInstance,
        is_over: &dyn Fn() -> bool,
    ) -> Result<Option<Self>, SuccessorError> {
        let mut swarm = Swarm::new(Generator::new(SearchTask::unchecked(steps, &found.instance)), 0);
        swarm.max_fruitless = MAX_FRUITLESS_WALKS;
        swarm.grow(N_STATES, is_over);

        let states: Vec<State> = swarm.states().cloned().collect();
        let n_actions = swarm.n_actions_taken();
        let meets_undefined = swarm.error.as_ref().is_some_and(SuccessorError::is_undefined);
        if let Some(error) = swarm.error.take().filter(|_| n_actions == 0) {
            return Err(error);
        }
        drop(swarm);

        let sample = Self {
            instance: found.instance,
            is_confirmed: found.undecided.is_empty(),
            states,
            n_actions,
            meets_undefined,
        };
        Ok((!sample.states.is_empty()).then_some(sample))
    }

    /// Its instance, with values for undefined terms if walks need them to go on.
    pub fn instance_for_walks(&self) -> Instance {
        self.instance.with_undefined(self.meets_undefined.then_some(Arbitrary::First))
    }

    /// Grows with the numbers of states and actions.
    fn activity(&self) -> usize {
        self.states.len().min(N_STATES) * (self.n_actions + 4)
    }
}

/// The first of some samples, unless another shows much more activity. Instances are enumerated with the most
/// typical constants first.
pub fn most_typical<'s>(mut samples: impl Iterator<Item = &'s Sample> + Clone) -> Option<&'s Sample> {
    let most = samples.clone().map(Sample::activity).max()?;
    samples.find(|sample| 3 * sample.activity() > 2 * most)
}

/// The samples of one size.
#[derive(Debug, Default)]
pub struct SamplesOfSize {
    /// Those without an empty constant set come first.
    pub all: Vec<Sample>,
    /// The first reason why an instance had no steps.
    pub error: Option<SuccessorError>,
}

/// Some of the states that a search for a violation has reached in an instance.
#[derive(Debug)]
pub struct VisitedStates {
    /// The instance, which may be large.
    pub instance: Instance,
    /// The states, the last one first.
    pub states: Vec<State>,
}

/// The samples of the specifications of one module, under any assumptions.
#[derive(Debug)]
pub struct Samples {
    allowance: Duration,
    known: Mutex<BTreeMap<(String, Size), Arc<SamplesOfSize>>>,
    visited: Mutex<BTreeMap<String, Vec<Arc<VisitedStates>>>>,
}

impl Default for Samples {
    fn default() -> Self {
        Self::new(DEFAULT_ALLOWANCE)
    }
}

impl Samples {
    /// An empty store that may do this much work for each size.
    pub fn new(allowance: Duration) -> Self {
        Self { allowance, known: Mutex::default(), visited: Mutex::default() }
    }

    /// The samples of a specification, under the assumptions of its module.
    pub fn of_size(
        &self,
        steps: &SpecPlan<'_>,
        size: Size,
        is_stopped: &dyn Fn() -> bool,
    ) -> Arc<SamplesOfSize> {
        let size = if has_integers(steps.module()) { size } else { Size { highest: 2, ..size } };
        let known = || self.known.lock().unwrap_or_else(PoisonError::into_inner);
        let key = (identity(steps), size);
        if let Some(samples) = known().get(&key) {
            return Arc::clone(samples);
        }

        let samples = Arc::new(self.probe(steps, size, is_stopped));
        if !is_stopped() {
            known().insert(key, Arc::clone(&samples));
        }
        samples
    }

    /// Keeps a selection of reachable states, with the last among them.
    pub fn add(&self, steps: &SpecPlan<'_>, instance: &Instance, states: &[&State]) {
        let selected = states.iter().rev().step_by(states.len().div_ceil(N_STATES).max(1));
        let new = VisitedStates { instance: instance.clone(), states: selected.copied().cloned().collect() };

        let mut visited = self.visited.lock().unwrap_or_else(PoisonError::into_inner);
        let kept = visited.entry(identity(steps)).or_default();
        kept.insert(0, Arc::new(new));
        kept.truncate(N_SEARCHES);
    }

    /// The states that were [added](Self::add) for a specification under the assumptions of its module, the latest first.
    pub fn visited(&self, steps: &SpecPlan<'_>) -> Vec<Arc<VisitedStates>> {
        let visited = self.visited.lock().unwrap_or_else(PoisonError::into_inner);
        visited.get(&identity(steps)).cloned().unwrap_or_default()
    }

    /// Walks in the first instances of a size.
    fn probe(&self, steps: &SpecPlan<'_>, size: Size, is_stopped: &dyn Fn() -> bool) -> SamplesOfSize {
        let (module, budget) = (steps.module(), Budget::new(self.allowance));
        let sizes = Sizes::all(module, size.members, -1..=size.highest);
        let (n_tries, half) = (Cell::new(0), Budget::new(self.allowance / 2));
        let is_enough =
            || n_tries.replace(n_tries.get() + 1) > MAX_TRIES || half.is_exhausted() || is_stopped();

        // If constant sets are disjoint, the first instances give all elements to one and leave the others empty.
        let (used, mut seen, mut degenerate) = (used_constants(module), Vec::new(), Vec::new());
        let is_usual = |found: &EnumeratedInstance| {
            let values: Vec<Constant> = used.iter().map(|id| found.instance.constants[*id].clone()).collect();
            if seen.contains(&values) {
                return false;
            }
            seen.push(values);
            degenerate.extend(found.instance.has_empty_set().then(|| found.clone()));
            !found.instance.has_empty_set()
        };
        let mut usual = instances_until(module, &sizes, &is_enough)
            .take_while(|found| found.instance.has_distinct_model_values(module))
            .take(MAX_SCANNED)
            .filter(is_usual);

        let mut error = None;
        let mut walk = |found: EnumeratedInstance| {
            // Even a walk without work would compile the specification.
            if budget.is_exhausted() || is_stopped() {
                return None;
            }
            let own = Budget::new(self.allowance);
            let sample = Sample::of(steps, found, &|| own.is_exhausted() || is_stopped());
            sample.map_err(|it| error.get_or_insert(it)).ok().flatten()
        };

        let first: Vec<EnumeratedInstance> = usual.by_ref().take(N_INSTANCES).collect();
        let n_left = N_INSTANCES - first.len();
        let mut all: Vec<Sample> = first.into_iter().filter_map(&mut walk).collect();
        if all.is_empty() {
            // The initial predicate may constrain the constants more than the assumptions do.
            all.extend(usual.find_map(&mut walk));
        }
        drop(usual);
        all.extend(degenerate.into_iter().take(n_left).filter_map(walk));
        SamplesOfSize { all, error }
    }
}

impl Instance {
    /// Whether some constant is the empty set.
    pub fn has_empty_set(&self) -> bool {
        self.constants.iter().any(|constant| *constant == Constant::Value(Value::set([])))
    }

    /// Whether no constant is an infinite set.
    pub fn is_finite(&self) -> bool {
        !self.constants.iter().any(|it| matches!(it, Constant::Value(Value::Infinite(_))))
    }
}

/// A text that tells the specifications, assumptions and sorts of one module apart.
fn identity(steps: &SpecPlan<'_>) -> String {
    let (module, (init, next)) = (steps.module(), steps.formulas());
    let assumed =
        module.facts.iter().filter(|fact| fact.kind != FactKind::Theorem).map(|fact| &fact.statement);
    let assumed = assumed.filter(|formula| !matches!(formula.kind, ExprKind::Bool(true)));

    let formulas: Vec<String> = assumed.chain([init, next]).map(|it| print(module, it)).collect();
    let sorts: Vec<&Sort> = module.constants.iter().chain(&module.variables).map(|it| &it.sort).collect();
    format!("{formulas:?} {sorts:?} {:?}", module.sorts.records)
}

/// The constants that some assumption or theorem depends on. A TLC model often declares others, such as `a1` and
/// `a2` for the members of a set.
fn used_constants(module: &Module) -> BTreeSet<ConstantId> {
    reachable_constants(module, module.facts.iter().map(|fact| &fact.statement))
}

/// Whether the value of some constant or variable contains integers.
fn has_integers(module: &Module) -> bool {
    let mut found = false;
    for symbol in module.variables.iter().chain(&module.constants) {
        module.sorts.visit(&symbol.sort, &mut |part| found |= *part == Sort::Int);
    }
    found
}
