//! The arguments for the kernel, the independent proof checker: those of `prove`, and those of `confirm`.

use std::path::PathBuf;

use clap::Args;

use super::{Input, TableFormat};

/// Whether the kernel confirms a proof.
#[derive(Clone, Debug, Args)]
pub struct KernelOptions {
    /// Give the kernel no limit and no cache, and exit 0 only if it confirms every theorem
    #[arg(long, conflicts_with_all = ["only", "shard"], help_heading = None::<&str>, hide_short_help = true)]
    pub kernel: bool,
    /// Do not run the kernel, which by default confirms the proved theorems within a budget
    #[arg(long, conflicts_with_all = ["kernel", "certificate"], help_heading = None::<&str>, hide_short_help = true)]
    pub no_kernel: bool,
    /// Write a certificate for `paxprove confirm` to this file; implies --kernel
    #[arg(long, value_name = "FILE", conflicts_with_all = ["only", "shard"], help_heading = None::<&str>, hide_short_help = true)]
    pub certificate: Option<PathBuf>,
}

impl KernelOptions {
    /// Whether the run fails unless the kernel confirms every theorem.
    pub fn is_required(&self) -> bool {
        self.kernel || self.certificate.is_some()
    }
}

/// Arguments of `confirm`.
#[derive(Clone, Debug, Args)]
pub struct Confirm {
    /// The module.
    #[command(flatten)]
    pub input: Input,
    /// The certificate that `paxprove FILE --certificate` wrote
    #[arg(long, value_name = "FILE")]
    pub certificate: PathBuf,
    /// Reject a certificate that adds assumptions or type premises
    #[arg(long)]
    pub strict: bool,
    /// Number of solver processes; default: all cores
    #[arg(short, long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    pub jobs: Option<u16>,
    /// The output format
    #[arg(long, value_enum, default_value_t = TableFormat::Text)]
    pub format: TableFormat,
}
