//! The command-line arguments as clap types. Their doc comments are the `--help` texts.
//!
//! A solver stage is one attempt at a verification condition, with its own hypotheses and budget. The `Stage`
//! of `show` is unrelated: it is an intermediate representation.

pub mod baseline;
mod caching;
mod conform;
mod conjuncts;
mod eval;
mod extract;
mod help;
pub(crate) mod ignored;
mod kernel;

use std::ops::RangeInclusive;
use std::path::PathBuf;
use std::sync::OnceLock;

use clap::{Args, Parser, Subcommand, ValueEnum};

pub use caching::CacheOptions;
use engine::options::Options;
use problem::source::ProofRequest;

pub use reporting::{Emit, ReportFormat, ReportOptions, Schema, SchemaOf};
use solver::backend::DEFAULT_MEMORY_MB;

mod model_check;
mod prove;
mod reporting;
mod translate;

pub use conform::Conform;
pub use conjuncts::{AnswerFormat, Conjuncts, Try};
pub use eval::Eval;
pub use extract::Extract;
pub use kernel::{Confirm, KernelOptions, Waiver};
pub use model_check::{DeadlockPolicy, DotStyle, ModelCheck};
pub use prove::Prove;
pub use translate::Translate;

/// paxprove checks a TLA+ model as TLC does, then tries to prove its invariants and liveness
/// properties for any number of processes, with no written proof.
///
/// Examples:
///   paxprove Lock.tla                    check the model in Lock.cfg, and prove its properties
///   paxprove model-check Lock.tla        only explore the states of the model
///   paxprove try Lock.tla 'CONJUNCT'     judge a conjunct that the proof may lack
#[derive(Debug, Parser)]
#[command(
    name = "paxprove",
    verbatim_doc_comment,
    version = version(),
    arg_required_else_help = true,
    args_conflicts_with_subcommands = true,
    subcommand_negates_reqs = true,
    after_help = "`paxprove FILE...` is `paxprove prove FILE...`.\n\
                  Exit codes: 0 proved; 1 refuted or violated; 2 usage, syntax or sort error; \
                  3 undecided, blocked or assumed; 4 nothing selected; 6 baseline regression; \
                  7 vacuous; 70 internal error."
)]
pub struct Cli {
    /// The subcommand; default: `prove`.
    #[command(subcommand)]
    pub command: Option<Command>,
    /// Arguments of `prove`.
    #[command(flatten)]
    pub prove: Prove,
    /// Options common to all commands.
    #[command(flatten)]
    pub global: Global,
}

/// The subcommand.
#[derive(Debug, Subcommand)]
pub enum Command {
    /// Prove the theorems of modules
    Prove(Prove),
    /// Merge the shards of a proof that ran on several machines
    Merge(Merge),
    /// Write the translation of a PlusCal algorithm into its file
    Translate(Translate),
    /// Check syntax and sorts only
    Check(Check),
    /// List the obligations and how each is discharged
    List(List),
    /// Print an intermediate representation, from syntax tree to SMT-LIB
    Show(Show),
    /// Explain an obligation, or the code of an error or warning
    Explain(Explain),
    /// Prove, and compare each module's statistics with published results
    Table(Table),
    /// Check every reachable state of a finite model, as TLC does, without any proof
    #[command(visible_alias = "simulate")]
    ModelCheck(ModelCheck),
    /// Model check with the command line, the output and the exit codes of TLC
    Tlc,
    /// Translate PlusCal with the command line and the output of `pcal.trans`
    Pcal,
    /// Parse modules with the command line and the output of SANY
    Sany,
    /// Check written proofs with the command line, the messages and the exit codes of TLAPS
    Tlapm,
    /// Evaluate expressions in a module, or along a saved trace
    Eval(Eval),
    /// Create the commands `tlc`, `pcal`, `sany`, `java` or `tlapm` in a folder
    Link,
    /// Infer conjuncts that make an invariant inductive, and prove it
    Infer(Infer),
    /// Judge conjuncts of your own: false, not inductive, not proved, or proved
    Try(Try),
    /// Prove, and write an HTML report with proof tree, graphs and counterexamples
    Report(Report),
    /// Prove, and draw theorem or conjunct dependencies, or the action-conjunct matrix
    Graph(Graph),
    /// Check for vacuity: contradictions, dead actions, unused hypotheses
    Vacuity(Vacuity),
    /// Run mutation testing: list the changes to a spec that its theorems do not detect
    Mutate(Mutate),
    /// Prove with different seeds, names and orders, and list unstable obligations
    Stability(Stability),
    /// Cross-check the proof with a second solver, cvc5
    #[command(name = "cross-check", alias = "certify")]
    Certify(Certify),
    /// Check a saved certificate with the kernel, without search
    Confirm(Confirm),
    /// Check that logs of an implementation are a behavior of the spec
    #[command(name = "validate-trace", alias = "conform")]
    Conform(Conform),
    /// Prove, and generate a Rust state machine for each role
    Extract(Extract),
    /// Manage the cache of solver results
    Cache(Cache),
    /// Print the JSON schema of a report
    Schema(Schema),
    /// Record proofs and their costs in a baseline, or compare against one
    Baseline(baseline::Baseline),
    /// Check that paxprove and its solver work
    Doctor,
    /// Run the language server (LSP) on standard input and output
    Lsp(Lsp),
    /// Serve coding agents over the Model Context Protocol, on standard input and output
    Mcp,
    /// Print shell completions
    Completions {
        /// The shell
        #[arg(value_enum)]
        shell: clap_complete::Shell,
    },
    /// Print the manual page
    Man,
    /// Solve verification conditions read from standard input
    #[command(hide = true)]
    SolveWorker,
}

/// Options common to all commands.
#[derive(Clone, Debug, Args)]
#[command(next_help_heading = "Output")]
pub struct Global {
    /// When to color the output
    #[arg(long, value_enum, default_value_t = Color::Auto, global = true, hide_short_help = true)]
    pub color: Color,
    /// Show every obligation; `-vv` also logs the strategies
    #[arg(short, long, action = clap::ArgAction::Count, global = true)]
    pub verbose: u8,
    /// Show only the last line, with the assumptions and caveats before it
    #[arg(short, long, global = true, conflicts_with = "verbose")]
    pub quiet: bool,
    /// How to show progress on standard error
    #[arg(long, value_enum, default_value_t = ProgressMode::Auto, global = true, hide_short_help = true)]
    pub progress: ProgressMode,
    /// Stop the whole run after S seconds, and report the results so far
    #[arg(long, value_name = "S", global = true, hide_short_help = true)]
    pub time_limit: Option<u32>,
    /// Let modules read this environment variable with `IOEnv`; `*` means all
    #[arg(long, value_name = "NAME", value_delimiter = ',', global = true, hide_short_help = true)]
    #[arg(help_heading = "Access")]
    pub allow_env: Vec<String>,
    /// Let modules read the files under this folder, besides those under their own
    #[arg(long, value_name = "FOLDER", global = true, hide_short_help = true, help_heading = "Access")]
    pub allow_read: Vec<PathBuf>,
}

/// The values of `--progress`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum ProgressMode {
    /// A bar on a terminal, otherwise lines; nothing with `-q`.
    Auto,
    /// A progress bar that lists the running queries.
    Bar,
    /// Periodic status lines.
    Lines,
    /// One JSON event per line.
    Json,
    /// No progress output.
    None,
}

/// When to color the output.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Color {
    /// Only on a terminal.
    Auto,
    /// Always.
    Always,
    /// Never.
    Never,
}

/// The input files and their configuration.
#[derive(Clone, Debug, Args)]
pub struct Input {
    /// Modules, `.pax` or `.tla`; `prove` also takes folders
    #[arg(required = true, value_name = "FILE")]
    pub files: Vec<PathBuf>,
    /// Add DIR to the module search path
    #[arg(short = 'I', long = "include", value_name = "DIR")]
    pub include: Vec<PathBuf>,
    /// The TLC configuration; default: `FILE.cfg`, or a configuration inside FILE
    #[arg(long, value_name = "FILE")]
    pub config: Option<PathBuf>,
    /// Prove that this state predicate is an invariant; may be repeated
    #[arg(long = "invariant", value_name = "NAME")]
    pub invariants: Vec<String>,
}

/// The limits of the solver. A command with another default or help text sets it with `mut_arg`.
#[derive(Clone, Copy, Debug, Args)]
pub struct SolverLimits {
    /// Number of solver processes; default: all cores
    #[arg(short, long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    pub jobs: Option<u16>,
    /// Budget of the largest solver stage, in Z3 resource units; the other stages scale with it
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    pub rlimit: Option<u32>,
    /// Limit on the processor time of each solver stage, in seconds, regardless of its budget
    #[arg(long, value_name = "S", default_value_t = Options::default().timeout, value_parser = clap::value_parser!(u32).range(1..))]
    pub timeout: u32,
    /// Memory limit for each solver process, in megabytes
    #[arg(long, value_name = "MB", default_value_t = DEFAULT_MEMORY_MB, value_parser = clap::value_parser!(u32).range(1..))]
    pub memory: u32,
}

impl SolverLimits {
    /// The engine's default options with these limits.
    pub fn options(self) -> Options {
        let Self { jobs, rlimit, timeout, memory } = self;
        Options { jobs, rlimit, timeout, memory, ..Options::default() }
    }
}

/// Solver options and the selection of obligations.
#[derive(Clone, Debug, Args)]
#[command(
    mut_arg("rlimit", |arg| arg.hide_short_help(true)),
    mut_arg("timeout", |arg| arg.hide_short_help(true)),
    mut_arg("memory", |arg| arg
        .hide_short_help(true)
        .help("Memory limit for each solver process and for paxprove itself, in megabytes"))
)]
pub struct SolverOptions {
    /// Only obligations whose id or theorem name matches; may be repeated
    #[arg(long, value_name = "GLOB")]
    pub only: Vec<String>,
    /// The limits of the solver.
    #[command(flatten)]
    pub limits: SolverLimits,
    /// Random seed for the solver
    #[arg(long, value_name = "N", default_value_t = 0, hide_short_help = true)]
    pub seed: u32,
    /// Seconds of each search for a counterexample or an invariant
    #[arg(long, value_name = "S", default_value_t = 10)]
    pub search: u32,
    /// Add no implicit assumption; report the ASSUME that a theorem needs instead
    #[arg(long, hide_short_help = true)]
    pub strict: bool,
    /// Infer no invariant; report the counterexample to induction instead
    #[arg(long, hide_short_help = true)]
    pub no_infer: bool,
    /// Report this kind of error as a warning
    #[arg(long, value_name = "CODE", value_enum, hide_short_help = true)]
    pub allow: Vec<Allowance>,
    /// Write each verification condition to DIR as SMT-LIB 2, with the hypotheses of its last stage
    #[arg(long, value_name = "DIR", hide_short_help = true)]
    pub dump_smt: Option<PathBuf>,
}

/// The values of `--allow`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Allowance {
    /// An action that is never enabled
    DeadAction,
    /// A deadlock of the configured model
    Deadlock,
}

impl Input {
    /// Converts to the engine's description of the input files, selecting the obligations that match `only`.
    pub fn wanted(&self, only: &[String]) -> ProofRequest {
        let Self { files, include, config, invariants } = self.clone();
        ProofRequest { files, include, only: only.to_vec(), invariants, config }
    }
}

impl SolverOptions {
    /// Converts to the engine's options.
    pub fn options(&self) -> Options {
        let Self { only: _, limits, seed, search, strict, no_infer, allow, dump_smt } = self.clone();
        let (is_strict, may_infer) = (strict, !no_infer);
        let allows_dead_actions = allow.contains(&Allowance::DeadAction);
        let allows_deadlock = allow.contains(&Allowance::Deadlock);
        Options {
            seed,
            search,
            dump_smt,
            is_strict,
            may_infer,
            allows_dead_actions,
            allows_deadlock,
            ..limits.options()
        }
    }
}

/// The output format of commands that print diagnostics.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Format {
    /// Human-readable text.
    #[value(alias = "text")]
    Human,
    /// One line per diagnostic: `file:line:col: error[code]: message`.
    Short,
    /// JSON.
    Json,
}

/// Arguments of `cache`.
#[derive(Clone, Debug, Args)]
pub struct Cache {
    /// The subcommand.
    #[command(subcommand)]
    pub command: CacheCommand,
    /// The cache directory; default: in the user's cache directory
    #[arg(
        long = "cache-dir",
        value_name = "DIR",
        env = "PAXPROVE_CACHE_DIR",
        hide_env_values = true,
        global = true
    )]
    pub folder: Option<PathBuf>,
}

/// The subcommands of `cache`.
#[derive(Clone, Debug, Subcommand)]
pub enum CacheCommand {
    /// Show the cache's location, number of entries, size and corrupt entries
    Stats,
    /// Remove expired entries, then the least recently used ones
    Gc {
        /// Remove entries unused for this many days
        #[arg(long, value_name = "DAYS", default_value_t = 30)]
        max_age: u32,
        /// Shrink the cache to at most this many megabytes
        #[arg(long, value_name = "MB", default_value_t = 512)]
        max_size: u32,
    },
    /// Export all cached results to one file
    Export {
        /// The file
        #[arg(value_name = "FILE")]
        file: PathBuf,
    },
    /// Import results from a file written by `export`
    Import {
        /// The file
        #[arg(value_name = "FILE")]
        file: PathBuf,
    },
}

/// Arguments of `lsp`.
#[derive(Clone, Debug, Args)]
pub struct Lsp {
    /// Use standard input and output (always the case; accepted because VS Code passes it)
    #[arg(long)]
    pub stdio: bool,
    /// Add DIR to the module search path
    #[arg(short = 'I', long = "include", value_name = "DIR")]
    pub include: Vec<PathBuf>,
    /// Number of solver processes; default: all cores
    #[arg(short, long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    pub jobs: Option<u16>,
    /// Seconds of each search for a counterexample or an invariant
    #[arg(long, value_name = "S", default_value_t = 10)]
    pub search: u32,
    /// Cache options.
    #[command(flatten)]
    pub caching: CacheOptions,
}

/// Arguments of `merge`.
#[derive(Clone, Debug, Args)]
#[command(
    after_help = "`merge` reads the modules again, so run it on the same sources as the shards. It solves \
                  only the queries that no shard could anticipate.\n\
                  Exit codes: as for `prove`; 3 if a shard is missing; 2 if the \
                  saved runs are incompatible."
)]
pub struct Merge {
    /// Files written by `prove --save`
    #[arg(required = true, value_name = "RUN")]
    pub runs: Vec<PathBuf>,
    /// Fail if a shard is missing, as by default
    #[arg(long)]
    pub require_complete: bool,
    /// Number of solver processes; default: all cores
    #[arg(short, long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    pub jobs: Option<u16>,
    /// Whether a proof counts without the kernel.
    #[command(flatten)]
    pub waiver: Waiver,
    /// Output options.
    #[command(flatten)]
    pub output: OutputOptions,
}

/// Output options of `prove` and `merge`: report formats and additional files.
#[derive(Clone, Debug, Args)]
#[command(next_help_heading = "Output")]
pub struct OutputOptions {
    /// Report formats.
    #[command(flatten)]
    pub reporting: ReportOptions,
    /// Write each counterexample to DIR as an ITF trace
    #[arg(long, value_name = "DIR", hide_short_help = true)]
    pub counterexamples: Option<PathBuf>,
    /// Where to write the bug report directory after an internal error
    #[arg(long, value_name = "DIR", default_value = ".", hide_short_help = true)]
    pub bug_dir: PathBuf,
}

/// Arguments of `check`.
#[derive(Clone, Debug, Args)]
pub struct Check {
    /// The input files.
    #[command(flatten)]
    pub input: Input,
    /// Report formats.
    #[command(flatten)]
    pub reporting: ReportOptions,
}

/// Arguments of `list`.
#[derive(Clone, Debug, Args)]
pub struct List {
    /// The input files.
    #[command(flatten)]
    pub input: Input,
    /// Only obligations whose id or theorem name matches; may be repeated
    #[arg(long, value_name = "GLOB")]
    pub only: Vec<String>,
    /// Search for a proof first, and list its obligations, which may be those of the kernel or of inferred invariants
    #[arg(long)]
    pub proof: bool,
    /// Cache options.
    #[command(flatten)]
    pub caching: CacheOptions,
}

/// Arguments of `show`.
#[derive(Clone, Debug, Args)]
pub struct Show {
    /// The input files.
    #[command(flatten)]
    pub input: Input,
    /// The representation to print
    #[arg(long, value_enum)]
    pub stage: Stage,
    /// Only obligations whose id or theorem name matches; may be repeated
    #[arg(long, value_name = "GLOB")]
    pub only: Vec<String>,
}

/// An intermediate representation that `show` can print.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Stage {
    /// The module as parsed.
    Ast,
    /// The module with sorts.
    Typed,
    /// The proof tree.
    Tree,
    /// The obligations.
    Obligations,
    /// The verification conditions.
    Vc,
    /// The verification conditions as SMT-LIB 2.
    Smt2,
}

/// Arguments of `explain`.
#[derive(Clone, Debug, Args)]
#[command(
    after_help = "`explain ID FILE` explains an obligation; `explain CODE` explains an error or warning.\n\
                  Exit codes: as for `prove` on that obligation."
)]
pub struct Explain {
    /// With FILE: an obligation id, a prefix or suffix of one, or a glob. Without FILE: a diagnostic code,
    /// such as `sort-mismatch`. Omit it to list all codes
    #[arg(value_name = "ID|CODE")]
    pub what: Option<String>,
    /// The module of the obligation, `.pax` or `.tla`
    #[arg(value_name = "FILE")]
    pub file: Option<PathBuf>,
    /// Add DIR to the module search path
    #[arg(short = 'I', long = "include", value_name = "DIR")]
    pub include: Vec<PathBuf>,
    /// The TLC configuration; default: `FILE.cfg`, or a configuration inside FILE
    #[arg(long, value_name = "FILE")]
    pub config: Option<PathBuf>,
    /// Solver options.
    #[command(flatten)]
    pub solving: SolverOptions,
    /// For an obligation of `try`, its conjuncts.
    #[command(flatten)]
    pub given: Conjuncts,
    /// The output format for an obligation
    #[arg(long, value_enum, default_value_t = ExplanationFormat::Human)]
    pub format: ExplanationFormat,
    /// Where `try` has kept its open steps.
    #[command(flatten)]
    pub caching: CacheOptions,
}

/// The output format of `explain`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum ExplanationFormat {
    /// Human-readable text.
    #[value(alias = "text")]
    Human,
    /// JSON.
    Json,
}

/// Arguments of `table`.
#[derive(Clone, Debug, Args)]
pub struct Table {
    /// The input files.
    #[command(flatten)]
    pub input: Input,
    /// Solver options.
    #[command(flatten)]
    pub solving: SolverOptions,
}

/// Arguments of `report`.
#[derive(Clone, Debug, Args)]
pub struct Report {
    /// The input files.
    #[command(flatten)]
    pub input: Input,
    /// Solver options.
    #[command(flatten)]
    pub solving: SolverOptions,
    /// Cache options.
    #[command(flatten)]
    pub caching: CacheOptions,
    /// Whether a proof counts without the kernel.
    #[command(flatten)]
    pub waiver: Waiver,
    /// Write the HTML report to this file
    #[arg(long, value_name = "OUT.html")]
    pub html: PathBuf,
    /// Draw the value of this operator in each counterexample state, instead of the variables
    #[arg(long, value_name = "NAME")]
    pub draw: Option<String>,
}

/// Arguments of `graph`.
#[derive(Clone, Debug, Args)]
pub struct Graph {
    /// The input files.
    #[command(flatten)]
    pub input: Input,
    /// Solver options.
    #[command(flatten)]
    pub solving: SolverOptions,
    /// Cache options.
    #[command(flatten)]
    pub caching: CacheOptions,
    /// The graph to draw
    #[arg(long, value_enum, default_value_t = GraphOf::Proof)]
    pub of: GraphOf,
    /// The output format
    #[arg(long, value_enum, default_value_t = GraphFormat::Svg)]
    pub format: GraphFormat,
}

/// The graphs that `graph` can draw.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum GraphOf {
    /// Dependencies between theorems.
    Proof,
    /// Dependencies between the conjuncts of an invariant.
    Helps,
    /// The result for each pair of conjunct and action.
    Matrix,
}

/// The output format of `graph`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum GraphFormat {
    /// A standalone SVG image.
    Svg,
    /// Graphviz DOT.
    Dot,
    /// JSON.
    Json,
}

/// Arguments of `infer`.
#[derive(Clone, Debug, Args)]
#[command(
    after_help = "As with `prove`, the invariants to prove come from the module's theorems, `--invariant`, \
                  or the TLC configuration.\n\
                  Exit codes: 0 proved, with or without inferred conjuncts; 1 an invariant is violated; \
                  2 usage, syntax or sort error, or no invariant to prove; 3 not proved."
)]
pub struct Infer {
    /// The module, `.pax` or `.tla`
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// Add DIR to the module search path
    #[arg(short = 'I', long = "include", value_name = "DIR")]
    pub include: Vec<PathBuf>,
    /// The TLC configuration; default: `FILE.cfg`, or a configuration inside FILE
    #[arg(long, value_name = "FILE")]
    pub config: Option<PathBuf>,
    /// Prove this state predicate instead of the module's own invariants; may be repeated
    #[arg(long = "invariant", value_name = "NAME")]
    pub invariants: Vec<String>,
    /// Write the proved invariant into the module, with a backup, and its proof into `FILE.paxproof`
    #[arg(long)]
    pub write: bool,
    /// With `--write`, add the proved lemmas even if they do not prove every invariant
    #[arg(long, requires = "write")]
    pub partial: bool,
    /// Give up after S seconds
    #[arg(long, value_name = "S", default_value_t = 60, value_parser = clap::value_parser!(u32).range(1..))]
    pub seconds: u32,
    /// Size of each constant set in the sampled states
    #[arg(long, value_name = "N", default_value_t = 3, value_parser = clap::value_parser!(u32).range(1..=6))]
    pub size: u32,
    /// Maximum number of bound variables in a conjunct
    #[arg(long, value_name = "N", default_value_t = 5, value_parser = clap::value_parser!(u8).range(0..=5))]
    pub names: u8,
    /// Maximum number of literals in a conjunct
    #[arg(long, value_name = "N", default_value_t = 6, value_parser = clap::value_parser!(u8).range(1..=6))]
    pub literals: u8,
    /// Seed for the random walks that sample states
    #[arg(long, value_name = "N", default_value_t = 0)]
    pub seed: u64,
    /// Number of solver processes; default: all cores
    #[arg(short, long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    pub jobs: Option<u16>,
    /// The output format
    #[arg(long, value_enum, default_value_t = Format::Human)]
    pub format: Format,
    /// Whether a proof counts without the kernel.
    #[command(flatten)]
    pub waiver: Waiver,
    /// Cache options.
    #[command(flatten)]
    pub caching: CacheOptions,
}

/// Options that define a finite instance of a module.
#[derive(Clone, Debug, Args)]
pub struct InstanceArgs {
    /// Size of a sort or constant set, such as `Acceptors=3`; may be repeated
    #[arg(long, value_name = "NAME=N", value_parser = setting)]
    pub size: Vec<(String, String)>,
    /// Value of a constant, such as `Quorums={{a1, a2}, {a2, a3}}`, with model values a1, a2, ...; may be
    /// repeated
    #[arg(long, value_name = "NAME=EXPR", value_parser = setting)]
    pub constant: Vec<(String, String)>,
    /// The range that replaces `Nat` and `Int` where they are enumerated
    #[arg(long, value_name = "A..B", default_value = "0..2", value_parser = integers, allow_hyphen_values = true)]
    pub integers: RangeInclusive<i64>,
    /// How `CHOOSE` picks among several witnesses: 0 picks the least, any other seed picks at random
    #[arg(long, value_name = "SEED", default_value_t = 0)]
    pub choose: u64,
}

/// The output format of `model-check`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum TraceFormat {
    /// Human-readable text.
    #[value(alias = "text")]
    Human,
    /// JSON.
    Json,
    /// Only the trace, in ITF.
    Itf,
}

/// Parses `NAME=VALUE`.
fn setting(text: &str) -> Result<(String, String), String> {
    let (name, value) = text.split_once('=').ok_or("expected NAME=VALUE")?;
    Ok((name.trim().to_owned(), value.trim().to_owned()))
}

/// Parses a range of depths: `A..K`, or `K` for `0..K`.
fn depths(text: &str) -> Result<RangeInclusive<usize>, String> {
    let (first, last) = text.split_once("..").unwrap_or(("0", text));
    match (first.trim().parse::<usize>(), last.trim().parse::<usize>()) {
        (Ok(first), Ok(last)) if first <= last => Ok(first..=last),
        _ => Err("expected a number of steps `K`, or `A..K` with A at most K".to_owned()),
    }
}

/// Parses a nonempty range `A..B`.
fn integers(text: &str) -> Result<RangeInclusive<i64>, String> {
    let (low, high) = text.split_once("..").ok_or("expected A..B")?;
    let number = |text: &str| text.trim().parse::<i64>().map_err(|_| format!("`{text}` is not a number"));
    let range = number(low)?..=number(high)?;
    if range.is_empty() { Err("the range is empty".to_owned()) } else { Ok(range) }
}

/// Arguments of `vacuity`.
#[derive(Clone, Debug, Args)]
#[command(
    after_help = "Exit codes: 0 nothing is vacuous (warnings are possible); 7 a contradiction, no initial \
                  state, or an action that is never enabled; 3 a check was undecided within the budget, or \
                  its theorem is not proved; 2 usage, syntax or sort error; 4 nothing selected."
)]
pub struct Vacuity {
    /// The input files.
    #[command(flatten)]
    pub input: Input,
    /// Solver options.
    #[command(flatten)]
    pub solving: SolverOptions,
    /// The output format
    #[arg(long, value_enum, default_value_t = Format::Human)]
    pub format: Format,
}

/// Arguments of `mutate`.
#[derive(Clone, Debug, Args)]
#[command(
    after_help = "A mutant is a copy of the spec with one change. It is refuted, undecided or vacuous, or \
                  it survives: the theorems still hold, so they do not depend on the changed part.\n\
                  Exit codes: 0 all mutants were checked, even if some survive; 6 the score is below \
                  `--min-score`; 3 the original spec is not proved; 2 it has errors; 4 no mutant is selected."
)]
#[command(
    mut_arg("jobs", |arg| arg.help("Number of mutants to check in parallel; default: all cores")),
    mut_arg("rlimit", |arg| arg.default_value("1000000"))
)]
pub struct Mutate {
    /// The input files.
    #[command(flatten)]
    pub input: Input,
    /// Only mutants whose name or definition name matches; may be repeated
    #[arg(long, value_name = "GLOB")]
    pub only: Vec<String>,
    /// Check at most the first N selected mutants of each file
    #[arg(long, value_name = "N")]
    pub limit: Option<usize>,
    /// List the mutants without checking them
    #[arg(long)]
    pub list: bool,
    /// Try all obligations of a mutant instead of stopping at the first that is not proved
    #[arg(long)]
    pub exhaustive: bool,
    /// Stream the outcome of each mutant to this new file, as JSON Lines
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
    /// Reuse the outcomes in this file, if it exists; check the remaining mutants and append theirs
    #[arg(long, value_name = "FILE", conflicts_with = "out")]
    pub resume: Option<PathBuf>,
    /// Exit with 6 if the mutation score (killed mutants among those that count) is below P percent
    #[arg(long, value_name = "P", value_parser = clap::value_parser!(u32).range(..=100))]
    pub min_score: Option<u32>,
    /// The limits of the solver.
    #[command(flatten)]
    pub limits: SolverLimits,
    /// Random seed for the solver
    #[arg(long, value_name = "N", default_value_t = 0)]
    pub seed: u32,
    /// Seconds of counterexample search for a mutant's unproved obligations; 0 disables the search
    #[arg(long, value_name = "S", default_value_t = 2)]
    pub search: u32,
    /// The output format
    #[arg(long, value_enum, default_value_t = Format::Human)]
    pub format: Format,
}

/// Arguments of `stability`.
#[derive(Clone, Debug, Args)]
pub struct Stability {
    /// The input files.
    #[command(flatten)]
    pub input: Input,
    /// Solver options.
    #[command(flatten)]
    pub solving: SolverOptions,
    /// Number of seeds to try, and also of shuffles of names and orders
    #[arg(long, value_name = "N", default_value_t = 5, value_parser = clap::value_parser!(u32).range(1..=1000))]
    pub seeds: u32,
    /// The output format
    #[arg(long, value_enum, default_value_t = TableFormat::Text)]
    pub format: TableFormat,
}

/// Arguments of `certify`.
#[derive(Clone, Debug, Args)]
pub struct Certify {
    /// The input files.
    #[command(flatten)]
    pub input: Input,
    /// Only obligations whose id or theorem name matches; may be repeated
    #[arg(long, value_name = "GLOB")]
    pub only: Vec<String>,
    /// Number of solver processes; default: all cores
    #[arg(short, long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    pub jobs: Option<u16>,
    /// Wall-clock limit for each cvc5 query, in seconds
    #[arg(long, value_name = "S", default_value_t = 10, value_parser = clap::value_parser!(u32).range(1..))]
    pub timeout: u32,
    /// The cvc5 executable; default: `PAXPROVE_CVC5`, or `cvc5` on the PATH
    #[arg(long, value_name = "PATH")]
    pub cvc5: Option<PathBuf>,
    /// The output format
    #[arg(long, value_enum, default_value_t = TableFormat::Text)]
    pub format: TableFormat,
}

/// The output format of commands that print a table.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum TableFormat {
    /// Human-readable text.
    #[value(alias = "human")]
    Text,
    /// JSON.
    Json,
}

/// The text of `--version` after the program name: version, commit and Z3 version.
pub fn version() -> &'static str {
    static VERSION: OnceLock<String> = OnceLock::new();
    VERSION.get_or_init(|| {
        let commit = match env!("PAXPROVE_COMMIT") {
            "" => String::new(),
            commit => format!("{commit} "),
        };
        format!("{} {commit}(Z3 {})", env!("CARGO_PKG_VERSION"), engine::identity::z3_version())
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::CommandFactory;

    #[test]
    fn the_command_line_is_well_formed() {
        Cli::command().debug_assert();
    }

    #[test]
    fn files_alone_mean_prove() {
        let cli = Cli::try_parse_from(["paxprove", "a.pax", "--only", "X.*"]).unwrap();
        assert!(cli.command.is_none());
        assert_eq!(cli.prove.solving.only, ["X.*"]);
        assert!(Cli::try_parse_from(["paxprove"]).is_err());
        assert!(Cli::try_parse_from(["paxprove", "prove"]).is_err());
        assert!(Cli::try_parse_from(["paxprove", "doctor"]).is_ok());
    }

    #[test]
    fn mutate_has_its_own_budget() {
        let cli = Cli::try_parse_from(["paxprove", "mutate", "a.pax"]).unwrap();
        assert!(matches!(cli.command, Some(Command::Mutate(args)) if args.limits.rlimit == Some(1_000_000)));
    }

    #[test]
    fn human_and_text_are_the_same_format() {
        let commands = "prove,check,merge,explain,infer,vacuity,mutate,stability,certify,model-check,\
                        baseline check,baseline diff,conform b.tla,confirm --certificate c";
        for command in commands.split(',') {
            let [human, text] = ["human", "text"].map(|format| {
                let line = format!("paxprove {command} a.pax --format {format}");
                format!("{:?}", Cli::try_parse_from(line.split(' ')).unwrap())
            });
            assert_eq!(human, text);
        }
    }

    #[test]
    fn defaults_match_the_engine() {
        let solving = Cli::try_parse_from(["paxprove", "a.pax"]).unwrap().prove.solving;
        assert_eq!(solving.only, [""; 0]);
        assert_eq!(solving.options(), Options::default());
    }
}
