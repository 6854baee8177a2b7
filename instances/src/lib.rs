//! What happens in the finite instances of a module: the model that a TLC configuration describes, and its neighbors.
//!
//! ```text
//! configuration ─prepare→ family, theorems ─check→ model check ─prove→ verdicts ─test facts→ outcome
//! ```
//!
//! The *family* is the set of models that a proof covers. Invariant: it includes the configured model.
//! Constants either keep their configured values ([`family`]) or are *generalized*: left free under
//! assumptions that were evaluated to `TRUE` on the model (`problem::assumptions`). The exception is the family
//! [without bounds](ConfiguredModel::without_bounds), which counts only after a complete model check.

pub mod assertions;
pub mod backend;
mod cached_check;
pub mod coincidences;
pub mod continued_check;
mod each_invariant;
mod exhaustion;
pub mod facts;
pub mod family;
pub mod neighbors;
pub mod sampled_counterexamples;
pub mod sampled_states;
pub mod theorems;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use budget::stop::Stop;
use eval::instance::Instance;
use eval::show::Names;
use lang::config::{self, Binding, Config};
use lang::diag::{Diagnostic, Severity};
use lang::source::{SourceMap, Span};
use lang::{ast, resolved, typed};
use project::configuration::Configuration;
use project::load::LoadedModule;
use project::module_files::ReadRecording;
use resources::Resources;
use serde::{Deserialize, Serialize};
use verdict::wording::{counted, grouped};

use crate::backend::Value;
use crate::cached_check::CachedCheck;
use crate::coincidences::NeighborCheck;
use crate::continued_check::Checkpoint;
use crate::family::Family;

/// The start of the note of a diagnostic that shows a trace of the model.
pub const TRACE: &str = "the trace is\n";

/// A configured model; cheap to clone. Clones share the model check and the evaluated assumptions.
#[derive(Clone, Debug)]
pub struct ConfiguredModel {
    shared: Arc<SharedModel>,
    family: Arc<Family>,
    /// Whether the module still has the behaviors of the model; a mutant (a copy changed by mutation
    /// analysis) does not.
    pub is_original: bool,
    /// Cancels the checks of its neighbors.
    stop: Stop,
}

#[derive(Debug)]
struct SharedModel {
    configuration: Configuration,
    spec: ParsedSpec,
    /// Why there is no model to check, such as a constant without a value.
    unavailable: Option<String>,
    check: OnceLock<ModelCheck>,
    /// The state of that check at its limit, and its result if it has been continued.
    checkpoint: OnceLock<Vec<u8>>,
    continued: OnceLock<ModelCheck>,
    /// The search that makes no arbitrary choice, if it has seen all states or a violation.
    exhaustive: OnceLock<Option<ModelCheck>>,
    truths: Mutex<BTreeMap<String, Option<bool>>>,
    /// The short checks of the model, by the constant that was changed and its value.
    neighbors: Mutex<BTreeMap<Option<(String, Value)>, NeighborCheck>>,
}

/// The module as it was read, without the theorems of its configuration.
#[derive(Clone, Debug)]
pub struct ParsedSpec {
    /// Its source files.
    pub sources: SourceMap,
    /// The module itself.
    pub root: ast::Module,
    /// The modules that it refers to.
    pub library: Vec<ast::Module>,
}

/// The result of the brief model check that precedes a proof.
#[derive(Clone, Debug)]
pub struct ModelCheck {
    /// How it ended.
    pub end: CheckEnd,
    /// The number of distinct states that it found.
    pub n_states: u64,
    /// Which actions it has taken.
    pub actions: ActionCoverage,
    /// The violation or the evaluation error with its trace, and warnings.
    pub diagnostics: Vec<Diagnostic>,
    /// The names of the configured properties that have a liveness part.
    pub liveness: Vec<String>,
    /// The name of the violated invariant or property.
    pub violated: Option<String>,
    /// The trace of a violation, in the ITF format.
    pub itf: Option<serde_json::Value>,
    /// The error with its trace, if a step has left a variable unassigned. A proof need not fail for that.
    pub unassigned: Vec<Diagnostic>,
}

/// The names of the actions of a model, by whether a search has taken a step of them.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct ActionCoverage {
    /// Those with a step.
    pub taken: BTreeSet<String>,
    /// The others, in the order of the next-state action.
    pub never_taken: Vec<String>,
}

/// How a model check ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CheckEnd {
    /// All states were explored without a violation.
    Complete,
    /// A limit was reached after some states, without a violation.
    Stopped,
    /// The model violates a property, an assumption or an assertion; the message says which.
    Violated(String),
    /// An expression is undefined in a reachable state.
    EvaluationError(String),
    /// The configuration names no specification, and no assumption is false.
    AssumptionsHold,
    /// There is no finite model to check, for this reason.
    NotChecked(String),
    /// The model checker and the reference interpreter disagree, which is a bug in one of them.
    InternalError(String),
}

impl ModelCheck {
    fn not_checked(reason: String) -> Self {
        Self {
            end: CheckEnd::NotChecked(reason),
            n_states: 0,
            actions: ActionCoverage::default(),
            diagnostics: Vec::new(),
            liveness: Vec::new(),
            violated: None,
            itf: None,
            unassigned: Vec::new(),
        }
    }

    /// Whether states were explored and none violates anything.
    pub fn has_passed(&self) -> bool {
        matches!(self.end, CheckEnd::Complete | CheckEnd::Stopped)
    }

    /// Whether there was no finite model to check.
    pub fn is_unchecked(&self) -> bool {
        matches!(self.end, CheckEnd::AssumptionsHold | CheckEnd::NotChecked(_))
    }

    /// The number of states, with its noun.
    fn states(&self) -> String {
        if self.n_states == 1 { counted(1, "state") } else { format!("{} states", grouped(self.n_states)) }
    }

    /// The states of a complete check, as in "holds in all 5 states".
    pub fn all_states(&self) -> String {
        if self.n_states == 1 { "the only state".to_owned() } else { format!("all {}", self.states()) }
    }

    /// The result as a clause.
    pub fn summary(&self) -> String {
        let states = self.states();
        let all = self.all_states();
        match &self.end {
            CheckEnd::Complete if !self.liveness.is_empty() => {
                format!("every configured invariant and property holds in {all} of the model")
            }
            CheckEnd::Complete => format!("every configured invariant holds in {all} of the model"),
            CheckEnd::Stopped => format!("the model check stopped after {states}, without a violation"),
            CheckEnd::Violated(message) => message.clone(),
            CheckEnd::EvaluationError(message) => format!("the model cannot be evaluated: {message}"),
            CheckEnd::AssumptionsHold => {
                "every assumption is true of the model, which has no specification".to_owned()
            }
            CheckEnd::NotChecked(reason) => format!("the model was not checked: {reason}"),
            CheckEnd::InternalError(message) => format!("internal error: {message}"),
        }
    }
}

/// Adds the properties of a configuration to its module as theorems, and returns its model. The configuration may be a
/// changed copy of the module's own.
pub fn prepare(loaded: &mut LoadedModule, config: &Config) -> Option<ConfiguredModel> {
    let mut model = None;
    let has_errors = loaded.diagnostics.iter().any(|found| found.severity == Severity::Error);
    if let (Some(configuration), false) = (loaded.configuration.clone(), has_errors) {
        let unavailable = backend::validate(loaded, config);
        let spec = ParsedSpec {
            sources: loaded.sources.clone(),
            root: loaded.root.clone(),
            library: loaded.library.clone(),
        };
        let family = Arc::new(Family::new(&spec, config));
        let shared = SharedModel {
            configuration: Configuration { config: config.clone(), ..configuration },
            spec,
            unavailable,
            check: OnceLock::new(),
            checkpoint: OnceLock::new(),
            continued: OnceLock::new(),
            exhaustive: OnceLock::new(),
            truths: Mutex::default(),
            neighbors: Mutex::default(),
        };
        model = Some(ConfiguredModel {
            shared: Arc::new(shared),
            family,
            is_original: true,
            stop: Stop::default(),
        });
    }
    match config::theorems(config, &loaded.root, &loaded.library) {
        Ok(theorems) => loaded.root.units.extend(theorems),
        Err(errors) => {
            // The model checker has reported some of these names already.
            loaded.diagnostics.retain(|old| errors.iter().all(|new| new.primary.span != old.primary.span));
            loaded.diagnostics.extend(errors);
        }
    }
    model
}

/// The bindings (`C = v`, `C <- Def`) to resolve a module with: those that its family keeps.
pub fn bindings(model: Option<&ConfiguredModel>) -> &[Binding] {
    model.map_or(&[], |model| &model.family().bindings)
}

/// Tells sort inference the structure of each configured value, above all which constants are model values.
pub fn outline_constants(model: Option<&ConfiguredModel>, module: &mut resolved::Module) {
    let Some(model) = model else { return };
    for (id, constant) in module.constants.iter_enumerated().filter(|(_, it)| it.arity == 0) {
        let is_unique =
            module.constants.iter().filter(|other| other.name.text == constant.name.text).count() == 1;
        let value = model.family().values.get(&constant.name.text).filter(|_| is_unique);
        module.outlines.extend(value.and_then(family::outline).map(|outline| (id, outline)));
    }
}

impl ConfiguredModel {
    /// The configuration, with `--invariant` applied.
    pub fn configuration(&self) -> &Configuration {
        &self.shared.configuration
    }

    /// The module as it was read.
    pub fn spec(&self) -> &ParsedSpec {
        &self.shared.spec
    }

    /// Why there is no model to check, if there is none.
    pub fn unavailable(&self) -> Option<&str> {
        self.shared.unavailable.as_deref()
    }

    /// Whether the configuration names an invariant or a property.
    pub fn is_configured(&self, name: &str) -> bool {
        let config = &self.configuration().config;
        config.invariants.iter().chain(&config.properties).any(|it| it.text == name)
    }

    /// The configuration without the overrides that the family drops.
    pub fn family_config(&self) -> Config {
        let mut config = self.configuration().config.clone();
        config.bindings.retain(|binding| !self.family().drops(binding));
        config
    }

    /// Which constants are generalized, and which keep their values.
    pub fn family(&self) -> &Family {
        &self.family
    }

    /// The same model with a family that drops the bounding overrides, such as `Nat <- SmallNat`, if it has any.
    pub fn without_bounds(&self) -> Option<Self> {
        Some(Self { family: Arc::new(self.family.without_bounds()?), ..self.clone() })
    }

    /// The same model with a family that leaves its sets of names free, if it has any.
    pub fn with_free_names(&self) -> Option<Self> {
        Some(Self { family: Arc::new(self.family.with_free_names()?), ..self.clone() })
    }

    /// The same model with each family that leaves more of its data free, the widest first.
    pub fn with_free_data(&self) -> Vec<Self> {
        let families = [self.family.with_free_tables(), self.family.with_free_names()].into_iter().flatten();
        families.map(|family| Self { family: Arc::new(family), ..self.clone() }).collect()
    }

    /// The same family for a module with different behaviors, to which the model check does not apply.
    #[must_use]
    pub fn for_mutant(&self) -> Self {
        Self { is_original: false, ..self.clone() }
    }

    /// The same model, whose neighbors are checked only until a flag is set.
    #[must_use]
    pub fn stopped_by(&self, stop: &Stop) -> Self {
        Self { stop: stop.clone(), ..self.clone() }
    }

    /// Whether the module is the one that the model was made from.
    pub fn is_original(&self) -> bool {
        self.is_original
    }

    /// Checks the model within a small budget, once.
    pub fn check(&self, resources: &Resources<'_>) -> ModelCheck {
        if !self.is_original {
            return ModelCheck::not_checked("the module was changed".to_owned());
        }
        let run = || match &self.shared.unavailable {
            Some(reason) => ModelCheck::not_checked(reason.clone()),
            None => self.check_briefly(resources),
        };
        self.shared.check.get_or_init(run).clone()
    }

    fn check_briefly(&self, resources: &Resources<'_>) -> ModelCheck {
        let SharedModel { configuration, spec, .. } = &*self.shared;
        let cached = CachedCheck::new(spec, "brief", resources);
        if let Some(check) = cached.load() {
            return check;
        }

        let recording = ReadRecording::start();
        let checkpoint = Checkpoint::to_save();
        let check = backend::check(spec, &configuration.config, &checkpoint, resources);
        if !resources.stop.is_set() {
            cached.store(&check, &recording);
        }
        // A search that resumes would not read the same files again, and so its cached result would not depend on them.
        if let Some(bytes) = checkpoint.take().filter(|_| recording.reads().is_empty()) {
            self.shared.checkpoint.get_or_init(|| bytes);
        }
        check
    }

    /// The configured invariants that a short check finds false or undefined, each with its trace. The check of the
    /// others then stands for [`Self::check`].
    pub fn violated_invariants(&self, resources: &Resources<'_>) -> Vec<(ast::Name, Diagnostic)> {
        if self.shared.unavailable.is_some() {
            return Vec::new();
        }
        let (violated, rest) =
            each_invariant::check(&self.shared.spec, &self.configuration().config, resources.stop);
        self.shared.check.get_or_init(|| rest);
        violated
    }

    /// Whether a brief check finds that the configured model violates a theorem of its module.
    pub fn violates(&self, theorem: &typed::Fact, resources: &Resources<'_>) -> bool {
        theorems::find_violation(self, theorem, resources).is_some()
    }

    /// Evaluates formulas about the constants on the configured model; `None` for one that cannot be
    /// evaluated.
    pub fn evaluate(&self, formulas: &[String]) -> Vec<Option<bool>> {
        let mut truths = self.shared.truths.lock().unwrap_or_else(PoisonError::into_inner);
        let new: Vec<String> = formulas.iter().filter(|text| !truths.contains_key(*text)).cloned().collect();
        if !new.is_empty() {
            let values = backend::evaluate_formulas(&self.family().values, &new);
            truths.extend(new.into_iter().zip(values));
        }
        formulas.iter().map(|text| truths.get(text).copied().flatten()).collect()
    }

    /// The configured values of the generalized constants as an instance of a module, if they have its sorts.
    pub fn named_instance<'m>(&self, module: &'m typed::Module) -> Option<(Instance, Names<'m>)> {
        eval::compiled::configured_instance(module, &self.family().values, -1..=3).ok()
    }

    /// An instance with the configured values, and with substitutes for those that do not have the sorts of their
    /// constants: a model value among strings or numbers, or a constant that the theorems do not use. The
    /// substitutes may violate an assumption.
    pub fn similar_instance(&self, module: &typed::Module) -> Option<Instance> {
        let mut values = self.family().values.clone();
        let members: Vec<Value> = values
            .values()
            .flat_map(|value| if let Value::Set(members) = value { members.clone() } else { Vec::new() })
            .collect();
        for (position, constant) in (1..).zip(&module.constants) {
            // Members of sets become positive numbers, and model values that stand for "none" negative ones.
            let number = |value: &Value| {
                (1..)
                    .zip(&members)
                    .find(|(_, member)| *member == value)
                    .map_or(-position, |(number, _)| number)
            };
            let value =
                values.entry(constant.name.clone()).or_insert_with(|| Value::Model(constant.name.clone()));
            *value = family::with_sort(value, &constant.sort, &number);
        }
        eval::compiled::configured_instance(module, &values, -1..=3).ok().map(|(instance, _)| instance)
    }

    /// Records a formula that is true of the model by the meaning of model values, but that cannot be evaluated.
    pub fn record_truth(&self, formula: &str) {
        self.shared
            .truths
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .insert(formula.to_owned(), Some(true));
    }

    /// The place of the configuration.
    pub fn span(&self) -> Span {
        self.configuration().span
    }
}
