//! The job summary for GitHub Actions: a Markdown table with a row per module, then all findings (errors,
//! warnings and notes), since GitHub shows only some of them as annotations.

use std::fmt::Write as _;

use engine::driver::Run;

use super::findings::ranked_findings;
use super::short::format_diagnostic;
use super::text::{format_resource_units, format_seconds, verdict_line};
use super::totals::Totals;
use super::{Request, exit_status};

/// Renders the summary of all runs.
pub fn render(runs: &[Run], request: &Request) -> String {
    let mut out = "### paxprove\n\n".to_owned();
    out.push_str("| Module | Verdict | Obligations | Proved by | Cost | Time | Costliest |\n");
    out.push_str("| --- | --- | ---: | --- | ---: | ---: | --- |\n");
    for run in runs {
        let cells = cells(run, request).map(|cell| escape_cell(&cell));
        let _ = writeln!(out, "| {} |", cells.join(" | "));
    }
    let found = ranked_findings(runs, request);
    if !found.is_empty() {
        out.push_str("\nFindings, most important first:\n\n");
    }
    for (run, finding) in found {
        let _ = writeln!(out, "- {}", code_span(&format_diagnostic(&run.front.sources, &finding.diagnostic)));
    }
    // The next step's summary is appended to the same file.
    out.push('\n');
    out
}

fn cells(run: &Run, request: &Request) -> [String; 7] {
    let module = run.front.ast.name.text.clone();
    let time = format_seconds(run.front.times.total());
    let none = String::new;
    let verdict = if request.is_check && !run.front.has_errors() {
        "no errors; nothing was proved".to_owned()
    } else {
        verdict_line(run, exit_status(run, request))
    };
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.front.decomposition) else {
        return [module, verdict, none(), none(), none(), time, none()];
    };
    let totals = Totals::of(proof);
    let n_needed = totals.needed.len();
    let costliest = totals.costliest(proof).first().map_or_else(none, |idx| {
        format!(
            "{} [{}]",
            code_span(&decomposition.tree.obligations[*idx].id),
            format_resource_units(proof.attempts[idx].rlimit)
        )
    });
    let obligations = format!("{} of {n_needed} proved", totals.n_proved());
    [
        module,
        verdict,
        obligations,
        totals.format_methods(),
        format_resource_units(totals.rlimit),
        time,
        costliest,
    ]
}

/// Formats text as a Markdown code span.
fn code_span(text: &str) -> String {
    // Names are unaffected: they contain no newline or backtick.
    format!("`{}`", text.replace('`', "'").replace(['\r', '\n'], " "))
}

/// Escapes text for a table cell.
fn escape_cell(text: &str) -> String {
    text.replace('|', "\\|").replace(['\r', '\n'], " ")
}
