//! The job summary for GitHub Actions: a Markdown table with a row per module, then all findings (errors,
//! warnings and notes), since GitHub shows only some of them as annotations.

use std::fmt::Write as _;

use verdict::wording::{format_resource_units, format_seconds};
use verdict::{Verdict, ranked_findings};

use crate::diagnostics::format_diagnostic;

/// Renders the summary of all modules.
pub fn render(verdicts: &[Verdict], show_all: bool) -> String {
    let mut out = "### paxprove\n\n".to_owned();
    out.push_str("| Module | Verdict | Obligations | Proved by | Cost | Time | Costliest |\n");
    out.push_str("| --- | --- | ---: | --- | ---: | ---: | --- |\n");
    for verdict in verdicts {
        let cells = cells(verdict).map(|cell| escape_cell(&cell));
        let _ = writeln!(out, "| {} |", cells.join(" | "));
    }
    let found = ranked_findings(verdicts, show_all);
    if !found.is_empty() {
        out.push_str("\nFindings, most important first:\n\n");
    }
    for (verdict, finding) in found {
        let _ = writeln!(out, "- {}", code_span(&format_diagnostic(&verdict.sources, &finding.diagnostic)));
    }
    // The next step's summary is appended to the same file.
    out.push('\n');
    out
}

fn cells(verdict: &Verdict) -> [String; 7] {
    let module = escape_markup(&verdict.name);
    let time = format_seconds(verdict.times.total());
    let none = String::new;
    let line = if verdict.policy().is_check && verdict.n_errors() == 0 {
        "no errors; nothing was proved".to_owned()
    } else {
        escape_markup(&verdict.line())
    };
    let Some(proof) = &verdict.proof else { return [module, line, none(), none(), none(), time, none()] };

    let totals = &proof.totals;
    let costliest = totals.costliest.first().map(|number| &proof.obligations[number]);
    let costliest = costliest
        .map_or_default(|it| format!("{} [{}]", code_span(&it.id), format_resource_units(it.cost.rlimit)));
    let obligations = format!("{} of {} proved", totals.n_proved(), totals.n_needed);
    [
        module,
        line,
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
