//! `paxprove explain`: prints the page for a diagnostic code, or a detailed explanation of one obligation.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::path::Path;

use anyhow::{Context, Result, bail};
use engine::attempt::{AttemptContext, self, Attempt, Finding, attempt};
use engine::driver::{self, Front, Proof, Run, Until};
use engine::event::unwatched;
use engine::exit::ExitStatus;
use engine::resources::StageTimes;
use engine::select::{Selection, glob_of};
use engine::stdlib;
use engine::verdict::ObligationVerdict;
use engine::words::counted;
use report::Request;
use report::explanation::explain;
use report::explanation::find::{NotFound, find};
use report::explanation::needs::needs;
use report::explanation::text as explanation;
use report::text::{Style, diagnostics};
use vcgen::obligation::{ObligationIdx, ObligationKind};

use super::Output;
use crate::args::{Explain, ExplanationFormat};
use crate::prover::session;
use crate::user::User;

/// Explains an obligation if a file is given, and otherwise a diagnostic code.
pub fn run(args: &Explain, style: Style, user: &User) -> Result<Output> {
    match (&args.what, &args.file) {
        (Some(what), Some(file)) => obligation(args, what, file, style, user),
        (what, _) => code(what.as_deref()),
    }
}

/// Returns the page for a diagnostic code, or the list of all codes.
fn code(code: Option<&str>) -> Result<Output> {
    let all = || stdlib::error_codes().join("\n");
    let Some(code) = code else {
        return Ok(Output { text: format!("{}\n", all()), status: ExitStatus::Proved });
    };
    if Path::new(code).is_file() {
        bail!(
            "missing obligation id: find one with `paxprove list {code}`, then run \
             `paxprove explain ID {code}`"
        );
    }
    let Some(page) = stdlib::error_page(code) else {
        let text = format!(
            "unknown code `{code}` (for an obligation, use `paxprove explain ID FILE`); the codes are:\n{}\n",
            all()
        );
        return Ok(Output { text, status: ExitStatus::Usage });
    };
    Ok(Output { text: page.to_owned(), status: ExitStatus::Proved })
}

/// Finds the obligation that the user named, and explains it.
fn obligation(args: &Explain, what: &str, file: &Path, style: Style, user: &User) -> Result<Output> {
    if !args.solving.only.is_empty() {
        bail!("`explain` does not accept `--only`: the ID argument selects the obligation");
    }
    if Path::new(what).is_file() && !file.is_file() {
        bail!("`{what}` is a file, but the id comes first: `paxprove explain {} {what}`", file.display());
    }
    let mut not_found = None;
    let mut found = None;
    let wanted = engine::options::Wanted {
        include: args.include.clone(),
        config: args.config.clone(),
        ..Default::default()
    };
    for front in driver::read_all(file, &wanted, Until::Trails)? {
        let Some(decomposition) = &front.decomposition else {
            let text = diagnostics(&front.sources, &front.diagnostics, style);
            return Ok(Output { text, status: ExitStatus::Usage });
        };
        match find(&decomposition.tree, what) {
            Ok(obligation_idx) => {
                found = Some((front, obligation_idx));
                break;
            }
            Err(why) => not_found = not_found.or(Some(why)),
        }
    }
    let Some((front, obligation_idx)) = found else {
        let text = not_found.map(|why| not_one(what, file, &why)).unwrap_or_default();
        return Ok(Output { text, status: ExitStatus::NothingSelected });
    };
    let options = args.solving.options();
    let session = session(user, options.clone(), None)?;
    session.warm_up();
    let solving = session.solving(&user.stop, &unwatched);
    let request = Request {
        include: args.include.clone(),
        config: args.config.clone(),
        options,
        is_whole: style.detail > 1,
        ..Request::default()
    };
    told(front, obligation_idx, &solving, &request, args.format, style)
}

/// Tries to prove an obligation, and renders its explanation.
pub fn told(
    front: Front,
    obligation_idx: ObligationIdx,
    solving: &attempt::Solving<'_>,
    request: &Request,
    format: ExplanationFormat,
    style: Style,
) -> Result<Output> {
    let id = front.decomposition.as_ref().map(|it| it.tree.obligations[obligation_idx].id.clone());
    let selection = Selection::new(&[glob_of(&id.unwrap_or_default())])?;
    let run = driver::prove(front, &selection, solving)?;
    let (Some(decomposition), Some(proof)) = (&run.front.decomposition, &run.proof) else {
        bail!("the module has no obligations");
    };
    let attempt = tried(&run, proof, obligation_idx, solving)?;
    let needed = needs(decomposition, obligation_idx, &attempt, &proof.withdrawn, solving)?;
    let explanation =
        explain(&run, obligation_idx, &attempt, &needed, request).context("the module was not decomposed")?;
    let text = match format {
        ExplanationFormat::Human => explanation::render(&explanation, style),
        ExplanationFormat::Json => serde_json::to_string_pretty(&explanation)? + "\n",
    };
    let kind = &decomposition.tree.obligations[obligation_idx].kind;
    let internal = if proof.verdicts.internal.is_empty() { ExitStatus::Proved } else { ExitStatus::Internal };
    let own = status(kind, &attempt, proof.verdicts.obligations.get(&obligation_idx));
    Ok(Output { text, status: own.and(internal) })
}

/// Returns the proof attempt for the obligation. An obligation that belongs to no theorem is attempted
/// separately.
fn tried(
    run: &Run,
    proof: &Proof,
    obligation_idx: ObligationIdx,
    solving: &attempt::Solving<'_>,
) -> Result<Attempt> {
    let mut attempts = proof.attempts.clone();
    if let Some(decomposition) = &run.front.decomposition {
        let wanted = BTreeSet::from([obligation_idx]);
        let mut times = StageTimes::default();
        attempt(decomposition, &wanted, &proof.withdrawn, AttemptContext::plain(solving), &mut attempts, &mut times)?;
    }
    attempts.remove(&obligation_idx).context("the obligation was not attempted")
}

fn status(kind: &ObligationKind, attempt: &Attempt, verdict: Option<&ObligationVerdict>) -> ExitStatus {
    let is_found = matches!(attempt.finding, Finding::Proved { .. });
    match (kind, verdict) {
        (ObligationKind::Vacuity, _) if is_found => ExitStatus::Vacuous,
        (ObligationKind::Vacuity, _) | (_, Some(ObligationVerdict::Proved(_))) => ExitStatus::Proved,
        (_, Some(ObligationVerdict::Refuted(refutation))) if refutation.is_of_theorem => ExitStatus::Refuted,
        (_, None) if is_found => ExitStatus::Proved,
        (
            _,
            None
            | Some(
                ObligationVerdict::Blocked { .. }
                | ObligationVerdict::Refuted(_)
                | ObligationVerdict::PossibleCounterexample(_)
                | ObligationVerdict::Undecided(_)
                | ObligationVerdict::Failed(_),
            ),
        ) => ExitStatus::Undecided,
    }
}

/// Renders the error for a pattern that does not match exactly one obligation, with the candidates.
fn not_one(what: &str, file: &Path, not_found: &NotFound) -> String {
    let file = file.display();
    let mut text = String::new();
    match not_found {
        NotFound::Several(ids, n_ids) => {
            let _ = writeln!(text, "`{what}` matches {}; choose one:", counted(*n_ids, "obligation"));
            for id in ids {
                let _ = writeln!(text, "  {id}");
            }
            if ids.len() < *n_ids {
                let _ = writeln!(text, "  ({} more: `paxprove list {file}` lists them)", n_ids - ids.len());
            }
        }
        NotFound::Nothing(near) => {
            let _ =
                writeln!(text, "no obligation matches `{what}`; `paxprove list {file}` lists them");
            if !near.is_empty() {
                let _ = writeln!(text, "similar ids:");
            }
            for id in near {
                let _ = writeln!(text, "  {id}");
            }
        }
    }
    text
}
