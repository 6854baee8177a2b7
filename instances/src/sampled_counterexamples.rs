//! Searches the configured model and its neighbors for violations and counterexamples to induction, without sorts.

pub mod supports;
mod text;

use std::collections::BTreeSet;
use std::time::Duration;

use budget::Budget;
use budget::stop::Stop;
use checker::{Task, Value, Violation};
use indexmap::IndexSet;
use lang::diag::{Code, Diagnostic};
use lang::source::Span;
use project::load::import_core_modules;
use sampling::{Formula, Formulas, InductionSearch, Samples, SupportSearch, WalkLimits};
use verdict::wording::counted;

use crate::neighbors::{Values, with_values};
use crate::sampled_states::instances;
use crate::{ConfiguredModel, TRACE, backend};

/// The most states that are sampled in one instance.
const MAX_STATES: usize = 3_000;

/// A trace or a step that violates a property, in an instance of the configured model.
#[derive(Clone, Debug)]
pub struct SampledCounterexample {
    /// The name of the property.
    pub name: String,
    /// Its false conjunct.
    pub span: Span,
    /// What it shows.
    pub kind: Kind,
    /// The number of its steps.
    pub n_steps: usize,
    /// The name of the last action.
    pub action: String,
    /// The constants, the states and the steps, as text.
    pub lines: Vec<String>,
    /// The values of all generalized constants.
    constants: Values,
}

/// What a sampled counterexample shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// The configured model violates the property.
    InModel,
    /// The property is violated with other constants, or perhaps beyond the constraints.
    OutsideModel,
    /// A step violates it, from a state that satisfies all invariants but need not be reachable.
    ToInduction,
}

impl SampledCounterexample {
    /// Whether it starts in an initial state, and so shows that the property is false.
    pub fn is_violation(&self) -> bool {
        self.kind != Kind::ToInduction
    }

    /// What is wrong with the property, in a few words.
    pub fn reason(&self) -> String {
        if self.is_violation() {
            format!("violated after {}", counted(self.n_steps, "step"))
        } else {
            format!("`{}` does not preserve it", self.action)
        }
    }

    /// The error at the false conjunct.
    pub fn diagnostic(&self) -> Diagnostic {
        if self.is_violation() {
            let message = format!("`{}` is {}", self.name, self.reason());
            return Diagnostic::error(Code("violated"), message, self.span, "false at the end")
                .note(self.trace_note());
        }
        let message = format!("`{}` is not inductive: {}", self.name, self.reason());
        Diagnostic::error(Code("not-inductive"), message, self.span, "false after the step")
            .note(self.lines.join("\n"))
            .help("exclude the state before the step with a conjunct, and judge that with `paxprove try`")
    }

    /// The note of a diagnostic that shows its trace.
    pub fn trace_note(&self) -> String {
        format!("{TRACE}{}", self.lines.join("\n"))
    }

    /// Whether each of some implicit assumptions is true of its constants, if it can be evaluated.
    pub fn satisfies(&self, assumptions: &[String]) -> Vec<Option<bool>> {
        backend::evaluate_formulas(&self.constants, assumptions)
    }
}

/// What a search is asked.
pub struct Question<'a> {
    /// The names of the configured properties for which counterexamples are wanted.
    pub open: &'a BTreeSet<String>,
    /// Those of the configured invariants that the state before a step satisfies.
    pub assumed: &'a BTreeSet<String>,
    /// Further state predicates that it satisfies, unless a sample does not.
    pub predicates: &'a [String],
    /// Whether counterexamples to induction are wanted, if there is no violation.
    pub wants_steps: bool,
    /// Whether each invariant has a search of its own. That finds more, but suits only a few.
    pub is_directed: bool,
    /// Determines the mutations.
    pub seed: u64,
    /// Cancels the search.
    pub stop: &'a Stop,
}

/// Some constants with which the model is searched.
pub struct Instance {
    changed: Values,
    /// Whether its walks heed the constraints. That keeps the values few, so that mutants often satisfy the invariants.
    is_constrained: bool,
}

impl ConfiguredModel {
    /// The instances that satisfy some implicit assumptions: a smaller one, the configured one and larger ones.
    pub fn sampled_instances(&self, assumptions: &[String], stop: &Stop) -> Vec<Instance> {
        let mut all = IndexSet::from([instances::smaller(self, assumptions, stop), Values::new()]);
        all.extend(instances::choose(self, assumptions, stop));
        let mut instances: Vec<Instance> =
            all.into_iter().map(|changed| Instance { changed, is_constrained: true }).collect();

        if !self.configuration().config.constraints.is_empty() {
            instances.push(Instance { changed: Values::new(), is_constrained: false });
        }
        instances
    }

    /// The violations among the samples of an instance, or else counterexamples to induction.
    pub fn search_instance(
        &self,
        instance: &Instance,
        question: &Question<'_>,
        work: Duration,
    ) -> Vec<SampledCounterexample> {
        let budget = Budget::new(work);
        let is_wanted = |name: &String| question.assumed.contains(name) || question.open.contains(name);
        let Some(CompiledInstance { mut formulas, assumed, constraints, predicates }) =
            self.compile_instance(instance, &is_wanted, question.predicates)
        else {
            return Vec::new();
        };
        let goals = goals(formulas.stepper.model().task(), question.open);

        // Without steps to find, half of the work is for the walks, and half for checking their states.
        let walking = if question.wants_steps { work / 5 } else { work / 2 };
        let limits = WalkLimits {
            n_states: MAX_STATES,
            work: walking,
            constraints: &constraints,
            stop: question.stop,
        };
        let samples = Samples::walk(&mut formulas, limits);
        let Some(initial) = samples.states().next() else { return Vec::new() };
        let initial: Vec<Value> = initial.iter().map(|it| formulas.stepper.export(*it)).collect();

        let mut found: Vec<Violation> = Vec::new();
        for goal in &goals {
            let part = Budget::new(walking / u32::try_from(goals.len()).unwrap_or(u32::MAX));
            found.extend(samples.violation(&mut formulas, *goal, part));
        }
        let kind = if found.is_empty() {
            Kind::ToInduction
        } else if self.is_configured_instance(instance) {
            Kind::InModel
        } else {
            Kind::OutsideModel
        };

        if found.is_empty() && question.wants_steps {
            let types = true_in_samples(&mut formulas, predicates.into_iter().flatten(), &samples);
            let Some(mut mutator) = samples.mutator(&formulas) else { return Vec::new() };
            mutator.seed(question.seed);
            let search = InductionSearch {
                formulas: &mut formulas,
                mutator: &mutator,
                hypotheses: [&assumed[..], &types].concat(),
                goals,
                budget,
                stop: question.stop,
            };
            found = if question.is_directed { search_each(search, &assumed, &types) } else { search.run() };
        }

        let constants: Values =
            self.family().values.clone().into_iter().chain(instance.changed.clone()).collect();
        let model = formulas.stepper.model();
        let describe = |violation: Violation| SampledCounterexample {
            lines: text::lines(
                self,
                model,
                &constants,
                &violation,
                (kind == Kind::ToInduction).then_some(&initial),
            ),
            kind,
            n_steps: violation.trace.length(),
            action: violation.trace.steps.last().map_or_default(|it| it.label.action.clone()),
            span: violation.span,
            name: violation.name,
            constants: constants.clone(),
        };
        found.into_iter().map(describe).collect()
    }

    /// Whether each walk in an instance is a behavior of the configured model. No walk heeds an action constraint.
    fn is_configured_instance(&self, instance: &Instance) -> bool {
        instance.changed.is_empty()
            && instance.is_constrained
            && !self.family().is_unbounded()
            && self.configuration().config.action_constraints.is_empty()
    }

    /// Compiles an instance with some predicates, and with the configured invariants whose names pass a test.
    fn compile_instance(
        &self,
        instance: &Instance,
        is_wanted: &dyn Fn(&String) -> bool,
        predicates: &[String],
    ) -> Option<CompiledInstance> {
        let (mut spec, config) = with_values(&self.shared.spec, &self.family_config(), &instance.changed);
        import_core_modules(&mut spec.sources, &mut spec.root, &mut spec.library);

        let mut assumed = Vec::new();
        let mut constraints = Vec::new();
        let part = |configured: Task| {
            let Task { behavior, mut invariants, action_properties, .. } = configured;
            invariants.retain(|it| is_wanted(&it.name));
            assumed.extend(0..invariants.len());
            if instance.is_constrained {
                invariants.extend(configured.constraints.into_iter().map(|mut constraint| {
                    // A constraint may have the name of a property.
                    constraint.name.clear();
                    constraint
                }));
                constraints.extend(assumed.len()..invariants.len());
            }
            Task { behavior, invariants, action_properties, ..Task::default() }
        };
        let (stepper, predicates) = backend::stepper(&spec, &config, part, predicates)?;
        Some(CompiledInstance { formulas: Formulas::new(stepper), assumed, constraints, predicates })
    }
}

/// The model of an instance, with the positions among its invariants of each kind of state predicate.
struct CompiledInstance {
    formulas: Formulas,
    assumed: Vec<usize>,
    constraints: Vec<usize>,
    /// A predicate that cannot be compiled has none.
    predicates: Vec<Option<usize>>,
}

/// The formulas of a task that belong to the properties with these names.
fn goals(task: &Task, names: &BTreeSet<String>) -> Vec<Formula> {
    let positions = |all: &[checker::Named]| {
        (0..all.len()).filter(|at| names.contains(&all[*at].name)).collect::<Vec<_>>()
    };
    let invariants = positions(&task.invariants).into_iter().map(Formula::Invariant);
    invariants.chain(positions(&task.action_properties).into_iter().map(Formula::Step)).collect()
}

/// The counterexamples that the searches for the supports of the invariants meet. Action properties get what is left.
fn search_each(mut search: InductionSearch<'_>, assumed: &[usize], types: &[usize]) -> Vec<Violation> {
    let actions: Vec<usize> = (0..search.formulas.stepper.actions().count()).collect();
    let (mut waiting, of_steps): (Vec<Formula>, Vec<Formula>) =
        search.goals.iter().partition(|it| matches!(it, Formula::Invariant(_)));
    let mut found = Vec::new();
    while let Some(formula) = waiting.pop() {
        let Formula::Invariant(goal) = formula else { continue };
        let mut of_goal = SupportSearch {
            formulas: search.formulas,
            mutator: search.mutator,
            goal,
            actions: &actions,
            given: types,
            offered: assumed,
            budget: Budget::new(search.budget.left() / u32::try_from(waiting.len() + 1).unwrap_or(u32::MAX)),
            stop: search.stop,
        };
        if let Some(state) = of_goal.extend(&mut Vec::new()) {
            found.extend(search.counterexample(formula, state));
        }
    }
    if !of_steps.is_empty() {
        found.extend(InductionSearch { goals: of_steps, ..search }.run());
    }
    found
}

/// The predicates that are true in some of the samples. One that is false in others only makes a search miss states.
fn true_in_samples(
    formulas: &mut Formulas,
    predicates: impl Iterator<Item = usize>,
    samples: &Samples,
) -> Vec<usize> {
    const N_TESTED: usize = 100;
    let tested = || samples.states().step_by(samples.states().len().div_ceil(N_TESTED).max(1));
    predicates
        .filter(|predicate| tested().all(|state| formulas.holds(*predicate, state) == Some(true)))
        .collect()
}
