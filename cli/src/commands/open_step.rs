//! `paxprove explain open.ID`: shows an open step that `try` has kept in the cache, or else finds it again.

use std::path::Path;

use anyhow::Result;
use cache::Cache;
use describe::module_diagnostics;
use engine::conjuncts::judge;
use engine::conjuncts::skeleton::OpenStep;
use engine::options::Options;
use problem::source::ProofRequest;
use project::configuration::module_path;
use project::load::load_configured;
use report::text::Style;
use resources::event::unwatched;
use verdict::exit::ExitStatus;

use super::Output;
use super::mcp::Details;
use super::stored_report::StoredReport;
use crate::args::{Explain, ExplanationFormat};
use crate::prover::session;
use crate::supervisor::Supervisor;

/// The cache entry for the open steps of a module with some conjuncts.
pub(super) fn entry(wanted: &ProofRequest, conjuncts: &[String]) -> Option<StoredReport> {
    StoredReport::new(wanted.clone(), format!("open steps {conjuncts:?}"))
}

pub(super) fn store(entry: &StoredReport, cache: &Cache, steps: &[OpenStep]) -> Result<()> {
    let output = Output { text: serde_json::to_string(steps)?, status: ExitStatus::Undecided };
    entry.store(cache, &[], &output, Some(Details::default()));
    Ok(())
}

/// Explains the open step with this id.
pub(super) fn explain(
    args: &Explain,
    id: &str,
    file: &Path,
    style: Style,
    supervisor: &Supervisor,
) -> Result<Output> {
    let conjuncts = super::conjuncts::texts(&args.given)?;
    let options = Options { allows_dead_actions: true, ..args.solving.options() };
    let session = session(supervisor, options, args.caching.open()?)?;

    let include = args.include.clone();
    let config = args.config.clone();
    let wanted = ProofRequest { files: vec![module_path(file)], include, config, ..ProofRequest::default() };
    let stored = session.cache().and_then(|cache| entry(&wanted, &conjuncts)?.load(cache));
    let steps: Vec<OpenStep> = if let Some(steps) = stored.and_then(|it| serde_json::from_str(&it.text).ok())
    {
        steps
    } else {
        let loaded = load_configured(file, &args.include, args.config.as_deref())?;
        let solving = session.solving(&supervisor.stop, &unwatched);
        let judgment = judge(&module_path(file), &loaded, &conjuncts, &solving)?;
        let problem = &judgment.run.problem;
        if problem.has_errors() {
            let text = module_diagnostics(problem, &problem.diagnostics, style);
            return Ok(Output { text, status: ExitStatus::Usage });
        }
        judgment.open_steps()
    };

    let Some(step) = steps.iter().find(|step| step.id == id) else {
        let text = format!("`{id}` is not open with these conjuncts; `paxprove try` lists the open steps\n");
        return Ok(Output { text, status: ExitStatus::NothingSelected });
    };
    let text = match args.format {
        ExplanationFormat::Human => describe::conjuncts::open_steps::explain(step),
        ExplanationFormat::Json => serde_json::to_string_pretty(step)? + "\n",
    };
    Ok(Output { text, status: ExitStatus::Undecided })
}
