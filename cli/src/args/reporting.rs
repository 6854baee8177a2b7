//! Report formats and destinations, shared by several commands.

use std::path::PathBuf;

use clap::{Args, ValueEnum};
use describe::OutputFormat;

/// The formats in which a result is reported.
#[derive(Clone, Debug, Args)]
pub struct ReportOptions {
    /// The output format
    #[arg(long, value_enum, default_value_t = ReportFormat::Human)]
    pub format: ReportFormat,
    /// Also write the report to FILE in FORMAT; may be repeated
    #[arg(long, value_name = "FORMAT=FILE", value_parser = emit, hide_short_help = true)]
    pub emit: Vec<Emit>,
}

/// The format of a report.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum ReportFormat {
    /// Human-readable text.
    #[value(alias = "text")]
    Human,
    /// One line per diagnostic: `file:line:col: error[code]: message`.
    Short,
    /// JSON.
    Json,
    /// JSON Lines: one object per line.
    Jsonl,
    /// GitHub Actions annotations.
    Github,
    /// A GitHub Actions job summary, as a Markdown table.
    GithubSummary,
    /// SARIF 2.1.0, for code scanning and editors.
    Sarif,
    /// JUnit XML, for CI servers.
    Junit,
    /// An HTML page for browsing the proof.
    Html,
}

impl From<ReportFormat> for OutputFormat {
    fn from(format: ReportFormat) -> Self {
        match format {
            ReportFormat::Human => Self::Human,
            ReportFormat::Short => Self::Short,
            ReportFormat::Json => Self::Json,
            ReportFormat::Jsonl => Self::Jsonl,
            ReportFormat::Github => Self::Github,
            ReportFormat::GithubSummary => Self::GithubSummary,
            ReportFormat::Sarif => Self::Sarif,
            ReportFormat::Junit => Self::Junit,
            ReportFormat::Html => Self::Html,
        }
    }
}

/// One `--emit` argument: a report to write to a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Emit {
    /// The report's format.
    pub format: ReportFormat,
    /// The destination.
    pub file: PathBuf,
}

/// Parses `FORMAT=FILE`.
fn emit(text: &str) -> Result<Emit, String> {
    let (form, file) = text.split_once('=').ok_or("expected FORMAT=FILE")?;
    let format = ReportFormat::from_str(form, false).map_err(|_| {
        let all = ReportFormat::value_variants().iter().filter_map(ValueEnum::to_possible_value);
        let all: Vec<String> = all.map(|value| value.get_name().to_owned()).collect();
        format!("unknown format `{form}`; expected one of {}", all.join(", "))
    })?;
    match file {
        "" => Err("the file is missing".to_owned()),
        "-" => Err(format!("`-` is not a file: use `--format {form}`")),
        file => Ok(Emit { format, file: PathBuf::from(file) }),
    }
}

/// Arguments of `schema`.
#[derive(Clone, Debug, Args)]
pub struct Schema {
    /// The report whose schema to print
    #[arg(value_enum, default_value_t = SchemaOf::Json)]
    pub of: SchemaOf,
}

/// A report that has a schema.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum SchemaOf {
    /// `prove --format json`.
    Json,
    /// A line of `prove --format jsonl`.
    Jsonl,
    /// `check --format json`.
    CheckJson,
    /// A line of `check --format jsonl`.
    CheckJsonl,
    /// `vacuity --format json`.
    Vacuity,
    /// `model-check --format json`.
    #[value(alias = "simulate")]
    ModelCheck,
    /// `infer --format json`.
    Infer,
    /// `try --format json`.
    Try,
    /// `mutate --format json`.
    Mutate,
    /// A line of `mutate --out FILE`.
    MutateOut,
    /// `stability --format json`.
    Stability,
    /// `cross-check --format json`.
    #[value(alias = "certify")]
    CrossCheck,
    /// `validate-trace --format json`.
    #[value(alias = "conform")]
    ValidateTrace,
    /// A line of `--progress json`.
    Progress,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::args::Cli;
    use clap::Parser;

    #[test]
    fn reports_go_into_files() {
        let cli = Cli::try_parse_from(["paxprove", "a.pax", "--emit", "json=a=b.json", "--emit=sarif=c"]);
        let emit = |format, file: &str| Emit { format, file: PathBuf::from(file) };
        let expected = [emit(ReportFormat::Json, "a=b.json"), emit(ReportFormat::Sarif, "c")];
        assert_eq!(cli.unwrap().prove.output.reporting.emit, expected);
        for (wrong, why) in [
            ("json=-", "`-` is not a file: use `--format json`"),
            ("json=", "the file is missing"),
            ("json", "expected FORMAT=FILE"),
            ("jason=a", "unknown format `jason`; expected one of human, short, json, jsonl"),
        ] {
            let error = Cli::try_parse_from(["paxprove", "a.pax", "--emit", wrong]).unwrap_err();
            assert!(error.to_string().contains(why), "{error}");
        }
    }
}
