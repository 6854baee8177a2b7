//! `paxprove report`: proves modules and writes an HTML report.

use std::fmt::Write as _;

use anyhow::{Result, bail};
use engine::driver::exit;
use engine::exit::ExitStatus;
use engine::files;
use report::graph::state::{DrawError, operator};
use report::text::{Style, verdict_line};
use report::{Request, html};

use super::Output;
use super::prove::{prove_cached, report_request};
use crate::args::Report;
use crate::supervisor::Supervisor;

/// Proves each file, and writes one page for all of them.
pub fn run(args: &Report, style: Style, supervisor: &Supervisor) -> Result<Output> {
    let wanted = args.input.wanted(&args.solving.only);
    let runs = prove_cached(&wanted, &args.solving.options(), &args.caching, supervisor)?;
    let mut modules = runs.iter().filter_map(|run| run.front.typed.as_ref());
    if let Some(name) = &args.draw
        && !modules.any(|module| operator(module, name).is_ok())
    {
        bail!("`--draw`: {}", DrawError::UnknownOperator(name.clone()));
    }
    let request =
        Request { draw: args.draw.clone(), ..report_request(&wanted, &args.solving.options(), true) };
    let page = html::render(&runs, &request)?;
    files::write(&args.html, page)?;
    let mut text = String::new();
    for run in &runs {
        super::warn_of_ignored_code(&run.front.diagnostics)?;
        if style.detail > 1 {
            text += &report::text::render_results(run, &request, style);
        }
        let _ = writeln!(text, "{}: {}", run.front.file.display(), verdict_line(run, exit(run)));
    }
    if style.detail > 0 {
        let _ = writeln!(text, "the report is in {}", args.html.display());
    }
    let status = runs.iter().map(exit).fold(ExitStatus::Proved, ExitStatus::and);
    Ok(Output { text, status })
}
