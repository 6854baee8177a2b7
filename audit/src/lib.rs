//! The audit: decides which of the proofs that a search has found count, and for what scope.
//!
//! It follows what each proof uses, to give each theorem a [status](statuses). Then the *side checks* test whether a proof
//! says what it seems to say. A theorem's statement decides which checks it needs, whichever method has proved it.

pub mod assumptions;
pub mod cross_check;
mod ignored_assumptions;
mod liveness_premises;
pub mod model;
pub mod recheck;
mod required_checks;
pub mod run;
pub mod scope;
pub mod statuses;
pub mod unfinished;

use std::collections::{BTreeMap, BTreeSet};

use cache::Cache;
use instances::ConfiguredModel;
use lang::diag::Diagnostic;
use lang::typed::{self, FactKind};
use problem::Problem;
use problem::ledger::{KernelProofs, Ledger};
use problem::method::RunLimit;
use problem::select::Selection;
use resources::event::{Event, Phase};
use resources::usage::timed;
use sorted_prover::answers::{Answer, Judging};
use sorted_prover::search::{Conclusion, Results};
use sorted_prover::shards;
use sorted_prover::solving::Solving;
use sorted_prover::vacuity::contradiction::{self, Contradiction};
use sorted_prover::vacuity::switched_off;
use vcgen::decompose::Decomposition;
use vcgen::obligation::ObligationIdx;

use crate::model::outcome::ModelOutcome;
use crate::run::{Proof, Run};
use crate::statuses::Verdicts;
use crate::statuses::checks::{CheckKind, Failure, SideCheck};

/// All that a search has found.
pub struct Found {
    /// The findings of its methods.
    pub ledger: Ledger,
    /// The kernel's proofs among them that are reported.
    pub kernel: KernelProofs,
    /// The sorted prover's derivations.
    pub sorted: Conclusion,
    /// The limit that has ended it, if a theorem is open.
    pub limit: Option<RunLimit>,
    /// The options with which it has given each theorem an answer, if it has.
    pub judging: Option<Judging>,
}

/// Audits the findings about a problem. `checked` is the outcome of the brief check of its model.
///
/// The [witnesses](scope::witnesses) of a scope are left to the caller, who needs them only for the family that it reports.
pub fn audit(
    problem: Problem,
    found: Found,
    checked: Option<ModelOutcome>,
    selection: &Selection,
    solving: &Solving<'_>,
) -> Run {
    let mut run = judge_proofs(problem, found, selection, solving);
    if let Some(outcome) = checked {
        relate_to_model(&mut run, outcome, solving);
    }
    liveness_premises::record(&mut run);
    required_checks::record_missing(&mut run);
    assumptions::withhold_conflicting(&mut run);
    run
}

/// Gives each theorem its status, and runs the side checks that need no configured model.
fn judge_proofs(mut problem: Problem, found: Found, selection: &Selection, solving: &Solving<'_>) -> Run {
    let Found { ledger, kernel, sorted, limit, judging } = found;
    let Conclusion {
        module,
        strength,
        mut decomposition,
        mut results,
        stored,
        exclusions,
        findings,
        warnings,
        mut times,
        ..
    } = sorted;
    problem.add_diagnostics(
        warnings.into_iter().chain(ledger.written().into_iter().flat_map(|it| it.warnings.clone())),
    );

    if let Some(model) = &problem.model {
        switched_off::excuse(&decomposition, model.family(), &mut results.attempts, solving);
    }
    let contradictions =
        contradiction::explain_contradictions(&decomposition, &module, &mut results.attempts, solving);
    let selection = shards::assign(selection, &decomposition.tree);
    let (mut verdicts, evidence) = statuses::compute(&decomposition, &selection, &results, kernel);
    if let Some(error) = ledger.written().and_then(|written| written.contradiction.clone()) {
        let proved = verdicts.proved_facts(&decomposition.tree);
        verdicts.record(
            &decomposition.tree,
            [SideCheck::new(CheckKind::Assumptions, proved, Failure::Vacuous(error.into()))],
        );
    }
    verdicts.internal.extend(cross_check::find_disagreements(&decomposition, &verdicts, &evidence));
    let warnings =
        timed(&mut times.search, || check_behaviors(&problem, &decomposition, &mut verdicts, solving));
    problem.diagnostics.extend(warnings);

    let proved = verdicts.proved_facts(&decomposition.tree);
    withdraw_rejections(&mut problem.diagnostics, &module, &proved);
    ignored_assumptions::record(&ledger, &decomposition, &mut verdicts);
    problem.times = times;
    problem.typed = Some(module);
    problem.strength = strength.unwrap_or(problem.strength);
    if solving.allows_dead_actions {
        verdicts.allowed_checks = dead_actions(&decomposition, &contradictions);
    }

    (solving.on_event)(Event::Phase(Phase::Judge));
    assumptions::retain_used_assumptions(&mut decomposition, &verdicts, &problem);
    let restated = model::constant_goals::restated(&mut decomposition, &proved, problem.model.is_some());
    verdicts.record(&decomposition.tree, restated);

    let Results { attempts, withdrawn, imports, .. } = results;
    verdicts.internal.extend(skipped_theorems(&decomposition));
    verdicts.internal.extend(solving.cache.map_or_default(Cache::take_disagreements));
    for (module, imported) in &imports {
        verdicts.internal.extend(imported.internal.iter().map(|error| format!("in `{module}`: {error}")));
    }
    let proof = Proof {
        limit: limit.filter(|_| !verdicts.is_verified()),
        attempts,
        verdicts,
        evidence,
        contradictions,
        withdrawn,
        imports,
        stored,
        exclusions,
        findings,
        wider: Vec::new(),
        withheld: Vec::new(),
        recheck: None,
        kernel: None,
        certificates: Vec::new(),
    };
    Run { problem, decomposition: Some(decomposition), ledger, judging, proof: Some(proof), model: None }
}

/// Looks for lassos that violate unproved theorems, and for the initial states and fair behaviors of proved ones. Returns
/// warnings.
fn check_behaviors(
    problem: &Problem,
    decomposition: &Decomposition,
    verdicts: &mut Verdicts,
    solving: &Solving<'_>,
) -> Vec<Diagnostic> {
    let tree = &decomposition.tree;
    verdicts
        .record(tree, model::lassos::refute_on_small_instances(problem, decomposition, verdicts, solving));
    if !problem.model.as_ref().is_none_or(ConfiguredModel::is_original) {
        return Vec::new();
    }
    verdicts
        .record(tree, model::initial_state::check_theorems(problem, decomposition, verdicts, solving.stop));
    let (checks, warnings) = model::fairness::check(problem, decomposition, verdicts, solving.stop);
    verdicts.record(tree, checks);
    warnings
}

/// Runs the side checks that relate the proofs of a family to its configured model.
fn relate_to_model(run: &mut Run, mut outcome: ModelOutcome, solving: &Solving<'_>) {
    if let Some((model, check)) = run.problem.model.as_ref().and_then(|it| Some((it, it.longer_check()?))) {
        outcome = ModelOutcome::from_check(model, check.clone());
    }
    if let (Some(proof), Some(decomposition)) = (&mut run.proof, &mut run.decomposition) {
        // A user who stops at a counterexample does not wait for the model checks of the theorems after it.
        let has_stopped = run.judging.as_ref().is_some_and(|judging| judging.stops_at_counterexample)
            && proof.findings.answers.values().any(Answer::is_counterexample);
        let solving = Solving { search: solving.search.filter(|_| !has_stopped), ..*solving };
        outcome.conclude(&run.problem, decomposition, proof, &solving);
    }
    run.model = Some(outcome);
}

/// The positions of the vacuity checks that have found a dead action.
fn dead_actions(
    decomposition: &Decomposition,
    contradictions: &BTreeMap<ObligationIdx, Contradiction>,
) -> BTreeSet<usize> {
    let checks = decomposition.tree.vacuity.iter().enumerate();
    let dead = checks.filter(|(_, check)| {
        contradictions.get(&check.obligation).is_some_and(|it| it.is_dead_action(check))
    });
    dead.map(|(position, _)| position).collect()
}

/// Removes the errors of sort inference that concern only proved theorems.
fn withdraw_rejections(diagnostics: &mut Vec<Diagnostic>, module: &typed::Module, proved: &BTreeSet<usize>) {
    diagnostics.retain(|error| {
        let is_concerned = |fact: &usize| module.facts[*fact].rejection.as_ref() == Some(error);
        let concerned: BTreeSet<usize> = (0..module.facts.len()).filter(is_concerned).collect();
        concerned.is_empty() || !concerned.is_subset(proved)
    });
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
