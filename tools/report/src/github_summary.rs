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
    let module = escape_markup(&run.front.ast.name.text);
    let time = format_seconds(run.front.times.total());
    let none = String::new;
    let verdict = if request.is_check && !run.front.has_errors() {
        "no errors; nothing was proved".to_owned()
    } else {
        escape_markup(&verdict_line(run, exit_status(run, request)))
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

/// Escapes text that may quote the module, so that it is shown as it is. Pairs of backticks stay code spans, in
/// which nothing is markup.
fn escape_markup(text: &str) -> String {
    let parts: Vec<&str> = text.split('`').collect();
    let mut escaped = String::new();
    for (position, part) in parts.iter().enumerate() {
        let follows_opening_backtick = position % 2 == 1;
        if follows_opening_backtick && position + 1 < parts.len() && !part.is_empty() {
            // Two backticks in a row would be one longer delimiter.
            let separator = if escaped.ends_with('`') { " " } else { "" };
            let _ = write!(escaped, "{separator}`{part}`");
            continue;
        }
        let characters: Vec<char> = part.chars().collect();
        for (index, character) in characters.iter().enumerate() {
            let follows_letter = index > 0 && characters[index - 1].is_alphanumeric();
            let is_inside_word =
                follows_letter && characters.get(index + 1).is_some_and(|it| it.is_alphanumeric());
            if "\\*[]<>&~$".contains(*character) || (*character == '_' && !is_inside_word) {
                escaped.push('\\');
            }
            escaped.push(*character);
        }
    }
    escaped
}

/// Escapes text for a table cell.
fn escape_cell(text: &str) -> String {
    text.replace('|', "\\|").replace(['\r', '\n'], " ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_of_a_module_is_no_markup() {
        let rows = [
            ("PROVED for all sizes: ring_buffer", "PROVED for all sizes: ring_buffer"),
            ("`x[i] < 3` is false", "`x[i] < 3` is false"),
            ("too <b>late</b>", r"too \<b\>late\</b\>"),
            (r"[a](b) _c_ \*", r"\[a\](b) \_c\_ \\\*"),
            ("`a``<b>`", "`a` `<b>`"),
            ("a `<b>", r"a \<b\>"),
        ];
        for (text, expected) in rows {
            assert_eq!(escape_markup(text), expected);
        }
    }
}
