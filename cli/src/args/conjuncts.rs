//! The arguments of `try`.

use std::path::PathBuf;

use clap::{Args, ValueEnum};
use solver::backend::DEFAULT_MEMORY_MB;

use super::{CacheOptions, Waiver};

/// Arguments of `try`.
#[derive(Clone, Debug, Args)]
#[command(after_help = "Definitions named `Conjunct1`, `Conjunct2` and so on are always judged.\n\
                        Exit codes: 0 all proved; 1 one is false; 2 usage, syntax or sort error; 3 otherwise.")]
pub struct Try {
    /// The module, `.pax` or `.tla`
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// The conjuncts.
    #[command(flatten)]
    pub given: Conjuncts,
    /// Try to prove the other formulas although one has a counterexample, as with `--format json`
    #[arg(long)]
    pub all: bool,
    /// Give the open steps or obligations with this id or glob a larger budget, and show only these; may be repeated
    #[arg(long, value_name = "ID")]
    pub only: Vec<String>,
    /// Scale of the budget, in seconds; the run ends after four times as long
    #[arg(long, value_name = "S", default_value_t = engine::options::Options::default().search, value_parser = clap::value_parser!(u32).range(1..))]
    pub search: u32,
    /// Save the new conjuncts that are not false in the module, with a backup, and their proof in `FILE.paxproof`
    #[arg(long)]
    pub write: bool,
    /// If steps stay open, save the conjuncts and a lemma for each of those steps, to be proved by hand
    #[arg(long)]
    pub skeleton: bool,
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
    /// Memory limit for each solver process, in megabytes
    #[arg(long, value_name = "MB", default_value_t = DEFAULT_MEMORY_MB, value_parser = clap::value_parser!(u32).range(1..))]
    pub memory: u32,
    /// Whether a proof counts without the kernel.
    #[command(flatten)]
    pub waiver: Waiver,
    /// Cache options.
    #[command(flatten)]
    pub caching: CacheOptions,
}

/// The conjuncts that `try` judges.
#[derive(Clone, Debug, Args)]
pub struct Conjuncts {
    /// State predicates in TLA+, or names of definitions
    #[arg(value_name = "CONJUNCT")]
    pub conjuncts: Vec<String>,
    /// Read more conjuncts and definitions from FILE: each starts at the left margin, and goes on over indented lines
    #[arg(long, value_name = "FILE")]
    pub from: Option<PathBuf>,
}

/// The output format of `try`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum AnswerFormat {
    /// Human-readable text.
    #[value(alias = "text")]
    Human,
    /// JSON.
    Json,
}
