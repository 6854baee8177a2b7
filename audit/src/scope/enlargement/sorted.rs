//! The neighbors of a small instance of a typed module, where no configured model can be enlarged. The evaluator with sorts
//! also knows constant operators and infinite values.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::time::Duration;

use budget::Budget;
use budget::stop::Stop;
use eval::compiled::{Converter, Generator};
use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::instance::{Constant, Instance, Sizes, assumed_conjuncts, instances_until};
use eval::search::{Confirmation, Predicate, SearchTask, confirm_trace, conjuncts};
use eval::show::Names;
use eval::specification::{SafetySpec, invariance_claim};
use eval::successors::SpecPlan;
use instances::neighbors::Values;
use instances::neighbors::resize::{predecessor, size};
use lang::print_typed;
use lang::typed::walk::reachable_constants;
use lang::typed::{ConstantId, Expr, Fact, Module};
use sampling::Swarm;

use super::{Neighborhood, Obstacle, Source, describe, with_changes};
use crate::scope::witnesses::{Claim, violated_although_proved};
use crate::statuses::checks::Failure;

/// The work on the first instance and again on all its neighbors, on one instance, and on the walks in a witness.
const TOTAL_WORK: Duration = Duration::from_millis(1_500);
const WORK_PER_INSTANCE: Duration = Duration::from_millis(200);
const WORK_ON_WALKS: Duration = Duration::from_millis(30);
/// The sizes of the sets in the instances to start from, in the order in which they are tried.
const FIRST_SIZES: [u32; 5] = [3, 2, 1, 4, 7];
/// The number of values of constants that one enumeration tries, and of its instances in which a state is searched for.
const MAX_TRIES: u32 = 5_000;
const MAX_INSTANCES: usize = 20;
/// The number of states in which the invariants are evaluated.
const N_STATES: usize = 20;

/// The neighbors of an instance, for the theorems about one specification.
pub(in crate::scope) struct OfInstance<'m> {
    evaluation: Evaluation<'m>,
    instance: Instance,
    converter: Converter<'m>,
    /// The finite values of the instance.
    values: Values,
    /// The instances of the witnesses.
    witnesses: BTreeMap<Values, (Instance, Names<'m>)>,
    budget: Budget,
}

/// A module, and perhaps one of its specifications.
struct Evaluation<'m> {
    module: &'m Module,
    specification: Option<(&'m SafetySpec, SpecPlan<'m>)>,
    stop: &'m Stop,
}

impl<'m> OfInstance<'m> {
    /// The neighbors of the first instance that is found. No number of the assumptions is above `literal`.
    pub(in crate::scope) fn new(
        module: &'m Module,
        specification: Option<&'m SafetySpec>,
        literal: i64,
        stop: &'m Stop,
    ) -> Option<Self> {
        let specification = specification.map(|it| (it, SpecPlan::new(module, it)));
        let evaluation = Evaluation { module, specification, stop };
        let budget = Budget::new(TOTAL_WORK);
        // A number may have to exceed those of the module, or to be a multiple of another.
        let instance = [3, literal.max(3) + 1, 3 * literal.max(3) + 4].into_iter().find_map(|highest| {
            FIRST_SIZES.into_iter().find_map(|size| {
                // With full sets, the enumeration need not try their subsets before it adds an element.
                let free = Sizes::all(module, size, -1..=highest);
                [free.clone().with_full_sets(module), free]
                    .iter()
                    .find_map(|sizes| evaluation.enumerate(sizes, budget))
            })
        })?;

        let converter = Converter::new(Names::new(module, &instance));
        let mut values = Values::new();
        for (symbol, constant) in module.constants.iter().zip(&instance.constants) {
            if let Constant::Value(value) = constant
                && value.is_finite()
                && module.constants.iter().filter(|it| it.name == symbol.name).count() == 1
            {
                values.insert(symbol.name.clone(), converter.plain(value));
            }
        }
        let budget = Budget::new(TOTAL_WORK);
        Some(Self { evaluation, instance, converter, values, witnesses: BTreeMap::new(), budget })
    }

    /// The instance of a neighbor, with the names of its elements.
    fn witness(&self, changed: &Values) -> Result<(Instance, Names<'m>), Obstacle> {
        let module = self.evaluation.module;
        let unknown = |reason: &str| Obstacle::of_module(reason.to_owned(), false, &Values::new());
        let out_of_work = || Obstacle {
            source: Source::Work,
            ..unknown("the assumptions and the initial predicate are too costly to evaluate")
        };
        // The evaluator does not know the parts of assumptions that have no sorts.
        let mut constrained = module.left_out.iter().flat_map(|it| &it.constants);
        if constrained.any(|id| changed.contains_key(&module.constants[*id].name)) {
            return Err(unknown("an assumption has no sorts"));
        }
        let budget = Budget::new(WORK_PER_INSTANCE.min(self.budget.left()));
        let is_over = || budget.is_exhausted() || self.evaluation.stop.is_set();
        if is_over() {
            return Err(out_of_work());
        }
        let Some((mut instance, names)) = self.converter.with_constants(&self.instance, changed, predecessor)
        else {
            return Err(Obstacle {
                source: Source::Work,
                ..unknown("the other constants cannot be extended")
            });
        };
        let highest = with_changes(&self.values, changed).values().map(size).max().unwrap_or(0);
        instance.integers = -1..=highest.max(*self.instance.integers.end());

        let truth = |bounds, conjunct| {
            Evaluator::new(module, &instance, bounds)
                .until(&is_over)
                .formula(conjunct, Moment::default())
                .ok()
        };
        for (position, (fact, conjunct)) in assumed_conjuncts(module).into_iter().enumerate() {
            let strict = truth(Bounds::Strict, conjunct);
            if strict == Some(true) {
                continue;
            }
            if is_over() {
                return Err(out_of_work());
            }
            // A formula such as `\E k \in Nat : N = 2 * k` has no value if it is false.
            let may_be_false = strict.or_else(|| truth(Bounds::Bounded, conjunct)) == Some(false);
            if let Some(found) = self.with_other_operators(&instance, conjunct) {
                let names = Names::new(module, &found);
                return Ok((found, names));
            }
            return Err(Obstacle { may_be_false, ..obstacle_of(module, fact, conjunct, position, strict) });
        }

        if self.evaluation.has_state(&instance, &is_over) {
            Ok((instance, names))
        } else if is_over() {
            Err(out_of_work())
        } else {
            Err(Obstacle::of_module("no initial state was found".to_owned(), false, &self.values))
        }
    }

    /// An instance with the same finite values, if an assumption depends on another constant. The search cannot change that.
    fn with_other_operators(&self, instance: &Instance, assumption: &Expr) -> Option<Instance> {
        let module = self.evaluation.module;
        let is_given = |id: &ConstantId| self.values.contains_key(&module.constants[*id].name);
        if reachable_constants(module, [assumption]).iter().all(is_given) {
            return None;
        }
        let given =
            module.constants.ids().filter(is_given).map(|id| (id, instance.constants[id].clone())).collect();
        let sizes = Sizes { members: instance.sizes.clone(), integers: instance.integers.clone(), given };
        self.evaluation.enumerate(&sizes, self.budget)
    }
}

/// The obstacle that a conjunct of an assumption is not true.
fn obstacle_of(
    module: &Module,
    fact: &Fact,
    conjunct: &Expr,
    position: usize,
    truth: Option<bool>,
) -> Obstacle {
    let name = if fact.name.contains('@') { print_typed::expr(module, conjunct) } else { fact.name.clone() };
    let constants =
        reachable_constants(module, [conjunct]).into_iter().map(|id| module.constants[id].name.clone());
    Obstacle::of_assumption(&name, Source::Written(position), truth, constants.collect())
}

impl Evaluation<'_> {
    /// The first instance of some sizes that satisfies the assumptions and has a state.
    fn enumerate(&self, sizes: &Sizes, limit: Budget) -> Option<Instance> {
        let budget = Budget::new(WORK_PER_INSTANCE.min(limit.left()));
        let is_over = || budget.is_exhausted() || self.stop.is_set();
        if is_over() {
            return None;
        }
        let n_tries = Cell::new(0);
        let is_enough = || n_tries.replace(n_tries.get() + 1) > MAX_TRIES || is_over();
        // An assumption that cannot be evaluated in one instance seldom can in the next.
        let confirmed =
            instances_until(self.module, sizes, &is_enough).take_while(|it| it.undecided.is_empty());
        confirmed.map(|it| it.instance).take(MAX_INSTANCES).find(|it| self.has_state(it, &is_over))
    }

    fn has_state(&self, instance: &Instance, is_over: &dyn Fn() -> bool) -> bool {
        self.specification.as_ref().is_none_or(|(_, steps)| {
            Swarm::new(Generator::new(SearchTask::unchecked(steps, instance)), 0).has_initial_state(is_over)
        })
    }
}

impl Neighborhood for OfInstance<'_> {
    fn values(&self) -> &Values {
        &self.values
    }

    fn is_infinite(&self, constant: &str) -> bool {
        let all = self.evaluation.module.constants.iter().zip(&self.instance.constants);
        let mut named = all.filter(|(symbol, _)| symbol.name == constant).peekable();
        named.peek().is_some()
            && named.all(|(_, it)| matches!(it, Constant::Value(value) if !value.is_finite()))
    }

    /// The implicit assumptions are facts of the typed module.
    fn evaluable(&self, _: &[String]) -> Vec<String> {
        Vec::new()
    }

    fn obstacle(&mut self, changed: &Values, _: &[String]) -> Option<Obstacle> {
        self.witness(changed).map(|found| self.witnesses.insert(changed.clone(), found)).err()
    }

    fn find_violation(&self, changed: &Values, claims: &[Claim<'_>]) -> Option<Failure> {
        let Evaluation { module, specification, stop } = &self.evaluation;
        let (specification, steps) = specification.as_ref()?;
        let (instance, names) = self.witnesses.get(changed)?;
        let mut owners: Vec<&Fact> = Vec::new();
        let mut predicates: Vec<Predicate> = Vec::new();
        for Claim { theorem, .. } in claims {
            for invariant in invariance_claim(module, theorem).into_iter().flat_map(|it| it.invariants) {
                predicates.extend(conjuncts(module, &theorem.name, &invariant));
                owners.resize(predicates.len(), theorem);
            }
        }

        let task = SearchTask { steps, instance, predicates: &predicates };
        let mut swarm = Swarm::new(Generator::new(task), 0);
        let walks = Budget::new(WORK_ON_WALKS);
        swarm.grow(N_STATES, &|| walks.is_exhausted() || stop.is_set());

        let tests = Budget::new(WORK_ON_WALKS);
        let is_over = || tests.is_exhausted() || stop.is_set();
        let mut deepest_first = (0..swarm.states().len()).rev().take_while(|_| !is_over());
        let (state, position) = deepest_first
            .find_map(|at| Some((at, swarm.examine(at, |space, it| space.false_predicate(it, &is_over))?)))?;

        let trace = swarm.space.trace(swarm.path_to(state))?;
        let confirmation = confirm_trace(task, specification, &trace, &predicates[position]);
        let evidence =
            format!("this state is reachable:\n  {}", names.state(trace.states.last()?).join("\n  "));
        matches!(confirmation, Confirmation::Confirmed)
            .then(|| violated_although_proved(owners[position], &describe(changed), evidence))
    }
}
