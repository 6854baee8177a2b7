//! Runs vacuity probes, which are obligations that should not be provable, and reports those that the solver
//! proves.
//!
//! Soundness: a finding is backed by an unsat result for exactly the formulas that it names. Any other result
//! means only "none found". Each probe has its own budget, so that none delays the others.

use std::collections::BTreeSet;

use audit::run::Run;
use lang::diag::{Code, Diagnostic};
use problem::select::Selection;
use solver::discharge::Job;
use sorted_prover::attempt::{Attempt, Finding, attempt_from_result};
use sorted_prover::solving::Solving;
use sorted_prover::vacuity::conjunct_name;
use sorted_prover::vacuity::solve::{MinimizedCore, is_provable, minimize_hypotheses};
use vcgen::decompose::probes::{EnclosingCondition, Probe, ProbeKind, probes};
use vcgen::obligation::{Hypothesis, Obligation, Source};
use vcgen::program::Program;
use verdict::wording::listed;

use super::{VacuityKind, VacuityResult, VacuityRow, interpret_non_unsat, new_row};

/// The default resource limit of each stage (solver call) of a probe.
const BUDGET: u32 = 1_000_000;

/// Runs the selected probes of a run's module.
pub fn run_probes(run: &Run, selection: &Selection, solving: &Solving<'_>) -> Vec<VacuityRow> {
    let Some(decomposition) = &run.decomposition else {
        return Vec::new();
    };
    let program = &decomposition.program;
    let mut selected = probes(program);
    selected.retain(|probe| selection.selects(&probe.obligation.id, Some(&probe.theorem)));
    // Redundancy probes come last, so that a vacuous conjunct is reported as vacuous rather than as
    // redundant.
    selected.sort_by_key(|probe| matches!(probe.subject, ProbeKind::Redundant));
    let attempts = solve_probes(program, &selected, solving);
    let mut vacuous_conjuncts: BTreeSet<(&str, &str)> = BTreeSet::new();
    let mut rows: Vec<VacuityRow> = Vec::new();
    for (probe, attempt) in selected.iter().zip(&attempts) {
        let answer = match &attempt.finding {
            Finding::Proved { .. }
                if vacuous_conjuncts.contains(&(probe.theorem.as_str(), probe.part.as_str())) =>
            {
                Some((VacuityKind::Redundant, VacuityResult::AlreadyReported))
            }
            Finding::Proved { .. } => {
                if let ProbeKind::VacuousConjunct { parts: _, of } = &probe.subject {
                    vacuous_conjuncts.extend(of.iter().map(|name| (probe.theorem.as_str(), name.as_str())));
                }
                report_probe(program, probe, solving, &rows)
            }
            Finding::PossibleCounterexample { .. } | Finding::Unknown(_) | Finding::Failed(_) => {
                Some((probe_kind(probe), interpret_non_unsat(&attempt.finding)))
            }
        };
        if let Some((kind, answer)) = answer {
            let row = new_row(kind, probe.obligation.id.clone(), answer, Some(attempt));
            rows.push(VacuityRow { witness: probe.witness.clone(), question: probe.question.clone(), ..row });
        }
    }
    rows
}

/// Solves the probes, and returns one attempt for each.
fn solve_probes(program: &Program, probes: &[Probe], solving: &Solving<'_>) -> Vec<Attempt> {
    let open = probes.iter().filter(|probe| probe.obligation.closed.is_none());
    let jobs: Vec<Job> = open
        .map(|probe| {
            let mut vc = vcgen::lower::lower(program, &probe.obligation);
            for stage in &mut vc.stages {
                stage.rlimit = solving.rlimit.unwrap_or(BUDGET);
            }
            Job::new(&probe.obligation.id, vc)
        })
        .collect();
    let mut results = jobs.iter().zip(solving.discharge(&jobs));
    probes
        .iter()
        .filter_map(|probe| match &probe.obligation.closed {
            Some(closed) => Some(Attempt::closed(closed)),
            None => results.next().map(|(job, result)| attempt_from_result(&job.vc, result)),
        })
        .collect()
}

fn probe_kind(probe: &Probe) -> VacuityKind {
    match &probe.subject {
        ProbeKind::Redundant => VacuityKind::Redundant,
        ProbeKind::DisabledDisjunct => VacuityKind::Disjunct,
        ProbeKind::VacuousConjunct { parts, of: _ } => match parts.last() {
            Some(part) if part.is_domain => VacuityKind::Domain,
            Some(_) | None => VacuityKind::Antecedent,
        },
    }
}

/// Builds the finding for a probe that was proved. It is `AlreadyReported` if `rows` already report it.
fn report_probe(
    program: &Program,
    probe: &Probe,
    solving: &Solving<'_>,
    rows: &[VacuityRow],
) -> Option<(VacuityKind, VacuityResult)> {
    let (kind, finding) = match &probe.subject {
        ProbeKind::Redundant => (VacuityKind::Redundant, redundant_conjunct_warning(program, probe, solving)),
        ProbeKind::DisabledDisjunct => {
            (VacuityKind::Disjunct, dead_disjunct_warning(program, probe, solving))
        }
        ProbeKind::VacuousConjunct { parts, of: _ } => {
            let (part, obligation) = outermost_dead_premise(program, &probe.obligation, parts, solving)?;
            let kind = if part.is_domain { VacuityKind::Domain } else { VacuityKind::Antecedent };
            (kind, dead_premise_warning(program, probe, part, &obligation, solving))
        }
    };
    let is_reported = rows.iter().any(|row| match &row.result {
        VacuityResult::Found(other) => (other.code, &other.primary) == (finding.code, &finding.primary),
        VacuityResult::Witnessed
        | VacuityResult::NonVacuous
        | VacuityResult::NoneFound
        | VacuityResult::AlreadyReported
        | VacuityResult::Inconclusive(_) => false,
    });
    Some((
        kind,
        if is_reported { VacuityResult::AlreadyReported } else { VacuityResult::Found(Box::new(finding)) },
    ))
}

fn redundant_conjunct_warning(program: &Program, probe: &Probe, solving: &Solving<'_>) -> Diagnostic {
    let reasons =
        minimal_hypotheses(program, &probe.obligation, solving, |hypothesis| !is_definition(hypothesis));
    let names = hypothesis_names(program, &probe.theorem, &reasons);
    let part = conjunct_name(&probe.theorem, &probe.part);
    let message = if names.is_empty() {
        format!("conjunct `{part}` is always true")
    } else {
        format!("conjunct `{part}` follows from {}", listed(&names))
    };
    let finding = Diagnostic::error(Code("redundant-conjunct"), message, probe.span, "this is redundant");
    add_reason_labels(finding, probe, &reasons)
        .warning()
        .help("remove it, or state it as a lemma that follows from the invariant")
}

fn dead_disjunct_warning(program: &Program, probe: &Probe, solving: &Solving<'_>) -> Diagnostic {
    let reasons =
        minimal_hypotheses(program, &probe.obligation, solving, |hypothesis| !is_definition(hypothesis));
    let names = hypothesis_names(program, &probe.theorem, &reasons);
    let why = if names.is_empty() {
        "it contradicts the other conditions".to_owned()
    } else {
        format!("it contradicts {}", listed(&names))
    };
    let message = format!("a disjunct in the guard of `{}` is never true: {why}", probe.part);
    let finding = Diagnostic::error(Code("dead-alternative"), message, probe.span, "this is never true here");
    add_reason_labels(finding, probe, &reasons)
        .warning()
        .help("remove it, or fix the formula that it contradicts")
}

fn dead_premise_warning(
    program: &Program,
    probe: &Probe,
    part: &EnclosingCondition,
    obligation: &Obligation,
    solving: &Solving<'_>,
) -> Diagnostic {
    let reasons = minimal_hypotheses(program, obligation, solving, |hypothesis| !is_definition(hypothesis));
    let names = hypothesis_names(program, &probe.theorem, &reasons);
    let why = if names.is_empty() { String::new() } else { format!(", because of {}", listed(&names)) };
    let conjunct = conjunct_name(&probe.theorem, &probe.part);
    let (code, message, label, help) = if part.is_domain {
        (
            Code("empty-domain"),
            format!("`{conjunct}` quantifies over an empty set{why}"),
            "this is always empty",
            "fix the set, or remove the conjunct: it is vacuously true",
        )
    } else {
        (
            Code("dead-antecedent"),
            format!("`{conjunct}` has a premise that is never true{why}"),
            "this is never true here",
            "fix the premise, or remove the conjunct: it is vacuously true",
        )
    };
    let finding = Diagnostic::error(code, message, part.span, label);
    add_reason_labels(finding, probe, &reasons).warning().help(help)
}

/// Finds the outermost enclosing premise or domain that, together with those outside it, contradicts the
/// hypotheses. Returns it with the obligation that shows this.
fn outermost_dead_premise<'p>(
    program: &Program,
    obligation: &Obligation,
    parts: &'p [EnclosingCondition],
    solving: &Solving<'_>,
) -> Option<(&'p EnclosingCondition, Obligation)> {
    for (position, part) in parts.iter().enumerate() {
        let further_in: Vec<&String> = parts[position + 1..].iter().flat_map(|part| &part.labels).collect();
        let mut reduced = obligation.clone();
        reduced.hypotheses.retain(|hypothesis| !further_in.contains(&&hypothesis.label));
        if further_in.is_empty() || is_provable(program, &reduced, solving) {
            return Some((part, reduced));
        }
    }
    None
}

/// A minimal set of hypotheses that proves the obligation. Only those that satisfy `is_removable` may be
/// dropped.
fn minimal_hypotheses(
    program: &Program,
    obligation: &Obligation,
    solving: &Solving<'_>,
    is_removable: impl Fn(&Hypothesis) -> bool,
) -> Vec<Hypothesis> {
    if obligation.closed.is_some() {
        return Vec::new();
    }
    let removable: Vec<bool> = obligation.hypotheses.iter().map(is_removable).collect();
    match minimize_hypotheses(program, obligation, &removable, solving) {
        Some(MinimizedCore { positions, is_minimal: _ }) => {
            positions.into_iter().map(|position| obligation.hypotheses[position].clone()).collect()
        }
        None => Vec::new(),
    }
}

fn is_definition(hypothesis: &Hypothesis) -> bool {
    matches!(hypothesis.sources.as_slice(), [Source::Definition(_), ..])
}

/// Whether a hypothesis is one of the probe's own conditions: a premise, quantifier bound, guard or
/// assignment from the formula that it examines.
fn is_probe_condition(hypothesis: &Hypothesis) -> bool {
    let is_numbered = |prefix: &str| {
        hypothesis
            .label
            .strip_prefix(prefix)
            .is_some_and(|rest| rest.bytes().all(|byte| byte.is_ascii_digit()))
    };
    hypothesis.sources.is_empty() && (is_numbered("around.") || is_numbered("condition."))
}

/// The names of the assumptions, theorems and conjuncts among `reasons`.
fn hypothesis_names(program: &Program, theorem: &str, reasons: &[Hypothesis]) -> Vec<String> {
    let mut names: Vec<String> = Vec::new();
    for reason in reasons.iter().filter(|reason| !is_probe_condition(reason) && !is_definition(reason)) {
        let name = match reason.sources.first() {
            Some(Source::Fact(fact_idx)) if !reason.label.contains('.') => {
                program.module.facts[*fact_idx].name.clone()
            }
            Some(_) => reason.label.clone(),
            None => conjunct_name(theorem, &reason.label),
        };
        if !names.contains(&name) {
            names.push(name);
        }
    }
    names
}

/// Adds to a diagnostic a secondary label for each reason.
fn add_reason_labels(mut finding: Diagnostic, probe: &Probe, reasons: &[Hypothesis]) -> Diagnostic {
    for reason in reasons.iter().filter(|reason| !is_definition(reason)) {
        let span = reason.formula.span;
        if span == finding.primary.span || finding.secondary.iter().any(|label| label.span == span) {
            continue;
        }
        let label = if is_probe_condition(reason) {
            "and this".to_owned()
        } else {
            format!("because of `{}`", reason.label)
        };
        if !(is_probe_condition(reason) && matches!(probe.subject, ProbeKind::VacuousConjunct { .. })) {
            finding = finding.because(span, label);
        }
    }
    finding
}
