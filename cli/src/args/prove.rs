//! The arguments of `prove`.

use std::path::PathBuf;

use clap::Args;
use problem::shard::Shard;
use project::configuration::ApalacheOptions;

use super::{CacheOptions, Input, KernelOptions, OutputOptions, SolverOptions};

/// Arguments of `prove`.
#[derive(Clone, Debug, Args)]
pub struct Prove {
    /// The input files.
    #[command(flatten)]
    pub input: Input,
    /// The behaviors, where they are not those of the configuration.
    #[command(flatten)]
    pub apalache: ApalacheArguments,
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
    /// Keep the proofs in `FILE.paxproof`, from which later runs replay them without a search
    #[arg(long, conflicts_with_all = ["only", "shard", "no_kernel"], help_heading = None::<&str>, hide_short_help = true)]
    pub write: bool,
    /// Kernel options.
    #[command(flatten)]
    pub kernel: KernelOptions,
}

/// The options with which Apalache names what to check. A saved run or a certificate does not record them.
#[derive(Clone, Debug, Args)]
#[group(multiple = true, conflicts_with_all = ["shard", "save", "certificate", "write"])]
pub struct ApalacheArguments {
    /// The initial predicate, in place of the configured specification
    #[arg(long, value_name = "NAME", value_parser = identifier, hide_short_help = true)]
    pub init: Option<String>,
    /// The next-state action, in place of the configured specification
    #[arg(long, value_name = "NAME", value_parser = identifier, hide_short_help = true)]
    pub next: Option<String>,
    /// Assume this predicate of the constants
    #[arg(long, value_name = "NAME", value_parser = identifier, hide_short_help = true)]
    pub cinit: Option<String>,
    /// Prove predicates in every state, and actions in every step, in place of the configured properties
    #[arg(long, value_name = "NAME,...", value_parser = identifier, value_delimiter = ',')]
    #[arg(conflicts_with = "invariants", hide_short_help = true)]
    pub inv: Vec<String>,
}

impl ApalacheArguments {
    /// Converts to the engine's description.
    pub fn options(&self) -> ApalacheOptions {
        ApalacheOptions {
            init: self.init.clone(),
            next: self.next.clone(),
            constants: self.cinit.clone(),
            invariants: self.inv.clone(),
        }
    }
}

/// Parses the name of a definition.
fn identifier(text: &str) -> Result<String, String> {
    let is_name = !text.is_empty() && text.chars().all(|letter| letter.is_alphanumeric() || letter == '_');
    if is_name { Ok(text.to_owned()) } else { Err("expected the name of a definition".to_owned()) }
}

impl Prove {
    /// How written proofs are checked.
    pub fn step_options(&self) -> problem::written::StepOptions {
        problem::written::StepOptions {
            is_required: self.require_steps,
            is_uncached: self.kernel.demand() == verdict::gate::Demand::Strict,
        }
    }
}

/// Parses a value of `--deny`.
fn warning_code(text: &str) -> Result<String, String> {
    if text == verdict::ALL_WARNINGS || project::stdlib::error_page(text).is_some() {
        Ok(text.to_owned())
    } else {
        Err("no diagnostic has this code; `paxprove explain` lists the codes".to_owned())
    }
}
