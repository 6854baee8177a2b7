//! What the last line of a report adds to its verdict, because a reader of that line alone would be misled.

use engine::driver::{Purpose, Run, RunLimit};
use engine::exit::ExitStatus;
use engine::model::CheckEnd;
use engine::verdict::checks::{CheckKind, CheckResult, Failure, SideCheck};
use engine::wording::listed;
use indexmap::IndexSet;
use lang::diag::{Diagnostic, Severity};

use crate::Request;
use crate::assumptions::{added_suffix, lists_assumptions};
use crate::findings::all_findings;

/// The value of `--deny` that stands for every warning.
pub const ALL_WARNINGS: &str = "warnings";

/// The number of actions that the last line names.
const MAX_ACTIONS: usize = 3;

/// What follows the scope in the last line of every command that proves: the number of added assumptions, the
/// kernel's result, what the checks have left out, the warnings and the limit. Each part starts with `; `.
pub(crate) fn suffix(run: &Run, status: ExitStatus) -> String {
    let mut out = added_suffix(run, lists_assumptions(run, status));
    if status == ExitStatus::Proved {
        out += &crate::kernel::suffix(run);
        out.extend(undefined_terms(run).map(|(_, clause)| format!("; {clause}")));
        out += &model_check_suffix(run);
        out.extend(never_taken(run, MAX_ACTIONS).map(|clause| format!("; {clause}")));
    }
    out + &crate::steps::suffix(run) + &not_run_suffix(run) + &warnings_suffix(run) + &limit_suffix(run)
}

/// The details that the last line leaves out: why a side check was not run or has narrowed the scope, and all actions
/// that the model check never took.
pub(crate) fn notes(run: &Run) -> Vec<String> {
    let mut notes = IndexSet::new();
    for check in checks(run) {
        match &check.result {
            CheckResult::NotRun(reason) => {
                notes.insert(format!("the check `{}` was not run: {reason}", check.kind.name()));
            }
            CheckResult::Failed(Failure::Limited(reason)) if check.kind == CheckKind::LargerSizes => {
                notes.insert(format!("the scope is bounded: {reason}"));
            }
            CheckResult::Passed | CheckResult::Failed(_) => {}
        }
    }
    let untyped = undefined_terms(run).map(|(theorems, clause)| {
        format!("the kernel has proved {theorems} whatever the values of undefined terms are; {clause}")
    });
    notes
        .into_iter()
        .chain(crate::steps::note(run))
        .chain(untyped)
        .chain(never_taken(run, usize::MAX))
        .collect()
}

/// The theorems whose proofs do not show that all terms are well defined, and what that leaves open.
fn undefined_terms(run: &Run) -> Option<(String, &'static str)> {
    let runs = [run].into_iter().chain(run.wider().iter().map(|it| &it.run));
    let theorems = Vec::from_iter(runs.flat_map(Run::untyped_theorems).collect::<IndexSet<_>>());

    let is_checked = run.model.as_ref().is_some_and(|it| it.check.end == CheckEnd::Complete);
    let clause = if is_checked {
        "evaluation errors outside the configured model are not excluded"
    } else {
        "evaluation errors are not excluded"
    };
    (!theorems.is_empty()).then(|| (listed(&theorems), clause))
}

fn checks(run: &Run) -> impl Iterator<Item = &SideCheck> {
    let runs = [run].into_iter().chain(run.wider().iter().map(|it| &it.run));
    runs.flat_map(|run| &run.proof).flat_map(|proof| &proof.verdicts.checks)
}

/// The names of the side checks that were not run.
pub(crate) fn checks_not_run(run: &Run) -> Vec<String> {
    let not_run = checks(run).filter(|check| matches!(check.result, CheckResult::NotRun(_)));
    let names: IndexSet<String> = not_run.map(|check| check.kind.name().to_owned()).collect();
    names.into_iter().collect()
}

fn not_run_suffix(run: &Run) -> String {
    let names = checks_not_run(run);
    if names.is_empty() { String::new() } else { format!("; checks not run: {}", listed(&names)) }
}

/// A clause with the first actions that a model check without a violation never took, if there are any.
fn never_taken(run: &Run, n_named: usize) -> Option<String> {
    let check = run.model.as_ref().map(|it| &it.check).filter(|it| it.has_passed() && it.n_states > 0)?;
    let all = &check.actions.never_taken;
    let (named, others) = all.split_at(n_named.min(all.len()));

    let more = if others.is_empty() { String::new() } else { format!(" and {} more", others.len()) };
    (!named.is_empty()).then(|| format!("the model check never took {}{more}", listed(named)))
}

/// The warnings that a proof may not be about what the user meant, each after `; `.
fn warnings_suffix(run: &Run) -> String {
    let all = || run.front.diagnostics.iter().chain(run.model.iter().flat_map(|it| &it.diagnostics));
    let with_code = |code: &str| -> Vec<&Diagnostic> {
        all().filter(|it| it.severity == Severity::Warning && it.code.0 == code).collect()
    };

    let mut out = String::new();
    for code in
        ["deadlock", "stale-translation", "java-override", "initial-claim", "impossible-string", "vacuous"]
    {
        if let [first, others @ ..] = &with_code(code)[..] {
            let more =
                if others.is_empty() { String::new() } else { format!(" (and {} more)", others.len()) };
            out.extend(["; warning: ", &first.message, &more]);
        }
    }
    out
}

/// That the model check before a proof has not seen all states, if so. That of `try` is not meant to, unless the
/// proof leaves out an override.
fn model_check_suffix(run: &Run) -> String {
    let is_covered = matches!(run.front.purpose, Purpose::Judge(_))
        && run.wider().is_empty()
        && run.model.iter().all(|it| it.dropped.is_empty());
    let is_incomplete =
        |end: &CheckEnd| matches!(end, CheckEnd::NotChecked(_)) || (*end == CheckEnd::Stopped && !is_covered);
    let incomplete = run.model.as_ref().filter(|outcome| is_incomplete(&outcome.check.end));
    incomplete.map(|outcome| format!("; {}", outcome.check.summary())).unwrap_or_default()
}

/// All warnings of a run.
pub fn warnings(run: &Run) -> Vec<Diagnostic> {
    let all = all_findings(run, &Request::default()).into_iter().map(|finding| finding.diagnostic);
    all.filter(|it| it.severity == Severity::Warning).collect()
}

/// The limit that has ended a run, with its option.
fn limit_suffix(run: &Run) -> String {
    match run.proof.as_ref().and_then(|proof| proof.limit) {
        None => String::new(),
        Some(RunLimit::Search) => "; the search reached its limit (`--search`)".to_owned(),
        Some(RunLimit::Stopped(reason)) => format!("; {}", engine::wording::stop_text(reason)),
    }
}

/// Makes a run fail if it has a warning with one of these codes.
pub fn deny_warnings(run: &mut Run, codes: &[String]) {
    if codes.is_empty() {
        return;
    }
    let is_denied = |it: &Diagnostic| codes.iter().any(|code| code == ALL_WARNINGS || code == it.code.0);

    let denied: IndexSet<String> =
        warnings(run).into_iter().filter(is_denied).map(|it| it.code.0.to_owned()).collect();
    if let Some(proof) = &mut run.proof {
        let all: IndexSet<String> = proof.denied.drain(..).chain(denied).collect();
        proof.denied = Vec::from_iter(all);
    }
}

/// The clause that names the denied warnings of a run, if it has any.
pub(crate) fn denial(run: &Run) -> Option<String> {
    let denied = &run.proof.as_ref()?.denied;
    (!denied.is_empty()).then(|| format!("the options reject {}", listed(denied)))
}
