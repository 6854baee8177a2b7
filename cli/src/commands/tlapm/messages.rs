//! The messages of `tlapm`. All but the summary go to standard error.

use std::fmt::Write as _;
use std::io::{self, Write as _};

use lang::diag::Diagnostic;
use lang::source::Span;
use problem::Problem;
use untyped_prover::written::one_file::{Assumed, FileResults, IncompleteTheorem};
use verdict::wording::counted;

use crate::commands::sanitize::sanitize_for_terminal;

const ERROR: &str = "[ERROR]";
const WARNING: &str = "[WARNING]";
const INFO: &str = "[INFO]";

/// The messages about one module.
pub(super) struct Messages<'a> {
    pub(super) problem: &'a Problem,
    /// Whether the Toolbox's messages are printed too.
    pub(super) is_toolbox: bool,
}

/// A line and a column, both from 1.
type Position = (usize, usize);

/// Writes a line. If standard error is gone, the exit code still gives the result.
pub(super) fn print(text: &str) {
    let _ = writeln!(io::stderr(), "{}", sanitize_for_terminal(text));
}

impl Messages<'_> {
    /// The errors that keep a module from being checked.
    pub(super) fn errors(&self, errors: &[Diagnostic]) {
        for error in errors {
            self.at(error.primary.span, "Error", &explanation(error));
            let message = format!("{}\n\n{}", self.location(error.primary.span), error.message);
            self.to_toolbox(&[("type", "warning"), ("msg", &message)]);
        }
    }

    /// Tells the Toolbox of the obligations.
    pub(super) fn announce(&self, obligations: &[Span]) {
        for (id, span) in (1..).zip(obligations) {
            self.obligation_status(id, *span, &[("status", "to be proved")]);
        }
        self.to_toolbox(&[("type", "obligationsnumber"), ("count", &obligations.len().to_string())]);
    }

    /// The text of `--summary`.
    pub(super) fn summary(&self, n_obligations: usize, incomplete: &[IncompleteTheorem]) -> String {
        let mut out = format!("---- summary of module {:?} ----\n", self.problem.ast.name.text);
        let _ = writeln!(out, "  obligations_count = {n_obligations}");
        for (kind, count) in [("missing", n_missing(incomplete)), ("omitted", n_omitted(incomplete))] {
            if count > 0 {
                let _ = writeln!(out, "  {kind}_proofs_count = {count}");
            }
        }

        let mut n_missing = 0;
        let mut n_omitted = 0;
        for theorem in incomplete {
            let (line, column) = self.problem.sources.line_col(theorem.span);
            let _ =
                writeln!(out, "  ---- incomplete proof of theorem at line {line}, character {column} ----");
            for (kind, gaps, number) in
                [("missing", &theorem.missing, &mut n_missing), ("omitted", &theorem.omitted, &mut n_omitted)]
            {
                if !gaps.is_empty() {
                    let _ = writeln!(out, "    {kind}_proofs_count = {}", gaps.len());
                }
                for gap in gaps {
                    *number += 1;
                    let _ = writeln!(out, "    {kind}_proof_{number} at {}", self.range(*gap));
                }
            }
            out.push_str("  ====\n");
        }
        out + "====\n"
    }

    /// The proofs that are missing or omitted: errors if the run is strict, and otherwise warnings.
    pub(super) fn gaps(&self, incomplete: &[IncompleteTheorem], is_strict: bool, lists_each: bool) {
        let severity = if is_strict { ERROR } else { WARNING };
        for theorem in incomplete.iter().filter(|_| lists_each) {
            for (kind, gaps) in [("Missing", &theorem.missing), ("Omitted", &theorem.omitted)] {
                for gap in gaps {
                    print(&format!("{kind} proof at {}", self.location(*gap)));
                }
            }
        }
        if !incomplete.is_empty() {
            let message = format!(
                "Proof incomplete in module {:?}: {} missing, {} omitted proof step(s).",
                self.problem.ast.name.text,
                n_missing(incomplete),
                n_omitted(incomplete)
            );
            self.at(self.problem.ast.span, severity, &message);
        }
    }

    pub(super) fn nothing_selected(&self, is_strict: bool) {
        let severity = if is_strict { ERROR } else { WARNING };
        self.at(self.problem.ast.span, severity, "No proof obligation found for the selected target.");
    }

    /// What is assumed, each obligation that is not proved as written, and their number.
    pub(super) fn results(&self, obligations: &[Span], results: &FileResults, is_strict: bool) {
        for Assumed { name, span, lacks_proof } in &results.assumed {
            let name = if name.is_empty() { String::new() } else { format!(" {name}") };
            if *lacks_proof && is_strict {
                self.at(*span, ERROR, &format!("The cited theorem{name} has no complete proof."));
            } else {
                self.at(*span, WARNING, &format!("Assumed without a proof in this run: the theorem{name}."));
            }
        }

        let mut n_failed = 0;
        for ((id, span), result) in (1..).zip(obligations).zip(&results.obligations) {
            let remark = result.remark.as_ref().map_or_default(explanation);
            if result.holds {
                self.obligation_status(
                    id,
                    *span,
                    &[("status", "proved"), ("prover", "smt"), ("already", "false")],
                );
                if !remark.is_empty() {
                    self.at(*span, WARNING, &remark);
                }
            } else {
                n_failed += 1;
                let fields = [
                    ("status", "failed"),
                    ("prover", "smt"),
                    ("reason", "false"),
                    ("already", "false"),
                    ("obl", &remark),
                ];
                self.obligation_status(id, *span, &fields);
                self.at(*span, ERROR, &format!("Could not prove or check:\n  {remark}"));
            }
        }

        let module = self.problem.ast.span;
        // The plural is that of `tlapm`, for scripts that read this line.
        let noun = if obligations.len() > 1 { "obligations" } else { "obligation" };
        if let Some(error) = &results.contradiction {
            self.at(error.primary.span, ERROR, &explanation(error));
            self.at(
                module,
                ERROR,
                &format!("{} may hold only vacuously.", counted(obligations.len(), "obligation")),
            );
        } else if n_failed == 0 {
            self.at(module, INFO, &format!("All {} {noun} proved.", obligations.len()));
        }
        if n_failed > 0 {
            self.at(module, ERROR, &format!("{n_failed}/{} {noun} failed.", obligations.len()));
            print(&format!(
                "There were backend errors processing module `{:?}`.",
                self.problem.ast.name.text
            ));
        }
    }

    fn at(&self, span: Span, severity: &str, message: &str) {
        print(&format!("{}:\n{severity}: {}", self.location(span), self.problem.unnamed.describe(message)));
    }

    fn obligation_status(&self, id: usize, span: Span, status: &[(&str, &str)]) {
        let ((first_line, first_column), (last_line, end_column)) = self.ends(span);
        let id = id.to_string();
        let location = format!("{first_line}:{first_column}:{last_line}:{end_column}");
        self.to_toolbox(&[&[("type", "obligation"), ("id", &id), ("loc", &location)], status].concat());
    }

    fn to_toolbox(&self, fields: &[(&str, &str)]) {
        if self.is_toolbox {
            // Text of a module must not end the message.
            let lines =
                fields.iter().map(|(name, value)| format!("@!!{name}:{}\n", value.replace("@!!", "@ !!")));
            print(&format!("@!!BEGIN\n{}@!!END\n", lines.collect::<String>()));
        }
    }

    fn location(&self, span: Span) -> String {
        format!("File {:?}, {}", self.problem.sources.files[span.file].name, self.range(span))
    }

    fn range(&self, span: Span) -> String {
        let ((first_line, first_column), (last_line, end_column)) = self.ends(span);
        let last_column = end_column - 1;
        if first_line != last_line {
            format!(
                "line {first_line}, character {first_column} to line {last_line}, character {last_column}"
            )
        } else if first_column < last_column {
            format!("line {first_line}, characters {first_column}-{last_column}")
        } else {
            format!("line {first_line}, character {first_column}")
        }
    }

    /// The first position of a span, and the one after its last.
    fn ends(&self, span: Span) -> (Position, Position) {
        let sources = &self.problem.sources;
        (sources.line_col(span), sources.line_col(Span { start: span.end, ..span }))
    }
}

/// The message of a diagnostic, with its notes and its help indented below.
fn explanation(diagnostic: &Diagnostic) -> String {
    let details = diagnostic.notes.iter().chain(&diagnostic.help).flat_map(|text| text.lines());
    [diagnostic.message.as_str()].into_iter().chain(details).collect::<Vec<_>>().join("\n  ")
}

fn n_missing(incomplete: &[IncompleteTheorem]) -> usize {
    incomplete.iter().map(|theorem| theorem.missing.len()).sum()
}

fn n_omitted(incomplete: &[IncompleteTheorem]) -> usize {
    incomplete.iter().map(|theorem| theorem.omitted.len()).sum()
}
