//! The arguments of `eval`.

use std::path::PathBuf;

use clap::Args;

use super::{ExplanationFormat, setting};

/// Arguments of `eval`.
#[derive(Clone, Debug, Args)]
#[command(
    after_help = "Expressions are evaluated as by the model checker. One with variables needs `--trace`, and is \
                        evaluated in each state; one with primes, in each step.\n\
                        Exit codes: 0 every expression has a value; 2 usage or syntax error; 3 one has no value."
)]
pub struct Eval {
    /// The module whose names are in scope
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// Expressions in TLA+
    #[arg(required = true, value_name = "EXPR")]
    pub expressions: Vec<String>,
    /// A saved trace: ITF, or the JSON of TLC's `-dumpTrace`
    #[arg(long, value_name = "FILE")]
    pub trace: Option<PathBuf>,
    /// Add DIR to the module search path
    #[arg(short = 'I', long = "include", value_name = "DIR")]
    pub include: Vec<PathBuf>,
    /// The TLC configuration with the constants; default: `FILE.cfg`, or a configuration inside FILE
    #[arg(long, value_name = "FILE")]
    pub config: Option<PathBuf>,
    /// Value of a constant, such as `Nodes={n1, n2}`; may be repeated
    #[arg(long, value_name = "NAME=EXPR", value_parser = setting)]
    pub constant: Vec<(String, String)>,
    /// The output format; JSON has the values in ITF
    #[arg(long, value_enum, default_value_t = ExplanationFormat::Human)]
    pub format: ExplanationFormat,
}
