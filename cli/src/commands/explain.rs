//! `paxprove explain`: prints the page for a diagnostic code, or a detailed explanation of one obligation.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::path::Path;

use anyhow::{Context, Result, bail};
use audit::run::{Proof, Run};
use audit::statuses::ObligationVerdict;
use audit::statuses::checks::CheckKind;
use describe::explanation::drop_hypotheses::retry_without_each_hypothesis;
use describe::explanation::find::{LookupError, find_id, find_obligation};
use describe::explanation::{Explanation, explain, kernel_goal, text as explanation};
use describe::{Request, module_diagnostics};
use engine::conjuncts;
use engine::driver;
use lang::ids::Id;
use problem::proof::{KEPT, STEPS, UNTYPED};
use problem::select::{Selection, glob_of};
use project::stdlib;
use report::text::Style;
use resources::event::unwatched;
use sorted_prover::answers::Judging;
use sorted_prover::attempt::{Attempt, AttemptContext, Finding, attempt};
use sorted_prover::decomposed::{Decomposed, TRAILS, decompose};
use sorted_prover::solving::Solving;
use vcgen::decompose::Decomposition;
use vcgen::obligation::{ObligationIdx, ObligationKind};
use verdict::exit::ExitStatus;
use verdict::times::StageTimes;
use verdict::wording::counted;

use super::Output;
use super::mcp::Details;
use crate::args::{Explain, ExplanationFormat};
use crate::prover::session;
use crate::supervisor::Supervisor;

/// Explains an obligation if a file is given, and otherwise a diagnostic code.
pub fn run(args: &Explain, style: Style, supervisor: &Supervisor) -> Result<Output> {
    match (&args.what, &args.file) {
        (Some(id), Some(file)) if id.starts_with(conjuncts::skeleton::ID_PREFIX) => {
            super::open_step::explain(args, id, file, style, supervisor)
        }
        (Some(subject), Some(file)) => find_and_explain(args, subject, file, style, supervisor),
        (subject, _) => explain_code(subject.as_deref()),
    }
}

/// Returns the page for a diagnostic code, or the list of all codes.
fn explain_code(code: Option<&str>) -> Result<Output> {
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
    if let Some(check) = CheckKind::ALL.into_iter().find(|kind| kind.name() == code) {
        let text = format!(
            "`{code}` is a side check of a proof.\nIt tests that {}.\n\
             If it was not run, the proof stands, but may say less than it seems to; the report gives the reason.\n",
            check.purpose()
        );
        return Ok(Output { text, status: ExitStatus::Proved });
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
fn find_and_explain(
    args: &Explain,
    pattern: &str,
    file: &Path,
    style: Style,
    supervisor: &Supervisor,
) -> Result<Output> {
    if Path::new(pattern).is_file() && !file.is_file() {
        bail!(
            "`{pattern}` is a file, but the id comes first: `paxprove explain {} {pattern}`",
            file.display()
        );
    }
    let mut not_found = None;
    let mut found = None;
    let wanted = problem::source::ProofRequest {
        include: args.include.clone(),
        config: args.config.clone(),
        ..Default::default()
    };
    for problem in problem::source::read_all(file, &wanted)? {
        let decomposed = decompose(problem, TRAILS);
        let problem = &decomposed.problem;
        let Some(decomposition) = &decomposed.decomposition else {
            Details::send(|| Details::of_diagnostics(&problem.sources, &problem.diagnostics));
            let text = module_diagnostics(problem, &problem.diagnostics, style);
            return Ok(Output { text, status: ExitStatus::Usage });
        };
        super::warn_of_ignored_code(&problem.diagnostics)?;
        match find_obligation(&decomposition.tree, pattern) {
            Ok(obligation_idx) => {
                found = Some((decomposed, Some(obligation_idx)));
                break;
            }
            // The premises of a liveness proof and the goals of the kernel exist only once the proof has been found.
            Err(_)
                if is_liveness_premise(decomposition, pattern)
                    || [UNTYPED, KEPT, STEPS]
                        .iter()
                        .any(|method| pattern.contains(&format!(".{method}."))) =>
            {
                found = Some((decomposed, None));
                break;
            }
            Err(why) => not_found = not_found.or(Some(why)),
        }
    }

    let given = super::conjuncts::texts(&args.given)?;
    let is_of_try = !given.is_empty() || (found.is_none() && conjuncts::is_obstacle_id(pattern));
    if found.is_none() && !is_of_try {
        let text = not_found.map_or_default(|why| render_not_found(pattern, file, &why));
        return Ok(Output { text, status: ExitStatus::NothingSelected });
    }

    let options = args.solving.options();
    let session = session(supervisor, options.clone(), None)?;
    session.warm_up();
    let solving = session.solving(&supervisor.stop, &unwatched);
    let request = Request {
        include: args.include.clone(),
        config: args.config.clone(),
        options,
        show_all: style.detail > 1,
        ..Request::default()
    };

    let run = match found.filter(|_| !is_of_try) {
        Some((decomposed, Some(idx))) => {
            return explain_obligation(decomposed, idx, &solving, &request, args.format, style);
        }
        Some((decomposed, None)) => driver::prove(decomposed, &Selection::default(), &solving)?,
        None => {
            let loaded = project::load::load_configured(file, &args.include, args.config.as_deref())?;
            let judging = Judging { only: Some(Selection::new(&[glob_of(pattern)])?), ..Judging::default() };
            conjuncts::judge_with(
                &project::configuration::module_path(file),
                &loaded,
                &given,
                judging,
                verdict::gate::Demand::Waived,
                &solving,
            )?
            .run
        }
    };
    let (decomposition, proof) =
        run.decomposition.as_ref().zip(run.proof.as_ref()).context("the module has no obligations")?;
    let (obligations, goals) = (&decomposition.tree.obligations, Vec::from_iter(run.kernel_goals()));
    let ids: Vec<&str> = obligations.iter().map(|it| &*it.id).chain(goals.iter().map(|it| &*it.id)).collect();
    match find_id(&ids, pattern).map(|position| (position, position.checked_sub(obligations.len()))) {
        Ok((position, None)) => {
            explain_in_run(&run, ObligationIdx::from_index(position), &solving, &request, args.format, style)
        }
        Ok((_, Some(goal))) => {
            let is_proved = matches!(proof.verdicts.of_goal(goals[goal]), ObligationVerdict::Proved(_));
            let status = if is_proved { ExitStatus::Proved } else { ExitStatus::Undecided };
            output(
                &run,
                &kernel_goal::explain(&run, proof, goals[goal], &request),
                status,
                args.format,
                style,
            )
        }
        Err(why) => {
            let mut text = render_not_found(pattern, file, &why);
            if run.proof.as_ref().is_some_and(|proof| proof.limit.is_some()) {
                text.push_str("note: the search reached a limit, and some obligations exist only once a proof is found\n");
            }
            Ok(Output { text, status: ExitStatus::NothingSelected })
        }
    }
}

/// Whether an id starts with the name of a liveness theorem.
fn is_liveness_premise(decomposition: &Decomposition, id: &str) -> bool {
    let mut names =
        decomposition.tree.liveness.iter().map(|goal| &decomposition.program.module.facts[goal.id.0].name);
    names.any(|name| id.starts_with(&format!("{name}.")))
}

/// Tries to prove an obligation, and renders its explanation.
pub fn explain_obligation(
    decomposed: Decomposed,
    obligation_idx: ObligationIdx,
    solving: &Solving<'_>,
    request: &Request,
    format: ExplanationFormat,
    style: Style,
) -> Result<Output> {
    let id =
        decomposed.decomposition.as_ref().map_or_default(|it| it.tree.obligations[obligation_idx].id.clone());
    let run = driver::prove(decomposed, &Selection::new(&[glob_of(&id)])?, solving)?;

    // The proof has numbered the obligations anew.
    let mut all = run.decomposition.iter().flat_map(|it| it.tree.obligations.iter_enumerated());
    let (obligation_idx, _) =
        all.find(|(_, it)| it.id == id).with_context(|| format!("the proof has no obligation `{id}`"))?;
    explain_in_run(&run, obligation_idx, solving, request, format, style)
}

/// Renders the explanation of an obligation of a finished run.
fn explain_in_run(
    run: &Run,
    obligation_idx: ObligationIdx,
    solving: &Solving<'_>,
    request: &Request,
    format: ExplanationFormat,
    style: Style,
) -> Result<Output> {
    let (Some(decomposition), Some(proof)) = (&run.decomposition, &run.proof) else {
        bail!("the module has no obligations");
    };
    let attempt = attempt_obligation(run, proof, obligation_idx, solving)?;
    let needed =
        retry_without_each_hypothesis(decomposition, obligation_idx, &attempt, &proof.withdrawn, solving)?;
    let explanation =
        explain(run, obligation_idx, &attempt, &needed, request).context("the module was not decomposed")?;
    let kind = &decomposition.tree.obligations[obligation_idx].kind;
    output(
        run,
        &explanation,
        status(kind, &attempt, proof.verdicts.obligations.get(&obligation_idx)),
        format,
        style,
    )
}

/// Renders an explanation. An internal error of the run outweighs the status of its subject.
fn output(
    run: &Run,
    explanation: &Explanation,
    status: ExitStatus,
    format: ExplanationFormat,
    style: Style,
) -> Result<Output> {
    Details::send(|| Details::of_explanation(run, explanation));
    let text = match format {
        ExplanationFormat::Human => run.problem.unnamed.describe(&explanation::render(explanation, style)),
        ExplanationFormat::Json => serde_json::to_string_pretty(explanation)? + "\n",
    };
    let has_error = run.proof.iter().any(|proof| !proof.verdicts.internal.is_empty());
    Ok(Output { text, status: if has_error { status.and(ExitStatus::Internal) } else { status } })
}

/// Returns the proof attempt for the obligation. An obligation that belongs to no theorem is attempted
/// separately.
fn attempt_obligation(
    run: &Run,
    proof: &Proof,
    obligation_idx: ObligationIdx,
    solving: &Solving<'_>,
) -> Result<Attempt> {
    let mut attempts = proof.attempts.clone();
    if let Some(decomposition) = &run.decomposition {
        let wanted = BTreeSet::from([obligation_idx]);
        let mut times = StageTimes::default();
        attempt(
            decomposition,
            &wanted,
            &proof.withdrawn,
            AttemptContext::plain(solving),
            &mut attempts,
            &mut times,
        )?;
    }
    attempts.remove(&obligation_idx).context("the obligation was not attempted")
}

fn status(kind: &ObligationKind, attempt: &Attempt, verdict: Option<&ObligationVerdict>) -> ExitStatus {
    let is_found = matches!(attempt.finding, Finding::Proved { .. });
    match (kind, verdict) {
        (ObligationKind::Vacuity, _) if is_found => ExitStatus::Vacuous,
        (ObligationKind::Vacuity, _) | (_, Some(ObligationVerdict::Proved(_))) => ExitStatus::Proved,
        (_, Some(ObligationVerdict::Refuted(refutation))) if refutation.refutes_theorem => {
            ExitStatus::Refuted
        }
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
fn render_not_found(pattern: &str, file: &Path, not_found: &LookupError) -> String {
    let file = file.display();
    let mut text = String::new();
    match not_found {
        LookupError::Ambiguous(ids, n_ids) => {
            let _ = writeln!(text, "`{pattern}` matches {}; choose one:", counted(*n_ids, "obligation"));
            for id in ids {
                let _ = writeln!(text, "  {id}");
            }
            if ids.len() < *n_ids {
                let _ = writeln!(text, "  ({} more: `paxprove list {file}` lists them)", n_ids - ids.len());
            }
        }
        LookupError::NoMatch(near) => {
            let _ = writeln!(text, "no obligation matches `{pattern}`; `paxprove list {file}` lists them");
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
