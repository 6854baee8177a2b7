//! What a report adds to its verdict, because a reader of the verdict alone would be misled.

use audit::run::Run;
use audit::statuses::checks::{CheckKind, CheckResult, Failure, SideCheck};
use indexmap::{IndexMap, IndexSet};
use instances::CheckEnd;
use problem::method::RunLimit;
use verdict::conclusion::Caveat;
use verdict::record::Caveats;
use verdict::wording::{listed, listed_up_to};

use super::steps;

/// The number of actions that a clause names, and of theorems that a line does.
const MAX_NAMES: usize = 3;

/// The caveats of a run.
pub(super) fn of(run: &Run) -> Caveats {
    let of_success = [undefined_terms(run), incomplete_check(run).map(Caveat::new), never_taken(run)];
    let details = [not_run(run), undefined_terms(run), never_taken(run)].into_iter().flatten();
    Caveats {
        of_success: of_success.into_iter().flatten().collect(),
        of_any: steps::clauses(run).into_iter().map(Caveat::new).chain(not_run(run)).collect(),
        limit: limit(run),
        remarks: remarks(run),
        notes: remarks(run).into_iter().chain(details.flat_map(|caveat| caveat.lines)).collect(),
        has_checks_not_run: not_run(run).is_some(),
    }
}

/// What is no caveat of the verdict, but explains it: why the scope is bounded, and how the written steps have fared.
fn remarks(run: &Run) -> Vec<String> {
    let mut remarks = IndexSet::new();
    for check in checks(run).filter(|check| check.kind == CheckKind::LargerSizes) {
        if let CheckResult::Failed(Failure::Limited(reason)) = &check.result {
            remarks.insert(format!("the scope is bounded: {reason}"));
        }
    }
    remarks.into_iter().chain(steps::note(run)).collect()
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
fn checks_not_run(run: &Run) -> Vec<String> {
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

/// That the model check before a proof has not seen all states, if so. That of `try` is not meant to, unless the
/// proof leaves out an override.
fn incomplete_check(run: &Run) -> Option<String> {
    let is_covered =
        run.judging.is_some() && run.wider().is_empty() && run.model.iter().all(|it| it.dropped.is_empty());
    let is_incomplete =
        |end: &CheckEnd| matches!(end, CheckEnd::NotChecked(_)) || (*end == CheckEnd::Stopped && !is_covered);
    let incomplete = run.model.as_ref().filter(|outcome| is_incomplete(&outcome.check.end));
    incomplete.map(|outcome| outcome.check.summary())
}

/// The limit that has ended a run, with its option.
fn limit(run: &Run) -> Option<String> {
    let text = match run.proof.as_ref()?.limit? {
        RunLimit::Search => "the search reached its limit (`--search`)",
        RunLimit::Cache => "results are missing from the cache, and `--cache enforce` disables the solver",
        RunLimit::Stopped(reason) => resources::stop_text(reason),
    };
    Some(text.to_owned())
}
