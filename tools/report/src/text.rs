//! The human-readable report: a line for each theorem, a diagnostic for each obligation that is
//! not proved, the totals, and the verdict line.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::time::Duration;

use codespan_reporting::diagnostic as codespan;
use codespan_reporting::files::SimpleFiles;
use codespan_reporting::term;
use codespan_reporting::term::termcolor::Buffer;
use engine::assumptions::added_assumptions;
use engine::configuration::NO_FILE;
use engine::driver::{Front, ORIGIN_NOTE, Proof, Run, exit, exit_of_proof};
use engine::exit::ExitStatus;
use engine::imported;
use engine::model::CheckEnd;
use engine::model::outcome::ModelOutcome;
use engine::recheck::{RecheckOutcome, RecheckResults};
use engine::search::INFERENCE;
use engine::verdict::checks::{CheckKind, Failure};
use engine::verdict::{ObligationVerdict, TheoremStatus, TheoremVerdict, VacuityVerdict};
use engine::wording::{counted, listed, reason_text};
use indexmap::{IndexMap, IndexSet};
use lang::diag::{Code, Diagnostic, Severity};
use lang::ids::Id;
use lang::pluscal::Origins;
use lang::print::on_one_line;
use lang::source::SourceMap;
use lang::typed::{FactKind, Inherited};
use vcgen::decompose::Decomposition;
use vcgen::obligation::{ClosingMethod, ObligationIdx, ObligationKind, TheoremPlan, VacuitySubject};
use vcgen::print;

use super::assumptions::{added_notes, lists_assumptions};
use super::conclusion::{Clause, Conclusion};
use super::digest::{Digest, select_findings};
use super::findings::{Priority, run_level_problems};
use super::json::status_name;
use super::model::{family_note, proved_conclusion};
use super::rows::{Rows, own_theorems};
use super::totals::{Totals, format_method_counts};
use super::{Request, caveats, describe_verdict, first_failure};

/// Number of obligations listed under `hardest:`.
const N_HARDEST: usize = 3;

/// Length of a note, in bytes, beyond which only `-v` shows its formulas.
const MAX_NOTE: usize = 200;
/// The most conjuncts of an invariant that a note shows without `-v`.
const MAX_NOTE_LINES: usize = 6;

/// Verbosity and color settings of a human-readable report.
#[derive(Clone, Copy, Debug)]
pub struct Style {
    /// Whether to emit ANSI colors.
    pub is_colored: bool,
    /// Verbosity: 0 prints only the verdict, 1 is the default, 2 lists every obligation.
    pub detail: u8,
}

/// Renders the report of one run.
pub fn render(run: &Run, request: &Request, style: Style) -> String {
    render_results(run, request, style) + &render_conclusion(run, style)
}

/// The part of the report that does not depend on the kernel.
pub fn render_results(run: &Run, request: &Request, style: Style) -> String {
    let mut out = String::new();
    if style.detail > 0 {
        if !request.printed_models.contains(&run.front.file) {
            out.extend(run.model.as_ref().and_then(model_line));
        }
        let is_short = style.detail == 1 && first_failure::applies(run, request);
        let (brief, full): (Vec<Diagnostic>, Vec<Diagnostic>) =
            run.front.diagnostics.iter().cloned().partition(|it| is_short && it.severity != Severity::Error);
        out.push_str(&module_diagnostics(&run.front, &full, style));
        first_failure::write_headlines(&mut out, &brief);

        if let (Some(proof), Some(decomposition)) = (&run.proof, &run.front.decomposition) {
            let _ = writeln!(out, "{}: module {}\n", run.front.file.display(), run.front.ast.name.text);
            let rows = Rows::new(run);
            if is_short {
                rows.write_short(&mut out);
            } else {
                for (plan, verdict) in own_theorems(run) {
                    rows.write(&mut out, plan, verdict);
                    write_details(&mut out, decomposition, proof, plan, verdict, style);
                }
            }
            out.push('\n');

            let next = if is_short {
                first_failure::write(&mut out, run, request).and_then(|first| match first.obligation {
                    Some(obligation) => next_step(run, request, (obligation, first.priority)),
                    None if first.diagnostic.code.0 == "not-inductive" => conjuncts_step(run, request),
                    None => None,
                })
            } else {
                let Digest { full, n_others, first } = select_findings(run, request, style.detail > 1);
                out.push_str(&module_diagnostics(&run.front, &full, style));
                if n_others > 0 {
                    let _ = writeln!(out, "`-v` shows {}\n", counted(n_others, "more finding"));
                }
                write_totals(&mut out, run, proof, decomposition, style);
                write_unproved(&mut out, run);
                first.and_then(|first| next_step(run, request, first))
            };
            out.extend(next.map(|it| format!("next: {it}\n")));
        } else if let Some(outcome) = &run.model {
            out.push_str(&module_diagnostics(&run.front, &outcome.diagnostics, style));
            out.push_str(&crate::rows::of_model_check(run));
        }
    }
    if let Some(rechecked) = run.proof.as_ref().and_then(|proof| proof.recheck.as_ref()) {
        write_recheck(&mut out, rechecked, style);
    }
    if style.detail == 0 {
        write_added_assumptions(&mut out, run);
    }
    run.front.unnamed.describe(&out)
}

/// The rest of the report: the kernel's result and the verdict line.
pub fn render_conclusion(run: &Run, style: Style) -> String {
    let mut out = String::new();
    if let Some(confirmation) = crate::kernel::of(run) {
        if confirmation.is_required {
            if style.detail > 0 {
                out += &module_diagnostics(&run.front, &crate::kernel::diagnostics(run), style);
            }
            out += &crate::kernel::text(confirmation);
        } else if style.detail > 0 {
            out += &crate::kernel::brief_text(run, confirmation);
        }
    }
    for remark in run.proof.iter().flat_map(run_level_problems) {
        let _ = writeln!(out, "{remark}");
    }
    let unnamed = &run.front.unnamed;
    unnamed.describe(&out) + &conclusion(run, exit(run)).lines(|text| unnamed.describe(text))
}

/// The first line of a report: the result of the model check, unless it is a violation.
pub fn model_line(outcome: &ModelOutcome) -> Option<String> {
    let values =
        if outcome.values.is_empty() { String::new() } else { format!(" ({})", outcome.values.join(", ")) };
    let name = if outcome.configuration == NO_FILE {
        String::new()
    } else {
        format!(" `{}`", outcome.configuration)
    };
    (!outcome.is_violated()).then(|| format!("model{name}{values}: {}\n", outcome.check.summary()))
}

/// Writes a line for each assumption that was added, unless the verdict line lists them.
pub(crate) fn write_added_assumptions(out: &mut String, run: &Run) {
    let is_listed = lists_assumptions(run, exit_of_proof(run));
    for (assumption, note) in added_assumptions(run).zip(added_notes(run)) {
        if assumption.is_type_premise() || !is_listed {
            let _ = writeln!(out, "note: {}", note.message);
        }
    }
}

/// The whole conclusion on one line: the overall result, its scope, the implicit assumptions or their number, the
/// kernel's result and the caveats.
pub fn verdict_line(run: &Run, status: ExitStatus) -> String {
    run.front.unnamed.describe(&conclusion(run, status).sentence())
}

pub(crate) fn conclusion(run: &Run, status: ExitStatus) -> Conclusion {
    verdict_with_scope(run, status).and(caveats::clauses(run, status))
}

fn verdict_with_scope(run: &Run, status: ExitStatus) -> Conclusion {
    let of_proof = proof_verdict(run, status);
    let is_whole = |proof: &Proof| proof.verdicts.exit() == ExitStatus::Proved;
    if let Some(denial) = caveats::denial(run).filter(|_| run.proof.as_ref().is_some_and(is_whole)) {
        return proved_conclusion(format!("DENIED: {denial}, although the theorems are proved"), run);
    }
    if status == ExitStatus::Proved {
        return proved_conclusion(of_proof, run);
    }
    let has_no_failure =
        run.proof.as_ref().is_some_and(|it| it.verdicts.exit() <= ExitStatus::NothingSelected)
            && run.model.as_ref().is_none_or(|outcome| outcome.status == ExitStatus::Proved)
            && !run.front.has_errors();
    let theorems = own_theorems(run);
    let n_proved = theorems.iter().filter(|(_, it)| it.status == TheoremStatus::Proved).count();
    let proved = format!("{n_proved} of {} proved", counted(theorems.len(), "theorem"));
    let proved = run.proof.as_ref().map(|_| Clause::Brief(proved));
    let is_refuted = run.proof.as_ref().is_some_and(|it| it.verdicts.exit() >= ExitStatus::Refuted);
    if let Some(deadlock) = run.deadlock().filter(|_| status == ExitStatus::Refuted && !is_refuted) {
        return Conclusion::new(format!("VIOLATED: {}", deadlock.message)).and(proved);
    }
    if let Some(omission) = run.omission().filter(|_| has_no_failure) {
        return Conclusion::new(format!("NOT PROVED: {omission}")).and(proved);
    }

    let Some(outcome) = &run.model else { return Conclusion::new(of_proof) };
    let summary = outcome.check.summary();
    let unhonored = outcome.diagnostics.iter().find(|it| it.code.0 == "not-honored");
    let is_unhonored = unhonored.is_some() || matches!(outcome.check.end, CheckEnd::EvaluationError(_));
    match status {
        ExitStatus::Refuted if matches!(outcome.check.end, CheckEnd::Violated(_)) => {
            Conclusion::new(format!("VIOLATED: {summary}"))
        }
        ExitStatus::Internal if matches!(outcome.check.end, CheckEnd::InternalError(_)) => {
            Conclusion::new(format!("NOT PROVED: {summary}"))
        }
        ExitStatus::NothingSelected => {
            Conclusion::new(format!("{of_proof} by a proof")).and([Clause::Detail(summary)])
        }
        // Only a theorem of the module itself has failed, which TLC would ignore.
        ExitStatus::Refuted | ExitStatus::Undecided if outcome.are_properties_proved && !is_unhonored => {
            proved_conclusion(format!("{of_proof}; the configured properties are proved"), run)
        }
        ExitStatus::Undecided if run.proof.is_none() => {
            let mut errors = run.front.diagnostics.iter().chain(&outcome.diagnostics);
            let first = errors.find(|it| it.severity == Severity::Error || it.code == Code("stopped"));
            let reason = first.map_or("stopped before any proof was attempted", |it| &it.message);
            Conclusion::new(format!("NOT PROVED: {summary}"))
                .and([Clause::Detail(format!("no proof: {reason}"))])
        }
        ExitStatus::Undecided => {
            let of_model = unhonored.map_or(summary, |it| it.message.clone());
            let details = [of_model].into_iter().chain(family_note(run).map(|note| note.message));
            Conclusion::new(of_proof).and(details.map(Clause::Detail))
        }
        ExitStatus::Proved
        | ExitStatus::Regressed
        | ExitStatus::Vacuous
        | ExitStatus::Refuted
        | ExitStatus::Usage
        | ExitStatus::Internal => Conclusion::new(of_proof),
    }
}

fn proof_verdict(run: &Run, status: ExitStatus) -> String {
    let is_error = |diagnostic: &&Diagnostic| diagnostic.severity == Severity::Error;
    let n_errors = run.front.diagnostics.iter().filter(is_error).count();
    let Some(proof) = &run.proof else {
        return match n_errors {
            0 => "NOT PROVED: stopped before any proof was attempted".to_owned(),
            _ => format!("NOT CHECKED: {}", counted(n_errors, "error")),
        };
    };
    let theorems = own_theorems(run);
    let count = |is_wanted: fn(&TheoremStatus) -> bool| {
        theorems.iter().filter(|(_, verdict)| is_wanted(&verdict.status)).count()
    };
    let n_proved = count(|theorem_status| matches!(theorem_status, TheoremStatus::Proved));
    let n_all = counted(theorems.len(), "theorem");
    let proved = format!("{n_proved} of {n_all} proved");
    let unconfirmed =
        proof.kernel.as_ref().filter(|it| it.is_required).map_or_default(|kernel| kernel.unconfirmed());
    match status {
        ExitStatus::Proved if proof.verdicts.is_partial => {
            let n_partial = count(|theorem_status| matches!(theorem_status, TheoremStatus::Partial));
            let n_left_out = count(|theorem_status| matches!(theorem_status, TheoremStatus::NotSelected));
            format!(
                "PARTIAL: all selected obligations are proved; {proved}, {n_partial} partial, {n_left_out} \
                 not selected"
            )
        }
        ExitStatus::Proved => format!("PROVED: {n_all}"),
        ExitStatus::Undecided
            if n_errors == 0 && proof.verdicts.exit() == ExitStatus::Proved && !unconfirmed.is_empty() =>
        {
            format!("NOT CONFIRMED: {proved}, but the kernel does not confirm {}", unconfirmed.join(", "))
        }
        ExitStatus::NothingSelected => "NOTHING CHECKED".to_owned(),
        ExitStatus::Regressed => format!("REGRESSED: {proved}"),
        ExitStatus::Vacuous => match dead_actions(run, proof).as_deref() {
            Some(names @ [_]) => format!("VACUOUS: {proved}, but {} is never enabled", listed(names)),
            Some(names) => format!("VACUOUS: {proved}, but {} are never enabled", listed(names)),
            None if is_vacuous_by(proof, CheckKind::InitialState) => {
                let subject = if run.model.is_some() { "configured model" } else { "specification" };
                format!("VACUOUS: the {subject} has no initial state; {proved}")
            }
            None if proof.contradictions.is_empty() && is_vacuous_by(proof, CheckKind::Fairness) => {
                format!("VACUOUS: the specification has no fair behavior; {proved}")
            }
            None => format!("VACUOUS: the hypotheses are contradictory; {proved}"),
        },
        ExitStatus::Undecided if proof.verdicts.unfinished.is_some() => {
            format!("NOT PROVED: {proved}; stopped before all obligations were attempted")
        }
        ExitStatus::Undecided => {
            let n_assumed = count(|theorem_status| matches!(theorem_status, TheoremStatus::Assumed));
            let n_blocked = count(|theorem_status| matches!(theorem_status, TheoremStatus::Blocked { .. }));
            let n_failed = count(|theorem_status| {
                matches!(
                    theorem_status,
                    TheoremStatus::Refuted(_) | TheoremStatus::NotProved(_) | TheoremStatus::NoProof
                )
            });
            format!("NOT PROVED: {proved}, {n_failed} not proved, {n_blocked} blocked, {n_assumed} assumed")
        }
        ExitStatus::Refuted => format!("REFUTED: {proved}"),
        ExitStatus::Usage => {
            format!("NOT PROVED: {proved}, others rejected because of {}", counted(n_errors, "error"))
        }
        ExitStatus::Internal => "INTERNAL ERROR: do not rely on the results above".to_owned(),
    }
}

/// Whether a side check of this kind has found a theorem vacuous.
fn is_vacuous_by(proof: &Proof, kind: CheckKind) -> bool {
    proof
        .verdicts
        .failures()
        .any(|(check, failure)| check.kind == kind && matches!(failure, Failure::Vacuous(_)))
}

/// The names of the actions that are never enabled, unless there is another contradiction.
fn dead_actions(run: &Run, proof: &Proof) -> Option<Vec<String>> {
    let mut names = IndexSet::new();
    for check in &run.front.decomposition.as_ref()?.tree.vacuity {
        match (proof.contradictions.get(&check.obligation), &check.subject) {
            (None, _) => {}
            (Some(found), VacuitySubject::Action { branch, .. }) if found.is_dead_action(check) => {
                names.insert(branch.clone());
            }
            (Some(_), _) => return None,
        }
    }
    (!names.is_empty()).then(|| names.into_iter().collect())
}

/// Writes the liveness proof of a theorem, and with `-v` its obligations.
fn write_details(
    out: &mut String,
    decomposition: &Decomposition,
    proof: &Proof,
    plan: &TheoremPlan,
    verdict: &TheoremVerdict,
    style: Style,
) {
    if verdict.status == TheoremStatus::NotSelected {
        return;
    }
    for line in liveness_argument(decomposition, plan) {
        let _ = writeln!(out, "  {line}");
    }
    if style.detail < 2 {
        return;
    }
    let mut branches: IndexMap<String, Vec<ObligationIdx>> = IndexMap::new();
    for obligation_idx in &verdict.tried {
        let kind = &decomposition.tree.obligations[*obligation_idx].kind;
        branches.entry(group_heading(kind)).or_default().push(*obligation_idx);
    }
    let width = branches.keys().map(|branch| branch.chars().count()).max().unwrap_or(0);
    let simulated = simulated_steps(proof, plan, verdict);
    for (branch, obligations) in &branches {
        let _ = writeln!(out, "  {branch:width$}  {}", format_tally(proof, verdict, obligations));
        for (_, candidate) in simulated.iter().filter(|(action, _)| action == branch) {
            match *candidate {
                "unchanged" => {}
                "any" => drop(writeln!(out, "  {:width$}  simulates some abstract step", "")),
                step => drop(writeln!(out, "  {:width$}  simulates {step}", "")),
            }
        }
        for obligation_idx in obligations {
            let _ =
                writeln!(out, "    {}", format_obligation(decomposition, proof, verdict, *obligation_idx));
        }
    }
}

/// The proof of a liveness theorem in words, line by line. It is valid if the theorem is proved.
pub fn liveness_argument<'a>(decomposition: &'a Decomposition, plan: &TheoremPlan) -> Vec<&'a str> {
    let goals = decomposition.tree.liveness.iter().filter(|goal| goal.id.0 == plan.fact);
    goals.flat_map(|goal| &goal.derivation).flat_map(|it| &it.lines).map(String::as_str).collect()
}

/// The label for a theorem's status in human-readable output.
pub fn status_label(status: &TheoremStatus) -> &'static str {
    if matches!(status, TheoremStatus::NotProved(_) | TheoremStatus::NoProof) {
        "not proved"
    } else {
        status_name(status)
    }
}

/// For a refinement, pairs each action with the abstract step that it is proved to simulate.
pub fn simulated_steps<'a>(
    proof: &Proof,
    plan: &'a TheoremPlan,
    verdict: &TheoremVerdict,
) -> Vec<(&'a str, &'a str)> {
    let alternative = verdict.alternative.map(|idx| &plan.alternatives[idx]);
    let parts = alternative.into_iter().flat_map(|alternative| &alternative.parts).zip(&verdict.candidates);
    let candidates = parts.filter_map(|(part, candidate)| Some((part, part.candidates.get(*candidate)?)));
    let is_proved = |idx: &ObligationIdx| {
        matches!(proof.verdicts.obligations.get(idx), Some(ObligationVerdict::Proved(_)))
    };
    candidates
        .filter(|(_, candidate)| candidate.obligations.iter().all(is_proved))
        .map(|(part, candidate)| (part.branch.as_str(), candidate.name.as_str()))
        .collect()
}

/// The heading that groups obligations of this kind: usually the name of the action.
pub fn group_heading(kind: &ObligationKind) -> String {
    match kind {
        ObligationKind::Initiation => "initial states".to_owned(),
        ObligationKind::Consecution { branch }
        | ObligationKind::Simulation { branch }
        | ObligationKind::Continuity { branch, .. } => branch.clone(),
        ObligationKind::Implication => "implication".to_owned(),
        ObligationKind::Induction => "induction".to_owned(),
        ObligationKind::Termination { operator } => format!("termination of {operator}"),
        ObligationKind::Postcondition { operator } => format!("postconditions of {operator}"),
        ObligationKind::Vacuity => "vacuity".to_owned(),
    }
}

/// Counts obligations by proof method if they are proved, and by verdict otherwise.
fn format_tally(proof: &Proof, verdict: &TheoremVerdict, obligations: &[ObligationIdx]) -> String {
    let mut by_means: BTreeMap<ClosingMethod, usize> = BTreeMap::new();
    let mut others: BTreeMap<&'static str, usize> = BTreeMap::new();
    for obligation_idx in obligations {
        let obligation_verdict = &proof.verdicts.obligations[obligation_idx];
        if let ObligationVerdict::Proved(means) = obligation_verdict {
            *by_means.entry(*means).or_default() += 1;
        } else if verdict.needed.contains(obligation_idx) {
            *others.entry(verdict_label(obligation_verdict)).or_default() += 1;
        } else {
            *others.entry("not needed").or_default() += 1;
        }
    }
    let n_proved: usize = by_means.values().sum();
    let mut parts = vec![format!("{n_proved} proved ({})", format_method_counts(&by_means))];
    parts.extend(others.iter().map(|(word, n)| format!("{n} {word}")));
    parts.join(", ")
}

/// The label for an obligation's verdict. A counterexample to induction leaves the theorem open, so it is
/// labeled "not proved" rather than "refuted".
fn verdict_label(verdict: &ObligationVerdict) -> &'static str {
    match verdict {
        ObligationVerdict::Refuted(found) if !found.refutes_theorem => "not proved",
        ObligationVerdict::Failed(_) => "solver error",
        ObligationVerdict::Refuted(_)
        | ObligationVerdict::Proved(_)
        | ObligationVerdict::Blocked { .. }
        | ObligationVerdict::PossibleCounterexample(_)
        | ObligationVerdict::Undecided(_) => describe_verdict(verdict).0,
    }
}

/// Renders an obligation on one line, with its verdict and cost.
fn format_obligation(
    decomposition: &Decomposition,
    proof: &Proof,
    verdict: &TheoremVerdict,
    obligation_idx: ObligationIdx,
) -> String {
    let id = &decomposition.tree.obligations[obligation_idx].id;
    let attempt = &proof.attempts[&obligation_idx];
    let obligation_verdict = &proof.verdicts.obligations[&obligation_idx];
    let (_, detail) = describe_verdict(obligation_verdict);
    let word = verdict_label(obligation_verdict);
    let means = match obligation_verdict {
        ObligationVerdict::Proved(means) => format!(" by {}", print::means(*means)),
        ObligationVerdict::Blocked { .. }
        | ObligationVerdict::Refuted(_)
        | ObligationVerdict::PossibleCounterexample(_)
        | ObligationVerdict::Undecided(_)
        | ObligationVerdict::Failed(_) => String::new(),
    };
    let cost = if attempt.n_stages == 0 {
        String::new()
    } else {
        format!(
            " [{}, {}, stage {}]",
            format_seconds(attempt.time),
            format_resource_units(attempt.rlimit),
            attempt.n_stages
        )
    };
    let detail = detail.map_or_default(|detail| format!(": {detail}"));
    let unneeded = if verdict.needed.contains(&obligation_idx) { "" } else { " (not needed)" };
    format!("{id} {word}{means}{detail}{cost}{unneeded}")
}

fn write_totals(out: &mut String, run: &Run, proof: &Proof, decomposition: &Decomposition, style: Style) {
    let tree = &decomposition.tree;
    let totals = Totals::of(proof);
    let n_hardest = if style.detail > 1 { N_HARDEST } else { 0 };
    for (rank, obligation_idx) in totals.costliest(proof).iter().take(n_hardest).enumerate() {
        let heading = if rank == 0 { "hardest:" } else { "" };
        let attempt = &proof.attempts[obligation_idx];
        let id = &tree.obligations[*obligation_idx].id;
        let _ = writeln!(
            out,
            "{heading:9}{id} [{}, {}]",
            format_resource_units(attempt.rlimit),
            format_seconds(attempt.time)
        );
    }
    let facts = &decomposition.program.module.facts;
    // Implicit assumptions are named by their statements; notes list those that are used.
    let is_implicit = |fact: &&lang::typed::Fact| !fact.root && fact.name.contains([' ', '(']);
    let assumed: Vec<String> = facts
        .iter()
        .filter(|fact| !is_implicit(fact))
        .filter(|fact| match fact.kind {
            FactKind::Assumption | FactKind::Axiom => true,
            FactKind::Theorem => false,
        })
        .map(|fact| fact.name.clone())
        .collect();
    let omitted: Vec<String> =
        tree.theorems.iter().filter(|plan| plan.omitted).map(|plan| plan.name.clone()).collect();
    for (heading, names) in [("assumptions", assumed), ("ASSUMED without proof", omitted)] {
        if !names.is_empty() {
            let _ = writeln!(out, "{heading}: {}", listed(&names));
        }
    }
    for (module, other) in &proof.imports {
        let used = imported::used_theorems(decomposition, &proof.attempts).into_iter();
        let used = used.map(|position| &decomposition.program.module.inherited[position]);
        let names: Vec<String> =
            used.filter(|theorem| theorem.module == *module).map(Inherited::name).collect();
        let needed = counted(other.n_obligations, "obligation");
        let _ = writeln!(
            out,
            "from {module}: {} [{needed}, {}]",
            listed(&names),
            format_resource_units(other.rlimit)
        );
    }
    write_added_assumptions(out, run);
    out.extend(caveats::remarks(run).iter().map(|note| format!("note: {note}\n")));
    for note in &tree.notes {
        if let Some(note) = if style.detail > 1 { Some(note.clone()) } else { abridge(note) } {
            let _ = writeln!(out, "note: {note}");
        }
    }
    if style.detail > 1 {
        statistics(out, run, proof, decomposition);
    }

    let n_needed = counted(totals.needed.len(), "obligation");
    let time = format_seconds(run.front.times.total());
    if run.model.is_some() && style.detail < 2 && totals.n_proved() == totals.needed.len() {
        let _ = writeln!(out, "{n_needed}, {time}");
    } else {
        let cost = format_resource_units(totals.rlimit);
        let _ = writeln!(
            out,
            "{n_needed}, {} proved ({}); {cost}, {time}",
            totals.n_proved(),
            totals.format_methods()
        );
    }
}

/// A note as it is shown without `-v`, if it is.
fn abridge(note: &str) -> Option<String> {
    // The first line of the report names the configuration.
    if note.starts_with(ORIGIN_NOTE) {
        return None;
    }
    if let Some((heading, conjuncts)) = note.split_once(":\n").filter(|(_, rest)| rest.starts_with("  /\\ "))
    {
        let n_conjuncts = conjuncts.lines().count();
        let is_long = n_conjuncts > MAX_NOTE_LINES;
        return Some(if is_long {
            format!("{heading}, and `-v` shows its {n_conjuncts} conjuncts")
        } else {
            note.to_owned()
        });
    }

    let is_long = note.len() > MAX_NOTE && !note.contains('\n');
    let mut quotes = note.match_indices('`').map(|(at, _)| at);
    // Cut before the first formula that does not fit.
    let cut = std::iter::from_fn(|| quotes.next().zip(quotes.next())).find(|(_, close)| *close > MAX_NOTE);
    Some(match cut.filter(|_| is_long) {
        Some((open, _)) => format!("{}... (`-v` shows the rest)", &note[..open]),
        None => note.to_owned(),
    })
}

/// Writes the numbers of vacuity checks, `BY` hints and proof lines.
fn statistics(out: &mut String, run: &Run, proof: &Proof, decomposition: &Decomposition) {
    let tree = &decomposition.tree;
    let n_checks = proof
        .verdicts
        .vacuity
        .iter()
        .filter(|verdict| !matches!(verdict, VacuityVerdict::NotSelected))
        .count();
    let n_contradictory =
        proof.verdicts.vacuity.iter().filter(|it| matches!(it, VacuityVerdict::Contradictory { .. })).count();
    let _ = writeln!(out, "{}, {n_contradictory} contradictory", counted(n_checks, "vacuity check"));
    let n_hints: usize = tree.theorems.iter().filter(|plan| plan.root).map(|plan| plan.hints).sum();
    let size = studies::size::size(&run.front);
    let _ = writeln!(out, "{}, {}", counted(n_hints, "hint"), counted(size.proof, "line") + " of proof");
}

/// Names the theorems that are not proved, by status.
fn write_unproved(out: &mut String, run: &Run) {
    let mut by_status: IndexMap<&str, Vec<String>> = IndexMap::new();
    for (plan, verdict) in own_theorems(run) {
        if verdict.status.exit() != ExitStatus::Proved {
            by_status.entry(status_label(&verdict.status)).or_default().push(plan.name.clone());
        }
    }
    for (status, names) in by_status {
        let _ = writeln!(out, "{status}: {}", listed(&names));
    }
}

/// The command that helps most with the first finding.
fn next_step(run: &Run, request: &Request, (idx, priority): (ObligationIdx, Priority)) -> Option<String> {
    let tree = &run.front.decomposition.as_ref()?.tree;
    let obligation = &tree.obligations[idx];
    let is_induction = matches!(obligation.kind, ObligationKind::Consecution { .. });
    let has_inferred = run.model.is_some() && tree.notes.iter().any(|note| note.starts_with(INFERENCE));
    // A further conjunct cannot help to prove that the others hold initially.
    let may_lack_conjuncts = obligation.kind != ObligationKind::Initiation;
    let has_apalache_options = !request.apalache.arguments().is_empty();
    let command = |prefix: &str| request.command(prefix, &run.front.file);

    Some(match priority {
        Priority::Refutation => format!("fix the specification or the property, then `{}`", command("")),
        Priority::OutsideModel => {
            format!("exclude the trace with an `ASSUME`, or weaken the property, then `{}`", command(""))
        }
        Priority::Counterexample | Priority::Undecided
            if may_lack_conjuncts
                && (has_apalache_options || (has_inferred && request.invariants.is_empty())) =>
        {
            conjuncts_step(run, request)?
        }
        Priority::Counterexample if is_induction => {
            format!("`{}` searches for the missing conjuncts", command("infer "))
        }
        // `explain` has neither `--invariant` nor the options of Apalache.
        Priority::Counterexample | Priority::Undecided
            if request.invariants.is_empty() && !has_apalache_options =>
        {
            let explain = format!("explain {} ", crate::shell_quote(&obligation.id));
            format!("`{}` shows the goal and its hypotheses", command(&explain))
        }
        Priority::Counterexample | Priority::Undecided | Priority::Other | Priority::Consequence => {
            return None;
        }
    })
}

/// The command with which the user can supply the conjuncts that an invariant lacks.
fn conjuncts_step(run: &Run, request: &Request) -> Option<String> {
    let command = |prefix: &str| request.command(prefix, &run.front.file);
    // `try` has neither these options nor `--invariant`.
    if !request.apalache.arguments().is_empty() {
        return Some(format!("add the missing conjuncts to the invariant, then `{}`", command("")));
    }
    let text = format!("`{} 'CONJUNCT'...` judges conjuncts of your own within seconds", command("try "));
    request.invariants.is_empty().then_some(text)
}

fn write_recheck(out: &mut String, rechecked: &RecheckResults, style: Style) {
    let (n_confirmed, n_closed) = rechecked.closed_counts();
    let n_wholes = rechecked.formulas.iter().filter(|whole| whole.is_confirmed()).count();
    let _ = writeln!(
        out,
        "recheck: confirmed {n_confirmed} of {} closed without the solver; {n_wholes} of {} follow from \
         their cases; {}, {}",
        counted(n_closed, "obligation"),
        counted(rechecked.formulas.len(), "conjunct"),
        format_resource_units(rechecked.rlimit()),
        format_seconds(rechecked.time),
    );
    for whole in &rechecked.formulas {
        let cost = format!("[{}, {}]", format_seconds(whole.time), format_resource_units(whole.rlimit));
        match &whole.outcome {
            RecheckOutcome::Confirmed if style.detail > 1 => {
                let _ = writeln!(out, "  {} confirmed {cost}", whole.id);
            }
            RecheckOutcome::ConfirmedForOldElements if style.detail > 1 => {
                let _ = writeln!(
                    out,
                    "  {} rechecked for the existing elements of the set that the step extends {cost}",
                    whole.id
                );
            }
            RecheckOutcome::Confirmed
            | RecheckOutcome::ConfirmedForOldElements
            | RecheckOutcome::Disagreement(_)
            | RecheckOutcome::Failed(_) => {}
            RecheckOutcome::DependsOn(claim) => {
                let _ = writeln!(out, "  {} not confirmed: depends on `{claim}` {cost}", whole.id);
            }
            RecheckOutcome::NotConfirmed(reason) => {
                let _ = writeln!(out, "  {} not confirmed: {} {cost}", whole.id, reason_text(reason));
            }
        }
    }
}

/// Formats a count of resource units, abbreviated with `k` or `M`.
pub fn format_resource_units(rlimit: u64) -> String {
    match rlimit {
        0..10_000 => format!("rlimit {rlimit}"),
        10_000..10_000_000 => format!("rlimit {}k", rlimit / 1_000),
        _ => format!("rlimit {}M", rlimit / 1_000_000),
    }
}

/// Formats a duration in seconds.
pub(super) fn format_seconds(time: Duration) -> String {
    format!("{:.2} s", time.as_secs_f64())
}

/// Like [`render_diagnostics`], with the module's unnamed assumptions and theorems described by their lines.
pub fn module_diagnostics(front: &Front, diagnostics: &[Diagnostic], style: Style) -> String {
    let described: Vec<Diagnostic> =
        diagnostics.iter().map(|it| front.unnamed.describe_diagnostic(it)).collect();
    render_diagnostics(&front.sources, &described, style)
}

/// Renders diagnostics with source snippets, in the style of rustc.
pub fn render_diagnostics(sources: &SourceMap, diagnostics: &[Diagnostic], style: Style) -> String {
    let mut files = SimpleFiles::new();
    for file in &sources.files {
        files.add(file.name.as_str(), &*file.text);
    }
    let mut buffer = if style.is_colored { Buffer::ansi() } else { Buffer::no_color() };
    let config = term::Config::default();
    let mut failed = String::new();
    let mut origins = BTreeMap::new();
    for diagnostic in diagnostics {
        let file = diagnostic.primary.span.file;
        let of_file = origins.entry(file).or_insert_with(|| Origins::new(file, &sources.files[file].text));
        let explained = to_codespan(&of_file.explain(diagnostic.clone()));
        let rendered = term::emit_to_write_style(&mut buffer, &config, &files, &explained);
        if rendered.is_err() {
            let _ = writeln!(failed, "{}", super::short::format_diagnostic(sources, diagnostic));
        }
    }
    String::from_utf8_lossy(buffer.as_slice()).into_owned() + &failed
}

fn to_codespan(diagnostic: &Diagnostic) -> codespan::Diagnostic<usize> {
    let severity = match diagnostic.severity {
        Severity::Error => codespan::Severity::Error,
        Severity::Warning => codespan::Severity::Warning,
        Severity::Note => codespan::Severity::Note,
    };
    let label = |style, label: &lang::diag::Label| {
        let range = label.span.start as usize..label.span.end as usize;
        codespan::Label::new(style, label.span.file.index(), range).with_message(on_one_line(&label.message))
    };
    let mut labels = vec![label(codespan::LabelStyle::Primary, &diagnostic.primary)];
    labels.extend(diagnostic.secondary.iter().map(|it| label(codespan::LabelStyle::Secondary, it)));
    let mut notes = diagnostic.notes.clone();
    notes.extend(diagnostic.help.iter().map(|help| format!("help: {help}")));
    codespan::Diagnostic::new(severity)
        .with_code(diagnostic.code.0)
        .with_message(on_one_line(&diagnostic.message))
        .with_labels(labels)
        .with_notes(notes)
}
