//! Searches for [witnesses](super::witnesses) among the *neighbors* of an instance: larger constants that satisfy the
//! assumptions, with which the specification has a state, and no proved property is violated.
//!
//! The constants are enlarged together, first by [twins](sampling::Twins) of some elements. If that fails, then while an
//! assumption is false or no state exists, a depth-first search changes one more of the constants involved.

pub(super) mod configured;
pub(super) mod sorted;

use std::collections::{BTreeMap, BTreeSet};

use budget::stop::Stop;
use checker::Value;
use instances::neighbors::Values;
use instances::neighbors::resize::{fitting, is_flat, resized, size, with_twins};
use verdict::wording::listed;

use crate::scope::witnesses::{Claim, PossibleBound};
use crate::statuses::checks::{CheckKind, CheckResult, Failure, SideCheck};

/// By how much the constants grow. The second increase passes a bound that the configuration nearly reaches.
const INCREASES: [i64; 2] = [1, 3];
/// The number of neighbors that one search for a witness evaluates.
const MAX_TRIES: usize = 60;
/// The number of witnesses whose states are searched for a violation.
const MAX_EXPLORED: usize = 4;

/// An instance in which the assumptions hold and a state exists, with an evaluator for its neighbors. A neighbor is given
/// by its changed constants.
pub(super) trait Neighborhood {
    /// The values of the constants that may change.
    fn values(&self) -> &Values;

    /// Whether a constant is infinite, and so need not grow.
    fn is_infinite(&self, constant: &str) -> bool;

    /// Those of some implicit assumptions that [`Self::obstacle`] must be given.
    fn evaluable(&self, assumptions: &[String]) -> Vec<String>;

    /// Why a neighbor is no witness, unless it is one.
    fn obstacle(&mut self, changed: &Values, assumptions: &[String]) -> Option<Obstacle>;

    /// Searches a witness briefly for a violation of a theorem whose proof covers it.
    fn find_violation(&self, changed: &Values, claims: &[Claim<'_>]) -> Option<Failure>;
}

/// The searches for the witnesses of the theorems about one specification.
struct Witnesses<'a> {
    neighborhood: &'a mut dyn Neighborhood,
    stop: &'a Stop,
    /// The changed constants of those that were found.
    found: Vec<Values>,
}

/// Why a neighbor is no witness.
#[derive(Clone)]
pub(super) struct Obstacle {
    reason: String,
    source: Source,
    /// The constants that it depends on.
    constants: Vec<String>,
    /// Whether a formula is false, rather than without a value.
    is_false: bool,
    /// Whether it is false at least with the infinite sets cut.
    may_be_false: bool,
}

/// Where an obstacle comes from.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Source {
    /// The implicit assumption at this position.
    Implicit(usize),
    /// The conjunct at this position in the module's assumptions.
    Written(usize),
    /// The rest of the module.
    Module,
    /// The limit on the work of an evaluation.
    Work,
}

/// One search for a witness.
struct Enlargement<'c> {
    /// The implicit assumptions that must hold.
    assumptions: &'c [String],
    /// The least size of each constant that must grow.
    least: &'c BTreeMap<&'c String, i64>,
    /// The obstacles on the current path of the search.
    removed: Vec<Source>,
    n_tries: usize,
}

/// Checks the claims of some theorems.
pub(super) fn check(
    neighborhood: &mut dyn Neighborhood,
    claims: &[Claim<'_>],
    bound: PossibleBound,
    stop: &Stop,
) -> Vec<SideCheck> {
    let mut by_assumptions: BTreeMap<Vec<String>, Vec<&Claim<'_>>> = BTreeMap::new();
    let mut evaluable = BTreeMap::new();
    for claim in claims {
        let known = evaluable.entry(&claim.assumptions);
        let assumptions = known.or_insert_with(|| neighborhood.evaluable(&claim.assumptions));
        by_assumptions.entry(assumptions.clone()).or_default().push(claim);
    }

    let mut witnesses = Witnesses { neighborhood, stop, found: Vec::new() };
    let mut checks = Vec::new();
    for (assumptions, claims) in by_assumptions {
        let constants = Claim::constants_of(claims.iter().copied());
        let mut check = |constants: &[String]| {
            let result = witnesses.enlarge(constants, &assumptions, bound);
            Claim::check_of(claims.iter().copied(), constants, result)
        };

        let together = check(&constants);
        if together.result == CheckResult::Passed || constants.len() == 1 {
            checks.push(together);
        } else {
            checks.extend(constants.chunks(1).map(check));
        }
    }

    let mut explored = witnesses.found.iter().take(MAX_EXPLORED);
    if let Some(failure) = explored.find_map(|changed| witnesses.neighborhood.find_violation(changed, claims))
    {
        checks.push(SideCheck::new(CheckKind::LargerSizes, claims.iter().map(|it| it.fact), failure));
    }
    checks
}

impl Witnesses<'_> {
    /// Searches for a witness for each increase. After the first, an assumption may be too large to evaluate,
    /// unless that leaves conditions of the initial predicate untested.
    fn enlarge(&mut self, constants: &[String], assumptions: &[String], bound: PossibleBound) -> CheckResult {
        let [first, second] = INCREASES;
        for increase in INCREASES.into_iter().chain(Some(bound.beyond()).filter(|it| *it > second)) {
            let Some(start) = self.increased(constants, increase) else {
                return CheckResult::NotRun(format!("no larger value of {} can be built", listed(constants)));
            };
            let obstacle = match self.witness(&start, assumptions) {
                Ok(witness) => {
                    let is_new = increase <= second && !self.found.contains(&witness);
                    self.found.extend(is_new.then_some(witness));
                    continue;
                }
                Err(obstacle) => obstacle,
            };

            let reason = format!("with {}, {}", describe(&start), obstacle.reason);
            // Few of the values of a function or of a set of sets have been tried.
            let values = self.neighborhood.values();
            let is_flat = obstacle.constants.iter().all(|name| values.get(name).is_some_and(is_flat));
            if obstacle.is_false && is_flat {
                return Failure::Limited(reason).into();
            }
            let is_needed =
                bound.needs_witness || increase == first || (obstacle.is_false && increase == second);
            if is_needed || obstacle.source == Source::Module || self.stop.is_set() {
                return CheckResult::NotRun(reason);
            }
            break;
        }
        CheckResult::Passed
    }

    fn increased(&self, constants: &[String], increase: i64) -> Option<Values> {
        let larger = |name: &String| {
            let value = self.neighborhood.values().get(name)?;
            Some((name.clone(), resized(value, size(value).checked_add(increase)?)?))
        };
        constants.iter().filter(|name| !self.neighborhood.is_infinite(name)).map(larger).collect()
    }

    /// A witness whose constants are at least as large as in `start`. The error is the obstacle to `start` itself.
    fn witness(&mut self, start: &Values, assumptions: &[String]) -> Result<Values, Obstacle> {
        let least = &start.iter().map(|(name, value)| (name, size(value))).collect();
        let values = self.neighborhood.values();
        let mut twins: Vec<Values> =
            [false, true].into_iter().filter_map(|it| with_twins(values, least, it)).collect();
        for all in &mut twins {
            all.retain(|name, value| values[name] != *value);
        }
        twins.dedup();
        twins.retain(|it| it != start);
        if let Some(witness) = twins.iter().find(|it| self.neighborhood.obstacle(it, assumptions).is_none()) {
            return Ok(witness.clone());
        }

        let mut repair = |changed: &Values| {
            self.repair(
                changed.clone(),
                &mut Enlargement { assumptions, least, removed: Vec::new(), n_tries: 0 },
            )
        };
        repair(start).or_else(|obstacle| twins.first().and_then(|it| repair(it).ok()).ok_or(obstacle))
    }

    /// Changes further constants until there is no obstacle. The error is the obstacle to `changed` itself.
    fn repair(&mut self, changed: Values, search: &mut Enlargement<'_>) -> Result<Values, Obstacle> {
        search.n_tries += 1;
        let Some(obstacle) = self.neighborhood.obstacle(&changed, search.assumptions) else {
            return Ok(changed);
        };
        if search.removed.contains(&obstacle.source) {
            return Err(obstacle);
        }

        search.removed.push(obstacle.source);
        for next in self.proposals(&changed, &obstacle, search) {
            if search.n_tries >= MAX_TRIES || self.stop.is_set() {
                break;
            }
            if let Ok(witness) = self.repair(next, search) {
                return Ok(witness);
            }
        }
        search.removed.pop();
        Err(obstacle)
    }

    /// The neighbors with another value for one constant of an obstacle. The constants take turns.
    fn proposals(&self, changed: &Values, obstacle: &Obstacle, search: &Enlargement<'_>) -> Vec<Values> {
        let all = with_changes(self.neighborhood.values(), changed);
        let mut ranked = Vec::new();
        for name in obstacle.constants.iter().filter(|it| all.contains_key(*it)) {
            let others: Vec<_> =
                obstacle.constants.iter().filter(|it| *it != name).filter_map(|it| all.get(it)).collect();
            let mut values = fitting(&self.neighborhood.values()[name], &all[name], &others);
            values.retain(|value| search.least.get(name).is_none_or(|least| size(value) >= *least));
            // If a formula has no value, a function may lack an argument. Larger sets would only take longer.
            values.retain(|value| obstacle.may_be_false || !is_flat(value));

            for (rank, value) in values.into_iter().enumerate() {
                let mut next = changed.clone();
                next.insert(name.clone(), value);
                ranked.push((rank, next));
            }
        }

        ranked.sort_by_key(|(rank, _)| *rank);
        ranked.into_iter().map(|(_, next)| next).collect()
    }
}

impl Obstacle {
    /// An assumption that is not true, and depends on these constants.
    fn of_assumption(name: &str, source: Source, truth: Option<bool>, constants: BTreeSet<String>) -> Self {
        let is_false = truth == Some(false);
        let reason = format!("`{name}` {}", if is_false { "is false" } else { "cannot be evaluated" });
        Self { reason, source, constants: Vec::from_iter(constants), is_false, may_be_false: is_false }
    }

    /// An obstacle that may depend on any of these constants.
    fn of_module(reason: String, is_false: bool, values: &Values) -> Self {
        let constants = values.keys().cloned().collect();
        Self { reason, source: Source::Module, constants, is_false, may_be_false: is_false }
    }
}

fn with_changes(values: &Values, changed: &Values) -> Values {
    values.clone().into_iter().chain(changed.clone()).collect()
}

/// The sizes of the changed constants: `` `N = 4`, `Node` of size 5 ``.
fn describe(changed: &Values) -> String {
    let one = |(name, value): (&String, &Value)| {
        if let Value::Int(number) = value {
            format!("`{name} = {number}`")
        } else {
            format!("`{name}` of size {}", size(value))
        }
    };
    changed.iter().map(one).collect::<Vec<_>>().join(", ")
}
