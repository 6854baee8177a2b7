//! The arguments for the kernel, the independent proof checker: those of `prove`, and those of `confirm`.

use std::path::PathBuf;

use clap::Args;
use verdict::gate::Demand;

use super::{Input, TableFormat};

/// Whether the kernel confirms a proof.
#[derive(Clone, Debug, Args)]
pub struct KernelOptions {
    /// Give the kernel no limit and no cache, and exit 0 only if it confirms every theorem
    #[arg(long, conflicts_with_all = ["only", "shard", "no_kernel"], help_heading = None::<&str>, hide_short_help = true)]
    pub kernel: bool,
    /// Whether a proof counts without it.
    #[command(flatten)]
    pub waiver: Waiver,
    /// Write a certificate for `paxprove confirm` to this file; implies --kernel
    #[arg(long, value_name = "FILE", conflicts_with_all = ["only", "shard", "no_kernel"], help_heading = None::<&str>, hide_short_help = true)]
    pub certificate: Option<PathBuf>,
}

impl KernelOptions {
    /// What the kernel must check.
    pub fn demand(&self) -> Demand {
        if self.kernel || self.certificate.is_some() { Demand::Strict } else { self.waiver.demand() }
    }
}

/// Whether a proof counts without the kernel.
#[derive(Clone, Debug, Args)]
pub struct Waiver {
    /// Accept proofs without the kernel's check
    #[arg(long, help_heading = None::<&str>, hide_short_help = true)]
    pub no_kernel: bool,
}

impl Waiver {
    /// What the kernel must check.
    pub fn demand(&self) -> Demand {
        if self.no_kernel { Demand::Waived } else { Demand::Usual }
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
