//! Arguments of `baseline`. A solver stage is one attempt at a query, with its own hypotheses and budget.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use engine::options::Options;

use super::{CacheOptions, Input, SolverLimits, TableFormat, Waiver};

/// Arguments of `baseline`.
#[derive(Clone, Debug, Args)]
#[command(
    after_help = "A baseline records a module's obligations, how each is discharged, and its cost. It is \
                  meant for review and version control: `specs/x.baseline` for `specs/x.pax`.\n\
                  Exit codes of `check`: 0 no regression; 6 a statement has changed, or the proof costs much more or covers less; \
                  1, 3, 7 as for `prove`; 3 also if a required comparison is not possible; 2 the baseline \
                  is missing or unreadable."
)]
pub struct Baseline {
    /// The subcommand.
    #[command(subcommand)]
    pub action: Action,
}

/// The subcommands of `baseline`.
#[derive(Clone, Debug, Subcommand)]
pub enum Action {
    /// Prove each module, and record its obligations and their costs
    Write(Write),
    /// Prove each module, and fail if a statement has changed, coverage was lost, or it costs much more
    Check(Compare),
    /// Prove each module, and show all differences from the baseline without failing on them
    Diff(Compare),
}

/// Arguments common to the subcommands of `baseline`.
#[derive(Clone, Debug, Args)]
#[command(mut_arg("rlimit", |arg| arg
    .help("Budget of the largest solver stage, in Z3 resource units; default: the recorded budget")))]
pub struct BaselineOptions {
    /// The input files.
    #[command(flatten)]
    pub input: Input,
    /// The baseline file, for a single module; default: next to the module
    #[arg(long, value_name = "FILE")]
    pub baseline: Option<PathBuf>,
    /// The limits of the solver.
    #[command(flatten)]
    pub limits: SolverLimits,
    /// Seconds of counterexample search for each unproved obligation; 0 disables the search
    #[arg(long, value_name = "S", default_value_t = 10)]
    pub search: u32,
    /// Check the written proofs, and fail unless each step holds; a theorem with one gets no other proof
    #[arg(long)]
    pub require_steps: bool,
    /// Whether a proof counts without the kernel.
    #[command(flatten)]
    pub waiver: Waiver,
    /// Cache options.
    #[command(flatten)]
    pub caching: CacheOptions,
}

impl BaselineOptions {
    /// Converts to the engine's options, with the default seed.
    pub fn options(&self) -> Options {
        Options { search: self.search, ..self.limits.options() }
    }
}

/// Arguments of `baseline write`.
#[derive(Clone, Debug, Args)]
pub struct Write {
    /// The modules and solver options.
    #[command(flatten)]
    pub subject: BaselineOptions,
}

/// Arguments of `baseline check` and `baseline diff`.
#[derive(Clone, Debug, Args)]
pub struct Compare {
    /// The modules and solver options.
    #[command(flatten)]
    pub subject: BaselineOptions,
    /// Warn if the median cost of a changed query exceeds X times the recorded median
    #[arg(long, value_name = "X", default_value_t = 3.0, value_parser = ratio)]
    pub warn_ratio: f64,
    /// Fail if the median cost of a changed query exceeds both X times the recorded median and `--floor`
    #[arg(long, value_name = "X", default_value_t = 5.0, value_parser = ratio)]
    pub max_ratio: f64,
    /// Fail if the recorded obligations together cost over X times as much, and over `--floor` more
    #[arg(long, value_name = "X", default_value_t = 1.5, value_parser = ratio)]
    pub max_total: f64,
    /// Fail if the number of obligations or their total cost, new ones included, exceeds X times the recorded one;
    /// default: fail if the number grows by a fifth
    #[arg(long, value_name = "X", value_parser = ratio)]
    pub max_growth: Option<f64>,
    /// Also fail if a theorem that is recorded as confirmed is now only checked by a complete search
    #[arg(long, conflicts_with = "no_kernel")]
    pub require_confirmed: bool,
    /// Fail if the baseline has no statements or scopes, or has the costs of another solver or encoding
    #[arg(long)]
    pub require_comparable: bool,
    /// Never fail on costs of at most N resource units
    #[arg(long, value_name = "N", default_value_t = 50_000)]
    pub floor: u64,
    /// The output format
    #[arg(long, value_enum, default_value_t = TableFormat::Text)]
    pub format: TableFormat,
}

/// Parses a ratio of at least 1.
fn ratio(text: &str) -> Result<f64, String> {
    let ratio: f64 = text.parse().map_err(|_| format!("`{text}` is not a number"))?;
    if ratio.is_finite() && ratio >= 1.0 { Ok(ratio) } else { Err("must be at least 1".to_owned()) }
}
