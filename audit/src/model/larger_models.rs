//! Searches for witnesses of "all sizes" among the neighbors of the configured model: larger constants that satisfy the
//! assumptions, with which the specification has a state, and no proved property is violated.
//!
//! The constants are enlarged together. While an assumption is false, or no state exists, a depth-first search changes
//! one more of the constants involved.

use std::collections::{BTreeMap, BTreeSet};

use budget::stop::Stop;
use checker::{Confirmation, Deadlock, Model, Outcome, Task};
use instances::backend::{self, SHORT_DIVISOR};
use instances::facts::evaluate_conjuncts;
use instances::neighbors::resize::{fitting, is_flat, resized, size};
use instances::neighbors::{Values, with_values};
use instances::{ConfiguredModel, ParsedSpec, TRACE, theorems};
use lang::config::Config;
use lang::typed::{Fact, FactKind};
use project::model_check::Prepared;
use verdict::wording::listed;

use crate::scope::witnesses::{Claim, PossibleBound, violated_although_proved};
use crate::statuses::checks::{CheckKind, CheckResult, Failure, SideCheck};

/// By how much the constants grow. The second increase passes a bound that the configuration nearly reaches.
const INCREASES: [i64; 2] = [1, 3];
/// The number of neighbors that one search for a witness evaluates.
const MAX_TRIES: usize = 60;
/// The number of witnesses whose states are searched for a violation.
const MAX_EXPLORED: usize = 4;

/// The larger neighbors of a model, for the theorems about one specification.
pub(crate) struct LargerModels<'a> {
    model: &'a ConfiguredModel,
    /// The module and the configuration that check the theorems; `None` for lemmas without a specification.
    specification: Option<(ParsedSpec, Config)>,
    stop: &'a Stop,
    /// For the changed constants of each neighbor, what the module has against them.
    obstacles: BTreeMap<Values, Option<Obstacle>>,
    /// The changed constants of the witnesses.
    witnesses: Vec<Values>,
}

/// Why a neighbor is no witness.
#[derive(Clone)]
struct Obstacle {
    reason: String,
    source: Source,
    /// The constants that it depends on.
    constants: Vec<String>,
    /// Whether a formula is false, rather than without a value.
    is_false: bool,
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
}

/// One search for a witness.
struct Enlargement<'c> {
    /// The implicit assumptions that must hold.
    assumptions: &'c [String],
    /// The least size of each constant that must grow.
    least: BTreeMap<&'c String, i64>,
    /// The obstacles on the current path of the search.
    removed: Vec<Source>,
    n_tries: usize,
}

impl<'a> LargerModels<'a> {
    /// The neighbors for the specification of a theorem, or for lemmas. There are none unless the model checker can
    /// evaluate the configured model itself.
    pub(crate) fn new(model: &'a ConfiguredModel, theorem: Option<&Fact>, stop: &'a Stop) -> Option<Self> {
        let mut specification = None;
        if let Some(theorem) = theorem {
            let (spec, config) = theorems::model_of(model.spec(), &model.family_config(), theorem)?;
            backend::has_initial_state(&spec, &config, stop).ok()?;
            specification = Some((spec, config));
        }

        let larger = Self { model, specification, stop, obstacles: BTreeMap::new(), witnesses: Vec::new() };
        model.unavailable().is_none().then_some(larger)
    }

    /// Checks the claims of some theorems.
    pub(crate) fn check(mut self, claims: &[Claim<'_>], bound: PossibleBound) -> Vec<SideCheck> {
        let mut by_assumptions: BTreeMap<&Vec<String>, Vec<&Claim<'_>>> = BTreeMap::new();
        for claim in claims {
            by_assumptions.entry(&claim.assumptions).or_default().push(claim);
        }

        let mut checks = Vec::new();
        for (assumptions, claims) in by_assumptions {
            let assumptions = self.evaluable(assumptions);
            let constants = Claim::constants_of(claims.iter().copied());
            let mut check = |constants: &[String]| {
                let result = self.enlarge(constants, &assumptions, bound);
                Claim::check_of(claims.iter().copied(), constants, result)
            };

            let together = check(&constants);
            if together.result == CheckResult::Passed {
                checks.push(together);
            } else {
                checks.extend(constants.chunks(1).map(check));
            }
        }

        // With an override that the proof has dropped, the model has other behaviors than the theorems are about.
        if self.model.family().dropped.is_empty() {
            let mut witnesses = self.witnesses.iter().take(MAX_EXPLORED);
            checks.extend(witnesses.find_map(|changed| self.find_violation(changed, claims)));
        }
        checks
    }

    /// The implicit assumptions without those that hold by the meaning of model values, and cannot be evaluated.
    fn evaluable(&self, assumptions: &[String]) -> Vec<String> {
        let truths = assumptions.iter().zip(backend::evaluate_formulas(self.configured(), assumptions));
        truths.filter(|(_, truth)| *truth == Some(true)).map(|(text, _)| text.clone()).collect()
    }

    fn configured(&self) -> &'a Values {
        &self.model.family().values
    }

    /// Searches for a witness for each increase. After the first, an assumption may be too large to evaluate,
    /// unless that leaves conditions of the initial predicate untested.
    fn enlarge(&mut self, constants: &[String], assumptions: &[String], bound: PossibleBound) -> CheckResult {
        let [first, second] = INCREASES;
        for increase in INCREASES.into_iter().chain(Some(bound.beyond()).filter(|it| *it > second)) {
            let Some(start) = self.increased(constants, increase) else {
                return CheckResult::NotRun(format!("no larger value of {} can be built", listed(constants)));
            };
            let least = start.iter().map(|(name, value)| (name, size(value))).collect();
            let mut search = Enlargement { assumptions, least, removed: Vec::new(), n_tries: 0 };

            let obstacle = match self.repair(start.clone(), &mut search) {
                Ok(witness) => {
                    let is_new = increase <= second && !self.witnesses.contains(&witness);
                    self.witnesses.extend(is_new.then_some(witness));
                    continue;
                }
                Err(obstacle) => obstacle,
            };

            let reason = format!("with {}, {}", describe(&start), obstacle.reason);
            // Few of the values of a function or of a set of sets have been tried.
            let is_flat = obstacle.constants.iter().all(|name| is_flat(&self.configured()[name]));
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
            let value = self.configured().get(name)?;
            Some((name.clone(), resized(value, size(value).checked_add(increase)?)?))
        };
        constants.iter().map(larger).collect()
    }

    /// Changes further constants until there is no obstacle. The error is the obstacle to `changed` itself.
    fn repair(&mut self, changed: Values, search: &mut Enlargement<'_>) -> Result<Values, Obstacle> {
        search.n_tries += 1;
        let Some(obstacle) = self.obstacle(&changed, search.assumptions) else { return Ok(changed) };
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
        let all = self.all_values(changed);
        let mut ranked = Vec::new();
        for name in &obstacle.constants {
            let others: Vec<_> =
                obstacle.constants.iter().filter(|it| *it != name).map(|it| &all[it]).collect();
            let mut values = fitting(&self.configured()[name], &all[name], &others);
            values.retain(|value| search.least.get(name).is_none_or(|least| size(value) >= *least));
            // If a formula has no value, a function may lack an argument. Larger sets would only take longer.
            values.retain(|value| obstacle.is_false || !is_flat(value));

            for (rank, value) in values.into_iter().enumerate() {
                let mut next = changed.clone();
                next.insert(name.clone(), value);
                ranked.push((rank, next));
            }
        }

        ranked.sort_by_key(|(rank, _)| *rank);
        ranked.into_iter().map(|(_, next)| next).collect()
    }

    fn all_values(&self, changed: &Values) -> Values {
        self.configured().clone().into_iter().chain(changed.clone()).collect()
    }

    fn obstacle(&mut self, changed: &Values, assumptions: &[String]) -> Option<Obstacle> {
        if let Some(obstacle) = self.implicit_obstacle(changed, assumptions) {
            return Some(obstacle);
        }

        if !self.obstacles.contains_key(changed) {
            let obstacle = self.written_obstacle(changed).or_else(|| self.initial_obstacle(changed));
            self.obstacles.insert(changed.clone(), obstacle);
        }
        self.obstacles[changed].clone()
    }

    /// The first implicit assumption that does not hold.
    fn implicit_obstacle(&self, changed: &Values, assumptions: &[String]) -> Option<Obstacle> {
        let truths = backend::evaluate_formulas(&self.all_values(changed), assumptions);
        let position = truths.iter().position(|truth| *truth != Some(true))?;

        let text = &assumptions[position];
        let words = text.split(|c: char| !c.is_alphanumeric() && c != '_').map(str::to_owned).collect();
        Some(self.assumption_obstacle(text, Source::Implicit(position), truths[position], &words))
    }

    /// The first conjunct of the module's assumptions that is false, or else depends on a change and has no value.
    fn written_obstacle(&self, changed: &Values) -> Option<Obstacle> {
        let (spec, config) = with_values(self.model.spec(), &self.model.family_config(), changed);
        let conjuncts = match evaluate_conjuncts(&spec, &config, &|fact| fact.kind != FactKind::Theorem) {
            Ok(conjuncts) => conjuncts,
            Err(reason) => return Some(self.module_obstacle(reason, false)),
        };

        let is_changed = |names: &BTreeSet<String>| changed.keys().any(|name| names.contains(name));
        let position = (conjuncts.iter().position(|it| it.truth == Some(false)))
            .or_else(|| conjuncts.iter().position(|it| it.truth.is_none() && is_changed(&it.names)))?;
        let conjunct = &conjuncts[position];
        Some(self.assumption_obstacle(
            &conjunct.fact,
            Source::Written(position),
            conjunct.truth,
            &conjunct.names,
        ))
    }

    fn assumption_obstacle(
        &self,
        name: &str,
        source: Source,
        truth: Option<bool>,
        names: &BTreeSet<String>,
    ) -> Obstacle {
        let is_false = truth == Some(false);
        let reason = format!("`{name}` {}", if is_false { "is false" } else { "cannot be evaluated" });
        let constants = self.configured().keys().filter(|it| names.contains(*it)).cloned().collect();
        Obstacle { reason, source, constants, is_false }
    }

    fn initial_obstacle(&self, changed: &Values) -> Option<Obstacle> {
        let (spec, config) = self.specification.as_ref()?;
        let (spec, config) = with_values(spec, config, changed);
        match backend::has_initial_state(&spec, &config, self.stop) {
            Ok(true) => None,
            Ok(false) => Some(self.module_obstacle("there is no initial state".to_owned(), true)),
            Err(reason) => Some(self.module_obstacle(reason, false)),
        }
    }

    /// An obstacle that may depend on any constant.
    fn module_obstacle(&self, reason: String, is_false: bool) -> Obstacle {
        Obstacle {
            reason,
            source: Source::Module,
            constants: self.configured().keys().cloned().collect(),
            is_false,
        }
    }

    /// Checks briefly the theorems whose proofs cover a witness. As a proof does, it ignores the constraints.
    fn find_violation(&self, changed: &Values, claims: &[Claim<'_>]) -> Option<SideCheck> {
        let is_covered = |claim: &&Claim<'_>| {
            self.implicit_obstacle(changed, &self.evaluable(&claim.assumptions)).is_none()
        };
        let covered: Vec<&Claim<'_>> = claims.iter().filter(is_covered).collect();
        let claim_of = |name: &str| covered.iter().find(|it| theorems::is_property_of(name, it.theorem));

        let (spec, config) = self.specification.as_ref()?;
        let (spec, mut config) = with_values(spec, config, changed);
        config.invariants.retain(|name| claim_of(&name.text).is_some());
        config.properties.retain(|name| claim_of(&name.text).is_some());

        let (Prepared { module, settings }, configured) = backend::configured_task(&spec, &config).ok()?;
        let task = Task {
            behavior: configured.behavior,
            fairness: configured.fairness,
            invariants: configured.invariants,
            initial_properties: configured.initial_properties,
            action_properties: configured.action_properties,
            liveness: configured.liveness,
            deadlock: Deadlock::Allow,
            ..Task::default()
        };
        let model = Model::new(module, task, &settings);
        let Outcome::Violation(violation) = backend::explore(&model, SHORT_DIVISOR, self.stop).outcome else {
            return None;
        };

        let claim =
            claim_of(&violation.name).filter(|_| violation.confirmation == Confirmation::Confirmed)?;
        let trace = format!("{TRACE}{}", violation.trace.render(&model).trim_end());
        let failure = violated_although_proved(claim.theorem, &describe(changed), trace);
        Some(SideCheck::new(CheckKind::LargerSizes, claims.iter().map(|it| it.fact), failure))
    }
}

/// The sizes of the changed constants: `` `N = 4`, `Node` of size 5 ``.
fn describe(changed: &Values) -> String {
    let one = |(name, value): (&String, &backend::Value)| {
        if let backend::Value::Int(number) = value {
            format!("`{name} = {number}`")
        } else {
            format!("`{name}` of size {}", size(value))
        }
    };
    changed.iter().map(one).collect::<Vec<_>>().join(", ")
}
