//! Diagnostics for contradictory premises: which premises are involved, their locations, and a quantifier
//! instance that shows the contradiction.
//!
//! A premise is a *condition* (a guard of an action, or a conjunct of the initial predicate), a conjunct of
//! the invariant, or a *fact* (an assumption, axiom, lemma or earlier invariant).

use audit::run::Proof;
use audit::unfinished::is_untried;
use lang::diag::{Code, Diagnostic};
use sorted_prover::vacuity::contradiction::{Contradiction, ContradictionPremise, PremiseKind};
use vcgen::decompose::Decomposition;
use vcgen::obligation::{VacuityCheck, VacuitySubject};
use verdict::obligation::VacuityVerdict;
use verdict::wording::listed;

/// The diagnostic of each vacuity check, if any. Each contradiction is reported only once.
pub fn diagnostics_by_check(decomposition: &Decomposition, proof: &Proof) -> Vec<Option<Diagnostic>> {
    let checks = decomposition.tree.vacuity.iter().zip(&proof.verdicts.vacuity);
    let are_assumptions_contradictory = checks.clone().any(|(check, verdict)| {
        check.subject == VacuitySubject::Assumptions
            && matches!(verdict, VacuityVerdict::Contradictory { .. })
    });
    let mut diagnostics: Vec<Option<Diagnostic>> = Vec::new();
    for (check_idx, (check, verdict)) in checks.enumerate() {
        let finding = match verdict {
            VacuityVerdict::NoneFound | VacuityVerdict::NotSelected => None,
            VacuityVerdict::NotChecked(_)
                if proof.attempts.get(&check.obligation).is_some_and(is_untried) =>
            {
                None
            }
            VacuityVerdict::NotChecked(why) => Some(unchecked_diagnostic(decomposition, check, why)),
            VacuityVerdict::Contradictory { core } => match proof.contradictions.get(&check.obligation) {
                Some(contradiction) => {
                    let is_of_assumptions = are_assumptions_contradictory
                        && check.subject != VacuitySubject::Assumptions
                        && contradiction.premises.iter().all(|part| part.role == PremiseKind::Fact);
                    (!is_of_assumptions).then(|| contradiction_diagnostic(check, contradiction))
                }
                None => Some(core_diagnostic(decomposition, check, core)),
            },
        };
        let is_allowed = proof.verdicts.allowed_checks.contains(&check_idx);
        let finding = finding.map(|finding| if is_allowed { finding.warning() } else { finding });
        let is_same = |other: &Diagnostic, finding: &Diagnostic| {
            (other.code, &other.primary, &other.secondary)
                == (finding.code, &finding.primary, &finding.secondary)
        };
        let finding =
            finding.filter(|finding| !diagnostics.iter().flatten().any(|other| is_same(other, finding)));
        diagnostics.push(finding);
    }
    diagnostics
}

fn contradiction_diagnostic(check: &VacuityCheck, contradiction: &Contradiction) -> Diagnostic {
    let names = premise_names(&contradiction.premises);
    let are_involved = |role: PremiseKind| contradiction.premises.iter().any(|part| part.role == role);
    let (code, message, help) = match &check.subject {
        VacuitySubject::Assumptions => match &contradiction.emptied_set {
            Some(set) => (
                Code("contradiction"),
                format!("{} can hold only if `{set}` is empty", listed(&names)),
                format!("fix the assumption, or write `ASSUME {set} = {{}}` if that is intended"),
            ),
            None => (
                Code("contradiction"),
                describe_contradiction(&names),
                "weaken or fix one of them".to_owned(),
            ),
        },
        _ if !are_involved(PremiseKind::Condition) && !names.is_empty() => {
            let message = format!("no state satisfies the invariant: {}", describe_contradiction(&names));
            (Code("contradiction"), message, "weaken or fix one of them".to_owned())
        }
        VacuitySubject::Initial { theorem } => {
            let message = format!(
                "the specification of `{theorem}` has no initial state: {}",
                describe_conditions(&names)
            );
            (Code("no-initial-state"), message, "fix one of the conditions".to_owned())
        }
        VacuitySubject::Action { theorem: _, branch } => {
            // A disjunct without a name has its number.
            let action = if branch.parse::<usize>().is_ok() {
                format!("action {branch}")
            } else {
                format!("`{branch}`")
            };
            let message = format!("{action} is never enabled: {}", describe_conditions(&names));
            let help = if are_involved(PremiseKind::Conjunct) {
                "check whether the condition or the invariant is wrong".to_owned()
            } else {
                "fix one of the conditions, or remove the action".to_owned()
            };
            (Code("dead-action"), message, help + "; `--allow dead-action` accepts it")
        }
    };
    let mut parts = contradiction.premises.iter();
    let first = parts.next();
    let span = first.map_or(check.span, |part| part.span);
    let label = match (&contradiction.instance, first) {
        (Some(instance), _) => instance.to_string(),
        (None, Some(part)) => primary_label(part),
        (None, None) => "this".to_owned(),
    };
    let mut finding = Diagnostic::error(code, message, span, label);
    for part in parts {
        finding = finding.because(part.span, secondary_label(part));
    }
    if !contradiction.is_minimal {
        finding = finding.note("this set may not be minimal: minimization did not finish");
    }
    if contradiction.emptied_set.is_some() {
        finding =
            finding.note("a proof would cover only that case, so no theorem of the module counts as proved");
    } else if check.subject == VacuitySubject::Assumptions {
        finding = finding.note("anything follows from these, so no theorem of the module counts as proved");
    }
    finding.help(instantiation_help(contradiction).unwrap_or(help))
}

/// A suggested fix for a quantifier instance that is false.
fn instantiation_help(contradiction: &Contradiction) -> Option<String> {
    let instance = contradiction.instance.as_ref().filter(|instance| instance.is_false)?;
    let of_set = |wanted: &[&str]| {
        instance.values.iter().find(|(_, value)| wanted.contains(&value.as_str())).map(|(name, _)| name)
    };
    if let Some(name) = of_set(&["{}"]) {
        return Some(format!("require `{name}` to be nonempty: `{name} # {{}} => ...`"));
    }
    let name = of_set(&["Nat", "Int"])?;
    Some(format!("require `{name}` to be finite or bounded: `IsFiniteSet({name}) => ...`"))
}

fn describe_contradiction(names: &[String]) -> String {
    match names {
        [] => "the premises contradict each other".to_owned(),
        [one] => format!("`{one}` contradicts itself"),
        _ => format!("{} contradict each other", listed(names)),
    }
}

fn describe_conditions(names: &[String]) -> String {
    if names.is_empty() {
        "its conditions contradict each other".to_owned()
    } else {
        format!("its conditions contradict {}", listed(names))
    }
}

fn premise_names(parts: &[ContradictionPremise]) -> Vec<String> {
    let mut names: Vec<String> = Vec::new();
    for name in parts.iter().filter_map(|part| part.name.as_ref()) {
        if !names.contains(name) {
            names.push(name.clone());
        }
    }
    names
}

fn primary_label(part: &ContradictionPremise) -> String {
    match part.role {
        PremiseKind::Condition => "this condition".to_owned(),
        PremiseKind::Conjunct | PremiseKind::Fact => "this cannot hold".to_owned(),
    }
}

fn secondary_label(part: &ContradictionPremise) -> String {
    match (part.role, &part.name) {
        (PremiseKind::Condition, _) | (_, None) => "and this condition".to_owned(),
        (PremiseKind::Conjunct | PremiseKind::Fact, Some(name)) => {
            format!("together with this part of `{name}`")
        }
    }
}

fn core_diagnostic(decomposition: &Decomposition, check: &VacuityCheck, core: &[String]) -> Diagnostic {
    let id = &decomposition.tree.obligations[check.obligation].id;
    let message = format!("`{id}`: {} contradict each other", subject_text(&check.subject));
    Diagnostic::error(Code("contradiction"), message, check.span, "anything follows from these")
        .note(format!("the contradiction follows from {}", listed(core)))
        .help("weaken or fix one of them")
}

fn unchecked_diagnostic(decomposition: &Decomposition, check: &VacuityCheck, why: &str) -> Diagnostic {
    let id = &decomposition.tree.obligations[check.obligation].id;
    let message =
        format!("`{id}`: could not check whether {} contradict each other", subject_text(&check.subject));
    Diagnostic::error(Code("vacuity-unchecked"), message, check.span, why)
}

/// Describes the subject of a vacuity check as a plural noun phrase.
pub fn subject_text(subject: &VacuitySubject) -> String {
    match subject {
        VacuitySubject::Assumptions => "the assumptions".to_owned(),
        VacuitySubject::Action { theorem, branch } => {
            format!("the invariants of `{theorem}` and the guard of `{branch}`")
        }
        VacuitySubject::Initial { theorem } => format!("the initial conditions of `{theorem}`"),
    }
}
