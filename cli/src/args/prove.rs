//! The arguments of `prove`.

use std::path::PathBuf;

use clap::Args;
use engine::shard::Shard;

use super::{CacheOptions, Input, KernelOptions, OutputOptions, SolverOptions};

/// Arguments of `prove`.
#[derive(Clone, Debug, Args)]
pub struct Prove {
    /// The input files.
    #[command(flatten)]
    pub input: Input,
    /// Solver options.
    #[command(flatten)]
    pub solving: SolverOptions,
    /// Cache options.
    #[command(flatten)]
    pub caching: CacheOptions,
    /// Output options.
    #[command(flatten)]
    pub output: OutputOptions,
    /// Prove only shard K of N, such as `2/4`; combine the shards with `merge`
    #[arg(
        long,
        value_name = "K/N",
        conflicts_with = "recheck",
        help_heading = "Sharding",
        hide_short_help = true
    )]
    pub shard: Option<Shard>,
    /// Save the solver results of this run to FILE, for `merge`
    #[arg(
        long,
        value_name = "FILE",
        conflicts_with = "recheck",
        help_heading = "Sharding",
        hide_short_help = true
    )]
    pub save: Option<PathBuf>,
    /// Use the solver to recheck the obligations that were proved without it
    #[arg(long, help_heading = None::<&str>, hide_short_help = true)]
    pub recheck: bool,
    /// Fail on a warning with this code, or on any with `warnings`; may be repeated
    #[arg(long, value_name = "CODE", value_parser = warning_code, help_heading = None::<&str>, hide_short_help = true)]
    pub deny: Vec<String>,
    /// Fail unless every written proof step holds, and prove no theorem in another way than it is written
    #[arg(long, help_heading = None::<&str>, hide_short_help = true)]
    pub require_steps: bool,
    /// Kernel options.
    #[command(flatten)]
    pub kernel: KernelOptions,
}

impl Prove {
    /// How written proofs are checked.
    pub fn step_options(&self) -> engine::written::StepOptions {
        engine::written::StepOptions {
            is_required: self.require_steps,
            is_uncached: self.kernel.is_required(),
        }
    }
}

/// Parses a value of `--deny`.
fn warning_code(text: &str) -> Result<String, String> {
    // Earlier releases have these two.
    if ["cited-formula", "cited-instance", report::caveats::ALL_WARNINGS].contains(&text)
        || engine::stdlib::error_page(text).is_some()
    {
        Ok(text.to_owned())
    } else {
        Err("no diagnostic has this code; `paxprove explain` lists the codes".to_owned())
    }
}
