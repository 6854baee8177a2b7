//! `paxprove merge`: combines the results of `prove --shard`, which splits the obligations of a proof among
//! several machines.

use std::fmt::Write as _;
use std::io::{self, Write as _};

use anyhow::Result;
use engine::cache::Cache;
use engine::driver::Run;
use engine::exit::ExitStatus;
use engine::saved::{MergedRuns, SavedRun, merge_runs};
use engine::shard::Shards;
use engine::wording::counted;
use engine::written::StepOptions;
use report::text::Style;

use super::Output;
use super::prove::{ProveSettings, prove_files, report_request, report_runs};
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
        ..ProveSettings::default()
    };
    let runs = prove_files(&session, &wanted, &settings, supervisor)?;
    let cache_summary = session.cache().map_or_default(|cache| cache.render_summary(style.detail > 1));
    io::stderr().write_all(cache_summary.as_bytes())?;
    let request = report_request(&wanted, &options, style.detail > 1);
    let mut output = report_runs(&runs, &request, &args.output, style)?;
    if let (Some(shards), true) = (&shards, args.require_complete) {
        io::stderr().write_all(render_missing_shards(&runs, shards).as_bytes())?;
        output.status = output.status.and(ExitStatus::Undecided);
    }
    Ok(output)
}

/// Renders the error that lists the missing shards and their obligations.
fn render_missing_shards(runs: &[Run], shards: &Shards) -> String {
    let missing: Vec<String> =
        (1..=shards.count).filter(|index| !shards.indices.contains(index)).map(|it| it.to_string()).collect();
    let mut text = format!("error: missing shards (of {}): {}\n", shards.count, missing.join(", "));
    for run in runs {
        let Some(decomposition) = &run.front.decomposition else { continue };
        let obligations = shards.excluded_ids(&decomposition.tree);
        let _ = writeln!(
            text,
            "{}: {}",
            run.front.file.display(),
            counted(obligations.len(), "missing obligation")
        );
        for id in obligations {
            let _ = writeln!(text, "    {id}");
        }
    }
    text
}
