//! Searches for [witnesses](crate::scope::witnesses) among the finite instances of a typed module, where no configured model
//! can be enlarged.

use eval::compiled::Generator;
use sampling::Swarm;
use std::cell::Cell;
use std::collections::BTreeSet;
use std::time::Duration;

use budget::Budget;
use budget::stop::Stop;
use eval::instance::{Constant, Instance, Sizes, instances_until};
use eval::search::{Confirmation, Predicate, SearchTask, confirm_trace, conjuncts};
use eval::show::Names;
use eval::specification::{SafetySpec, invariance_claim};
use eval::successors::SpecPlan;
use eval::value::Value;
use lang::sort::Sort;
use lang::typed::{ConstantId, Fact, Module};
use verdict::wording::listed;

use crate::scope::witnesses::{Claim, PossibleBound, violated_although_proved};
use crate::statuses::checks::{CheckKind, CheckResult, Failure, SideCheck};

/// The limits of the size that a witness must have.
const MIN_SIZE: i64 = 4;
const MAX_SIZE: i64 = 8;
/// The work on all instances, on those of one shape, and on the walks in a witness.
const TOTAL_WORK: Duration = Duration::from_millis(1_500);
const WORK_PER_SHAPE: Duration = Duration::from_millis(200);
const WORK_ON_WALKS: Duration = Duration::from_millis(30);
/// The number of values of constants that are tried for one shape.
const MAX_TRIES: u32 = 5_000;
/// The number of instances of one shape in which a state is searched for.
const MAX_INSTANCES: usize = 20;
/// The number of states in which the invariants are evaluated.
const N_STATES: usize = 20;

/// The dimensions of the instances to enumerate.
#[derive(Clone, Copy)]
struct Shape {
    /// The size of the sets that must be large, and the value of such numbers.
    members: i64,
    number: i64,
    /// The size of the largest set, and the greatest number.
    most_members: i64,
    highest: i64,
}

/// The shapes to try: three sizes in a row, for assumptions about remainders, and then with room for the constants
/// that must be a multiple of a size, or exceed a number of the module.
fn shapes(size: i64, literal: i64) -> [Shape; 5] {
    let number = size.max(literal + 1);
    let even = |more| Shape {
        members: size + more,
        number: number + more,
        most_members: size + more,
        highest: size + more,
    };
    let with_room = |most_members| Shape { most_members, highest: 3 * number + 1, ..even(0) };
    [even(0), even(1), even(2), with_room(2 * size), with_room(3 * size + 1)]
}

/// Checks the claims about a specification, or those of lemmas.
pub(super) fn check(
    module: &Module,
    specification: Option<&SafetySpec>,
    claims: &[Claim<'_>],
    bound: PossibleBound,
    stop: &Stop,
) -> Vec<SideCheck> {
    let names = Claim::constants_of(claims);
    let all: BTreeSet<ConstantId> =
        module.constants.ids().filter(|id| names.contains(&module.constants[*id].name)).collect();
    // The enumeration tries few of the functions and sets of sets on a large set.
    let is_simple = module.constants.iter().all(|constant| is_flat(&constant.sort));
    let size = if is_simple { bound.beyond().clamp(MIN_SIZE, MAX_SIZE) } else { MIN_SIZE };
    let steps = specification.map(|it| SpecPlan::new(module, it));
    let search_for = |size| InstanceSearch {
        module,
        steps: steps.as_ref(),
        size,
        literal: bound.literal,
        budget: Budget::new(TOTAL_WORK),
        stop,
    };

    let search = search_for(size);
    let (large, first_witness) = search.enlarge(&all);
    let found = if bound.needs_witness && bound.beyond() > size {
        search_for(bound.beyond()).enlarge(&large).0
    } else {
        large.clone()
    };

    let names_of = |ids: &BTreeSet<ConstantId>| -> Vec<String> {
        names
            .iter()
            .filter(|name| ids.iter().any(|id| module.constants[*id].name == **name))
            .cloned()
            .collect()
    };
    let mut checks = vec![Claim::check_of(claims, &names_of(&found), CheckResult::Passed)];
    for (missing, what, size) in
        [(&all - &large, "instance", size), (&large - &found, "initial state", bound.beyond())]
    {
        let missing = names_of(&missing);
        let reason = format!("no {what} with {} of size {size} or more was found", listed(&missing));
        checks.push(Claim::check_of(claims, &missing, CheckResult::NotRun(reason)));
    }

    if let Some((specification, witness)) = specification.zip(first_witness)
        && let Some(failure) = search.find_violation(specification, &witness, claims)
    {
        checks.push(SideCheck::new(CheckKind::LargerSizes, claims.iter().map(|it| it.fact), failure));
    }
    checks
}

/// Whether a sort is that of a scalar or of a set of scalars.
fn is_flat(sort: &Sort) -> bool {
    let element = if let Sort::Set(element) = sort { element } else { sort };
    matches!(element, Sort::Bool | Sort::Int | Sort::Str | Sort::Uninterpreted(_))
}

struct InstanceSearch<'m> {
    module: &'m Module,
    steps: Option<&'m SpecPlan<'m>>,
    /// The least size of a large constant.
    size: i64,
    /// The greatest number by which the module may bound a size.
    literal: i64,
    budget: Budget,
    stop: &'m Stop,
}

impl InstanceSearch<'_> {
    /// Those of the constants that are large in some witness, and the first witness.
    fn enlarge(&self, constants: &BTreeSet<ConstantId>) -> (BTreeSet<ConstantId>, Option<Instance>) {
        let (mut open, mut first_witness) = (constants.clone(), None);
        for shape in shapes(self.size, self.literal) {
            let alone = open.iter().filter(|_| open.len() > 1).map(|id| BTreeSet::from([*id]));
            for wanted in [open.clone()].into_iter().chain(alone).collect::<Vec<_>>() {
                if let Some(witness) = self.find(&(&wanted & &open), shape) {
                    open.retain(|id| !self.is_large(&witness, *id));
                    first_witness.get_or_insert(witness);
                }
            }
        }
        (constants - &open, first_witness)
    }

    /// An instance that satisfies the assumptions and has a state, in which some of the `wanted` constants are large.
    fn find(&self, wanted: &BTreeSet<ConstantId>, shape: Shape) -> Option<Instance> {
        let budget = Budget::new(WORK_PER_SHAPE.min(self.budget.left()));
        let is_over = || budget.is_exhausted() || self.stop.is_set();
        // The evaluator does not know the parts of assumptions that have no sorts.
        let is_constrained = self.module.left_out.iter().any(|it| !it.constants.is_disjoint(wanted));
        if wanted.is_empty() || is_constrained || is_over() {
            return None;
        }

        let mut sizes = Sizes::all(self.module, u32::try_from(shape.most_members).ok()?, -1..=shape.highest);
        let given =
            wanted.iter().filter_map(|id| Some((*id, Constant::Value(self.large_value(*id, shape)?))));
        sizes.given.extend(given);

        let n_tries = Cell::new(0);
        let is_enough = || n_tries.replace(n_tries.get() + 1) > MAX_TRIES || is_over();
        // An assumption that cannot be evaluated in one instance seldom can in the next.
        let confirmed =
            instances_until(self.module, &sizes, &is_enough).take_while(|it| it.undecided.is_empty());
        let large =
            confirmed.map(|it| it.instance).filter(|it| wanted.iter().any(|id| self.is_large(it, *id)));
        large.take(MAX_INSTANCES).find(|instance| self.has_state(instance, &is_over))
    }

    /// A value for a number or a set of scalars. The enumeration chooses those of other constants.
    fn large_value(&self, id: ConstantId, shape: Shape) -> Option<Value> {
        let constant = &self.module.constants[id];
        let Sort::Set(element) = &constant.sort else {
            return (constant.sort == Sort::Int).then_some(Value::Int(shape.number));
        };

        let member = |position: i64| match **element {
            Sort::Uninterpreted(sort) => Some(Value::Element(sort, u32::try_from(position).ok()?)),
            Sort::Str => Some(Value::Str(format!("{}{position}", constant.name).into())),
            Sort::Bool | Sort::Int | Sort::Set(_) | Sort::Function(..) | Sort::Tuple(_) | Sort::Record(_) => {
                None
            }
        };
        (0..shape.members).map(member).collect::<Option<Vec<Value>>>().map(Value::set)
    }

    fn is_large(&self, instance: &Instance, id: ConstantId) -> bool {
        let reaches = |n: usize| i64::try_from(n).is_ok_and(|n| n >= self.size);
        let Constant::Value(value) = &instance.constants[id] else { return false };
        match value {
            Value::Int(number) => *number >= self.size,
            Value::Set(members) => reaches(members.len()),
            Value::Function(pairs) => reaches(pairs.len()),
            Value::Infinite(_) | Value::Families(_) | Value::Sparse(_) => true,
            Value::Bool(_) | Value::Str(_) | Value::Element(..) | Value::Tuple(_) | Value::Record(..) => {
                false
            }
        }
    }

    fn has_state(&self, instance: &Instance, is_over: &dyn Fn() -> bool) -> bool {
        self.steps.is_none_or(|steps| {
            Swarm::new(Generator::new(SearchTask::unchecked(steps, instance)), 0).has_initial_state(is_over)
        })
    }

    /// Walks in a witness, and reports a confirmed trace that violates a proved invariant.
    fn find_violation(
        &self,
        specification: &SafetySpec,
        instance: &Instance,
        claims: &[Claim<'_>],
    ) -> Option<Failure> {
        let mut owners: Vec<&Fact> = Vec::new();
        let mut predicates: Vec<Predicate> = Vec::new();
        for Claim { theorem, .. } in claims {
            for invariant in invariance_claim(self.module, theorem).into_iter().flat_map(|it| it.invariants) {
                predicates.extend(conjuncts(self.module, &theorem.name, &invariant));
                owners.resize(predicates.len(), theorem);
            }
        }

        let task = SearchTask { steps: self.steps?, instance, predicates: &predicates };
        let mut swarm = Swarm::new(Generator::new(task), 0);
        let walks = Budget::new(WORK_ON_WALKS);
        swarm.grow(N_STATES, &|| walks.is_exhausted() || self.stop.is_set());

        let tests = Budget::new(WORK_ON_WALKS);
        let is_over = || tests.is_exhausted() || self.stop.is_set();
        let mut deepest_first = (0..swarm.states().len()).rev().take_while(|_| !is_over());
        let (state, position) = deepest_first
            .find_map(|at| Some((at, swarm.examine(at, |space, it| space.false_predicate(it, &is_over))?)))?;

        let trace = swarm.space.trace(swarm.path_to(state))?;
        let confirmation = confirm_trace(task, specification, &trace, &predicates[position]);
        let last = Names::new(self.module, instance).state(trace.states.last()?).join("\n  ");
        let evidence = format!("this state is reachable:\n  {last}");
        matches!(confirmation, Confirmation::Confirmed)
            .then(|| violated_although_proved(owners[position], "larger constants", evidence))
    }
}
