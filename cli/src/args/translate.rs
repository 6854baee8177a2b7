//! The arguments of `translate`.

use std::path::PathBuf;

use clap::{Args, ValueEnum};
use lang::pluscal;

/// Arguments of `translate`.
#[derive(Clone, Debug, Args)]
#[command(after_help = "The `PlusCal options (...)` of a file take precedence.\n\
                        Exit codes: 0 written or current; 1 not current, with `--check`; 2 an error.")]
#[expect(clippy::struct_excessive_bools, reason = "they are independent flags")]
pub struct Translate {
    /// Modules with a PlusCal algorithm
    #[arg(required = true, value_name = "FILE")]
    pub files: Vec<PathBuf>,
    /// Write nothing, and fail unless each translation is current
    #[arg(long)]
    pub check: bool,
    /// The fairness of the processes that have none of their own
    #[arg(long, value_enum)]
    pub fairness: Option<Fairness>,
    /// The same as `--fairness wf`, unless that option is given
    #[arg(long)]
    pub termination: bool,
    /// Add missing labels instead of reporting them
    #[arg(long)]
    pub label: bool,
    /// The prefix of added labels; default: `Lbl_`
    #[arg(long, value_name = "NAME")]
    pub label_root: Option<String>,
    /// Omit `Terminating` from `Next`, so that termination is a deadlock
    #[arg(long)]
    pub no_done_disjunct: bool,
    /// Wrap generated lists at this column; default: 78
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(60..))]
    pub line_width: Option<u16>,
}

/// The values of `--fairness`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Fairness {
    /// Weak fairness of each process.
    Wf,
    /// Strong fairness of each process.
    Sf,
    /// Weak fairness of `Next`.
    WfNext,
    /// None, even of the processes that are marked as fair.
    Nof,
}

impl Translate {
    /// Converts to the translator's options.
    pub fn options(&self) -> pluscal::Options {
        pluscal::Options {
            fairness: self.fairness.map(|fairness| match fairness {
                Fairness::Wf => pluscal::Fairness::Weak,
                Fairness::Sf => pluscal::Fairness::Strong,
                Fairness::WfNext => pluscal::Fairness::WeakNext,
                Fairness::Nof => pluscal::Fairness::Unfair,
            }),
            termination: self.termination,
            label: self.label,
            label_root: self.label_root.clone(),
            no_done_disjunct: self.no_done_disjunct,
            line_width: self.line_width.map(usize::from),
        }
    }
}
