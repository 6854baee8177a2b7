//! The arguments of `conform`.

use std::path::PathBuf;

use clap::Args;

use super::{ExplanationFormat, setting};

/// Arguments of `conform`.
#[derive(Clone, Debug, Args)]
#[command(after_help = "A log has one JSON object on each line, such as \
                  {\"action\": \"Vote\", \"args\": {\"n\": 1}, \"state\": {\"round\": 2}}, or is an ITF trace. \
                  Whatever a line leaves out is searched for.\n\
                  Exit codes: 0 the log is a behavior of the specification; 1 it is not; 2 usage, syntax or \
                  configuration error, or a truncated or malformed log; 3 the search was incomplete; \
                  4 the log is empty.")]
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
    /// Give up when the values in the states exceed MB megabytes
    #[arg(long, value_name = "MB", default_value_t = 2048, value_parser = clap::value_parser!(u32).range(1..))]
    pub memory: u32,
    /// The output format
    #[arg(long, value_enum, default_value_t = ExplanationFormat::Human)]
    pub format: ExplanationFormat,
}
