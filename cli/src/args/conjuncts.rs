//! The arguments of `try`.

use std::path::PathBuf;

use clap::{Args, ValueEnum};

use super::CacheOptions;

/// Arguments of `try`.
#[derive(Clone, Debug, Args)]
#[command(after_help = "Definitions named `Conjunct1`, `Conjunct2` and so on are always judged.\n\
                        Exit codes: 0 all proved; 1 one is false; 2 usage, syntax or sort error; 3 otherwise.")]
pub struct Try {
    /// The module, `.pax` or `.tla`
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// State predicates in TLA+, or names of definitions
    #[arg(value_name = "CONJUNCT")]
    pub conjuncts: Vec<String>,
    /// Read more conjuncts from FILE: each starts at the left margin, and goes on over indented lines
    #[arg(long, value_name = "FILE")]
    pub from: Option<PathBuf>,
    /// Save the new conjuncts that are not false in the module, and keep a backup next to it
    #[arg(long)]
    pub write: bool,
    /// Add DIR to the module search path
    #[arg(short = 'I', long = "include", value_name = "DIR")]
    pub include: Vec<PathBuf>,
    /// The TLC configuration; default: `FILE.cfg`, or a configuration inside FILE
    #[arg(long, value_name = "FILE")]
    pub config: Option<PathBuf>,
    /// Number of solver processes; default: all cores
    #[arg(short, long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    pub jobs: Option<u16>,
    /// Budget of the largest solver stage, in Z3 resource units
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    pub rlimit: Option<u32>,
    /// The output format
    #[arg(long, value_enum, default_value_t = AnswerFormat::Human)]
    pub format: AnswerFormat,
    /// Cache options.
    #[command(flatten)]
    pub caching: CacheOptions,
}

/// The output format of `try`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum AnswerFormat {
    /// Human-readable text.
    Human,
    /// JSON.
    Json,
}
