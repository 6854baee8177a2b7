//! `paxprove check`: syntax, names and sorts, without any proof.

use std::fmt::Write as _;

use anyhow::Result;
use audit::run::Run;
use describe::{Request, module_diagnostics};
use report::diagnostics::format_diagnostic;
use report::json;
use report::text::Style;
use schemars::JsonSchema;
use serde::Serialize;
use verdict::Policy;
use verdict::wording::counted;

use super::Output;
use super::mcp::Details;
use crate::args::{Check, ReportFormat};
use crate::emit;

/// Parses and type-checks each file.
pub fn run(args: &Check, style: Style) -> Result<Output> {
    emit::ensure_distinct_files(&args.reporting.emit)?;
    let mut runs = Vec::new();
    for file in &args.input.files {
        let problems = problem::source::read_all(file, &args.input.wanted(&[]))?;
        runs.extend(problems.into_iter().map(|problem| Run::unproved(problem, None)));
    }
    let include = args.input.include.clone();
    let request =
        Request { include, policy: Policy { is_check: true, ..Policy::default() }, ..Request::default() };
    let verdicts = describe::judge_all(&runs, &request);
    Details::send(|| Details::of_verdicts(&verdicts));

    let status = verdict::combined_status(&verdicts);
    let render = |format, style| match format {
        ReportFormat::Human => Ok(render_human(&runs, style)),
        ReportFormat::Short => Ok(render_short(&runs)),
        ReportFormat::Json => Ok(render_json(&runs)?),
        ReportFormat::Jsonl => Ok(render_jsonl(&runs, status.code())?),
        ReportFormat::Github
        | ReportFormat::GithubSummary
        | ReportFormat::Sarif
        | ReportFormat::Junit
        | ReportFormat::Html => describe::render(format.into(), &runs, &verdicts, &request, style),
    };
    let plain = Style { is_colored: false, ..style };
    let emitted = emit::emit_all(&args.reporting, |format| render(format, plain));
    Ok(Output { text: render(args.reporting.format, style)?, status: status.and(emitted) })
}

fn render_human(runs: &[Run], style: Style) -> String {
    let mut out = String::new();
    for Run { problem, .. } in runs {
        if style.detail > 0 {
            out.push_str(&module_diagnostics(problem, &problem.diagnostics, style));
        }
        let conclusion = if problem.has_errors() {
            counted(problem.diagnostics.len(), "diagnostic")
        } else {
            "no errors; nothing was proved".to_owned()
        };
        let _ = writeln!(out, "{}: {conclusion}", problem.file.display());
    }
    out
}

fn render_short(runs: &[Run]) -> String {
    let mut out = String::new();
    for Run { problem, .. } in runs {
        for diagnostic in &problem.diagnostics {
            let _ = writeln!(
                out,
                "{}",
                problem.unnamed.describe(&format_diagnostic(&problem.sources, diagnostic))
            );
        }
    }
    out
}

/// The report of `check --format json`.
#[derive(Serialize, JsonSchema)]
pub(crate) struct Report<'a> {
    /// Incremented on each incompatible change to this format.
    schema_version: u32,
    files: Vec<File<'a>>,
}

/// The diagnostics of one file.
#[derive(Serialize, JsonSchema)]
struct File<'a> {
    /// The file as the user named it.
    name: String,
    /// Whether it has no errors.
    well_formed: bool,
    diagnostics: Vec<json::Message<'a>>,
}

/// A line of `check --format jsonl`.
#[derive(Serialize, JsonSchema)]
#[serde(tag = "type", rename_all = "kebab-case")]
pub(crate) enum Line<'a> {
    /// An error or warning.
    Diagnostic {
        /// The diagnostic.
        #[serde(flatten)]
        message: json::Message<'a>,
    },
    /// The summary of a file, which follows its diagnostics.
    File {
        /// The file as the user named it.
        name: String,
        /// Whether it has no errors.
        well_formed: bool,
    },
    /// The last line.
    Summary {
        /// Incremented on each incompatible change to this format.
        schema_version: u32,
        /// The exit code of the run.
        exit_code: u8,
    },
}

fn render_json(runs: &[Run]) -> serde_json::Result<String> {
    let files = runs
        .iter()
        .map(|Run { problem, .. }| File {
            name: problem.file.display().to_string(),
            well_formed: !problem.has_errors(),
            diagnostics: problem.diagnostics.iter().map(|it| json::message(&problem.sources, it)).collect(),
        })
        .collect();
    let mut text = serde_json::to_string_pretty(&Report { schema_version: json::SCHEMA_VERSION, files })?;
    text.push('\n');
    Ok(text)
}

fn render_jsonl(runs: &[Run], exit_code: u8) -> serde_json::Result<String> {
    let mut lines = Vec::new();
    for Run { problem, .. } in runs {
        let messages = problem.diagnostics.iter().map(|it| json::message(&problem.sources, it));
        lines.extend(messages.map(|message| Line::Diagnostic { message }));
        lines.push(Line::File {
            name: problem.file.display().to_string(),
            well_formed: !problem.has_errors(),
        });
    }
    lines.push(Line::Summary { schema_version: json::SCHEMA_VERSION, exit_code });
    let lines: serde_json::Result<Vec<String>> = lines.iter().map(serde_json::to_string).collect();
    Ok(lines?.join("\n") + "\n")
}
