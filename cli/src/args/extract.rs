//! The arguments of `extract`.

use std::path::PathBuf;

use clap::Args;

use super::{CacheOptions, Input, SolverOptions};

/// Arguments of `extract`.
#[derive(Clone, Debug, Args)]
pub struct Extract {
    /// The module.
    #[command(flatten)]
    pub input: Input,
    /// Write the crate to this directory
    #[arg(long, value_name = "DIR")]
    pub out: PathBuf,
    /// The specification to extract [default: `Spec`, or the configuration's]
    #[arg(long, value_name = "NAME")]
    pub spec: Option<String>,
    /// Add a copy of the runtime crate, and implement its trait
    #[arg(long)]
    pub with_runtime: bool,
    /// Implement the trait of the runtime crate, which is in this directory
    #[arg(long, value_name = "DIR", conflicts_with = "with_runtime")]
    pub runtime: Option<PathBuf>,
    /// Prove only locality, and assume the module's own theorems
    #[arg(long)]
    pub assume_theorems: bool,
    /// Solver options.
    #[command(flatten)]
    pub solving: SolverOptions,
    /// Cache options.
    #[command(flatten)]
    pub caching: CacheOptions,
}
