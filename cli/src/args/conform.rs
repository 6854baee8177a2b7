//! The arguments of `conform`.

use std::path::PathBuf;

use clap::Args;
use conform::Regex;
use serde_json::Value as Json;
use solver::backend::DEFAULT_MEMORY_MB;

use super::{ExplanationFormat, setting};

/// Arguments of `conform`.
#[derive(Clone, Debug, Args)]
#[command(after_help = "A log has one JSON object on each line, such as \
                  {\"action\": \"Vote\", \"args\": {\"n\": 1}, \"state\": {\"round\": 2}}, or is a trace in \
                  ITF or from TLC. \
                  Whatever a line leaves out is searched for.\n\
                  Exit codes: 0 the log is a behavior of the specification; 1 it is not, or it violates an \
                  invariant; 2 usage, syntax or configuration error, or a truncated or malformed log; \
                  3 the search was incomplete; 4 the log is empty.")]
pub struct Conform {
    /// The module, `.pax` or `.tla`
    #[arg(value_name = "SPEC")]
    pub file: PathBuf,
    /// The logs, which are merged by their clocks; `-` is standard input
    #[arg(required = true, value_name = "TRACE")]
    pub logs: Vec<PathBuf>,
    /// Add DIR to the module search path
    #[arg(short = 'I', long = "include", value_name = "DIR")]
    pub include: Vec<PathBuf>,
    /// The TLC configuration with the constants; default: `SPEC.cfg`, or a configuration inside SPEC
    #[arg(long, value_name = "FILE")]
    pub config: Option<PathBuf>,
    /// Value of a constant, such as `Nodes={n1, n2}` or `Values=STRING`; may be repeated
    #[arg(long, value_name = "NAME=EXPR", value_parser = setting)]
    pub constant: Vec<(String, String)>,
    /// Do not check the invariants and properties of the configuration
    #[arg(long)]
    pub no_invariants: bool,
    /// An action that may be taken without a line in the log; may be repeated
    #[arg(long, value_name = "ACTION")]
    pub unlogged: Vec<String>,
    /// Allow N unlogged steps before each line, of any action if `--unlogged` names none; default: 8 with
    /// `--unlogged`, otherwise 0
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16))]
    pub max_unlogged: Option<u16>,
    /// Give up after N states without fitting a further line, and keep N states for backtracking
    #[arg(long, value_name = "N", default_value_t = 100_000, value_parser = clap::value_parser!(u32).range(1..))]
    pub max_states: u32,
    /// Give up when the values in the states exceed MB megabytes; a line may have 1/512 of that
    #[arg(long, value_name = "MB", default_value_t = DEFAULT_MEMORY_MB, value_parser = clap::value_parser!(u32).range(1..))]
    pub memory: u32,
    /// The output format
    #[arg(long, value_enum, default_value_t = ExplanationFormat::Human)]
    pub format: ExplanationFormat,
    /// The layout of the lines.
    #[command(flatten)]
    pub layout: LayoutArgs,
}

/// The options of `conform` that describe the lines of a log.
#[derive(Clone, Debug, Args)]
pub struct LayoutArgs {
    /// The key of the action; any KEY may be a path into nested objects, such as `fields.event`
    #[arg(long, value_name = "KEY", default_value = "action", help_heading = LAYOUT)]
    pub action_key: String,
    /// The key of the arguments; with `.`, they are the other keys of the line
    #[arg(long, value_name = "KEY", default_value = "args", help_heading = LAYOUT)]
    pub args_key: String,
    /// The key of the values of variables; with `.`, they are the keys of the line that name variables
    #[arg(long, value_name = "KEY", default_value = "state", help_heading = LAYOUT)]
    pub state_key: String,
    /// The key of the clock, which is a number or a timestamp
    #[arg(long, value_name = "KEY", default_value = "clock", help_heading = LAYOUT)]
    pub clock_key: String,
    /// Keys that are not read, separated by commas; may be repeated
    #[arg(long, value_name = "KEY", value_delimiter = ',', help_heading = LAYOUT)]
    pub skip_key: Vec<String>,
    /// Skip the lines that match; may be repeated
    #[arg(long, value_name = "REGEX", help_heading = LAYOUT)]
    pub skip_lines: Vec<Regex>,
    /// Skip the lines that do not match; may be repeated, and then one match is enough
    #[arg(long, value_name = "REGEX", help_heading = LAYOUT)]
    pub only_lines: Vec<Regex>,
    /// Skip the text that matches at the start of a line, such as `[^{]*`
    #[arg(long, value_name = "REGEX", help_heading = LAYOUT)]
    pub skip_prefix: Option<Regex>,
    /// Read the action NAME of the log as this action of the specification; may be repeated
    #[arg(long, value_name = "NAME=ACTION", value_parser = setting, help_heading = LAYOUT)]
    pub action_name: Vec<(String, String)>,
    /// Read `null` as this model value, string or JSON value
    #[arg(long, value_name = "VALUE", value_parser = json_or_string, help_heading = LAYOUT)]
    #[arg(allow_negative_numbers = true)]
    pub null: Option<Json>,
}

const LAYOUT: &str = "Layout of the logs";

#[expect(clippy::unnecessary_wraps, reason = "clap needs this signature")]
fn json_or_string(text: &str) -> Result<Json, !> {
    Ok(serde_json::from_str(text).unwrap_or_else(|_| text.into()))
}
