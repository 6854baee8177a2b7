//! `paxprove infer`: proves a module, and writes the auxiliary invariants that the proof has used into it.
//!
//! - [`edit`] builds the text that states the conjuncts.
//! - `justify` shows why each is needed.
//! - [`conjuncts`] saves the conjuncts of `paxprove try`, proved or not, as definitions.
//!
//! Invariant: conjuncts count as an invariant only if the prover proves the edited text.

pub mod conjuncts;
pub mod edit;
mod justify;
mod premises;

use sorted_prover::solving::Techniques;
use std::collections::BTreeSet;

use anyhow::{Result, bail};
use audit::model::outcome::ModelOutcome;
use audit::run::Run;
use budget::stop::{Reason, Stop};
use engine::driver;
use engine::driver::{Purpose, Request};
use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::search::Predicate;
use infer::result::{Conjunct, Lemmas, PartialResult, Violation};
use infer::{Options, Protocol};
use lang::typed::{FactKind, Module};
use problem::Problem;
use problem::method::RunLimit;
use problem::select::Selection;
use refute::violation::ViolationSearch;
use sorted_prover::search::stored::StoredProof;
use sorted_prover::solving::Solving;
use vcgen::obligation::VacuitySubject;
use verdict::gate::Demand;
use verdict::obligation::VacuityVerdict;
use verdict::theorem::TheoremStatus;

use self::edit::ModuleEdit;
use self::premises::Premises;

/// The result of invariant inference on one module.
#[derive(Debug)]
pub struct InferenceResult {
    /// The typed module that the states in the result belong to.
    pub module: Module,
    /// The properties to prove, as written in the module.
    pub claims: Vec<String>,
    /// The outcome of the search.
    pub outcome: InferenceOutcome,
    /// The edit that adds the lemmas of a partial result as a theorem, from which another search continues.
    pub lemmas: Option<ModuleEdit>,
    /// The result of model checking the TLC configuration, if the module has one.
    pub model: Option<ModelOutcome>,
}

impl InferenceResult {
    /// The run that proves the invariants, if there is one.
    pub fn proof_run(&self) -> Option<&Run> {
        match &self.outcome {
            InferenceOutcome::AlreadyProved(run) => Some(run),
            InferenceOutcome::Invariant(found) => Some(&found.run),
            InferenceOutcome::Violation(_) | InferenceOutcome::Partial(_) => None,
        }
    }
}

/// The outcome of invariant inference.
#[derive(Debug)]
pub enum InferenceOutcome {
    /// The module is proved without additional conjuncts.
    AlreadyProved(Box<Run>),
    /// The inferred conjuncts make the properties inductive, and the prover proved the module with them.
    Invariant(Box<Invariant>),
    /// A trace from an initial state violates a property.
    Violation(Box<Violation>),
    /// The search found neither a proof nor a violation.
    Partial(Box<PartialResult>),
}

/// An inferred inductive invariant, with its proof.
#[derive(Debug)]
pub struct Invariant {
    /// The inferred conjuncts, in the order in which they are written.
    pub conjuncts: Vec<Conjunct>,
    /// The edit that adds them to the module.
    pub change: ModuleEdit,
    /// The prover's run on the edited module.
    pub run: Run,
}

/// Infers conjuncts with which the properties of a module are proved, passing progress messages to
/// `report_progress`. If it `wants_certificate`, the run of a proof is ready for the proof file.
///
/// Returns an error if the module has no theorem about a specification.
pub fn infer(
    problem: &Problem,
    solving: &Solving<'_>,
    options: Options,
    kernel: Demand,
    wants_certificate: bool,
    report_progress: &(dyn Fn(&str) + Sync),
) -> Result<InferenceResult> {
    let Some(typed) = &problem.typed else { bail!("the module has errors") };
    let (claims, targets) = properties(typed)?;
    let scale = engine::options::Options::default().search_time();
    let solving =
        Solving { search: solving.search.or(scale), learning: solving.learning.or(scale), ..*solving };
    let search = |problem: Problem| {
        // The cached proof is the one that `prove` has printed. Other options ask for another one.
        let stored = (options != Options { time: options.time, ..Options::default() }).then(fresh_start);
        driver::prove(
            Request { purpose: Purpose::Infer(options), stored, kernel, wants_certificate, ..problem.into() },
            &Selection::default(),
            &solving,
        )
    };

    // Premises are written only with an invariant, so a module that needs none is judged as it is.
    report_progress("proving the module");
    let premises = Premises::of(problem, typed);
    let extended = (premises != Premises::default()).then(|| edit::add(problem, typed, &premises, None).ok());
    let run = extended.flatten().map(|(_, edited)| search(edited)).transpose()?;
    let (premises, run) =
        match run.filter(|run| !edit::invariants(run).is_empty() || !are_proved(run, &targets)) {
            Some(run) => (premises.used_in(&run), run),
            None => (Premises::default(), search(problem.afresh())?),
        };

    let (module, model) = (run.problem.typed.as_ref().unwrap_or(typed).clone(), run.model.clone());
    let result = |module, outcome, lemmas| Ok(InferenceResult { module, claims, outcome, lemmas, model });
    if let Some(violation) = violation(&run, &targets, solving.stop) {
        return result(module, InferenceOutcome::Violation(Box::new(violation)), None);
    }

    let (invariants, mut partial) = (edit::invariants(&run), partial_result(&run));
    partial.stopped = solving.stop.reason().or(partial.stopped);
    let is_complete = are_proved(&run, &targets) && partial.dead_actions.is_empty();
    if invariants.is_empty() {
        let outcome = if is_complete {
            InferenceOutcome::AlreadyProved(Box::new(run))
        } else {
            InferenceOutcome::Partial(Box::new(partial))
        };
        return result(module, outcome, None);
    }

    report_progress("proving the edited module");
    let (change, edited) = edit::add(problem, typed, &premises, Some(&run))?;
    let selection = if is_complete { Selection::default() } else { Selection::new(&change.theorems)? };
    let request = Request {
        kernel: if is_complete { kernel } else { Demand::Waived },
        wants_certificate,
        ..edited.into()
    };
    let second = driver::prove(request, &selection, &solving.without(Techniques::INFERENCE))?;

    if is_complete && are_proved(&second, &targets) && are_proved(&second, &change.theorems) {
        let conjuncts = justify::conjuncts(&second, &invariants, &change.theorems, solving.stop);
        let module = second.problem.typed.clone().unwrap_or(module);
        return result(
            module,
            InferenceOutcome::Invariant(Box::new(Invariant { conjuncts, change, run: second })),
            None,
        );
    }

    let texts = invariants.iter().flat_map(|it| &it.conjuncts).map(|(text, _)| text.clone());
    if is_complete {
        partial.candidates = texts.clone().map(|text| Conjunct { text, justification: None }).collect();
        partial.open = open_obligations(&second);
    }
    let theorems = targets
        .iter()
        .filter(|name| !is_complete && are_proved(&run, std::slice::from_ref(name)))
        .cloned()
        .collect();
    let lemmas = Some(change).filter(|it| are_proved(&second, &it.theorems));
    partial.lemmas = lemmas.is_some().then(|| Lemmas { texts: texts.collect(), theorems });
    result(module, InferenceOutcome::Partial(Box::new(partial)), lemmas)
}

fn fresh_start() -> StoredProof {
    StoredProof { is_outdated: true, ..StoredProof::default() }
}

/// The properties as the module writes them, and the names of their theorems. Liveness counts only if there is nothing else.
fn properties(module: &Module) -> Result<(Vec<String>, Vec<String>)> {
    if let Some(protocol) = Protocol::of_module(module) {
        let names = protocol.theorems.iter().map(|fact| module.facts[*fact].name.clone());
        return Ok((protocol.claim_texts(module), names.collect()));
    }

    let theorems = module.facts.iter().enumerate().filter(|(_, it)| it.kind == FactKind::Theorem);
    let temporal =
        theorems.filter(|(fact, _)| Protocol::of_theorem(module, *fact, &BTreeSet::new()).is_some());
    let names: Vec<String> = temporal.map(|(_, it)| it.name.clone()).collect();
    if names.is_empty() {
        bail!(
            "`{}` has no invariant to prove: add `THEOREM Spec => []Safe`, or use `--invariant`",
            module.name
        );
    }
    Ok((names.clone(), names))
}

/// Whether these theorems are proved, apart from liveness and from theorems that were not selected.
fn are_proved(run: &Run, theorems: &[String]) -> bool {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.decomposition) else { return false };
    let is_proved = |name: &String| {
        let mut named = decomposition
            .tree
            .theorems
            .iter()
            .zip(&proof.verdicts.theorems)
            .filter(|(plan, _)| plan.name == *name);
        named.any(|(_, it)| {
            matches!(it.status, TheoremStatus::Proved | TheoremStatus::Partial) || it.awaits_liveness()
        })
    };
    proof.verdicts.internal.is_empty() && theorems.iter().all(is_proved)
}

/// A trace that violates the first of these theorems that has one.
fn violation(run: &Run, theorems: &[String], stop: &Stop) -> Option<Violation> {
    let (module, found) = (run.problem.typed.as_ref()?, &run.proof.as_ref()?.findings.violations);
    let mut open = theorems.iter().filter(|name| !are_proved(run, std::slice::from_ref(name)));
    let (fact, violating) = open.find_map(|name| found.get_key_value(&run.fact_of(name)?))?;

    let search = ViolationSearch::of_theorem(module, &module.facts[*fact], stop.flag())?;
    let (instance, trace) = (violating.instance.clone(), violating.trace.clone());
    let found = search.shortened(refute::violation::Violation { instance, trace, invariant: None });

    // Of a conjunction, the first conjunct that is false is named.
    let protocol = Protocol::of_theorem(
        module,
        *fact,
        &(0..module.facts.len()).filter(|other| other != fact).collect(),
    )?;
    let end = Moment { now: found.trace.states.last(), next: None };
    let is_false = |it: &Predicate| {
        Evaluator::new(module, &found.instance, Bounds::Bounded).formula(&it.formula, end) == Ok(false)
    };
    let claim = protocol.claims.iter().position(is_false).map(|claim| protocol.claim_text(module, claim));
    let claim = claim.or_else(|| protocol.claim_texts(module).pop())?;
    Some(Violation { claim, theorems: vec![*fact], instance: found.instance, trace: found.trace })
}

/// How far a run has come, without its lemmas.
fn partial_result(run: &Run) -> PartialResult {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.decomposition) else {
        return PartialResult::default();
    };
    let mut partial = proof
        .findings
        .partial
        .clone()
        .unwrap_or_else(|| PartialResult { open: open_obligations(run), ..PartialResult::default() });
    partial.stopped =
        proof.limit.map(|limit| if let RunLimit::Stopped(reason) = limit { reason } else { Reason::Time });

    for (position, (check, verdict)) in
        decomposition.tree.vacuity.iter().zip(&proof.verdicts.vacuity).enumerate()
    {
        let name = match &check.subject {
            VacuitySubject::Action { branch, .. } => branch.clone(),
            VacuitySubject::Assumptions => "the assumptions".to_owned(),
            VacuitySubject::Initial { .. } => "the initial states".to_owned(),
        };
        let is_dead = matches!(verdict, VacuityVerdict::Contradictory { .. })
            && !proof.verdicts.allowed_checks.contains(&position);
        partial.dead_actions.extend((is_dead && !partial.dead_actions.contains(&name)).then_some(name));
    }
    partial
}

/// The ids of the needed obligations that the solver has attempted in vain.
fn open_obligations(run: &Run) -> Vec<String> {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.decomposition) else {
        return Vec::new();
    };
    let failed = audit::run::needed(proof)
        .into_iter()
        .filter(|idx| !proof.attempts[idx].is_proved() && proof.attempts[idx].n_stages > 0);
    failed.map(|idx| decomposition.tree.obligations[idx].id.clone()).collect()
}
