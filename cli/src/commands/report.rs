//! `paxprove report`: proves modules and writes an HTML report.

use std::fmt::Write as _;

use anyhow::{Result, bail};
use describe::graph::state::{DrawError, operator};
use describe::{Request, html};
use project::files;
use report::text::Style;
use verdict::Policy;

use super::Output;
use super::prove::{prove_cached, report_request};
use crate::args::Report;
use crate::supervisor::Supervisor;

/// Proves each file, and writes one page for all of them.
pub fn run(args: &Report, style: Style, supervisor: &Supervisor) -> Result<Output> {
    let wanted = args.input.wanted(&args.solving.only);
    let kernel = args.waiver.demand();
    let runs = prove_cached(&wanted, &args.solving.options(), &args.caching, kernel, supervisor)?;
    let mut modules = runs.iter().filter_map(|run| run.problem.typed.as_ref());
    if let Some(name) = &args.draw
        && !modules.any(|module| operator(module, name).is_ok())
    {
        bail!("`--draw`: {}", DrawError::UnknownOperator(name.clone()));
    }
    let request = Request {
        draw: args.draw.clone(),
        policy: Policy { kernel, ..Policy::default() },
        ..report_request(&wanted, &args.solving.options(), true)
    };
    let page = html::render(&runs, &request)?;
    files::write(&args.html, page)?;
    let mut text = String::new();
    let verdicts = describe::judge_all(&runs, &request);
    for verdict in &verdicts {
        super::warn_of_ignored_code(&verdict.diagnostics)?;
        if style.detail > 1 {
            text += &report::text::render_results(verdict, &report::text::Printed::default(), style);
        }
        let _ = writeln!(text, "{}: {}", verdict.file.display(), verdict.line());
    }
    if style.detail > 0 {
        let _ = writeln!(text, "the report is in {}", args.html.display());
    }
    Ok(Output { text, status: verdict::combined_status(&verdicts) })
}
