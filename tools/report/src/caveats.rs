//! What a report adds to its verdict, because a reader of the verdict alone would be misled.

use engine::driver::{Purpose, Run, RunLimit};
use engine::exit::ExitStatus;
use engine::model::CheckEnd;
use engine::verdict::checks::{CheckKind, CheckResult, Failure, SideCheck};
use engine::wording::{listed, listed_up_to};
use indexmap::{IndexMap, IndexSet};
use lang::diag::{Diagnostic, Severity};

use crate::Request;
use crate::assumptions::{added_clause, lists_assumptions};
use crate::conclusion::{Clause, Conclusion};
use crate::findings::all_findings;

/// The value of `--deny` that stands for every warning.
pub const ALL_WARNINGS: &str = "warnings";

/// The number of actions that a clause names, and of theorems that a line does.
const MAX_NAMES: usize = 3;

/// One such fact.
#[derive(Clone, Debug)]
pub(crate) struct Caveat {
    /// Its words in a summary of one line.
    pub(crate) clause: String,
    /// Its lines in the text report, with the reasons.
    pub(crate) lines: Vec<String>,
}

impl Caveat {
    pub(crate) fn new(text: String) -> Self {
        Self { lines: vec![text.clone()], clause: text }
    }
}

/// What follows the scope in the conclusion of every command that proves: the number of added assumptions, the
/// kernel's result, what the checks have left out, the warnings and the limit.
pub(crate) fn clauses(run: &Run, status: ExitStatus) -> Vec<Clause> {
    let mut briefs = Vec::from_iter(added_clause(run, lists_assumptions(run, status)));
    let mut caveats = Vec::new();
    if status == ExitStatus::Proved {
        briefs.extend(crate::kernel::clause(run));
        caveats.extend(undefined_terms(run));
        caveats.extend(incomplete_check(run).map(Caveat::new));
        caveats.extend(never_taken(run));
    }
    caveats.extend(crate::steps::clauses(run).into_iter().map(Caveat::new));
    caveats.extend(not_run(run));
    caveats.extend(misleading_warnings(run).into_iter().chain(limit(run)).map(Caveat::new));
    briefs.into_iter().map(Clause::Brief).chain(caveats.into_iter().map(Clause::Caveat)).collect()
}

/// Those clauses on one line, each after `; `.
pub(crate) fn suffix(run: &Run, status: ExitStatus) -> String {
    Conclusion::default().and(clauses(run, status)).sentence()
}

/// The details that a summary of one line leaves out.
pub(crate) fn notes(run: &Run) -> Vec<String> {
    let caveats = [not_run(run), undefined_terms(run), never_taken(run)].into_iter().flatten();
    remarks(run).into_iter().chain(caveats.flat_map(|caveat| caveat.lines)).collect()
}

/// What is no caveat of the verdict, but explains it: why the scope is bounded, and how the written steps have fared.
pub(crate) fn remarks(run: &Run) -> Vec<String> {
    let mut remarks = IndexSet::new();
    for check in checks(run).filter(|check| check.kind == CheckKind::LargerSizes) {
        if let CheckResult::Failed(Failure::Limited(reason)) = &check.result {
            remarks.insert(format!("the scope is bounded: {reason}"));
        }
    }
    remarks.into_iter().chain(crate::steps::note(run)).collect()
}

/// That some proofs do not show that all terms are well defined, and what that leaves open.
fn undefined_terms(run: &Run) -> Option<Caveat> {
    let runs = [run].into_iter().chain(run.wider().iter().map(|it| &it.run));
    let theorems = Vec::from_iter(runs.flat_map(Run::untyped_theorems).collect::<IndexSet<_>>());

    let is_checked = run.model.as_ref().is_some_and(|it| it.check.end == CheckEnd::Complete);
    let clause = if is_checked {
        "evaluation errors outside the configured model are not excluded"
    } else {
        "evaluation errors are not excluded"
    };
    let names = listed_up_to(&theorems, MAX_NAMES);
    let line = format!("the kernel has proved {names} whatever the values of undefined terms are; {clause}");
    (!theorems.is_empty()).then(|| Caveat { clause: clause.to_owned(), lines: vec![line] })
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

fn not_run(run: &Run) -> Option<Caveat> {
    let mut reasons: IndexMap<&str, IndexSet<&str>> = IndexMap::new();
    for check in checks(run) {
        if let CheckResult::NotRun(reason) = &check.result {
            reasons.entry(check.kind.name()).or_default().insert(reason);
        }
    }
    let line = |(name, reasons): (&str, IndexSet<&str>)| {
        format!("the check `{name}` was not run: {}", Vec::from_iter(reasons).join("; "))
    };
    let clause = format!("checks not run: {}", listed(&checks_not_run(run)));
    (!reasons.is_empty()).then(|| Caveat { clause, lines: reasons.into_iter().map(line).collect() })
}

/// The actions that a model check without a violation never took, if there are any.
fn never_taken(run: &Run) -> Option<Caveat> {
    let check = run.model.as_ref().map(|it| &it.check).filter(|it| it.has_passed() && it.n_states > 0)?;
    let actions = &check.actions.never_taken;
    let text = |n_names| format!("the model check never took {}", listed_up_to(actions, n_names));
    (!actions.is_empty()).then(|| Caveat { clause: text(MAX_NAMES), lines: vec![text(usize::MAX)] })
}

/// The warnings that a proof may not be about what the user meant.
fn misleading_warnings(run: &Run) -> Vec<String> {
    let all = || run.front.diagnostics.iter().chain(run.model.iter().flat_map(|it| &it.diagnostics));
    let with_code = |code: &str| -> Vec<&Diagnostic> {
        all().filter(|it| it.severity == Severity::Warning && it.code.0 == code).collect()
    };

    let mut out = Vec::new();
    for code in
        ["deadlock", "checksum-mismatch", "java-override", "initial-claim", "impossible-string", "vacuous"]
    {
        if let [first, others @ ..] = &with_code(code)[..] {
            let more =
                if others.is_empty() { String::new() } else { format!(" (and {} more)", others.len()) };
            out.push(format!("warning: {}{more}", first.message));
        }
    }
    out
}

/// That the model check before a proof has not seen all states, if so. That of `try` is not meant to, unless the
/// proof leaves out an override.
fn incomplete_check(run: &Run) -> Option<String> {
    let is_covered = matches!(run.front.purpose, Purpose::Judge(_))
        && run.wider().is_empty()
        && run.model.iter().all(|it| it.dropped.is_empty());
    let is_incomplete =
        |end: &CheckEnd| matches!(end, CheckEnd::NotChecked(_)) || (*end == CheckEnd::Stopped && !is_covered);
    let incomplete = run.model.as_ref().filter(|outcome| is_incomplete(&outcome.check.end));
    incomplete.map(|outcome| outcome.check.summary())
}

/// All warnings of a run.
pub fn warnings(run: &Run) -> Vec<Diagnostic> {
    let all = all_findings(run, &Request::default()).into_iter().map(|finding| finding.diagnostic);
    all.filter(|it| it.severity == Severity::Warning).collect()
}

/// The limit that has ended a run, with its option.
fn limit(run: &Run) -> Option<String> {
    let text = match run.proof.as_ref()?.limit? {
        RunLimit::Search => "the search reached its limit (`--search`)",
        RunLimit::Stopped(reason) => engine::wording::stop_text(reason),
    };
    Some(text.to_owned())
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
