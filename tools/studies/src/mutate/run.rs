//! Runs mutants: proves the original spec first, then the mutants in parallel.
//!
//! Invariants: a mutant survives only if the whole `prove` pipeline proves all its theorems. A solver result
//! from the original spec is reused only for a byte-identical verification condition with the same hypotheses
//! and budget. Results do not depend on earlier queries, so reuse only saves time. A mutant is abandoned at
//! the first failed obligation that one of its theorems cannot do without, regardless of the other
//! obligations.

mod reason;
mod spec;
mod table;
mod watch;

use sorted_prover::solving::Techniques;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::Result;
use audit::run::{Run, search_status};
use audit::statuses::ObligationVerdict;
use engine::driver::{self, Request};
use indexmap::IndexSet;
use instances::ConfiguredModel;
use lang::ast;
use lang::source::SourceMap;
use problem::Problem;
use problem::select::Selection;
use problem::source::Source;
use resources::Resources;
use resources::event::Event;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use solver::backend::Backend;
use sorted_prover::decomposed::{PLAIN, decompose};
use sorted_prover::search::stored::StoredProof;
use sorted_prover::solving::Solving;
use verdict::exit::ExitStatus;

use self::reason::describe_outcome;
use self::spec::final_property_indices;
use self::table::{Recorder, Replayer, ResultTable};
use self::watch::FailureWatch;
use super::Mutant;
use super::operators::{candidate_mutants, sorts_by_span};

/// The options for running mutants.
#[derive(Clone, Copy)]
pub struct MutationOptions<'a> {
    /// The solver options. Its number of workers is the number of mutants run in parallel.
    pub solving: Solving<'a>,
    /// Whether to try all obligations of a mutant, even after one fails.
    pub is_exhaustive: bool,
}

/// The outcome of a mutant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Fate {
    /// Every theorem is still proved.
    Survives,
    /// Some theorem is not proved within the budget, and not refuted either.
    Undecided,
    /// A counterexample was confirmed.
    Refuted,
    /// The theorems hold because some premises are contradictory, or an action is never enabled.
    Vacuous,
    /// The mutant is not a well-formed spec: the change is meaningless at its location.
    NoSpec,
    /// Two internal checks disagree, or a theorem that follows from those of the spec was refuted.
    Disagreement,
}

impl Fate {
    /// All outcomes, in report order.
    pub const ALL: [Self; 6] =
        [Self::Refuted, Self::Undecided, Self::Vacuous, Self::Survives, Self::NoSpec, Self::Disagreement];

    /// The name used in reports.
    pub fn word(self) -> &'static str {
        match self {
            Self::Survives => "survives",
            Self::Undecided => "undecided",
            Self::Refuted => "refuted",
            Self::Vacuous => "vacuous",
            Self::NoSpec => "no-spec",
            Self::Disagreement => "disagreement",
        }
    }

    /// Whether the mutant was killed; `None` if that does not apply to this outcome.
    pub fn is_killed(self) -> Option<bool> {
        match self {
            Self::Survives => Some(false),
            Self::Undecided | Self::Refuted | Self::Vacuous => Some(true),
            Self::NoSpec | Self::Disagreement => None,
        }
    }
}

/// The outcome of a mutant, with its evidence.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MutantResult {
    /// The outcome.
    pub fate: Fate,
    /// The obligation, premises or message that shows the outcome; empty for a survivor.
    pub because: String,
}

/// A spec with its proof result and its mutants.
pub struct MutationTarget {
    /// The result of proving the original spec.
    pub run: Run,
    /// Its mutants, in source order.
    pub mutants: Vec<Mutant>,
    /// The number of candidates rejected because of name or sort errors.
    pub n_ill_formed: usize,
    /// The number of candidates that are identical to the spec or to another mutant.
    pub n_duplicates: usize,
    inputs: MutantInputs,
}

/// The inputs needed to build and run mutants.
struct MutantInputs {
    file: PathBuf,
    table: ResultTable,
    sources: SourceMap,
    model: Option<ConfiguredModel>,
    /// The invariants and liveness arguments with which the spec is proved.
    stored: StoredProof,
    /// Whether the kernel has found a part of that proof.
    uses_kernel: bool,
    /// The root, then the modules that it refers to.
    modules: Vec<ast::Module>,
}

impl MutationTarget {
    /// Whether the original spec is proved. If it is not, its mutants are uninformative.
    pub fn is_proved(&self) -> bool {
        audit::run::is_verified(&self.run)
    }
}

/// Proves a spec and finds its mutants.
pub fn prepare_target(
    file: &Path,
    source: impl Into<Source>,
    options: &MutationOptions<'_>,
) -> Result<MutationTarget> {
    let (source, table) = (source.into(), ResultTable::default());
    let mut inputs = MutantInputs {
        file: file.to_owned(),
        table: table.clone(),
        sources: source.module.sources.clone(),
        model: source.model.as_ref().map(ConfiguredModel::for_mutant),
        stored: StoredProof::default(),
        uses_kernel: false,
        modules: std::iter::once(&source.module.root).chain(&source.module.library).cloned().collect(),
    };
    let problem = problem::pose(file, source);
    let record = |worker_idx: usize| -> Box<dyn Backend + Send> {
        Box::new(Recorder { inner: backend(options, worker_idx), table: table.clone() })
    };
    let solving = Solving {
        resources: Resources { backends: &record, ..options.solving.resources },
        search: None,
        techniques: options.solving.techniques - Techniques::DERIVATIONS - Techniques::RETRIES,
        ..options.solving
    };
    let prove = |stored: &StoredProof, solving: &Solving<'_>| {
        let request = Request { stored: Some(stored.clone()), ..problem.afresh().into() };
        driver::prove(request, &Selection::default(), solving)
    };

    let mut run = prove(&inputs.stored, &solving.without(Techniques::KERNEL))?;
    if run.has_open_theorem() {
        // The mutants get the proof that a search finds for the spec, but no search of their own.
        // `--rlimit` is the budget of a mutant, and would turn the kernel's search off.
        let unlimited = Solving { rlimit: None, ..options.solving };
        let searched = driver::prove_for_study(problem.afresh(), &Selection::default(), &unlimited)?;
        inputs.uses_kernel = !searched.untyped_theorems().is_empty();
        inputs.stored = searched.proof.map_or_default(|proof| proof.stored);
        run = prove(
            &inputs.stored,
            &if inputs.uses_kernel { solving } else { solving.without(Techniques::KERNEL) },
        )?;
    }

    let mut subject = MutationTarget { run, mutants: Vec::new(), n_ill_formed: 0, n_duplicates: 0, inputs };
    find_mutants(&mut subject, options);
    Ok(subject)
}

fn backend(options: &MutationOptions<'_>, worker_idx: usize) -> Box<dyn Backend + Send> {
    options.solving.backends.backend(worker_idx, options.solving.stop)
}

/// Keeps the candidates that are well formed, dropping those that duplicate the spec or an earlier candidate.
fn find_mutants(subject: &mut MutationTarget, options: &MutationOptions<'_>) {
    let Some(typed) = &subject.run.problem.typed else {
        return;
    };
    let modules: Vec<&ast::Module> =
        subject.inputs.modules.iter().filter(|module| !module.standard).collect();
    let candidates =
        candidate_mutants(&modules, &sorts_by_span(typed), &final_property_indices(&subject.run));
    let inputs = &subject.inputs;
    let texts = budget::threads::map(options.solving.n_workers, &candidates, |_, mutant| {
        let is_wanted = !options.solving.stop.is_set();
        let problem = is_wanted.then(|| analyze_mutant(inputs, mutant))?;
        problem.typed.map(|typed| lang::print_typed::module(&typed))
    });
    let mut seen = IndexSet::from([lang::print_typed::module(typed)]);
    for (mutant, text) in candidates.into_iter().zip(texts) {
        match text {
            None => subject.n_ill_formed += 1,
            Some(text) => {
                if seen.insert(text) {
                    subject.mutants.push(mutant);
                } else {
                    subject.n_duplicates += 1;
                }
            }
        }
    }
}

/// The problem that a mutant poses.
fn analyze_mutant(inputs: &MutantInputs, mutant: &Mutant) -> Problem {
    // A mutant's module index counts only non-standard modules.
    let user_modules: Vec<usize> =
        (0..inputs.modules.len()).filter(|idx| !inputs.modules[*idx].standard).collect();
    let modules: Vec<&ast::Module> = user_modules.iter().map(|idx| &inputs.modules[*idx]).collect();
    let (position, changed) = mutant.apply(&modules);
    let mut all = inputs.modules.clone();
    all[user_modules[position]] = changed;
    let root = all.remove(0);
    let source = Source::from_parsed(inputs.sources.clone(), root, all, inputs.model.clone());
    problem::pose(&inputs.file, source)
}

/// Runs mutants, calling `on_done` from any thread as each finishes. A mutant that was not finished because
/// of an interrupt has no result.
pub fn run_mutants(
    subject: &MutationTarget,
    mutants: &[&Mutant],
    options: &MutationOptions<'_>,
    on_done: &(dyn Fn(usize, &MutantResult) + Sync),
) -> Vec<Option<MutantResult>> {
    let inputs = &subject.inputs;
    budget::threads::map(options.solving.n_workers, mutants.iter().enumerate(), |_, (index, mutant)| {
        if options.solving.stop.is_set() {
            return None;
        }

        let judged = run_mutant(inputs, mutant, options)?;
        on_done(index, &judged);
        Some(judged)
    })
}

fn run_mutant(inputs: &MutantInputs, mutant: &Mutant, options: &MutationOptions<'_>) -> Option<MutantResult> {
    let decomposed = decompose(analyze_mutant(inputs, mutant), PLAIN);
    let Some(decomposition) = &decomposed.decomposition else {
        let because = decomposed.problem.diagnostics.first().map_or_default(|it| it.message.clone());
        return Some(MutantResult { fate: Fate::NoSpec, because });
    };
    let watch = FailureWatch::new(decomposition, options.is_exhaustive);
    let make_backend = |worker_idx: usize| -> Box<dyn Backend + Send> {
        Box::new(Replayer {
            table: inputs.table.clone(),
            is_enough: Arc::clone(&watch.is_enough),
            inner: backend(options, worker_idx),
        })
    };
    // The kernel may prove what has failed with sorts.
    let observe_event = |event: Event<'_>| {
        if !inputs.uses_kernel {
            watch.observe(event);
        }
    };
    // Invariant inference and retries are off: if they could rescue a mutant, its first failure would mean
    // nothing.
    let solving = Solving {
        resources: Resources {
            n_workers: 1,
            backends: &make_backend,
            on_event: &observe_event,
            ..options.solving.resources
        },
        techniques: options.solving.techniques - Techniques::DERIVATIONS - Techniques::RETRIES,
        ..if inputs.uses_kernel { options.solving } else { options.solving.without(Techniques::KERNEL) }
    };
    let request = Request { stored: Some(inputs.stored.clone()), ..decomposed.into() };
    let run = match driver::prove_without_last_checks(request, &Selection::default(), &solving) {
        Ok(run) => run,
        Err(error) => return Some(MutantResult { fate: Fate::NoSpec, because: format!("{error:#}") }),
    };
    if options.solving.stop.is_set() {
        return None;
    }
    let outcome = match search_status(&run) {
        ExitStatus::Proved if audit::run::is_verified(&run) => Fate::Survives,
        // The proof fails with a confirmed counterexample to induction, whether or not its state is
        // reachable.
        ExitStatus::Undecided if has_counterexample(&run) => Fate::Refuted,
        // The last two cannot occur: the mutant has the spec's theorems, and no baseline is compared.
        ExitStatus::Proved | ExitStatus::Undecided | ExitStatus::NothingSelected | ExitStatus::Regressed => {
            Fate::Undecided
        }
        ExitStatus::Refuted if mutant.is_implied() => Fate::Disagreement,
        ExitStatus::Refuted => Fate::Refuted,
        ExitStatus::Vacuous => Fate::Vacuous,
        ExitStatus::Usage => Fate::NoSpec,
        ExitStatus::Internal => Fate::Disagreement,
    };
    Some(MutantResult { fate: outcome, because: describe_outcome(&run, outcome, watch.failed()) })
}

/// Whether a counterexample to some obligation was confirmed.
fn has_counterexample(run: &Run) -> bool {
    let verdicts = run.proof.iter().flat_map(|proof| proof.verdicts.obligations.values());
    verdicts.into_iter().any(|verdict| matches!(verdict, ObligationVerdict::Refuted(_)))
}
