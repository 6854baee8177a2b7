//! The pipeline: parse → resolve → check → decompose → lower → discharge → judge.
//!
//! Invariant: a module with an error is not decomposed, and only a decomposed module is judged.
//!
//! A *fact* is an assumption, axiom or theorem of the module. An *implicit assumption* is one that the prover
//! adds, such as that a set is finite.

mod cached_proof;
pub mod families;
mod kernel_premises;
mod liveness_premises;
mod required_checks;
mod strict;
mod unused_predicates;
mod without_sorts;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use anyhow::Result;
use budget::stop::Reason;
use eval::samples::Samples;
use kernel::certificate::Certificate;
use lang::check::{PartiallyChecked, RejectedFact};
use lang::diag::{Checked, Code, Diagnostic, Severity};
use lang::source::{SourceMap, Span};
use lang::typed::{self, FactKind};
use lang::{ast, check, resolve, resolved};
use vcgen::decompose::{Approach, Decomposition, Extras, decompose_within};
use vcgen::graph;
use vcgen::obligation::ObligationIdx;
use vcgen::step_limit::StepLimit;

use crate::account::Account;
use crate::assumptions::{self as implicit_assumptions, WithheldAssumption};
use crate::attempt::{Attempt, Solving, Withdrawn};
use crate::cache::Cache;
use crate::configuration::{self, ApalacheOptions};
use crate::conjuncts::{Answer, Judging};
use crate::event::{Event, Phase};
use crate::evidence::Evidence;
use crate::evidence::cross_check::find_disagreements;
use crate::imported::ImportedModules;
use crate::impossible_strings::impossible_strings;
use crate::load::{self, LoadedModule};
use crate::model::assumptions::{self, Exclusion};
use crate::model::outcome::ModelOutcome;
use crate::model::{self, ConfiguredModel};
use crate::omissions;
use crate::options::ProofRequest;
use crate::recheck::RecheckResults;
use crate::resources::timed;
use crate::scope::witnesses;
use crate::search::stored::StoredProof;
use crate::search::{self, Conclusion, Findings, Request, Results};
use crate::select::Selection;
use crate::statement_form::StatementForm;
use crate::statuses::checks::{CheckKind, Failure, SideCheck};
use crate::statuses::{self, Verdicts};
use crate::vacuity::contradiction::{self, Contradiction};
use crate::vacuity::switched_off;
use crate::written::{self, CheckedProofs, WrittenTheorems};
pub use cached_proof::last_proof_digest;
use strict::prove_strictly;
use verdict::confirmation::Confirmation;
use verdict::exit::ExitStatus;
use verdict::times::StageTimes;
use verdict::unnamed::UnnamedFacts;

/// The start of the note that names the sources of the theorems that were added to a module.
pub const ORIGIN_NOTE: &str = "the properties come from";

/// What a run is for. It chooses the settings of the search.
#[derive(Clone, Debug, Default)]
pub enum Purpose {
    /// Proving the theorems.
    #[default]
    Prove,
    /// [Judging](crate::conjuncts) the invariants together, without a search for others.
    Judge(Judging),
    /// Proving the theorems, with as much inference as these options allow.
    Infer(infer::Options),
}

/// The output of the front end: a module and its obligations, as far as it had no errors.
#[derive(Debug)]
pub struct Front {
    /// The file, as the user named it.
    pub file: PathBuf,
    /// All sources that were read.
    pub sources: SourceMap,
    /// The module as parsed.
    pub ast: ast::Module,
    /// The modules that it refers to, directly or not.
    pub library: Vec<ast::Module>,
    /// Its unnamed assumptions and theorems, for messages.
    pub unnamed: UnnamedFacts,
    /// The forms of its temporal theorems, by name.
    pub statement_forms: BTreeMap<String, StatementForm>,
    /// The module with sorts, unless an earlier stage found an error.
    pub typed: Option<typed::Module>,
    /// The model of its TLC configuration, if it has one.
    pub model: Option<ConfiguredModel>,
    /// Its obligations, if they were requested or a proof has made them, and there is no error.
    pub decomposition: Option<Decomposition>,
    /// The optional outputs of decomposition that were requested.
    pub extras: Extras,
    /// The proof that a run starts from; by default, the last one in the cache.
    pub stored: Option<StoredProof>,
    /// What a run on it is for.
    pub purpose: Purpose,
    /// Its small instances, with some of their states.
    pub samples: Arc<Samples>,
    /// The results for its written proofs, once a run has checked them. All families of the run share them.
    pub written: Arc<OnceLock<CheckedProofs>>,
    /// Those results by the facts of this family. Another family may have other facts, so none shares them.
    pub written_theorems: WrittenTheorems,
    /// The errors and warnings, in display order.
    pub diagnostics: Vec<Diagnostic>,
    /// Those errors that make the module invalid. The others may be limits of the prover.
    pub defects: Vec<Diagnostic>,
    /// How long each stage took.
    pub times: StageTimes,
}

impl Front {
    /// A copy without the obligations.
    #[must_use]
    pub fn without_obligations(&self) -> Self {
        Self {
            file: self.file.clone(),
            sources: self.sources.clone(),
            ast: self.ast.clone(),
            library: self.library.clone(),
            unnamed: self.unnamed.clone(),
            statement_forms: self.statement_forms.clone(),
            typed: self.typed.clone(),
            model: self.model.clone(),
            decomposition: None,
            extras: self.extras,
            stored: self.stored.clone(),
            purpose: self.purpose.clone(),
            written: Arc::clone(&self.written),
            written_theorems: WrittenTheorems::default(),
            samples: Arc::default(),
            diagnostics: self.diagnostics.clone(),
            defects: self.defects.clone(),
            times: self.times,
        }
    }

    /// The names of the module's `INSTANCE` definitions that have no parameters.
    pub fn instance_names(&self) -> Vec<String> {
        let definitions = self.ast.units.iter().filter_map(|unit| {
            if let ast::UnitKind::InstanceDef(definition) = &unit.kind { Some(definition) } else { None }
        });
        definitions.filter(|it| it.params.is_empty()).map(|it| it.name.text.clone()).collect()
    }

    /// See [`StatementForm::excluding_premise`].
    pub fn excluding_premise(&self, theorem: &str) -> Option<Span> {
        self.statement_forms.get(theorem)?.excluding_premise()
    }

    /// Names the module with its configuration and family, however their paths were typed and whatever their text is.
    pub fn identity(&self, is_strict: bool) -> String {
        let path = std::fs::canonicalize(&self.file).unwrap_or_else(|_| self.file.clone());
        let relative = |name: &str| {
            // The name of a built-in module is no path, even if the working directory has such a file.
            if name
                .strip_prefix("stdlib/")
                .and_then(|it| project::stdlib::module(it.strip_suffix(".pax")?))
                .is_some()
            {
                return name.to_owned();
            }

            let file = std::fs::canonicalize(name).unwrap_or_else(|_| name.into());
            path.parent()
                .and_then(|folder| file.strip_prefix(folder).ok())
                .unwrap_or(&file)
                .display()
                .to_string()
        };

        // `try` starts from the proof of the module without its conjuncts.
        let names = self.sources.files.iter().map(|file| file.name.as_str());
        let files: indexmap::IndexSet<String> =
            names.filter(|name| *name != crate::conjuncts::SOURCE).map(relative).collect();
        let family =
            self.model.as_ref().map(|model| (&model.family().dropped, model.family().has_free_names));
        let has_free_tables = self.model.as_ref().is_some_and(|model| model.family().has_free_tables);
        let suffix = if has_free_tables { " with free tables" } else { "" };
        format!("{:?}{suffix}", (&path, &self.ast.name.text, Vec::from_iter(files), family, is_strict))
    }

    fn add_diagnostics(&mut self, diagnostics: impl IntoIterator<Item = Diagnostic>) {
        self.diagnostics.extend(diagnostics);
        self.diagnostics.sort_by_key(Diagnostic::sort_key);
        self.diagnostics.dedup();
    }

    /// Removes the errors of sort inference that concern only proved theorems.
    fn withdraw_rejections(&mut self, module: &typed::Module, proved: &BTreeSet<usize>) {
        self.diagnostics.retain(|error| {
            let is_concerned = |fact: &usize| module.facts[*fact].rejection.as_ref() == Some(error);
            let concerned: BTreeSet<usize> = (0..module.facts.len()).filter(is_concerned).collect();
            concerned.is_empty() || !concerned.is_subset(proved)
        });
    }

    /// Keeps a decomposition, unless it has found an error.
    fn set_decomposition(&mut self, Checked { mut value, diagnostics }: Checked<Decomposition>) {
        value.tree.notes.extend(origin_notes(&self.ast, &self.sources));
        self.decomposition = (!has_errors(&diagnostics)).then_some(value);
        self.add_diagnostics(diagnostics);
    }

    /// Whether there is an error. If it concerns only some theorems, the others still have obligations.
    pub fn has_errors(&self) -> bool {
        has_errors(&self.diagnostics)
    }
}

/// A module with the results of proving it.
#[derive(Debug)]
pub struct Run {
    /// The module.
    pub front: Front,
    /// The results; `None` if the module has errors.
    pub proof: Option<Proof>,
    /// The result for its configured model; none without a configuration, or if that has errors.
    pub model: Option<ModelOutcome>,
}

impl Run {
    /// Adds the warning that a limit has ended the run before its proof had a result.
    pub fn record_stop(&mut self, reason: Reason) {
        let message = format!("the proof has no result: {}", crate::wording::stop_text(reason));
        let warning = Diagnostic::error(Code("stopped"), message, self.front.ast.name.span, "not proved");
        self.front.add_diagnostics([warning.warning()]);
    }

    /// Whether some theorem is neither proved nor refuted.
    pub fn has_open_theorem(&self) -> bool {
        self.proof.iter().flat_map(|proof| &proof.verdicts.theorems).any(|it| it.status.is_open())
    }

    /// What the run has [left out](omissions), if anything. A selection leaves out other theorems on purpose.
    pub fn omission(&self) -> Option<String> {
        let is_partial = self.proof.as_ref().is_some_and(|proof| proof.verdicts.is_partial);
        let all = self.front.diagnostics.iter();
        omissions::describe(all.filter(|it| !is_partial || it.code != omissions::INNER_THEOREM))
    }
}

/// The results for a module's obligations.
#[derive(Debug)]
pub struct Proof {
    /// The result of each attempted obligation.
    pub attempts: BTreeMap<ObligationIdx, Attempt>,
    /// The verdicts on obligations and theorems.
    pub verdicts: Verdicts,
    /// The results of the counterexample searches.
    pub evidence: Evidence,
    /// The contradictions that vacuity checks found.
    pub contradictions: BTreeMap<ObligationIdx, Contradiction>,
    /// The helper lemmas that are not proved, so that the last attempts could not use them.
    pub withdrawn: Withdrawn,
    /// The results for the imported modules whose theorems are used.
    pub imports: ImportedModules,
    /// The derivations of the proved theorems, for a later run.
    pub stored: StoredProof,
    /// For each theorem that is violated with other constants, by its fact, what excludes those.
    pub exclusions: BTreeMap<usize, Exclusion>,
    /// The limit that has ended the search before every theorem was proved.
    pub limit: Option<RunLimit>,
    /// What the search has found besides proofs.
    pub findings: Findings,
    /// The proofs of some theorems for wider families than that of this run.
    pub wider: Vec<families::WiderProof>,
    /// The implicit assumptions that theorems need and that were not added.
    pub withheld: Vec<WithheldAssumption>,
    /// The result of rechecking decomposition, if requested.
    pub recheck: Option<RecheckResults>,
    /// The kernel's result, if it has run.
    pub kernel: Option<Confirmation>,
    /// The certificates that it has checked, that of the reported family first. Only `--kernel` is sure to give them.
    pub certificates: Vec<Certificate>,
}

/// A limit that ends a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RunLimit {
    /// The work or the time that `--search` allows.
    Search,
    /// The run was canceled.
    Stopped(Reason),
}

/// Whether the search has proved every theorem of the module, and no side check has failed.
pub fn is_verified(run: &Run) -> bool {
    search_status(run) == ExitStatus::Proved
        && run.proof.as_ref().is_some_and(|proof| proof.verdicts.is_verified())
}

/// How the searches and the side checks have ended. It is no exit code: [`verdict::judge`] adds the kernel's result and
/// the user's policy.
///
/// Unsupported theorems are usage errors, unless the module's model could be checked: then the module is valid TLA+,
/// and they only block the proof.
pub fn search_status(run: &Run) -> ExitStatus {
    let is_model_checked = run.model.as_ref().is_some_and(|it| it.check.has_passed() || it.is_violated());
    let of_errors = match (run.front.has_errors(), is_model_checked) {
        (false, _) => ExitStatus::Proved,
        (true, true) => ExitStatus::Undecided,
        (true, false) => ExitStatus::Usage,
    };
    let of_proof = run.proof.as_ref().map_or(ExitStatus::Undecided, |proof| proof.verdicts.exit());
    let of_omissions = run.omission().map_or(ExitStatus::Proved, |_| ExitStatus::Undecided);
    let of_model = run.model.as_ref().map_or(ExitStatus::Proved, |it| it.status);
    [of_errors, of_omissions, of_model].into_iter().fold(of_proof, ExitStatus::and)
}

/// The obligations that the theorems of a module need, all together, in the order of the tree.
pub fn needed(proof: &Proof) -> BTreeSet<ObligationIdx> {
    proof.verdicts.theorems.iter().flat_map(|verdict| verdict.needed.iter().copied()).collect()
}

/// The last front-end stage to run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Until {
    /// Sort inference.
    Typed,
    /// Decomposition into obligations.
    Obligations,
    /// Decomposition, with the queries that recheck it.
    Rechecks,
    /// Decomposition and rechecks, with the derivation of each obligation.
    Trails,
}

impl Until {
    /// The optional outputs of decomposition that this stage needs.
    pub fn extras(self) -> Extras {
        Extras { rechecks: matches!(self, Self::Rechecks | Self::Trails), trails: self == Self::Trails }
    }
}

/// Reads a module from a file and takes it as far as `until`. An error means that a file cannot be read.
pub fn read(file: &Path, include: &[PathBuf], until: Until) -> Result<Front> {
    read_main(file, &ProofRequest { include: include.to_vec(), ..ProofRequest::default() }, until)
}

/// Loads the main module of a file with the theorems of its configuration and of `--invariant`.
pub fn load_main(file: &Path, wanted: &ProofRequest) -> Result<LoadedModule> {
    let mut loaded = load::load_configured(file, &wanted.include, wanted.config.as_deref())?;
    load::link_proofs(&mut loaded, &load::search_path(&configuration::module_path(file), &wanted.include));
    model::prepare(&mut loaded, &wanted.invariants);
    Ok(loaded)
}

/// Reads the main module of a file as [`load_main`] does, and takes it as far as `until`.
pub fn read_main(file: &Path, wanted: &ProofRequest, until: Until) -> Result<Front> {
    let mut times = StageTimes::default();
    let loaded = timed(&mut times.parse, || load_main(file, wanted))?;
    Ok(front(&configuration::module_path(file), loaded, times, until))
}

/// The same with each module of a file that has theorems; the main one comes first, and only it has a
/// configuration.
pub fn read_all(file: &Path, wanted: &ProofRequest, until: Until) -> Result<Vec<Front>> {
    read_all_with(file, wanted, &ApalacheOptions::default(), until)
}

/// [`read_all`], with the definitions that Apalache's options name in the main module.
pub fn read_all_with(
    file: &Path,
    wanted: &ProofRequest,
    options: &ApalacheOptions,
    until: Until,
) -> Result<Vec<Front>> {
    let file = &load::find_module(file)?;
    let mut times = StageTimes::default();
    let mut loaded = timed(&mut times.parse, || load_linked(file, wanted))?;
    if let Some(main) = loaded.first_mut() {
        configuration::attach(main, file, wanted.config.as_deref());
        let config = configuration::configure(main, options, &wanted.invariants);
        model::prepare_for(main, &config);
    }
    load::drop_main_without_theorems(&mut loaded);
    Ok(loaded.into_iter().map(|loaded| front(file, loaded, std::mem::take(&mut times), until)).collect())
}

/// The modules of a file that get a run, each with the proofs of its libraries.
fn load_linked(file: &Path, wanted: &ProofRequest) -> Result<Vec<LoadedModule>> {
    let mut all = load::load_all(file, &wanted.include)?;
    for loaded in &mut all {
        load::link_proofs(loaded, &load::search_path(file, &wanted.include));
    }
    Ok(all)
}

/// Like [`read_all`], but with only the theorems that the modules state, and no configuration.
pub fn read_unconfigured(file: &Path, wanted: &ProofRequest, until: Until) -> Result<Vec<Front>> {
    let mut loaded = load_linked(file, wanted)?;
    load::drop_main_without_theorems(&mut loaded);
    Ok(loaded.into_iter().map(|loaded| front(file, loaded, StageTimes::default(), until)).collect())
}

/// Like [`read_all`], but a partial selection drops the modules without a selected obligation, unless that would drop
/// all.
pub fn read_selected(
    file: &Path,
    wanted: &ProofRequest,
    selection: &Selection,
    until: Until,
) -> Result<Vec<Front>> {
    let mut fronts = read_all(file, wanted, until)?;
    let is_wanted = |front: &Front| {
        let Some(it) = &front.decomposition else { return true };
        it.tree.obligations.ids().any(|idx| statuses::is_selected_with_owner(it, selection, idx))
    };
    if !selection.is_everything() && fronts.iter().any(is_wanted) {
        fronts.retain(is_wanted);
    }
    Ok(fronts)
}

/// Takes a module that was parsed as far as `until`.
pub fn front(file: &Path, loaded: LoadedModule, mut times: StageTimes, until: Until) -> Front {
    let LoadedModule { sources, root, library, mut diagnostics, lost, configuration: _, mut model } = loaded;
    model.take_if(|_| has_errors(&diagnostics));
    // Each stage continues with the parts that have no error, so that one run reports all errors.
    let options =
        resolve::Options { bindings: model::bindings(model.as_ref()), ..resolve::Options::default() };
    let mut resolved = timed(&mut times.resolve, || resolve::resolve_with(&root, &library, lost, &options));
    model::outline_constants(model.as_ref(), &mut resolved.value);
    diagnostics.extend(resolved.diagnostics);
    let is_defect =
        |it: &&Diagnostic| it.severity == Severity::Error && it.code != Code("unsupported-construct");
    let defects = diagnostics.iter().filter(is_defect).cloned().collect();
    let has_proofs = written::has_proofs(&root, &library);
    let PartiallyChecked { checked, rejected: refused } = timed(&mut times.check, || {
        if has_errors(&diagnostics) {
            PartiallyChecked { checked: check::check_sorts(&resolved.value), rejected: Vec::new() }
        } else if has_proofs || without_sorts::is_supported(&resolved.value) {
            without_sorts::check(&resolved.value)
        } else {
            check::check_isolating_errors(&resolved.value)
        }
    });
    diagnostics.extend(checked.diagnostics);
    if !has_errors(&diagnostics) {
        diagnostics.extend(lost_facts(&resolved.value, &checked.value, &refused));
        diagnostics.extend(graph::circular_proofs(&checked.value));
    }
    let mut typed = (!has_errors(&diagnostics)).then_some(checked.value);
    if let (Some(typed), Some(model)) = (&mut typed, &model) {
        assumptions::add_model_assumptions(typed, model, model.strength);
    }
    diagnostics.extend(typed.iter().flat_map(|typed| impossible_strings(typed, model.as_ref())));
    diagnostics.extend(refused.into_iter().flat_map(|refused| refused.diagnostics));
    diagnostics.extend(typed.iter().filter(|_| !has_proofs).flat_map(without_sorts::rejections).cloned());
    diagnostics.sort_by_key(Diagnostic::sort_key);
    diagnostics.dedup();
    let mut front = Front {
        file: file.to_owned(),
        unnamed: UnnamedFacts::new(&resolved.value, &sources, root.name.span.file),
        statement_forms: StatementForm::of_theorems(&resolved.value),
        sources,
        ast: root,
        library,
        model,
        typed,
        decomposition: None,
        extras: until.extras(),
        stored: None,
        purpose: Purpose::Prove,
        written: Arc::default(),
        written_theorems: WrittenTheorems::default(),
        samples: Arc::default(),
        diagnostics,
        defects,
        times,
    };
    if let Some(typed) = front.typed.as_ref().filter(|_| until != Until::Typed) {
        let decompose =
            || decompose_within(typed, StepLimit::default(), until.extras(), &|_| Approach::default());
        let decomposed = timed(&mut front.times.decompose, decompose);
        front.set_decomposition(decomposed);
    }
    front
}

/// Proves the selected theorems of a module, after a brief check of its configured model. An error means that
/// a verification condition could not be written to a file.
pub fn prove(front: Front, selection: &Selection, solving: &Solving<'_>) -> Result<Run> {
    prove_with(front, selection, solving, &|run| witnesses::check(run, solving.stop))
}

/// [`prove`], which also selects whatever a selected theorem rests on. Which theorems those are shows only in a proof.
pub fn prove_with_premises(front: Front, selection: &Selection, solving: &Solving<'_>) -> Result<Run> {
    if selection.is_everything() || selection.is_sharded() {
        return prove(front, selection, solving);
    }
    let mut selection = selection.clone();
    loop {
        let run = prove(front.without_obligations(), &selection, solving)?;
        let runs = [&run].into_iter().chain(run.wider().iter().map(|it| &it.run));
        let premises = runs.flat_map(|it| &it.proof).flat_map(|proof| &proof.verdicts.unselected_premises);
        if !selection.add_names(premises) {
            return Ok(run);
        }
    }
}

/// [`prove`] for a study of the obligations. Those of the sorted prover show more, so the kernel's proofs are taken only if
/// some theorem has no other.
pub fn prove_for_study(front: Front, selection: &Selection, solving: &Solving<'_>) -> Result<Run> {
    let unproved = front.without_obligations();
    let sorted = prove(front, selection, &solving.sorted_only())?;
    if sorted.has_open_theorem() && !solving.stop.is_set() {
        prove(unproved, selection, solving)
    } else {
        Ok(sorted)
    }
}

/// [`prove`] for callers that do not ask for the scope. No larger size is checked, so no scope is "all sizes".
pub fn prove_without_witnesses(front: Front, selection: &Selection, solving: &Solving<'_>) -> Result<Run> {
    prove_with(front, selection, solving, &|_| {})
}

/// [`prove`], with the last side checks for each run that is reported.
pub(crate) fn prove_with(
    front: Front,
    selection: &Selection,
    solving: &Solving<'_>,
    finish: &dyn Fn(&mut Run),
) -> Result<Run> {
    let front = Front { written: Arc::default(), written_theorems: WrittenTheorems::default(), ..front };
    if solving.is_strict {
        return prove_strictly(front, selection, solving, finish);
    }
    families::prove(front, selection, solving, &implicit_assumptions::withhold_conflicting, finish)
}

/// Proves a module without a configuration within this much work, whatever its author has written.
pub(crate) fn prove_within(front: Front, work: Duration, solving: &Solving<'_>) -> Result<Run> {
    let request = Request {
        selection: Selection::everything(),
        goals: None,
        conjectures: &[],
        account: &Account::new(work),
        kept: Duration::ZERO,
        is_all_charged: true,
    };
    let mut run = prove_checked(Run { front, proof: None, model: None }, request, solving)?;
    implicit_assumptions::withhold_conflicting(&mut run);
    Ok(run)
}

/// Proves a module whose model has been checked.
fn prove_checked(run: Run, request: Request<'_>, solving: &Solving<'_>) -> Result<Run> {
    let mut run = prove_and_relate_to_model(run, request, solving)?;
    liveness_premises::record(&mut run);
    required_checks::record_missing(&mut run);
    Ok(run)
}

/// Proves the theorems, unless the model check has settled the run, and applies the side checks of the model.
fn prove_and_relate_to_model(mut run: Run, request: Request<'_>, solving: &Solving<'_>) -> Result<Run> {
    let Some(mut outcome) = run.model.take() else {
        return prove_theorems(run.front, request, solving);
    };
    // A selection asks about particular obligations, whatever the model does.
    let is_settled = request.selection.is_everything()
        && (outcome.is_violated()
            || run.front.typed.as_ref().zip(run.front.model.as_ref()).is_some_and(|(typed, model)| {
                outcome.has_slip(typed) || outcome.rejects_all_theorems(typed, model)
            }));
    if !is_settled {
        run = prove_theorems(run.front, request, solving)?;
    }

    if let Some(model) = &run.front.model
        && let Some(check) = model.longer_check()
        && !is_settled
    {
        outcome = ModelOutcome::from_check(model, check.clone());
    }

    if let Some(proof) = &mut run.proof {
        // A user who stops at a counterexample does not wait for the model checks of the theorems after it.
        let has_stopped = matches!(&run.front.purpose, Purpose::Judge(it) if it.stops_at_counterexample)
            && proof.findings.answers.values().any(Answer::is_counterexample);
        outcome.conclude(
            &mut run.front,
            proof,
            &Solving { search: solving.search.filter(|_| !has_stopped), ..*solving },
        );
    }
    Ok(Run { model: Some(outcome), ..run })
}

/// Checks the configured model of a module briefly, and proves nothing.
pub fn check_model(mut front: Front, solving: &Solving<'_>) -> Run {
    let model = front.model.clone().map(|model| {
        let check = timed(&mut front.times.search, || model.check(solving));
        ModelOutcome::from_check(&model, check)
    });
    Run { front, proof: None, model }
}

/// The notes on what was added to a module: theorems from other files, and the translation of its algorithm.
pub(crate) fn origin_notes(root: &ast::Module, sources: &SourceMap) -> Vec<String> {
    let added = root
        .units
        .iter()
        .filter(|unit| matches!(unit.kind, ast::UnitKind::Theorem(_)) && unit.span.file != root.span.file);
    let mut names: Vec<String> = added.map(|unit| sources.files[unit.span.file].name.clone()).collect();
    names.dedup();

    let mut notes = Vec::new();
    if !names.is_empty() {
        notes.push(format!("{ORIGIN_NOTE} {}", verdict::wording::listed(&names)));
    }
    if lang::pluscal::is_translated_in_memory(root.span.file, &sources.files[root.span.file].text) {
        notes.push(
            "the algorithm was translated in memory; `paxprove translate` writes the result".to_owned(),
        );
    }
    notes
}

/// Searches for the proofs, explains contradictions, and collects internal errors.
fn prove_theorems(mut front: Front, request: Request<'_>, solving: &Solving<'_>) -> Result<Run> {
    let selection = request.selection;
    if let (Purpose::Infer(_), Some(typed)) = (&front.purpose, &front.typed) {
        (front.typed, front.decomposition) =
            (Some(unused_predicates::with_synthetic_uses(&front, typed)), None);
    }

    // The properties of a TLC model are derived on demand, in the same way for every command.
    front.decomposition.take_if(|it| front.model.is_some() || it.derivations().is_empty());
    if let (Some(typed), None, false) = (&front.typed, &front.decomposition, solving.stop.is_set()) {
        let limit = StepLimit::new(Arc::clone(solving.stop.flag()));
        let prepared = timed(&mut front.times.decompose, || Decomposition::new(typed, limit, front.extras));
        front.set_decomposition(prepared);
        front.decomposition.take_if(|_| solving.stop.is_set());
    }
    let Some((decomposition, module)) = front.decomposition.take().zip(front.typed.clone()) else {
        let mut run = Run { front, proof: None, model: None };
        if let Some(reason) = solving.stop.reason().filter(|_| !run.front.has_errors()) {
            run.record_stop(reason);
        }
        return Ok(run);
    };

    let start = &cached_proof::starting_point(&front, selection, solving);
    let Conclusion {
        module,
        strength,
        mut decomposition,
        mut results,
        stored,
        exclusions,
        limit,
        mut findings,
        warnings,
        mut times,
    } = search::prove(&front, &module, decomposition, start, request, solving)?;
    cached_proof::store(&front, selection, solving, &stored, &mut findings);
    front.add_diagnostics(warnings);
    let written = Arc::clone(&front.written);
    front.add_diagnostics(written.get().into_iter().flat_map(|it| it.warnings.clone()));

    if let Some(model) = &front.model {
        switched_off::excuse(&decomposition, model.family(), &mut results.attempts, solving);
    }
    let contradictions =
        contradiction::explain_contradictions(&decomposition, &module, &mut results.attempts, solving);
    results.judge(&decomposition, &selection.for_tree(&decomposition.tree));
    let Results { attempts, withdrawn, imports: others, evidence, mut verdicts, .. } = results;
    if let Some(error) = written.get().and_then(|it| it.contradiction.clone()) {
        let check = SideCheck::new(
            CheckKind::Assumptions,
            verdicts.proved_facts(&decomposition.tree),
            Failure::Vacuous(error.into()),
        );
        verdicts.record(&decomposition.tree, [check]);
    }
    verdicts.internal.extend(find_disagreements(&decomposition, &verdicts, &evidence));
    timed(&mut times.search, || {
        let violations = model::lassos::refute_on_small_instances(&front, &decomposition, &verdicts, solving);
        verdicts.record(&decomposition.tree, violations);
        if front.model.as_ref().is_none_or(ConfiguredModel::is_original) {
            let checks =
                model::initial_state::check_theorems(&front, &decomposition, &verdicts, solving.stop);
            verdicts.record(&decomposition.tree, checks);
            let (checks, warnings) = model::fairness::check(&front, &decomposition, &verdicts, solving.stop);
            verdicts.record(&decomposition.tree, checks);
            front.diagnostics.extend(warnings);
        }
    });
    let proved = verdicts.proved_facts(&decomposition.tree);
    front.withdraw_rejections(&module, &proved);
    kernel_premises::record(&front, &decomposition, &findings, &mut verdicts);
    front.times = times;
    front.typed = Some(module);
    if solving.allows_dead_actions {
        let checks = decomposition.tree.vacuity.iter().enumerate();
        let dead = checks.filter(|(_, check)| {
            contradictions.get(&check.obligation).is_some_and(|it| it.is_dead_action(check))
        });
        verdicts.allowed_checks = dead.map(|(check_idx, _)| check_idx).collect();
    }
    if let Some((model, strength)) = front.model.as_mut().zip(strength) {
        model.strength = strength;
    }
    (solving.on_event)(Event::Phase(Phase::Judge));
    implicit_assumptions::retain_used_assumptions(&mut decomposition, &verdicts, &front);
    let restated = model::constant_goals::restated(&mut decomposition, &proved, front.model.is_some());
    verdicts.record(&decomposition.tree, restated);
    verdicts.internal.extend(skipped_theorems(&decomposition));
    verdicts.internal.extend(solving.cache.map_or_default(Cache::take_disagreements));
    let of_imports =
        others.iter().flat_map(|(module, other)| other.internal.iter().map(move |it| (module, it)));
    verdicts.internal.extend(of_imports.map(|(module, problem)| format!("in `{module}`: {problem}")));
    let limit = limit.filter(|_| !verdicts.is_verified());
    let proof = Proof {
        attempts,
        verdicts,
        evidence,
        contradictions,
        withdrawn,
        imports: others,
        stored,
        exclusions,
        limit,
        findings,
        wider: Vec::new(),
        withheld: Vec::new(),
        recheck: None,
        kernel: None,
        certificates: Vec::new(),
    };
    front.decomposition = Some(decomposition);
    Ok(Run { front, proof: Some(proof), model: None })
}

/// Errors for facts of the root module that sort inference lost without reporting an error, which would be a
/// bug.
fn lost_facts(
    resolved: &resolved::Module,
    typed: &typed::Module,
    refused: &[RejectedFact],
) -> Vec<Diagnostic> {
    let is_refused =
        |position: usize| refused.iter().any(|refused| refused.fact == position && !refused.is_partial);
    let roots = resolved.facts.iter().enumerate();
    let roots = roots.filter(|(position, fact)| fact.root && !is_refused(*position)).map(|(_, fact)| fact);
    if roots.clone().count() == typed.facts.iter().filter(|fact| fact.root).count() {
        return Vec::new();
    }
    let lost = |fact: &resolved::Fact| {
        let message = format!("`{}` could not be translated", fact.name);
        Diagnostic::error(Code("unsupported-construct"), message, fact.span, "not supported")
            .help("split the definitions that it needs into smaller ones")
    };
    roots.map(lost).collect()
}

fn has_errors(diagnostics: &[Diagnostic]) -> bool {
    diagnostics.iter().any(|diagnostic| diagnostic.severity == Severity::Error)
}

/// Internal errors for theorems that decomposition skipped without a diagnostic.
fn skipped_theorems(decomposition: &Decomposition) -> Vec<String> {
    let planned: BTreeSet<usize> = decomposition.tree.theorems.iter().map(|plan| plan.fact).collect();
    let facts = decomposition.program.module.facts.iter().enumerate();
    facts
        .filter(|(fact_idx, fact)| match fact.kind {
            FactKind::Theorem => !planned.contains(fact_idx),
            FactKind::Assumption | FactKind::Axiom => false,
        })
        .map(|(_, fact)| format!("`{}` was not decomposed", fact.name))
        .collect()
}
