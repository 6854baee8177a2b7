//! The pipeline, read as one page: parse → resolve → check → decompose → lower → discharge → judge.
//!
//! Invariant: nothing is decomposed that has an error, and nothing is judged that was not decomposed.

mod choice;
mod implicit;
mod narrow;
mod persist;
mod reached;
mod steps;
mod strengthen;
mod withdraw;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::Result;
use lang::ast;
use lang::check::{Apart, Refused};
use lang::diag::{Code, Diagnostic, Severity};
use lang::source::SourceMap;
use lang::typed::{self, FactKind};
use lang::{check, resolve, resolved};
use vcgen::decompose::{self, Decomposition, Extras, Guidance};
use vcgen::graph;
use vcgen::obligation::ObligationIdx;

use crate::assumptions::{self as implicit_assumptions, Withheld};
use crate::attempt::{Attempt, Finding, Solving, Withdrawn, attempt};
use crate::cache::Cache;
use crate::cache::failures::Failures;
use crate::cache::memo::{Identity, Memo};
use crate::configuration;
use crate::confirmation::Confirmation;
use crate::elsewhere::{self, Others};
use crate::event::{Event, Phase};
use crate::evidence::cross::disagreements;
use crate::evidence::seek::{Seeking, seek};
use crate::evidence::{Evidence, Found};
use crate::exit::ExitStatus;
use crate::load::{self, Loaded};
use crate::model::assumptions::{self, Strength};
use crate::model::outcome::ModelOutcome;
use crate::model::{self, ConfiguredModel};
use crate::options::Wanted;
use crate::recheck::Rechecked;
use crate::resources::{StageTimes, timed};
use crate::saved::texts;
use crate::select::Selection;
use crate::vacuity::contradiction::{self, Contradiction};
use crate::verdict::{self, Choice, Standing, Verdicts};
use choice::{best_choice, first_choice, next_choice};
use implicit::{prove_strictly, retry_with_assumptions};
use narrow::narrow_family;
use persist::{GLANCE, LONG, SHALLOW, Way, persist};
use steps::{follow_steps, spare};
use strengthen::strengthen;
use withdraw::{untried_ends, used_untried, withdraw_failed};

/// A module up to its obligations, as far as it went without errors.
#[derive(Debug)]
pub struct Front {
    /// Whose file this is, as the user named it.
    pub file: PathBuf,
    /// All texts that were read.
    pub sources: SourceMap,
    /// The module as parsed.
    pub ast: ast::Module,
    /// The modules that it refers to, directly or not.
    pub library: Vec<ast::Module>,
    /// The module with sorts, if nothing before was wrong.
    pub typed: Option<typed::Module>,
    /// The model of its TLC configuration, if it has one.
    pub model: Option<ConfiguredModel>,
    /// Its obligations, if nothing at all was wrong.
    pub decomposition: Option<Decomposition>,
    /// What was wanted beside these.
    pub extras: Extras,
    /// What was found, in the order in which it is shown.
    pub diagnostics: Vec<Diagnostic>,
    /// How long each stage took.
    pub times: StageTimes,
}

impl Front {
    /// Whether something was wrong. If that concerns some theorems only, there are obligations of the others.
    pub fn has_errors(&self) -> bool {
        has_errors(&self.diagnostics)
    }
}

/// A module with what came of its obligations.
#[derive(Debug)]
pub struct Run {
    /// The module.
    pub front: Front,
    /// What came of it; none if it has errors.
    pub proof: Option<Proof>,
    /// The result for its configured model; none without a configuration, or if that has errors.
    pub model: Option<ModelOutcome>,
}

/// What came of a module's obligations.
#[derive(Debug)]
pub struct Proof {
    /// What was tried, and what came of it.
    pub attempts: BTreeMap<ObligationIdx, Attempt>,
    /// What may be said.
    pub verdicts: Verdicts,
    /// What was found of obligations that are not proved.
    pub evidence: Evidence,
    /// Vacuity checks that found something, explained.
    pub contradictions: BTreeMap<ObligationIdx, Contradiction>,
    /// What was not offered to the last attempts.
    pub withdrawn: Withdrawn,
    /// What came of the modules whose theorems are used.
    pub others: Others,
    /// The implicit assumptions that theorems need and that were not added.
    pub withheld: Vec<Withheld>,
    /// What came of rechecking decomposition, if that was asked for.
    pub recheck: Option<Rechecked>,
    /// The kernel's result, if it was asked for.
    pub kernel: Option<Confirmation>,
}

/// How a run of one module ends. Refused theorems are errors of usage, unless the module's model could be checked: then
/// the module is valid TLA+, and they only block the proof.
pub fn exit(run: &Run) -> ExitStatus {
    let is_model_checked = run.model.as_ref().is_some_and(|it| it.check.has_passed() || it.is_violated());
    let of_errors = match (run.front.has_errors(), is_model_checked) {
        (false, _) => ExitStatus::Proved,
        (true, true) => ExitStatus::Undecided,
        (true, false) => ExitStatus::Usage,
    };
    let of_proof = run.proof.as_ref().map_or(ExitStatus::Undecided, |proof| proof.verdicts.exit());
    let kernel = run.proof.as_ref().and_then(|proof| proof.kernel.as_ref());
    let of_proof = of_proof.and(kernel.map_or(ExitStatus::Proved, Confirmation::status));
    of_proof.and(of_errors).and(run.model.as_ref().map_or(ExitStatus::Proved, |it| it.status))
}

/// The obligations that the theorems of a module need, all together, in the order of the tree.
pub fn needed(proof: &Proof) -> BTreeSet<ObligationIdx> {
    proof.verdicts.theorems.iter().flat_map(|verdict| verdict.needed.iter().copied()).collect()
}

/// How far to go.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Until {
    /// To sorts.
    Typed,
    /// To obligations.
    Obligations,
    /// To obligations and what rechecks them.
    Rechecks,
    /// To that, and how each obligation came about.
    Trails,
}

/// Reads a module from a file and takes it as far as `until`. An error means that a file cannot be read.
pub fn read(file: &Path, include: &[PathBuf], until: Until) -> Result<Front> {
    read_main(file, &Wanted { include: include.to_vec(), ..Wanted::default() }, until)
}

/// Loads the main module of a file with the theorems of its configuration and of `--invariant`.
pub fn load_main(file: &Path, wanted: &Wanted) -> Result<Loaded> {
    let mut loaded = load::load_configured(file, &wanted.include, wanted.config.as_deref())?;
    model::prepare(&mut loaded, &wanted.invariants);
    Ok(loaded)
}

/// Reads the main module of a file as [`load_main`] does, and takes it as far as `until`.
pub fn read_main(file: &Path, wanted: &Wanted, until: Until) -> Result<Front> {
    let mut times = StageTimes::default();
    let loaded = timed(&mut times.parse, || load_main(file, wanted))?;
    Ok(front(&configuration::module_path(file), loaded, times, until))
}

/// The same with each module of a file that has theorems; the main one comes first, and only it has a configuration.
pub fn read_all(file: &Path, wanted: &Wanted, until: Until) -> Result<Vec<Front>> {
    let file = &load::find_module(file)?;
    let mut times = StageTimes::default();
    let mut loaded = timed(&mut times.parse, || load::load_all(file, &wanted.include))?;
    if let Some(main) = loaded.first_mut() {
        configuration::attach(main, file, wanted.config.as_deref());
        model::prepare(main, &wanted.invariants);
    }
    load::without_claims(&mut loaded);
    Ok(loaded.into_iter().map(|loaded| front(file, loaded, std::mem::take(&mut times), until)).collect())
}

/// The same, without those modules of a file in which nothing is selected while something is in another.
pub fn read_selected(
    file: &Path,
    wanted: &Wanted,
    selection: &Selection,
    until: Until,
) -> Result<Vec<Front>> {
    let mut fronts = read_all(file, wanted, until)?;
    let is_wanted = |front: &Front| {
        let Some(own) = &front.decomposition else { return true };
        own.tree.obligations.ids().any(|idx| verdict::is_selected_with_owner(own, selection, idx))
    };
    if fronts.iter().any(is_wanted) {
        fronts.retain(is_wanted);
    }
    Ok(fronts)
}

/// Adds the assumptions up to `strength` that are true of the configured model, to this module and to those that are made
/// from it with [`Front::model`]. Returns whether any is new.
pub fn assume_configured(front: &mut Front, strength: Strength) -> bool {
    let (Some(typed), Some(model)) = (&mut front.typed, &mut front.model) else { return false };
    model.strength = strength;
    assumptions::assume(typed, model, strength)
}

/// Takes a module that was parsed as far as `until`.
pub fn front(file: &Path, loaded: Loaded, mut times: StageTimes, until: Until) -> Front {
    let Loaded { sources, root, library, mut diagnostics, lost, configuration: _, mut model } = loaded;
    model.take_if(|_| has_errors(&diagnostics));
    let mut decomposition = None;
    // Each stage goes on with what is whole, so that one run tells all that is wrong.
    let options =
        resolve::Options { bindings: model::bindings(model.as_ref()), ..resolve::Options::default() };
    let resolved = timed(&mut times.resolve, || resolve::resolve_with(&root, &library, lost, &options));
    diagnostics.extend(resolved.diagnostics);
    let Apart { checked, refused } = timed(&mut times.check, || {
        if has_errors(&diagnostics) {
            Apart { checked: check::check_sorts(&resolved.value), refused: Vec::new() }
        } else {
            check::check_apart(&resolved.value)
        }
    });
    diagnostics.extend(checked.diagnostics);
    if !has_errors(&diagnostics) {
        diagnostics.extend(without_meaning(&resolved.value, &checked.value, &refused));
        diagnostics.extend(graph::circular_proofs(&checked.value));
    }
    let mut typed = (!has_errors(&diagnostics)).then_some(checked.value);
    if let (Some(typed), Some(model)) = (&mut typed, &model) {
        assumptions::assume(typed, model, model.strength);
    }
    let extras =
        Extras { rechecks: matches!(until, Until::Rechecks | Until::Trails), trails: until == Until::Trails };
    if let (Some(typed), true) = (&typed, until != Until::Typed) {
        let guidance = Guidance::default();
        let decomposed = timed(&mut times.decompose, || decompose::decompose_again(typed, extras, &guidance));
        diagnostics.extend(decomposed.diagnostics);
        decomposition = (!has_errors(&diagnostics)).then_some(decomposed.value);
        if let Some(decomposition) = &mut decomposition {
            decomposition.tree.notes.extend(origin_note(&root, &sources));
        }
    }
    diagnostics.extend(refused.into_iter().flat_map(|refused| refused.diagnostics));
    diagnostics.sort_by_key(Diagnostic::sort_key);
    diagnostics.dedup();
    Front {
        file: file.to_owned(),
        sources,
        ast: root,
        library,
        model,
        typed,
        decomposition,
        extras,
        diagnostics,
        times,
    }
}

/// What failed is costly if it took so many resource units.
const COSTLY: u64 = 4_000_000;

/// What is known before the obligations of a decomposition are tried.
#[derive(Default)]
struct Before {
    attempts: BTreeMap<ObligationIdx, Attempt>,
    withdrawn: Withdrawn,
    /// Of other modules the same is proved, however this one is decomposed.
    others: Others,
}

/// What came of the obligations of one decomposition.
struct Settled {
    attempts: BTreeMap<ObligationIdx, Attempt>,
    withdrawn: Withdrawn,
    others: Others,
    choice: Choice,
    verdicts: Verdicts,
    unproved_elsewhere: BTreeSet<usize>,
}

/// Proves what is selected of a module, after a brief check of its configured model. An error means that a verification
/// condition could not be written to a file.
pub fn prove(front: Front, selection: &Selection, solving: &Solving<'_>) -> Result<Run> {
    if solving.is_strict {
        return prove_strictly(front, selection, solving);
    }
    let mut run = check_and_prove(front, selection, solving)?;
    implicit_assumptions::withhold_conflicting(&mut run);
    Ok(run)
}

/// [`prove`], accepting every implicit assumption that is not false of the configured model.
fn check_and_prove(front: Front, selection: &Selection, solving: &Solving<'_>) -> Result<Run> {
    let mut run = check_model(front, solving);
    let Some(mut outcome) = run.model.take() else { return prove_theorems(run.front, selection, solving) };
    // A selection asks about particular obligations, whatever the model does.
    let is_settled = selection.is_everything()
        && (outcome.is_violated()
            || run
                .front
                .typed
                .as_ref()
                .zip(run.front.model.as_ref())
                .is_some_and(|(typed, model)| outcome.rejects_all_theorems(typed, model)));
    if !is_settled {
        run = prove_theorems(run.front, selection, solving)?;
    }
    if let Some(proof) = &mut run.proof {
        outcome.conclude(&mut run.front, proof, solving);
    }
    Ok(Run { model: Some(outcome), ..run })
}

/// Checks the configured model of a module briefly, and proves nothing.
pub fn check_model(mut front: Front, solving: &Solving<'_>) -> Run {
    let model = front.model.clone().map(|model| {
        let check = timed(&mut front.times.search, || model.check(solving));
        ModelOutcome::of_check(&front, &model, check)
    });
    Run { front, proof: None, model }
}

/// The note that names the files from which theorems were added to a module.
fn origin_note(root: &ast::Module, sources: &SourceMap) -> Option<String> {
    let added = root
        .units
        .iter()
        .filter(|unit| matches!(unit.kind, ast::UnitKind::Theorem(_)) && unit.span.file != root.span.file);
    let mut names: Vec<String> = added.map(|unit| sources.files[unit.span.file].name.clone()).collect();
    names.dedup();
    (!names.is_empty()).then(|| format!("what is claimed comes from {}", crate::words::listed(&names)))
}

fn prove_theorems(mut front: Front, selection: &Selection, solving: &Solving<'_>) -> Result<Run> {
    let Some(mut decomposition) = front.decomposition.take() else {
        return Ok(Run { front, proof: None, model: None });
    };
    let mut times = std::mem::take(&mut front.times);
    // What is remembered of a whole module does not say what was spent on it.
    let spares = spare(&mut decomposition, (selection, solving), &BTreeSet::new());
    let memo = solving.cache.filter(|_| !spares).and_then(|cache| {
        // The same texts have other obligations under other assumptions about the model.
        let assumed = decomposition.program.module.assumed_sorts.iter();
        let assumed =
            assumed.filter(|it| it.about == typed::AssumedAbout::Value).map(|it| it.statement.as_str());
        cache.memo(&Identity {
            texts: &assumed.fold(texts(&front.sources), |all, statement| all + "\n" + statement),
            module: &decomposition.program.module.name,
            rlimit: solving.rlimit,
            seed: solving.limits.seed,
            has_hints: cache.has_hints(),
        })
    });
    let failures = Failures::default();
    let solving = &Solving { failures: Some(&failures), ..*solving };
    let with = (solving, memo.as_ref());
    let settled = settle(&front, &decomposition, selection, with, Before::default(), &mut times)?;
    if let (Some(cache), Some(memo)) = (solving.cache, &memo) {
        cache.keep_memo(memo);
    }
    let best = follow_steps(&mut front, selection, solving, (decomposition, settled), &mut times)?;
    let (decomposition, settled) = retry_with_assumptions(&mut front, selection, solving, best, &mut times)?;
    // A search for counterexamples to what is true takes ten times as long as this.
    let ways: &[Way] = if solving.search.is_some() { &[GLANCE] } else { &[] };
    let (decomposition, settled) =
        persist(&front, selection, solving, (decomposition, settled), ways, &mut times)?;
    let (settled, early) = seek_early(&front, &decomposition, selection, solving, settled, &mut times);
    let n_before = n_proved(&settled.verdicts);
    // What only goes too deep is proved in a second, where other invariants are looked for much longer.
    let best = persist(&front, selection, solving, (decomposition, settled), &[SHALLOW], &mut times)?;
    let n_shallow = n_proved(&best.1.verdicts);
    let best = strengthen(&front, selection, solving, best, &mut times)?;
    let best = narrow_family(&mut front, selection, solving, best, &mut times)?;
    let ways: &[Way] = if n_proved(&best.1.verdicts) > n_shallow { &[SHALLOW, LONG] } else { &[LONG] };
    let (decomposition, settled) = persist(&front, selection, solving, best, ways, &mut times)?;
    front.times = times;
    // Unless more was proved in another way, the obligations are those that were looked at.
    let early = early.filter(|_| n_proved(&settled.verdicts) == n_before);
    let run = judged(front, decomposition, selection, solving, settled, early);
    Ok(run)
}

/// How many theorems are proved.
fn n_proved(verdicts: &Verdicts) -> usize {
    verdicts.theorems.iter().filter(|verdict| verdict.standing == Standing::Proved).count()
}

/// Looks for counterexamples before anything else is tried, if what failed was costly: what is false is not to be tried in
/// other ways, each of which would cost as much.
fn seek_early(
    front: &Front,
    decomposition: &Decomposition,
    selection: &Selection,
    solving: &Solving<'_>,
    settled: Settled,
    times: &mut StageTimes,
) -> (Settled, Option<Evidence>) {
    let failed =
        settled.attempts.values().filter(|attempt| !matches!(attempt.finding, Finding::Proved { .. }));
    let spent: u64 = failed.map(|attempt| attempt.rlimit).sum();
    let (Some(time), Some(typed)) = (solving.search, &front.typed) else { return (settled, None) };
    if spent < COSTLY || !solving.strengthens || solving.stop.is_set() {
        return (settled, None);
    }
    let selection = &selection.within(&decomposition.tree);
    let Settled { attempts, choice, verdicts, unproved_elsewhere, .. } = &settled;
    let choice = best_choice(decomposition, selection, attempts, verdicts, choice.clone());
    let judging = (&choice, unproved_elsewhere);
    let verdicts = verdict::judge(decomposition, selection, attempts, &Evidence::new(), judging);
    let evidence = sought(typed, decomposition, &verdicts, (solving, time), times);
    let verdicts = verdict::judge(decomposition, selection, attempts, &evidence, judging);
    (Settled { choice, verdicts, ..settled }, Some(evidence))
}

/// Looks for counterexamples to what is not proved, and says so if there is any.
fn sought(
    typed: &typed::Module,
    decomposition: &Decomposition,
    verdicts: &Verdicts,
    (solving, time): (&Solving<'_>, Duration),
    times: &mut StageTimes,
) -> Evidence {
    if verdicts.exit() != ExitStatus::Proved {
        (solving.tell)(Event::Phase(Phase::Search));
    }
    let seeking = Seeking { time, n_workers: solving.n_workers, stop: solving.stop.flag() };
    let mut evidence = timed(&mut times.search, || seek(typed, decomposition, verdicts, seeking));
    // The counterexample may violate a conjunct that was left out, and then says nothing about the theorem.
    if !typed.left_out.is_empty() {
        for search in evidence.values_mut() {
            if let Found::Refuted(refutation) = &mut search.found {
                refutation.is_of_theorem = false;
            }
        }
    }
    evidence
}

/// Tries obligations until nothing is left to try: of each theorem its alternatives, one after the other, and what
/// proofs use.
fn settle(
    front: &Front,
    decomposition: &Decomposition,
    selection: &Selection,
    (solving, memo): (&Solving<'_>, Option<&Memo>),
    Before { mut attempts, mut withdrawn, mut others }: Before,
    times: &mut StageTimes,
) -> Result<Settled> {
    let selection = &selection.within(&decomposition.tree);
    let mut choice = first_choice(decomposition, selection);
    let mut wanted: BTreeSet<ObligationIdx> = verdict::selected_vacuity(decomposition, selection)
        .into_iter()
        .map(|check_idx| decomposition.tree.vacuity[check_idx].obligation)
        .collect();
    let (mut verdicts, mut unproved_elsewhere);
    loop {
        for (theorem_idx, chosen) in choice.iter().enumerate() {
            wanted.extend(verdict::selected(decomposition, selection, theorem_idx, chosen));
        }
        wanted.extend(untried_ends(decomposition, selection, &wanted, &attempts));
        attempt(decomposition, &wanted, &withdrawn, (solving, memo), &mut attempts, times)?;
        let mut time = Duration::ZERO;
        timed(&mut time, || elsewhere::prove(front, decomposition, &attempts, solving, &mut others))?;
        times.others += time;
        unproved_elsewhere = elsewhere::unproved(&decomposition.program.module, &others);
        let judging = (&choice, &unproved_elsewhere);
        verdicts = verdict::judge(decomposition, selection, &attempts, &Evidence::new(), judging);
        if solving.stop.is_set() {
            break;
        }
        wanted = used_untried(decomposition, selection, &attempts);
        wanted.extend(withdraw_failed(decomposition, &mut attempts, &mut withdrawn));
        if wanted.is_empty() && !next_choice(decomposition, selection, &attempts, &verdicts, &mut choice) {
            break;
        }
    }
    Ok(Settled { attempts, withdrawn, others, choice, verdicts, unproved_elsewhere })
}

/// Says what may be said, with counterexamples to what is not proved.
fn judged(
    mut front: Front,
    mut decomposition: Decomposition,
    selection: &Selection,
    solving: &Solving<'_>,
    settled: Settled,
    early: Option<Evidence>,
) -> Run {
    let Settled { mut attempts, withdrawn, others, choice, mut verdicts, unproved_elsewhere: unproved } =
        settled;
    let selection = &selection.within(&decomposition.tree);
    let contradictions = match &front.typed {
        Some(typed) => contradiction::explain(&decomposition, typed, &mut attempts, solving),
        None => BTreeMap::new(),
    };
    let choice = best_choice(&decomposition, selection, &attempts, &verdicts, choice);
    let mut evidence = Evidence::new();
    verdicts = verdict::judge(&decomposition, selection, &attempts, &evidence, (&choice, &unproved));
    if let (Some(time), Some(typed), false) = (solving.search, &front.typed, solving.stop.is_set()) {
        evidence = early
            .unwrap_or_else(|| sought(typed, &decomposition, &verdicts, (solving, time), &mut front.times));
        verdicts = verdict::judge(&decomposition, selection, &attempts, &evidence, (&choice, &unproved));
        verdicts.internal.extend(disagreements(&decomposition, &verdicts, &evidence));
    }
    (solving.tell)(Event::Phase(Phase::Judge));
    implicit_assumptions::keep_used(&mut decomposition, &verdicts, &front);
    verdicts.internal.extend(without_plan(&decomposition));
    verdicts.internal.extend(solving.cache.map(Cache::take_disagreements).unwrap_or_default());
    let elsewhere =
        others.iter().flat_map(|(module, other)| other.internal.iter().map(move |it| (module, it)));
    verdicts.internal.extend(elsewhere.map(|(module, problem)| format!("in `{module}`: {problem}")));
    let proof = Proof {
        attempts,
        verdicts,
        evidence,
        contradictions,
        withdrawn,
        others,
        withheld: Vec::new(),
        recheck: None,
        kernel: None,
    };
    front.decomposition = Some(decomposition);
    Run { front, proof: Some(proof), model: None }
}

/// Facts of the root module that got lost without an error, which none ever should.
fn without_meaning(
    resolved: &resolved::Module,
    typed: &typed::Module,
    refused: &[Refused],
) -> Vec<Diagnostic> {
    let is_refused =
        |position: usize| refused.iter().any(|refused| refused.fact == position && !refused.is_partial);
    let roots = resolved.facts.iter().enumerate();
    let roots = roots.filter(|(position, fact)| fact.root && !is_refused(*position)).map(|(_, fact)| fact);
    if roots.clone().count() == typed.facts.iter().filter(|fact| fact.root).count() {
        return Vec::new();
    }
    let lost = |fact: &resolved::Fact| {
        let message = format!("`{}` could not be given a meaning", fact.name);
        Diagnostic::error(Code("unsupported-construct"), message, fact.span, "not understood")
            .help("split the definitions that it needs into smaller ones")
    };
    roots.map(lost).collect()
}

fn has_errors(diagnostics: &[Diagnostic]) -> bool {
    diagnostics.iter().any(|diagnostic| diagnostic.severity == Severity::Error)
}

/// Theorems that decomposition passed over in silence, which it never should.
fn without_plan(decomposition: &Decomposition) -> Vec<String> {
    let planned: BTreeSet<usize> = decomposition.tree.theorems.iter().map(|plan| plan.fact).collect();
    let facts = decomposition.program.module.facts.iter().enumerate();
    facts
        .filter(|(fact_idx, fact)| match fact.kind {
            FactKind::Theorem => !planned.contains(fact_idx),
            FactKind::Assumption | FactKind::Axiom => false,
        })
        .map(|(_, fact)| format!("`{}` was passed over", fact.name))
        .collect()
}
