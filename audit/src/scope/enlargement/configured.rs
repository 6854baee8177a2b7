//! The neighbors of a configured model, which the model checker evaluates from the user's source.

use std::collections::{BTreeMap, BTreeSet};

use budget::stop::Stop;
use checker::{Confirmation, Deadlock, Model, Outcome, Task};
use instances::backend::{self, SHORT_DIVISOR};
use instances::facts::evaluate_conjuncts;
use instances::neighbors::{Values, with_values};
use instances::{ConfiguredModel, ParsedSpec, TRACE, theorems};
use lang::config::Config;
use lang::typed::{Fact, FactKind};
use project::model_check::Prepared;

use super::{Neighborhood, Obstacle, Source, describe, with_changes};
use crate::scope::witnesses::{Claim, violated_although_proved};
use crate::statuses::checks::Failure;

/// The neighbors of a model, for the theorems about one specification.
pub(in crate::scope) struct OfModel<'a> {
    model: &'a ConfiguredModel,
    /// The module and the configuration that check the theorems; `None` for lemmas without a specification.
    specification: Option<(ParsedSpec, Config)>,
    stop: &'a Stop,
    /// For the changed constants of each neighbor, what the module has against them.
    obstacles: BTreeMap<Values, Option<Obstacle>>,
}

impl<'a> OfModel<'a> {
    /// The neighbors for the specification of a theorem, or for lemmas. There are none unless the model checker can
    /// evaluate the configured model itself.
    pub(in crate::scope) fn new(
        model: &'a ConfiguredModel,
        theorem: Option<&Fact>,
        stop: &'a Stop,
    ) -> Option<Self> {
        let mut specification = None;
        if let Some(theorem) = theorem {
            let (spec, config) = theorems::model_of(model.spec(), &model.family_config(), theorem)?;
            backend::has_initial_state(&spec, &config, stop).ok()?;
            specification = Some((spec, config));
        }
        model.unavailable().is_none().then_some(Self {
            model,
            specification,
            stop,
            obstacles: BTreeMap::new(),
        })
    }

    /// The first implicit assumption that does not hold.
    fn implicit_obstacle(&self, changed: &Values, assumptions: &[String]) -> Option<Obstacle> {
        let truths = backend::evaluate_formulas(&with_changes(self.values(), changed), assumptions);
        let position = truths.iter().position(|truth| *truth != Some(true))?;

        let text = &assumptions[position];
        let words = text.split(|c: char| !c.is_alphanumeric() && c != '_').map(str::to_owned).collect();
        Some(Obstacle::of_assumption(
            text,
            Source::Implicit(position),
            truths[position],
            self.constants_among(&words),
        ))
    }

    /// The first conjunct of the module's assumptions that is false, or else depends on a change and has no value.
    fn written_obstacle(&self, changed: &Values) -> Option<Obstacle> {
        let (spec, config) = with_values(self.model.spec(), &self.model.family_config(), changed);
        let conjuncts = match evaluate_conjuncts(&spec, &config, &|fact| fact.kind != FactKind::Theorem) {
            Ok(conjuncts) => conjuncts,
            Err(reason) => return Some(Obstacle::of_module(reason, false, self.values())),
        };

        let is_changed = |names: &BTreeSet<String>| changed.keys().any(|name| names.contains(name));
        let position = (conjuncts.iter().position(|it| it.truth == Some(false)))
            .or_else(|| conjuncts.iter().position(|it| it.truth.is_none() && is_changed(&it.names)))?;
        let conjunct = &conjuncts[position];
        Some(Obstacle::of_assumption(
            &conjunct.fact,
            Source::Written(position),
            conjunct.truth,
            self.constants_among(&conjunct.names),
        ))
    }

    fn constants_among(&self, names: &BTreeSet<String>) -> BTreeSet<String> {
        self.values().keys().filter(|it| names.contains(*it)).cloned().collect()
    }

    fn initial_obstacle(&self, changed: &Values) -> Option<Obstacle> {
        let (spec, config) = self.specification.as_ref()?;
        let (spec, config) = with_values(spec, config, changed);
        match backend::has_initial_state(&spec, &config, self.stop) {
            Ok(true) => None,
            Ok(false) => {
                Some(Obstacle::of_module("there is no initial state".to_owned(), true, self.values()))
            }
            Err(reason) => Some(Obstacle::of_module(reason, false, self.values())),
        }
    }
}

impl Neighborhood for OfModel<'_> {
    fn values(&self) -> &Values {
        &self.model.family().values
    }

    fn is_infinite(&self, _: &str) -> bool {
        false
    }

    /// Leaves out those that hold by the meaning of model values, and cannot be evaluated.
    fn evaluable(&self, assumptions: &[String]) -> Vec<String> {
        let truths = assumptions.iter().zip(backend::evaluate_formulas(self.values(), assumptions));
        truths.filter(|(_, truth)| *truth == Some(true)).map(|(text, _)| text.clone()).collect()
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

    /// As a proof does, it ignores the constraints.
    fn find_violation(&self, changed: &Values, claims: &[Claim<'_>]) -> Option<Failure> {
        // With an override that the proof has dropped, the model has other behaviors than the theorems are about.
        if self.model.family().is_unbounded() {
            return None;
        }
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
        Some(violated_although_proved(claim.theorem, &describe(changed), trace))
    }
}
