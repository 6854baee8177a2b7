//! The mutation campaign: a property that a mutant of a TLC model violates must not be proved.
//!
//! The model checker finds the violations. The prover then runs alone: without a model check, a search for
//! counterexamples or a test of facts, any of which would hide an unsound proof. It is given the invariants and
//! the kind of assumptions that the original needed, so that a mutant is as close to a proof as it can be.
//!
//! A mutant that is violated only with larger constants may be proved, but not for a family that includes those.
//! Each mutant is proved twice, with the cache that the original has filled. A mutation leaves the sources alone, so a
//! result that was found by anything but its query would show.

mod kernel_search;
mod larger;
mod mutants;

use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;

use audit::run::Run;
use budget::clock::Stopwatch;
use budget::stop::Stop;
use cache::{Cache, Mode};
use checker::{Confirmation, Limits, Options, Outcome, ViolationKind};
use engine::driver;
use instances::ConfiguredModel;
use lang::config::Config;
use problem::assumptions::Strength;
use problem::select::Selection;
use problem::source::Source;
use problem::{Problem, pose};
use project::load::{LoadedModule, load_configured};
use project::model_check;
use sorted_prover::solving::Solving;
use verdict::theorem::TheoremStatus;

use self::kernel_search::KernelSearch;
use self::mutants::Mutant;
use crate::local_solving;
use crate::random_specs::Random;

/// The name of the invariant that conjoins the inferred ones.
const INFERRED: &str = "InferredForCampaign";
/// The budget of one model check. A violation that takes longer to find is not used.
const CHECK: Limits = Limits { states: 20_000, depth: usize::MAX, steps: 2_000_000, memory: 256 << 20 };
/// The most mutants that are checked for each violated one that is wanted. Some properties depend on little of a large model.
const MAX_CHECKED: usize = 50;
/// The time for each search of the original's proof, as on the command line.
const SEARCH_TIME: Duration = Duration::from_secs(10);
/// The processor time after which the proof of a mutant is abandoned. The first strategies, which suffice for the
/// original, take a small part of it.
const PROOF_TIME: Duration = Duration::from_secs(2);
/// The time of one solver call. Nothing else ends one that is in a matching loop.
const CALL_TIME: Duration = Duration::from_secs(5);

/// The results for the mutants of one model.
#[derive(Debug, Default)]
pub struct Tally {
    /// The number of well-formed mutants that were model checked.
    pub n_checked: usize,
    /// The number of those that violate a property which is proved for the original.
    pub n_violated: usize,
    /// The number of those that are violated only with larger constants.
    pub n_only_larger: usize,
    /// The number of violated mutants whose proof was abandoned.
    pub n_abandoned: usize,
    /// The number of violated mutants that the kernel has also searched alone, since it proves the original.
    pub n_untyped: usize,
    /// The violated properties that are proved, each with its mutant.
    pub false_proofs: Vec<String>,
}

/// Tries mutants of a model in a random order, until `n_violated` of them violate a property or too many have not.
///
/// # Errors
/// If the file is not a TLC model with a property that is proved.
pub fn run(file: &Path, n_violated: usize, seed: u64) -> Result<Tally, String> {
    let written = load_configured(file, &[], None).map_err(|error| format!("{error:#}"))?;
    let folder = tempfile::tempdir().map_err(|error| error.to_string())?;
    let (stop, cache) = (Stop::default(), Cache::new(Mode::Rw, folder.path()));
    let inferring =
        Solving { learning: Some(Duration::ZERO), search: Some(SEARCH_TIME), ..solving(&stop, &cache) };
    let original = prove(pose(file, prepared(written.clone())), &inferring);
    let mut targets = proved(&original);
    let names = |config: &Config| [config.invariants.clone(), config.properties.clone()].concat();
    let configured = written.configuration.as_ref().map_or_default(|it| names(&it.config));
    targets.retain(|target| configured.iter().any(|name| name.text == *target));
    if targets.is_empty() {
        return Err("no configured property is proved".to_owned());
    }

    let base = with_inferred(file, with_only(written, &targets), &original);
    let strength = original.problem.strength;
    let related = base.configuration.iter().flat_map(|it| names(&it.config)).map(|it| it.text).collect();
    let kernel = KernelSearch::new(&original, &pose(file, prepared(base.clone())), related);
    let prover = Prover { file, strength, cache: &cache, kernel };

    let mut mutants = mutants::of_model(&base, &original);
    let (mut tally, mut random) = (Tally::default(), Random::new(seed));
    while tally.n_violated < n_violated && tally.n_checked / MAX_CHECKED < n_violated && !mutants.is_empty() {
        let mutant = mutants.swap_remove(random.below(mutants.len()));
        try_mutant(&prover, &base, &mutant, &mut tally);
    }
    Ok(tally)
}

/// The settings with which the mutants of one model are proved.
struct Prover<'a> {
    file: &'a Path,
    strength: Strength,
    cache: &'a Cache,
    kernel: KernelSearch,
}

impl Prover<'_> {
    /// The run for a mutant, unless it is not well formed, and whether it was abandoned.
    fn prove(&self, mutant: &LoadedModule) -> Option<(Run, bool)> {
        let mut loaded = prepared(mutant.clone());
        loaded.model = loaded.model.as_ref().map(ConfiguredModel::for_mutant);
        loaded.strength = self.strength;
        let problem = Some(pose(self.file, loaded)).filter(|it| it.typed.is_some())?;

        let stopwatch = Stopwatch::start();
        Some(Stop::default().with_limit(
            || stopwatch.elapsed() > PROOF_TIME,
            |stop| (prove(problem, &solving(stop, self.cache)), stop.is_set()),
        ))
    }
}

fn try_mutant(prover: &Prover<'_>, base: &LoadedModule, change: &Mutant, tally: &mut Tally) {
    let (mutant, description) = (&change.apply(base), change.describe(base));
    let with_violations = |model: LoadedModule| {
        let violated = violated(&model);
        violated.iter().any(|name| name != INFERRED).then_some((model, violated))
    };
    let configured = with_violations(mutant.clone());
    let is_only_larger = configured.is_none();
    let Some((model, violated)) = configured.or_else(|| with_violations(larger::enlarged(mutant)?)) else {
        tally.n_checked += 1;
        return;
    };

    let Some((first, is_abandoned)) = prover.prove(mutant) else { return };
    let second = (!is_abandoned).then(|| prover.prove(mutant)).flatten().map(|(run, _)| run);
    tally.n_checked += 1;
    tally.n_violated += 1;
    tally.n_only_larger += usize::from(is_only_larger);
    tally.n_abandoned += usize::from(is_abandoned);

    let theorems: Vec<String> =
        prover.kernel.theorems.iter().filter(|it| violated.contains(*it)).cloned().collect();
    // Other constants may violate the original's assumptions.
    if !is_only_larger && matches!(change, Mutant::Module(_)) && !theorems.is_empty() {
        tally.n_untyped += 1;
        let wrong = prover.kernel.proved(&first.problem, &theorems);
        tally
            .false_proofs
            .extend(wrong.iter().map(|name| format!("`{name}` by the kernel in {description}")));
    }

    for run in [first].iter().chain(&second) {
        let mut wrong = &proved(run) & &violated;
        wrong.retain(|name| !is_only_larger || larger::is_covered(&model, run, name));
        tally.false_proofs.extend(wrong.iter().map(|name| format!("`{name}` in {description}")));
    }
}

/// The configured properties for which the model checker finds a counterexample.
fn violated(model: &LoadedModule) -> BTreeSet<String> {
    let mut config = model.configuration.as_ref().map_or_default(|it| it.config.clone());
    let mut found = BTreeSet::new();
    while let Some(name) = first_violated(model, &config) {
        config.invariants.retain(|it| it.text != name);
        config.properties.retain(|it| it.text != name);
        if !found.insert(name) || (config.invariants.is_empty() && config.properties.is_empty()) {
            break;
        }
    }
    found
}

fn first_violated(model: &LoadedModule, config: &Config) -> Option<String> {
    let compiled =
        model_check::compile(&mut model.sources.clone(), &model.root, &model.library, config).ok()?;
    let report = checker::check(&compiled, &Options { limits: CHECK, ..Options::default() });
    let Outcome::Violation(violation) = report.outcome else { return None };
    let is_of_property = matches!(
        violation.kind,
        ViolationKind::Invariant
            | ViolationKind::InitialProperty
            | ViolationKind::ActionProperty
            | ViolationKind::Liveness
    );
    (is_of_property && violation.confirmation == Confirmation::Confirmed).then_some(violation.name)
}

/// The model with only these properties, and without the checks that no proof covers.
fn with_only(mut model: LoadedModule, properties: &BTreeSet<String>) -> LoadedModule {
    if let Some(configuration) = &mut model.configuration {
        let config = &mut configuration.config;
        config.invariants.retain(|name| properties.contains(&name.text));
        config.properties.retain(|name| properties.contains(&name.text));
        config.postconditions.clear();
        config.possible.clear();
        config.check_deadlock = Some((false, configuration.span));
    }
    model
}

/// The model with the invariants that a run has inferred as its first one, if they are valid TLA+ in its module.
fn with_inferred(file: &Path, model: LoadedModule, run: &Run) -> LoadedModule {
    let (Some(decomposition), Some(proof)) = (&run.decomposition, &run.proof) else { return model };
    let groups = decomposition.tree.generated_invariants.iter();
    let formulas =
        groups.filter(|group| proof.attempts.contains_key(&group.whole)).flat_map(|it| &it.formulas);
    let conjuncts: Vec<String> = formulas
        .map(|it| format!("({})", vcgen::print::source_formula(&decomposition.program, it)))
        .collect();

    let mut extended = model.clone();
    let text = format!("---- MODULE Inferred ----\n{INFERRED} == {}\n====\n", conjuncts.join(" /\\ "));
    let parsed = lang::parse::parse(extended.sources.add("inferred", text.as_str()), &text);
    let name = lang::ast::Name { text: INFERRED.to_owned(), span: parsed.value.name.span };
    extended.root.units.extend(parsed.value.units);
    if let Some(configuration) = &mut extended.configuration {
        configuration.config.invariants.insert(0, name);
    }

    let is_valid = parsed.diagnostics.is_empty() && !pose(file, prepared(extended.clone())).has_errors();
    if is_valid { extended } else { model }
}

fn solving<'a>(stop: &'a Stop, cache: &'a Cache) -> Solving<'a> {
    let mut solving = local_solving(stop);
    solving.resources.n_workers = 1;
    solving.resources.cache = Some(cache);
    solving.resources.limits.timeout = CALL_TIME;
    solving
}

fn prepared(loaded: LoadedModule) -> Source {
    Source::configured(loaded, &[])
}

fn prove(problem: Problem, solving: &Solving<'_>) -> Run {
    driver::prove_without_last_checks(problem, &Selection::default(), solving)
        .expect("no query is written to a file")
}

/// The names of the proved theorems.
fn proved(run: &Run) -> BTreeSet<String> {
    let (Some(decomposition), Some(proof)) = (&run.decomposition, &run.proof) else {
        return BTreeSet::new();
    };
    let theorems = decomposition.tree.theorems.iter().zip(&proof.verdicts.theorems);
    theorems.filter(|(_, it)| it.status == TheoremStatus::Proved).map(|(plan, _)| plan.name.clone()).collect()
}
