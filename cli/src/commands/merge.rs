//! `paxprove merge`: combines the results of `prove --shard`, which splits the obligations of a proof among
//! several machines.

use std::io::{self, Write as _};

use anyhow::Result;
use audit::run::Run;
use cache::Cache;
use describe::Request;
use engine::saved::{MergedRuns, SavedRun, merge_runs};
use lang::diag::Diagnostic;
use problem::shard::Shards;
use problem::written::StepOptions;
use project::omissions::MISSING_SHARDS;
use report::text::Style;
use verdict::wording::counted;

use super::Output;
use super::prove::{ProveSettings, policy, prove_files, report_request, report_runs};
use super::sanitize::sanitize_for_terminal;
use crate::args::Merge;
use crate::prover::session;
use crate::supervisor::Supervisor;

/// Reads the saved runs, replays the proof with their solver results, and reports on it.
pub fn run(args: &Merge, style: Style, supervisor: &Supervisor) -> Result<Output> {
    let read = |path: &std::path::PathBuf| Ok((path.clone(), SavedRun::read(path)?));
    let runs = args.runs.iter().map(read).collect::<Result<Vec<_>>>()?;
    let steps = runs.iter().filter_map(|(_, it)| it.steps.clone()).reduce(|all, more| all + &more);
    let step_options = StepOptions { is_required: steps.is_some(), ..StepOptions::default() };
    let MergedRuns { parameters: asked, shards, results: answers, proofs } = merge_runs(runs)?;
    asked.ensure_same_sources()?;
    if !asked.has_current_solver() {
        let saved = sanitize_for_terminal(&asked.solver);
        writeln!(
            io::stderr(),
            "note: these runs have the results of {saved}, so their queries are solved again"
        )?;
    }
    let (wanted, options) = asked.to_request(args.jobs);
    let session = session(
        supervisor,
        options.clone(),
        Some(Cache::off().with_runs(answers).with_steps(steps.unwrap_or_default())),
    )?;
    let settings = ProveSettings {
        shards: shards.clone(),
        proofs: &proofs,
        steps: step_options,
        kernel: Some(args.waiver.demand()),
        ..ProveSettings::default()
    };
    let mut runs = prove_files(&session, &wanted, &settings, supervisor)?;
    if let Some(shards) = &shards {
        for run in &mut runs {
            report_missing_shards(run, shards);
        }
    }
    let cache_summary = session.cache().map_or_default(|cache| cache.render_summary(style.detail > 1));
    io::stderr().write_all(cache_summary.as_bytes())?;
    let policy = policy(args.waiver.demand(), &options, step_options.is_required);
    let request = Request { policy, ..report_request(&wanted, &options, style.detail > 1) };
    report_runs(&runs, &request, &args.output, style)
}

/// Adds the warning that lists the missing shards and their obligations.
fn report_missing_shards(run: &mut Run, shards: &Shards) {
    let missing: Vec<String> =
        (1..=shards.count).filter(|index| !shards.indices.contains(index)).map(|it| it.to_string()).collect();
    let message = format!("shards are missing (of {}): {}", shards.count, missing.join(", "));
    let obligations =
        run.decomposition.as_ref().map_or_default(|it| sorted_prover::shards::ids(shards, &it.tree, false));
    let mut note = counted(obligations.len(), "missing obligation");
    note.extend(obligations.iter().flat_map(|id| ["\n    ", id]));

    let warning = Diagnostic::error(MISSING_SHARDS, message, run.problem.ast.name.span, "proved in part");
    run.problem.diagnostics.push(warning.warning().note(note).help("pass the saved file of every shard"));
}
