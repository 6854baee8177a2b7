//! What the last line of a report adds to its verdict, because a reader of that line alone would be misled.

use engine::driver::{Run, RunLimit};
use engine::model::CheckEnd;
use engine::stop::Reason;
use engine::wording::listed;
use indexmap::IndexSet;
use lang::diag::{Diagnostic, Severity};

use crate::Request;
use crate::findings::all_findings;

/// The value of `--deny` that stands for every warning.
pub const ALL_WARNINGS: &str = "warnings";

/// The warnings that a proof may not be about what the user meant, each after `; `.
pub(crate) fn warnings_suffix(run: &Run) -> String {
    let all = || run.front.diagnostics.iter().chain(run.model.iter().flat_map(|it| &it.diagnostics));
    let with_code = |code: &str| -> Vec<&Diagnostic> {
        all().filter(|it| it.severity == Severity::Warning && it.code.0 == code).collect()
    };

    let mut out = String::new();
    for code in ["deadlock", "stale-translation", "java-override", "initial-claim", "impossible-string"] {
        if let [first, others @ ..] = &with_code(code)[..] {
            let more =
                if others.is_empty() { String::new() } else { format!(" (and {} more)", others.len()) };
            out.extend(["; warning: ", &first.message, &more]);
        }
    }
    out
}

/// That the model check before a proof has not seen all states, if so.
pub(crate) fn model_check_suffix(run: &Run) -> String {
    let stopped = run.model.as_ref().filter(|outcome| outcome.check.end == CheckEnd::Stopped);
    stopped.map(|outcome| format!("; {}", outcome.check.summary())).unwrap_or_default()
}

/// The limit that has ended a run, with its option.
pub(crate) fn limit_suffix(run: &Run) -> &'static str {
    match run.proof.as_ref().and_then(|proof| proof.limit) {
        None => "",
        Some(RunLimit::Search) => "; the search reached its limit (`--search`)",
        Some(RunLimit::Stopped(Reason::Asked)) => "; interrupted",
        Some(RunLimit::Stopped(Reason::Deadline)) => "; out of time (`--time-limit`)",
        Some(RunLimit::Stopped(Reason::Time)) => "; out of time (`--timeout`)",
        Some(RunLimit::Stopped(Reason::Memory)) => "; out of memory (`--memory`)",
    }
}

/// Makes a run fail if it has a warning with one of these codes.
pub fn deny_warnings(run: &mut Run, codes: &[String]) {
    if codes.is_empty() {
        return;
    }
    let warnings = all_findings(run, &Request::default()).into_iter().map(|finding| finding.diagnostic);
    let is_denied = |it: &Diagnostic| {
        it.severity == Severity::Warning && codes.iter().any(|code| code == ALL_WARNINGS || code == it.code.0)
    };

    let denied: IndexSet<String> = warnings.filter(is_denied).map(|it| it.code.0.to_owned()).collect();
    if let Some(proof) = &mut run.proof {
        proof.denied = denied.into_iter().collect();
    }
}

/// The clause that names the denied warnings of a run, if it has any.
pub(crate) fn denial(run: &Run) -> Option<String> {
    let denied = &run.proof.as_ref()?.denied;
    (!denied.is_empty()).then(|| format!("`--deny` rejects {}", listed(denied)))
}
