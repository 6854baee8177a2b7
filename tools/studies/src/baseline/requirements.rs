//! The further conditions of `baseline check`: a limit on growth, no lost confirmation, and a comparable baseline.

use verdict::wording::listed;

use super::compare::{Comparison, Finding, Kind, Level, Thresholds, compare, ratio};
use super::{Baseline, Theorem};

const REWRITE: &str = "write it again with `paxprove baseline write`";

/// What a check requires beyond the [`Thresholds`].
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Requirements {
    /// The number of obligations and their cost may each be at most this multiple of the recorded one. Without it,
    /// the number must grow by less than a fifth.
    pub max_growth: Option<f64>,
    /// Whether each theorem that is recorded as confirmed must be confirmed now.
    pub is_confirmation_required: bool,
    /// Whether the baseline must have statements, scopes, and costs of this solver and encoding.
    pub is_comparison_required: bool,
}

/// Like [`compare`], with an error for each requirement that is not met.
pub fn compare_requiring(
    old: &Baseline,
    new: &Baseline,
    thresholds: &Thresholds,
    requirements: &Requirements,
) -> Comparison {
    let mut comparison = compare(old, new, thresholds);

    let mut errors = Vec::new();
    if let Some(limit) = requirements.max_growth {
        errors.extend(growth(&comparison, limit, thresholds.floor));
    } else if let (before, after) = comparison.n_obligations
        // An earlier release has split the same proof differently.
        && old.context.is_some()
        && after > before
        && 5 * after >= 6 * before
    {
        let detail = format!("number of obligations: {before} before, {after} now, at least a fifth more");
        errors.push(error(Kind::Growth, "", detail));
    }
    if requirements.is_confirmation_required {
        errors.extend(lost_confirmations(old, new));
    }
    if requirements.is_comparison_required {
        errors.extend(missing_records(old, new));
    }

    comparison.findings.extend(errors);
    comparison.findings.sort_by_key(|finding| (finding.level, finding.kind));
    comparison
}

fn error(kind: Kind, subject: &str, detail: String) -> Finding {
    Finding { level: Level::Error, kind, subject: subject.to_owned(), detail }
}

fn growth(comparison: &Comparison, limit: f64, floor: u64) -> Vec<Finding> {
    let mut errors = Vec::new();
    let mut check = |what: &str, before: u64, after: u64| {
        let ratio = ratio(before, after);
        if ratio > limit {
            let detail =
                format!("{what}: {before} before, {after} now, {ratio:.2} times as much (limit {limit})");
            errors.push(error(Kind::Growth, "", detail));
        }
    };

    let (before, after) = comparison.n_obligations;
    check("number of obligations", before as u64, after as u64);
    if let Some((before, after)) = comparison.cost
        && after.saturating_sub(before) > floor
    {
        check("total cost", before, after);
    }
    errors
}

/// The recorded theorems that are still proved, each with its current form.
fn surviving<'b>(old: &'b Baseline, new: &'b Baseline) -> impl Iterator<Item = (&'b Theorem, &'b Theorem)> {
    let proved = |name: &str| new.theorems.iter().find(|it| it.name == name && it.scope.is_some());
    old.theorems.iter().filter_map(move |recorded| Some((recorded, proved(&recorded.name)?)))
}

fn lost_confirmations(old: &Baseline, new: &Baseline) -> Vec<Finding> {
    let mut errors = Vec::new();
    let mut unrecorded = Vec::new();
    for (recorded, current) in surviving(old, new) {
        match (recorded.is_confirmed, current.is_confirmed) {
            (Some(true), None | Some(false)) => {
                let detail = "the kernel confirmed it before, but not now".to_owned();
                errors.push(error(Kind::Unconfirmed, &recorded.name, detail));
            }
            (None, Some(_)) => unrecorded.push(recorded.name.clone()),
            (Some(true), Some(true)) | (Some(false), _) | (None, None) => {}
        }
    }

    if !unrecorded.is_empty() {
        let names = listed(&unrecorded);
        let detail = format!("the baseline does not say whether the kernel confirms {names}: {REWRITE}");
        errors.push(error(Kind::NotRecorded, "", detail));
    }
    errors
}

fn missing_records(old: &Baseline, new: &Baseline) -> Vec<Finding> {
    let mut errors = Vec::new();
    if !old.has_same_solver(new) {
        let detail = format!("the baseline has the costs of another solver or encoding: {REWRITE}");
        errors.push(error(Kind::NotRecorded, "", detail));
    }

    if old.context.is_none() {
        errors.push(error(Kind::NotRecorded, "", format!("the baseline has no statements: {REWRITE}")));
    }

    let without_scope = surviving(old, new).filter(|(recorded, _)| recorded.scope.is_none());
    let names: Vec<String> = without_scope.map(|(recorded, _)| recorded.name.clone()).collect();
    if !names.is_empty() {
        let detail = format!("the baseline has no scope for {}: {REWRITE}", listed(&names));
        errors.push(error(Kind::NotRecorded, "", detail));
    }
    errors
}

#[cfg(test)]
mod tests {
    use sorted_prover::search::stored::StoredProof;
    use verdict::scope::Scope;

    use super::*;

    fn baseline(is_confirmed: Option<bool>) -> Baseline {
        let scope = Some(Scope::default());
        Baseline {
            solver: String::new(),
            encoding: String::new(),
            rlimit: None,
            configuration: None,
            context: None,
            proof: StoredProof::default(),
            theorems: vec![Theorem { name: "T".to_owned(), scope, is_confirmed, ..Theorem::default() }],
        }
    }

    #[test]
    fn only_a_recorded_confirmation_can_be_lost() {
        let required = Requirements { is_confirmation_required: true, ..Requirements::default() };
        for (before, now, code) in [
            (Some(true), Some(true), 0),
            (Some(true), Some(false), 6),
            (Some(true), None, 6),
            (Some(false), Some(false), 0),
            (None, Some(true), 3),
        ] {
            let old = baseline(before);
            let new = baseline(now);
            let exit =
                |requirements| compare_requiring(&old, &new, &Thresholds::default(), requirements).exit();
            assert_eq!(exit(&required).code(), code, "{before:?} {now:?}");
            assert_eq!(exit(&Requirements::default()).code(), 0);
        }
    }
}
