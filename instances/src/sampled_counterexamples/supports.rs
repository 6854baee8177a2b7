//! Tells the kernel's search which conjuncts a step needs, by evaluating them on mutated states of the model.

use std::collections::BTreeSet;
use std::time::Duration;

use budget::Budget;
use budget::stop::Stop;
use sampling::{Formulas, Mutator, Samples, SupportSearch, WalkLimits};
use untyped::{Support, SupportQuestion, Supports};

use crate::ConfiguredModel;
use crate::sampled_counterexamples::{CompiledInstance, Instance, MAX_STATES, true_in_samples};

/// The work of the walks in an instance, and of the search for one support there.
const WALKING: Duration = Duration::from_millis(200);
const SEARCHING: Duration = Duration::from_millis(100);

/// A model, with the implicit assumptions that its instances must satisfy.
pub struct SampledSupports<'a> {
    /// The model whose states are mutated.
    pub model: &'a ConfiguredModel,
    /// The implicit assumptions that its instances must satisfy.
    pub assumptions: &'a [String],
    /// Cancels the search.
    pub stop: &'a Stop,
}

/// An instance with its samples.
struct SampledInstance {
    formulas: Formulas,
    mutator: Mutator,
    /// The position of each predicate among the invariants, if it is true in the samples.
    positions: Vec<Option<usize>>,
}

impl Supports for SampledSupports<'_> {
    fn among(&self, predicates: &[String]) -> Box<dyn FnMut(&SupportQuestion<'_>) -> Option<Support> + '_> {
        // Failures are frequent in the smallest instance, but some need the largest.
        let mut all = self.model.sampled_instances(self.assumptions, self.stop);
        all.retain(|it| it.is_constrained);
        let ends = [all.first(), all.last().filter(|_| all.len() > 1)];
        let mut instances: Vec<SampledInstance> =
            ends.into_iter().flatten().filter_map(|it| self.sample(it, predicates)).collect();

        Box::new(move |question| {
            let mut result = None;
            for instance in &mut instances {
                let known = result.as_ref().map_or_default(|it: &Support| it.needed.clone());
                result = instance.support(question, &known, self.stop).or(result);
                if result.as_ref().is_some_and(|it| it.has_counterexample) {
                    break;
                }
            }
            result
        })
    }
}

impl SampledSupports<'_> {
    fn sample(&self, instance: &Instance, predicates: &[String]) -> Option<SampledInstance> {
        let CompiledInstance { mut formulas, constraints, predicates: mut positions, .. } =
            self.model.compile_instance(instance, &|_| false, predicates)?;
        let limits =
            WalkLimits { n_states: MAX_STATES, work: WALKING, constraints: &constraints, stop: self.stop };
        let samples = Samples::walk(&mut formulas, limits);

        let usable = true_in_samples(&mut formulas, positions.iter().flatten().copied(), &samples);
        for position in &mut positions {
            position.take_if(|it| !usable.contains(it));
        }
        Some(SampledInstance { mutator: samples.mutator(&formulas)?, formulas, positions })
    }
}

impl SampledInstance {
    /// A support that includes the `known` predicates, if the goal can be evaluated.
    fn support(
        &mut self,
        question: &SupportQuestion<'_>,
        known: &BTreeSet<usize>,
        stop: &Stop,
    ) -> Option<Support> {
        let Self { formulas, mutator, positions } = self;
        let invariants =
            |predicates: &[usize]| predicates.iter().filter_map(|it| positions[*it]).collect::<Vec<_>>();

        // The two provers divide an action into different parts.
        let names: Vec<&str> = formulas.stepper.actions().map(|(name, _)| name.as_str()).collect();
        let actions_of = |part: &str| (0..names.len()).filter(|it| names[*it] == part).collect::<Vec<_>>();
        let mut by_part = question.action.rsplit('.').map(actions_of);
        let actions = by_part.find(|it| !it.is_empty()).unwrap_or_else(|| (0..names.len()).collect());

        // An answer must not depend on the earlier questions, or an edit would change the queries of other goals.
        mutator.seed(0);
        let mut support = invariants(&known.iter().copied().collect::<Vec<_>>());
        let mut search = SupportSearch {
            formulas,
            mutator,
            goal: positions[question.goal]?,
            actions: &actions,
            given: &invariants(question.given),
            offered: &invariants(question.offered),
            budget: Budget::new(SEARCHING),
            stop,
        };
        let counterexample = search.extend(&mut support);

        let is_needed = |predicate: &usize| positions[*predicate].is_none_or(|it| support.contains(&it));
        let are_all_evaluated = question.offered.iter().all(|it| positions[*it].is_some());
        Some(Support {
            needed: question.offered.iter().copied().filter(is_needed).collect(),
            has_counterexample: counterexample.is_some() && are_all_evaluated,
        })
    }
}
