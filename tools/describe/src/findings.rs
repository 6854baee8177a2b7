//! Turns the results of a run into findings: diagnostics with a priority and perhaps a counterexample. Every
//! output format renders these same findings.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::sync::Arc;

use audit::assumptions::WithheldAssumption;
use audit::run::{Proof, Run, needed};
use audit::statuses::checks::Failure;
use audit::statuses::{ObligationVerdict, UnconfirmedCounterexample, has_failed};
use eval::replay::Counterexample;
use lang::diag::{Code, Diagnostic};
use lang::ids::Id;
use lang::source::Span;
use solver::backend::UnknownReason;
use solver::discharge::is_skipped;
use sorted_prover::evidence::{CounterexampleSearch, EarlyCounterexample, SearchFinding};
use sorted_prover::wording::reason_text;
use studies::vacuity::contradictions;
use vcgen::decompose::Decomposition;
use vcgen::obligation::{
    Obligation, ObligationIdx, ObligationKind, OriginalFormula, Remedy, TheoremPlan, UndefinedTerm,
};
use vcgen::program::Program;
use verdict::counterexample::{CounterexampleText, Violation};
use verdict::finding::{Finding, Priority};
use verdict::theorem::TheoremStatus;
use verdict::wording::listed;

use crate::assumptions::withheld_error;
use crate::counterexample::describe_counterexample;
use crate::states::overlap_hint;
use crate::{Request, theorem_index_of};

/// Maximum number of lines shown of a solver's model.
const MODEL_LINES: usize = 40;

/// The findings of the model check and the proofs, with counterexamples kept separate from the diagnostics.
pub(crate) fn detailed_findings(run: &Run, request: &Request) -> Vec<Finding> {
    let of_model = run.model.iter().flat_map(|outcome| {
        outcome.diagnostics.iter().map(|it| {
            // A forgotten variable is the likely cause of whatever else has failed.
            let is_first = outcome.is_violated() || it.code.0 == "not-assigned";
            let priority = if is_first { Priority::Refutation } else { Priority::Other };
            let is_defect = is_first || outcome.check.diagnostics.contains(it);
            Finding { priority, is_of_model: true, is_defect, ..Finding::new(&it.message, None, it.clone()) }
        })
    });
    let of_proof = proof_findings(run, request).into_iter();
    of_model
        .chain(of_proof.map(|it| Finding { is_defect: it.priority == Priority::Refutation, ..it }))
        .collect()
}

fn proof_findings(run: &Run, request: &Request) -> Vec<Finding> {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.decomposition) else {
        return Vec::new();
    };
    let id = |obligation_idx: ObligationIdx| &decomposition.tree.obligations[obligation_idx].id;
    let checks =
        decomposition.tree.vacuity.iter().zip(contradictions::diagnostics_by_check(decomposition, proof));
    let mut findings: Vec<Finding> = checks
        .filter_map(|(check, found)| {
            Some(Finding::new(id(check.obligation), Some(check.obligation.index()), found?))
        })
        .collect();
    let needed = needed(proof);
    // Obligations that were split from one goal share a counterexample, which is shown once.
    let mut shown: Vec<&Arc<OriginalFormula>> = Vec::new();
    // One term may have several well-definedness obligations, in several theorems.
    let mut undefined_locations: Vec<(Span, Option<Span>)> = Vec::new();
    for (obligation_idx, verdict) in &proof.verdicts.obligations {
        // An obligation that was skipped because of another finding adds nothing to that one.
        if !needed.contains(obligation_idx) || is_explained_elsewhere(proof, *obligation_idx, verdict) {
            continue;
        }
        let obligation = &decomposition.tree.obligations[*obligation_idx];
        if obligation.undefined.is_some()
            && (is_outweighed(decomposition, proof, *obligation_idx)
                || (run.model.is_some() && has_other_obstacle(decomposition, proof, *obligation_idx)))
        {
            continue;
        }
        let reproduce = request.reproduce_command(&run.problem.file, &obligation.id);
        let Some(diagnostic) =
            obligation_diagnostic(&decomposition.program, obligation, verdict, request.show_all)
        else {
            continue;
        };
        let diagnostic = as_liveness_premise(decomposition, *obligation_idx, diagnostic);
        if obligation.undefined.is_some() {
            let location = (obligation.span, obligation.action);
            if undefined_locations.contains(&location) {
                continue;
            }
            undefined_locations.push(location);
        }
        let diagnostic = diagnostic.help(format!("to reproduce: {reproduce}"));
        let mut finding = Finding::new(&obligation.id, Some(obligation_idx.index()), diagnostic);
        finding.priority = match verdict {
            ObligationVerdict::Refuted(refutation) if refutation.refutes_theorem => Priority::Refutation,
            ObligationVerdict::Refuted(_) => Priority::Counterexample,
            ObligationVerdict::Blocked { .. } => Priority::Consequence,
            ObligationVerdict::Proved(_)
            | ObligationVerdict::PossibleCounterexample(_)
            | ObligationVerdict::Undecided(_)
            | ObligationVerdict::Failed(_) => Priority::Undecided,
        };
        match &obligation.original {
            Some(claim) if shown.iter().any(|known| Arc::ptr_eq(known, claim)) => {
                finding
                    .trailing_notes
                    .push("the counterexample above also applies to this obligation".to_owned());
            }
            claim => {
                finding.counterexample =
                    obligation_counterexample(run, decomposition, *obligation_idx, verdict);
                if finding.counterexample.is_some() {
                    shown.extend(claim);
                }
                let violation =
                    finding.counterexample.as_ref().and_then(|explained| explained.violation.as_ref());
                if let Some(violation) = violation.filter(|_| finding.priority == Priority::Refutation) {
                    let help = finding.diagnostic.help;
                    finding.diagnostic = Diagnostic { help, ..violation_diagnostic(obligation, violation) };
                } else if finding.counterexample.as_mut().and_then(|it| it.violation.take()).is_some() {
                    finding.priority = finding.priority.min(Priority::OutsideModel);
                }
                let left_out = run.problem.typed.as_ref().and_then(|typed| typed.left_out.first());
                finding.trailing_notes.extend(left_out.filter(|_| finding.counterexample.is_some()).map(
                    |it| {
                        format!(
                            "this does not refute the theorem: the counterexample may violate a part of `{}` \
                         that was ignored",
                            it.fact
                        )
                    },
                ));
                let instance = counterexample_states(verdict).map(|states| &states.instance);
                finding.trailing_notes.extend(
                    run.problem
                        .typed
                        .as_ref()
                        .zip(instance)
                        .and_then(|(typed, instance)| overlap_hint(typed, instance)),
                );
            }
        }
        finding.trailing_notes.extend(proof.evidence.get(obligation_idx).and_then(describe_search));
        findings.push(finding);
    }
    let withheld: Vec<String> = proof.withheld.iter().map(WithheldAssumption::name).collect();
    for (name, assumption) in withheld.iter().zip(&proof.withheld) {
        findings.push(Finding::new(name, None, withheld_error(run, assumption)));
    }

    let mut explained = BTreeSet::<usize>::new();
    for (check, failure) in proof.verdicts.failures() {
        let (Some(error), Some(first)) = (failure.diagnostic(), check.theorems.first()) else { continue };
        let priority =
            if matches!(failure, Failure::Violated(_)) { Priority::Refutation } else { Priority::Other };
        let name = &decomposition.program.module.facts[*first].name;
        findings.push(Finding { priority, ..Finding::new(name, None, error.clone()) });
        explained.extend(&check.theorems);
    }

    for (plan, verdict) in decomposition.tree.theorems.iter().zip(&proof.verdicts.theorems) {
        if explained.contains(&plan.fact)
            || matches!(&verdict.status, TheoremStatus::Blocked { on }
            if !on.is_empty() && on.iter().all(|it| withheld.contains(it)))
        {
            continue;
        }
        let Some(found) = theorem_diagnostic(plan, &verdict.status) else { continue };
        if run.problem.diagnostics.contains(&found) {
            continue;
        }

        let mut finding = Finding::new(&plan.name, None, found);
        if matches!(verdict.status, TheoremStatus::Blocked { .. }) {
            finding.priority = Priority::Consequence;
        }
        findings.push(finding);
    }
    findings
}

/// Whether an obligation was skipped (denied its full budget because others failed), and its theorem has
/// another obligation that is reported.
fn is_explained_elsewhere(proof: &Proof, obligation_idx: ObligationIdx, verdict: &ObligationVerdict) -> bool {
    let was_skipped = |it: &ObligationVerdict| matches!(it, ObligationVerdict::Undecided(why) if is_skipped(why) || sorted_prover::search::is_cut_off(why));
    let theorems = proof.verdicts.theorems.iter().filter(|it| it.needed.contains(&obligation_idx));
    let mut others = theorems.flat_map(|it| &it.needed).filter_map(|idx| proof.verdicts.obligations.get(idx));
    was_skipped(verdict) && others.any(|it| has_failed(it) && !was_skipped(it))
}

/// Whether a trace refutes each theorem that needs an obligation of well-definedness, and the obligation is not known to
/// fail in a reachable state. An invariant that the refuted theorems state may be all that it lacks.
fn is_outweighed(decomposition: &Decomposition, proof: &Proof, obligation_idx: ObligationIdx) -> bool {
    let refutes = |idx: &ObligationIdx| matches!(proof.verdicts.obligations.get(idx), Some(ObligationVerdict::Refuted(found)) if found.refutes_theorem);
    let undefined = decomposition.tree.obligations[obligation_idx].undefined.as_ref();
    let mut theorems = proof.verdicts.theorems.iter().filter(|it| it.needed.contains(&obligation_idx));
    !refutes(&obligation_idx)
        && !undefined.is_some_and(|it| matches!(it.remedy, Some(Remedy::Reachable)))
        && theorems.all(|it| it.needed.iter().any(refutes))
}

/// Whether each theorem that needs an obligation of well-definedness has a counterexample to its induction. An untyped proof
/// may not need that obligation.
fn has_other_obstacle(decomposition: &Decomposition, proof: &Proof, obligation_idx: ObligationIdx) -> bool {
    let is_obstacle = |idx: &ObligationIdx| {
        decomposition.tree.obligations[*idx].undefined.is_none()
            && matches!(proof.verdicts.obligations.get(idx), Some(ObligationVerdict::Refuted(_)))
    };
    let mut theorems = proof.verdicts.theorems.iter().filter(|it| it.needed.contains(&obligation_idx));
    theorems.all(|it| it.needed.iter().any(is_obstacle))
}

/// The diagnostic for a counterexample that is found during a run, if it is a trace that refutes its theorem
/// whatever the run finds later. With a configured model, only the model check can say that.
pub fn early_violation(found: EarlyCounterexample<'_>, request: &Request) -> Option<Diagnostic> {
    let EarlyCounterexample { problem, module, decomposition, fact, obligation, refutation } = found;
    let may_be_excluded = problem.excluding_premise(&module.facts[fact].name).is_some();
    if !refutation.refutes_theorem
        || problem.model.is_some()
        || !module.left_out.is_empty()
        || may_be_excluded
    {
        return None;
    }
    let obligation = &decomposition.tree.obligations[obligation];
    let (states, reach) = (&refutation.counterexample, refutation.reach.as_ref());
    let text = describe_counterexample(module, &decomposition.program, obligation, fact, states, reach);
    let diagnostic = violation_diagnostic(obligation, text.violation.as_ref()?);
    let notes = text.to_notes(request.show_all).into_iter().chain(overlap_hint(module, &states.instance));
    let reproduce = request.reproduce_command(&problem.file, &obligation.id);
    Some(notes.fold(diagnostic, Diagnostic::note).help(format!("to reproduce: {reproduce}")))
}

/// The diagnostic for a trace that violates a theorem, without the trace.
fn violation_diagnostic(obligation: &Obligation, violation: &Violation) -> Diagnostic {
    let label = "false at the end of the trace";
    let error = Diagnostic::error(Code("violated"), &violation.message, violation.span, label);
    // The label on the obligation's action applies only if the trace ends with that action.
    let branch = crate::record::obligations::group_heading(&obligation.kind);
    let is_last = branch == vcgen::action::UNNAMED_BRANCH
        || branch.split('.').any(|name| Some(name) == violation.last_action.as_deref());
    match obligation.action.filter(|_| is_last) {
        Some(action) => error.because(action, "after this action"),
        None => error,
    }
}

fn obligation_diagnostic(
    program: &Program,
    obligation: &Obligation,
    verdict: &ObligationVerdict,
    show_all: bool,
) -> Option<Diagnostic> {
    let reason = match verdict {
        // Blocked obligations, which depend on unproved facts, are reported once per theorem, and interrupted
        // ones once per run.
        ObligationVerdict::Proved(_)
        | ObligationVerdict::Blocked { .. }
        | ObligationVerdict::Undecided(UnknownReason::Interrupted) => return None,
        ObligationVerdict::Refuted(_) => None,
        ObligationVerdict::PossibleCounterexample(UnconfirmedCounterexample::Model(_)) => {
            let shown = if show_all { "" } else { " (`-v` shows it)" };
            Some(format!("undecided: the solver found no proof, only an unconfirmed counterexample{shown}"))
        }
        ObligationVerdict::PossibleCounterexample(UnconfirmedCounterexample::States(_, open)) => {
            let parts: Vec<&str> = open.iter().map(|open| open.part).collect();
            Some(format!("found a possible counterexample, but could not evaluate: {}", parts.join(", ")))
        }
        ObligationVerdict::Undecided(reason) => Some(format!("undecided: {}", reason_text(reason))),
        ObligationVerdict::Failed(error) => Some(format!("solver error: {error}")),
    };
    if let Some(undefined) = &obligation.undefined {
        return Some(well_definedness_diagnostic(program, obligation, undefined, reason));
    }
    let [title, _, failure, refutation] = obligation.kind.descriptions();
    let message = match verdict {
        ObligationVerdict::Refuted(found) if found.refutes_theorem => {
            format!("`{}` is refuted: {refutation}", obligation.id)
        }
        // A counterexample to induction does not refute the theorem.
        ObligationVerdict::Refuted(_) => format!("`{}` is not proved: {refutation}", obligation.id),
        ObligationVerdict::Proved(_)
        | ObligationVerdict::Blocked { .. }
        | ObligationVerdict::PossibleCounterexample(_)
        | ObligationVerdict::Undecided(_)
        | ObligationVerdict::Failed(_) => format!("`{}` is not proved: {failure}", obligation.id),
    };
    let mut finding = Diagnostic::error(diagnostic_code(&obligation.kind), message, obligation.span, title);
    if let Some(reason) = reason {
        finding = finding.note(reason);
    }
    if let ObligationVerdict::PossibleCounterexample(UnconfirmedCounterexample::States(_, open)) = verdict {
        for open in open {
            finding = finding.because(open.span, format!("{}: {}", open.part, open.reason));
        }
    }
    if let Some(action) = obligation.action {
        finding = finding.because(action, "after this action");
    }
    if let ObligationVerdict::PossibleCounterexample(UnconfirmedCounterexample::Model(model)) = verdict
        && show_all
    {
        finding = finding.note(model_excerpt(model));
    }
    Some(finding)
}

/// Rewords the finding for an obligation if it belongs to a premise of a liveness proof.
fn as_liveness_premise(decomposition: &Decomposition, idx: ObligationIdx, finding: Diagnostic) -> Diagnostic {
    let obligation = &decomposition.tree.obligations[idx];
    let derivations = decomposition.tree.liveness.iter().flat_map(|goal| &goal.derivation);
    let premise = derivations.flat_map(|it| &it.premises).find(|premise| premise.obligations.contains(&idx));
    let Some(premise) = premise.filter(|_| obligation.undefined.is_none()) else { return finding };
    let message =
        format!("`{}` is not proved: step {} of the liveness proof may fail", obligation.id, premise.rule);
    let reworded =
        Diagnostic::error(Code("no-liveness-proof"), message, obligation.span, "the proof is about this");
    Diagnostic { code: reworded.code, message: reworded.message, primary: reworded.primary, ..finding }
        .note("an invariant may be missing, or a `Rank` hint may be wrong")
}

/// The finding for a well-definedness obligation that is not proved.
fn well_definedness_diagnostic(
    program: &Program,
    obligation: &Obligation,
    undefined: &UndefinedTerm,
    reason: Option<String>,
) -> Diagnostic {
    let id = &obligation.id;
    let (message, label) = match &undefined.term {
        Some(term) => {
            (format!("`{id}` is not proved: cannot show that `{term}` is defined"), "may be undefined")
        }
        None => (
            format!(
                "`{id}` is not proved: it may be false if an unbounded variable has a value outside its inferred type"
            ),
            "not proved for all values",
        ),
    };
    let mut finding = Diagnostic::error(Code("no-value"), message, obligation.span, label);
    if let Some(action) = obligation.action {
        finding = finding.because(action, "in this action");
    }
    if let Some(reason) = reason {
        finding = finding.note(reason);
    }
    finding.note(match &undefined.remedy {
        Some(Remedy::Unreachable) => {
            "it has no value, like a failed `Assert`: add an invariant that excludes this case".to_owned()
        }
        Some(Remedy::Assumption(formula)) => format!("it would follow from `ASSUME {formula}`"),
        Some(Remedy::Invariant(formula)) => {
            format!(
                "it would follow from the invariant or premise `{}`",
                vcgen::print::formula(program, formula)
            )
        }
        Some(Remedy::Reachable) => {
            "no invariant can show it: in a small instance, it fails in a reachable state".to_owned()
        }
        Some(Remedy::Guard(formula)) => format!("it would follow from the guard `{formula}`"),
        None => "its type is unknown: state which set it belongs to".to_owned(),
    })
}

/// Describes how far an unsuccessful counterexample search went.
fn describe_search(search: &CounterexampleSearch) -> Option<String> {
    let found = match &search.finding {
        SearchFinding::Refuted(_) => return None,
        SearchFinding::Possible { .. } => "no fully evaluable counterexample was found",
        SearchFinding::NotFound => "no counterexample was found",
    };
    Some(match &search.largest_size {
        None => format!("{found}: the search ran out of budget (`--search`)"),
        Some(size) => {
            let end =
                if search.is_complete { "" } else { "; the search then ran out of budget (`--search`)" };
            format!("{found} with {size}{end}")
        }
    })
}

/// The states of an obligation's confirmed or possible counterexample.
pub fn counterexample_states(verdict: &ObligationVerdict) -> Option<&Counterexample> {
    match verdict {
        ObligationVerdict::Refuted(refutation) => Some(&refutation.counterexample),
        ObligationVerdict::PossibleCounterexample(UnconfirmedCounterexample::States(states, _)) => {
            Some(states)
        }
        ObligationVerdict::PossibleCounterexample(UnconfirmedCounterexample::Model(_))
        | ObligationVerdict::Proved(_)
        | ObligationVerdict::Blocked { .. }
        | ObligationVerdict::Undecided(_)
        | ObligationVerdict::Failed(_) => None,
    }
}

/// Describes an obligation's counterexample, if the search found states.
pub fn obligation_counterexample(
    run: &Run,
    decomposition: &Decomposition,
    obligation_idx: ObligationIdx,
    verdict: &ObligationVerdict,
) -> Option<CounterexampleText> {
    let states = counterexample_states(verdict)?;
    let reach = match verdict {
        ObligationVerdict::Refuted(refutation) => Some(refutation.reach.as_ref()),
        ObligationVerdict::PossibleCounterexample(_)
        | ObligationVerdict::Proved(_)
        | ObligationVerdict::Blocked { .. }
        | ObligationVerdict::Undecided(_)
        | ObligationVerdict::Failed(_) => None,
    };
    let (reach, is_open) = (reach.flatten(), reach.is_none());
    let fact = theorem_index_of(&decomposition.tree, obligation_idx)?;
    let obligation = &decomposition.tree.obligations[obligation_idx];
    let typed = run.problem.typed.as_ref()?;
    Some(CounterexampleText {
        is_unconfirmed: is_open,
        ..describe_counterexample(typed, &decomposition.program, obligation, fact, states, reach)
    })
}

/// The diagnostic code for an unproved obligation of this kind.
fn diagnostic_code(kind: &ObligationKind) -> Code {
    match kind {
        ObligationKind::Initiation => Code("not-initial"),
        ObligationKind::Consecution { .. } | ObligationKind::Continuity { .. } => Code("not-inductive"),
        ObligationKind::Simulation { .. } => Code("not-simulated"),
        ObligationKind::Implication | ObligationKind::Induction | ObligationKind::Postcondition { .. } => {
            Code("not-implied")
        }
        ObligationKind::Termination { .. } => Code("not-terminating"),
        ObligationKind::Vacuity => Code("contradiction"),
    }
}

/// The first lines of a solver's model, without auxiliary symbols.
fn model_excerpt(model: &str) -> String {
    let lines: Vec<&str> = model.lines().filter(|line| !line.starts_with(vcgen::vc::AUXILIARY)).collect();
    if lines.is_empty() {
        return "possible counterexample: the formula is false for all values".to_owned();
    }
    let mut text = format!("possible counterexample:\n{}", lines[..lines.len().min(MODEL_LINES)].join("\n"));
    if lines.len() > MODEL_LINES {
        let _ = write!(text, "\n({} more lines)", lines.len() - MODEL_LINES);
    }
    text
}

fn theorem_diagnostic(plan: &TheoremPlan, status: &TheoremStatus) -> Option<Diagnostic> {
    let error =
        |code: Code, message: String, label: &str| Some(Diagnostic::error(code, message, plan.span, label));
    match status {
        TheoremStatus::Proved
        | TheoremStatus::Partial
        | TheoremStatus::NotProved(_)
        | TheoremStatus::Refuted(_)
        | TheoremStatus::NotSelected => None,
        TheoremStatus::NoProof => plan.rejection.clone().or_else(|| {
            let message = format!("no proof rule applies to `{}`", plan.name);
            error(Code("no-proof-rule"), message, "unsupported form of theorem")
                .map(|finding| finding.help("state it as `Spec => []P`"))
        }),
        TheoremStatus::Blocked { on } => {
            let message = format!("`{}` depends on unproved facts: {}", plan.name, listed(on));
            error(Code("unproved-fact"), message, "blocked by these facts")
                .map(|finding| finding.help("prove them first"))
        }
        TheoremStatus::Assumed => {
            let message = format!("`{}` is assumed, not proved: its proof is `OMITTED`", plan.name);
            error(Code("assumed"), message, "assumed without proof")
                .map(|finding| finding.warning().help("remove `OMITTED` to let paxprove attempt the proof"))
        }
        TheoremStatus::Vacuous => {
            let message = format!("`{}` is vacuous: its hypotheses are contradictory", plan.name);
            error(Code("vacuous"), message, "holds vacuously")
                .map(|finding| finding.help("fix the contradictory hypotheses"))
        }
    }
}

/// All spans of a diagnostic, the primary one first.
pub fn spans(diagnostic: &Diagnostic) -> Vec<Span> {
    std::iter::once(diagnostic.primary.span)
        .chain(diagnostic.secondary.iter().map(|label| label.span))
        .collect()
}
