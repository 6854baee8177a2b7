//! Turns the results of a run into diagnostics. Every output format renders these same findings.

use std::fmt::Write as _;
use std::sync::Arc;

use engine::assumptions::Withheld;
use engine::driver::needed;
use engine::driver::{Proof, Run};
use engine::evidence::{Found, Search};
use engine::verdict::{ObligationVerdict, Possible, Standing};
use engine::words::{listed, reason_text};
use eval::replay::Counterexample;
use lang::diag::{Code, Diagnostic, Severity};
use lang::source::Span;
use solver::backend::UnknownReason;
use studies::vacuity::contradictions;
use vcgen::decompose::Decomposition;
use vcgen::obligation::{
    Claim, Obligation, ObligationIdx, ObligationKind, Remedy, TheoremPlan, UndefinedTerm,
};

use super::assumptions::{added_notes, withheld_error};
use super::counterexample::{Told, tell};
use super::states::shared;
use super::{Request, fact_of};

/// Maximum number of lines shown of a solver's model.
const MODEL_LINES: usize = 40;

/// The priority of a finding. Human-readable reports list findings in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Weight {
    /// A theorem is false.
    Refutation,
    /// An obligation has a confirmed counterexample, but its theorem may still be true.
    Counterexample,
    /// Any other problem with a source location, such as contradictory hypotheses or a theorem without a
    /// proof.
    Other,
    /// Neither a proof nor a counterexample was found.
    Open,
    /// A theorem or obligation depends on another one that is not proved.
    Consequence,
}

/// A diagnostic with its subject and, if there is one, its counterexample.
#[derive(Clone, Debug)]
pub struct Finding {
    /// An identifier that is stable when lines move: the id of an obligation or vacuity check, the name of a
    /// theorem, or the message of a diagnostic.
    pub subject: String,
    /// The obligation that the finding is about, if any.
    pub obligation: Option<ObligationIdx>,
    /// The priority for display.
    pub weight: Weight,
    /// The message, labels and notes.
    pub diagnostic: Diagnostic,
    /// The counterexample, unless it has been merged into the diagnostic.
    pub told: Option<Told>,
    /// Notes to print after the counterexample.
    pub after: Vec<String>,
}

impl Finding {
    fn of(subject: &str, obligation: Option<ObligationIdx>, diagnostic: Diagnostic) -> Self {
        Self {
            subject: subject.to_owned(),
            obligation,
            weight: Weight::Other,
            diagnostic,
            told: None,
            after: Vec::new(),
        }
    }

    /// Merges the counterexample and the trailing notes into the diagnostic.
    #[must_use]
    pub fn whole(self, request: &Request) -> Self {
        let told = self.told.map(|told| told.notes(request.is_whole)).unwrap_or_default();
        let diagnostic = told.into_iter().chain(self.after).fold(self.diagnostic, Diagnostic::note);
        Self { diagnostic, told: None, after: Vec::new(), ..self }
    }
}

/// All findings of a run: front-end diagnostics and notes first, then those of the model check and the
/// proofs.
pub fn all(run: &Run, request: &Request) -> Vec<Finding> {
    let family = super::model::family_note(run);
    let added = added_notes(run);
    let own = run.front.diagnostics.iter().chain(&family).chain(&added);
    let own = own.map(|diagnostic| Finding::of(&diagnostic.message, None, diagnostic.clone()));
    own.chain(details(run, request).into_iter().map(|finding| finding.whole(request))).collect()
}

/// All findings of several runs, sorted by priority.
pub fn ranked<'r>(runs: &'r [Run], request: &Request) -> Vec<(&'r Run, Finding)> {
    let of_run = |run: &'r Run| all(run, request).into_iter().map(move |finding| (run, finding));
    let mut found: Vec<(&Run, Finding)> = runs.iter().flat_map(of_run).collect();
    found.sort_by_key(|(_, finding)| finding.weight);
    found
}

/// The diagnostics of the model check and the proofs, in the order of the proof tree.
pub fn findings(run: &Run, request: &Request) -> Vec<Diagnostic> {
    details(run, request).into_iter().map(|finding| finding.whole(request).diagnostic).collect()
}

/// The findings of the model check and the proofs, with counterexamples kept separate from the diagnostics.
pub fn details(run: &Run, request: &Request) -> Vec<Finding> {
    let of_model = run.model.iter().flat_map(|outcome| {
        let weight = if outcome.is_violated() { Weight::Refutation } else { Weight::Other };
        outcome
            .diagnostics
            .iter()
            .map(move |it| Finding { weight, ..Finding::of(&it.message, None, it.clone()) })
    });
    of_model.chain(of_proof(run, request)).collect()
}

fn of_proof(run: &Run, request: &Request) -> Vec<Finding> {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.front.decomposition) else {
        return Vec::new();
    };
    let id = |obligation_idx: ObligationIdx| &decomposition.tree.obligations[obligation_idx].id;
    let checks = decomposition.tree.vacuity.iter().zip(contradictions::by_check(decomposition, proof));
    let mut findings: Vec<Finding> = checks
        .filter_map(|(check, found)| Some(Finding::of(id(check.obligation), Some(check.obligation), found?)))
        .collect();
    let needed = needed(proof);
    // Obligations that were split from one goal share a counterexample, which is shown once.
    let mut shown: Vec<&Arc<Claim>> = Vec::new();
    // One term may have several well-definedness obligations, in several theorems.
    let mut undefined_places: Vec<(Span, Option<Span>)> = Vec::new();
    for (obligation_idx, verdict) in &proof.verdicts.obligations {
        if !needed.contains(obligation_idx) {
            continue;
        }
        let obligation = &decomposition.tree.obligations[*obligation_idx];
        let reproduce = request.reproduce(&run.front.file, &obligation.id);
        let Some(diagnostic) = of_obligation(obligation, verdict, request.is_whole) else { continue };
        if obligation.undefined.is_some() {
            let place = (obligation.span, obligation.action);
            if undefined_places.contains(&place) {
                continue;
            }
            undefined_places.push(place);
        }
        let diagnostic = diagnostic.help(format!("to reproduce: {reproduce}"));
        let mut finding = Finding::of(&obligation.id, Some(*obligation_idx), diagnostic);
        finding.weight = match verdict {
            ObligationVerdict::Refuted(refutation) if refutation.is_of_theorem => Weight::Refutation,
            ObligationVerdict::Refuted(_) => Weight::Counterexample,
            ObligationVerdict::Blocked { .. } => Weight::Consequence,
            ObligationVerdict::Proved(_)
            | ObligationVerdict::PossibleCounterexample(_)
            | ObligationVerdict::Undecided(_)
            | ObligationVerdict::Failed(_) => Weight::Open,
        };
        match &obligation.claim {
            Some(claim) if shown.iter().any(|known| Arc::ptr_eq(known, claim)) => {
                finding.after.push("the counterexample above also applies to this obligation".to_owned());
            }
            claim => {
                finding.told = counterexample(run, decomposition, *obligation_idx, verdict);
                if finding.told.is_some() {
                    shown.extend(claim);
                }
                let violation = finding.told.as_ref().and_then(|told| told.violation.as_ref());
                if let Some(violation) = violation.filter(|_| finding.weight == Weight::Refutation) {
                    let label = "false at the end of the trace";
                    let error = Diagnostic::error(Code("violated"), &violation.message, violation.span, label);
                    finding.diagnostic = Diagnostic { help: finding.diagnostic.help, ..error };
                } else if let Some(told) = &mut finding.told {
                    told.violation = None;
                }
                let left_out = run.front.typed.as_ref().and_then(|typed| typed.left_out.first());
                finding.after.extend(left_out.filter(|_| finding.told.is_some()).map(|it| {
                    format!(
                        "this does not refute the theorem: the counterexample may violate a part of `{}` \
                         that was ignored",
                        it.fact
                    )
                }));
                let instance = states(verdict).map(|states| &states.instance);
                finding.after.extend(
                    run.front
                        .typed
                        .as_ref()
                        .zip(instance)
                        .and_then(|(typed, instance)| shared(typed, instance)),
                );
            }
        }
        finding.after.extend(proof.evidence.get(obligation_idx).and_then(sought));
        findings.push(finding);
    }
    let withheld: Vec<String> = proof.withheld.iter().map(Withheld::name).collect();
    for (name, assumption) in withheld.iter().zip(&proof.withheld) {
        findings.push(Finding::of(name, None, withheld_error(run, assumption)));
    }
    for (plan, verdict) in decomposition.tree.theorems.iter().zip(&proof.verdicts.theorems) {
        if matches!(&verdict.standing, Standing::Blocked { on }
            if !on.is_empty() && on.iter().all(|it| withheld.contains(it)))
        {
            continue;
        }
        let Some(found) = of_theorem(plan, &verdict.standing) else { continue };
        let mut finding = Finding::of(&plan.name, None, found);
        if matches!(verdict.standing, Standing::Blocked { .. }) {
            finding.weight = Weight::Consequence;
        }
        findings.push(finding);
    }
    findings
}

/// Problems of the run as a whole, which have no source location.
pub fn remarks(proof: &Proof) -> Vec<String> {
    let mut remarks: Vec<String> =
        proof.verdicts.internal.iter().map(|problem| format!("internal error: {problem}")).collect();
    remarks.extend(proof.verdicts.unfinished.iter().map(ToString::to_string));
    if !proof.verdicts.has_theorem {
        remarks.push(
            "the module states no theorem, so nothing was checked: write `THEOREM Spec => []Inv`, or pass \
             `--invariant Inv`"
                .to_owned(),
        );
    } else if proof.verdicts.n_selected == 0 {
        remarks.push("the selection matches nothing, so nothing was checked".to_owned());
    }
    remarks
}

fn of_obligation(obligation: &Obligation, verdict: &ObligationVerdict, is_whole: bool) -> Option<Diagnostic> {
    let reason = match verdict {
        // Blocked obligations are reported once per theorem, and interrupted ones once per run.
        ObligationVerdict::Proved(_)
        | ObligationVerdict::Blocked { .. }
        | ObligationVerdict::Undecided(UnknownReason::Interrupted) => return None,
        ObligationVerdict::Refuted(_) => None,
        ObligationVerdict::PossibleCounterexample(Possible::Model(_)) => {
            let shown = if is_whole { "" } else { " (`-v` shows it)" };
            Some(format!("undecided: the solver found no proof, only an unconfirmed counterexample{shown}"))
        }
        ObligationVerdict::PossibleCounterexample(Possible::States(_, open)) => {
            let parts: Vec<&str> = open.iter().map(|open| open.part).collect();
            Some(format!(
                "found a possible counterexample, but could not evaluate: {}",
                parts.join(", ")
            ))
        }
        ObligationVerdict::Undecided(reason) => Some(format!("undecided: {}", reason_text(reason))),
        ObligationVerdict::Failed(error) => Some(format!("solver error: {error}")),
    };
    if let Some(undefined) = &obligation.undefined {
        return Some(undefined_term(obligation, undefined, reason));
    }
    let [title, _, failure, refutation] = obligation.kind.descriptions();
    let message = match verdict {
        ObligationVerdict::Refuted(found) if found.is_of_theorem => {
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
    let mut finding = Diagnostic::error(code(&obligation.kind), message, obligation.span, title);
    if let Some(reason) = reason {
        finding = finding.note(reason);
    }
    if let ObligationVerdict::PossibleCounterexample(Possible::States(_, open)) = verdict {
        for open in open {
            finding = finding.because(open.span, format!("{}: {}", open.part, open.why));
        }
    }
    if let Some(action) = obligation.action {
        finding = finding.because(action, "after this action");
    }
    if let ObligationVerdict::PossibleCounterexample(Possible::Model(model)) = verdict
        && is_whole
    {
        finding = finding.note(essentials(model));
    }
    Some(finding)
}

/// The finding for a well-definedness obligation that is not proved.
fn undefined_term(obligation: &Obligation, undefined: &UndefinedTerm, reason: Option<String>) -> Diagnostic {
    let id = &obligation.id;
    let (message, label) = match &undefined.term {
        Some(term) => {
            (format!("`{id}` is not proved: cannot show that `{term}` is defined"), "may be undefined")
        }
        None => (
            format!("`{id}` is not proved: it may be false for values of another type"),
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
        Some(Remedy::Assumption(formula)) => format!("it would follow from `ASSUME {formula}`"),
        Some(Remedy::Invariant(formula)) => {
            format!("it would follow from the invariant or premise `{formula}`")
        }
        Some(Remedy::Guard(formula)) => format!("it would follow from the guard `{formula}`"),
        None => "its type is unknown: state which set it belongs to".to_owned(),
    })
}

/// Describes how far an unsuccessful counterexample search went.
fn sought(search: &Search) -> Option<String> {
    let found = match &search.found {
        Found::Refuted(_) => return None,
        Found::Possible { .. } => "no fully evaluable counterexample was found",
        Found::Nothing => "no counterexample was found",
    };
    Some(match &search.tried {
        None => format!("{found}: the search ran out of budget (`--search`)"),
        Some(size) => {
            let end =
                if search.is_complete { "" } else { "; the search then ran out of budget (`--search`)" };
            format!("{found} with {size}{end}")
        }
    })
}

/// The states of an obligation's confirmed or possible counterexample.
pub fn states(verdict: &ObligationVerdict) -> Option<&Counterexample> {
    match verdict {
        ObligationVerdict::Refuted(refutation) => Some(&refutation.counterexample),
        ObligationVerdict::PossibleCounterexample(Possible::States(states, _)) => Some(states),
        ObligationVerdict::PossibleCounterexample(Possible::Model(_))
        | ObligationVerdict::Proved(_)
        | ObligationVerdict::Blocked { .. }
        | ObligationVerdict::Undecided(_)
        | ObligationVerdict::Failed(_) => None,
    }
}

/// Describes an obligation's counterexample, if the search found states.
pub fn counterexample(
    run: &Run,
    decomposition: &Decomposition,
    obligation_idx: ObligationIdx,
    verdict: &ObligationVerdict,
) -> Option<Told> {
    let states = states(verdict)?;
    let reach = match verdict {
        ObligationVerdict::Refuted(refutation) => Some(refutation.reach.as_ref()),
        ObligationVerdict::PossibleCounterexample(_)
        | ObligationVerdict::Proved(_)
        | ObligationVerdict::Blocked { .. }
        | ObligationVerdict::Undecided(_)
        | ObligationVerdict::Failed(_) => None,
    };
    let (reach, is_open) = (reach.flatten(), reach.is_none());
    let fact = fact_of(&decomposition.tree, obligation_idx)?;
    let obligation = &decomposition.tree.obligations[obligation_idx];
    let typed = run.front.typed.as_ref()?;
    Some(Told { is_open, ..tell(typed, &decomposition.program, obligation, fact, states, reach) })
}

/// The diagnostic code for an unproved obligation of this kind.
fn code(kind: &ObligationKind) -> Code {
    match kind {
        ObligationKind::Initiation => Code("not-initial"),
        ObligationKind::Consecution { .. } | ObligationKind::Continuity { .. } => Code("not-inductive"),
        ObligationKind::Simulation { .. } => Code("not-simulated"),
        ObligationKind::Implication | ObligationKind::Induction => Code("not-implied"),
        ObligationKind::Termination { .. } => Code("not-terminating"),
        ObligationKind::Vacuity => Code("contradiction"),
    }
}

/// The first lines of a solver's model, without auxiliary symbols.
fn essentials(model: &str) -> String {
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

fn of_theorem(plan: &TheoremPlan, standing: &Standing) -> Option<Diagnostic> {
    let error =
        |code: Code, message: String, label: &str| Some(Diagnostic::error(code, message, plan.span, label));
    match standing {
        Standing::Proved
        | Standing::Partial
        | Standing::Refuted(_)
        | Standing::Failed(_)
        | Standing::NotSelected => None,
        Standing::NoProof => plan.refused.clone().or_else(|| {
            let message = format!("no proof rule applies to `{}`", plan.name);
            error(Code("no-proof-rule"), message, "unsupported form of theorem")
                .map(|finding| finding.help("state it as `Spec => []P`"))
        }),
        Standing::Blocked { on } => {
            let message = format!("`{}` depends on unproved facts: {}", plan.name, listed(on));
            error(Code("unproved-fact"), message, "blocked by these facts")
                .map(|finding| finding.help("prove them first"))
        }
        Standing::Assumed => {
            let message = format!("`{}` is assumed, not proved: its proof is `OMITTED`", plan.name);
            error(Code("assumed"), message, "assumed without proof")
                .map(|finding| finding.warning().help("remove `OMITTED` to let paxprove attempt the proof"))
        }
        Standing::Vacuous => {
            let message = format!(
                "`{}` is vacuous: its hypotheses are contradictory",
                plan.name
            );
            error(Code("vacuous"), message, "holds vacuously")
                .map(|finding| finding.help("fix the contradictory hypotheses"))
        }
    }
}

/// The name of a severity.
pub fn severity_word(severity: Severity) -> &'static str {
    match severity {
        Severity::Error => "error",
        Severity::Warning => "warning",
        Severity::Note => "note",
    }
}

/// All spans of a diagnostic, the primary one first.
pub fn spans(diagnostic: &Diagnostic) -> Vec<Span> {
    std::iter::once(diagnostic.primary.span)
        .chain(diagnostic.secondary.iter().map(|label| label.span))
        .collect()
}
