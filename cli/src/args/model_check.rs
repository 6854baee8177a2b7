//! The arguments of `model-check`.

use std::ops::RangeInclusive;
use std::path::PathBuf;

use checker::Learning;
use clap::{Args, ValueEnum};

use super::{InstanceArgs, TraceFormat, depths};

/// Arguments of `model-check`.
#[derive(Clone, Debug, Args)]
#[command(after_help = "With a TLC configuration, exactly that model is checked; `--size` and `--constant` \
                  override it. Without one, the module's theorems are checked on a small finite instance.\n\
                  Exit codes: 0 no violation; 1 a property is violated; 2 usage, syntax or configuration \
                  error, or a variable without a next value; 3 a limit was reached, an expression could not \
                  be evaluated, a liveness check was incomplete, or `--unroll` found no violation; \
                  4 nothing to check.")]
#[expect(clippy::struct_excessive_bools, reason = "they are independent flags")]
pub struct ModelCheck {
    /// The module, `.pax` or `.tla`
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// Add DIR to the module search path
    #[arg(short = 'I', long = "include", value_name = "DIR")]
    pub include: Vec<PathBuf>,
    /// The TLC configuration; default: `FILE.cfg`, or a configuration inside FILE
    #[arg(long, value_name = "FILE")]
    pub config: Option<PathBuf>,
    /// The finite instance.
    #[command(flatten)]
    pub instance: InstanceArgs,
    /// Check this operator or theorem instead of the configured properties or the module's theorems; may be
    /// repeated
    #[arg(long, value_name = "NAME", visible_alias = "invariant")]
    pub check: Vec<String>,
    /// Take N random walks instead of searching every state
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..))]
    pub walks: Option<u64>,
    /// In each step of a walk, generate and check one random successor, not all by one action
    #[arg(long, requires = "walks")]
    pub sample_steps: bool,
    /// Write each walk to a file whose name begins with PREFIX, as TLC does
    #[arg(long, value_name = "PREFIX", requires = "walks")]
    pub walk_files: Option<PathBuf>,
    /// Search depth-first, on one thread; a trace is then no shortest one
    #[arg(long, conflicts_with_all = ["walks", "unroll", "depth", "checkpoint", "resume"])]
    pub depth_first: bool,
    /// Only search for deep violations, on one thread: expand rare kinds of states first
    #[arg(long, conflicts_with_all = ["walks", "unroll", "depth", "checkpoint", "resume", "depth_first", "continues"])]
    pub guided: bool,
    /// For the guided search: states are of one kind if this operator has the same value in them
    #[arg(long, value_name = "NAME", conflicts_with_all = ["walks", "unroll", "depth_first", "breadth_first"])]
    pub cell: Option<String>,
    /// Only search breadth-first, so that a trace is a shortest one; by default a large search is partly guided
    #[arg(long, conflicts_with_all = ["walks", "unroll", "depth_first", "guided"])]
    pub breadth_first: bool,
    /// Explore at most D steps from an initial state; default for walks: 100
    #[arg(long, value_name = "D")]
    pub depth: Option<usize>,
    /// Bounded model checking: ask a solver for a violation in up to K steps, or in `A..K` steps
    #[arg(long, value_name = "K", value_parser = depths, conflicts_with_all = ["walks", "depth"])]
    pub unroll: Option<RangeInclusive<usize>>,
    /// Seed for the random walks, `RandomElement` and `RandomSubset`
    #[arg(long, value_name = "N", default_value_t = 0)]
    pub seed: u64,
    /// Use another fingerprint function, so that other states collide
    #[arg(long, value_name = "N", default_value_t = 0, conflicts_with_all = ["walks", "unroll"])]
    pub fingerprint_seed: u64,
    /// Give up after N states
    #[arg(long, value_name = "N", default_value_t = 50_000_000)]
    pub max_states: usize,
    /// Give up after S seconds
    #[arg(long, value_name = "S", default_value_t = 60, value_parser = clap::value_parser!(u32).range(1..))]
    pub timeout: u32,
    /// Whether the search then ends as by `TLCSet("exit", TRUE)`, without a failure.
    #[arg(skip)]
    pub is_timeout_planned: bool,
    /// Use at most MB megabytes of memory; further states go to disk
    #[arg(long, value_name = "MB", default_value_t = 4096, value_parser = clap::value_parser!(u32).range(1..))]
    pub memory: u32,
    /// The folder for the states beyond `--memory`, and for checkpoints; default: that for temporary files
    #[arg(long, value_name = "DIR")]
    pub state_dir: Option<PathBuf>,
    /// Write a checkpoint every S seconds
    #[arg(long, value_name = "S", requires = "state_dir", conflicts_with_all = ["walks", "unroll"])]
    pub checkpoint: Option<u64>,
    /// Go on from the checkpoint in `--state-dir`
    #[arg(long, requires = "state_dir", conflicts_with_all = ["walks", "unroll", "dump", "dot"])]
    pub resume: bool,
    /// Do not use symmetry reduction
    #[arg(long)]
    pub no_symmetry: bool,
    /// How to treat a deadlock; `error` yields to `CHECK_DEADLOCK FALSE`; default: `error`
    #[arg(long, value_enum, value_name = "HOW", conflicts_with = "unroll")]
    pub deadlock: Option<DeadlockPolicy>,
    /// Go on after a violation of an invariant or an action property
    #[arg(long = "continue", conflicts_with_all = ["walks", "unroll"])]
    pub continues: bool,
    /// Let the module write files, as with `CSVWrite` and `JsonSerialize`
    #[arg(long)]
    pub allow_writes: bool,
    /// Write every distinct state to this file
    #[arg(long, value_name = "FILE", conflicts_with_all = ["walks", "unroll"])]
    pub dump: Option<PathBuf>,
    /// Write the state graph to this file, in the DOT language of Graphviz
    #[arg(long, value_name = "FILE", conflicts_with_all = ["walks", "unroll", "dump"])]
    pub dot: Option<PathBuf>,
    /// What the edges of that graph show besides the action; may be repeated
    #[arg(long, value_enum, value_name = "STYLE", requires = "dot")]
    pub dot_style: Vec<DotStyle>,
    /// Number of threads; default: all cores
    #[arg(short, long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    pub jobs: Option<u16>,
    /// When to use learned diagrams: `adaptive`, `never` or `always`; the result does not depend on it
    #[arg(long, env = "PAXPROVE_LEARNING", default_value = "adaptive", value_parser = learning, hide = true)]
    pub learning: Learning,
    /// The output format
    #[arg(long, value_enum, default_value_t = TraceFormat::Human)]
    pub format: TraceFormat,
    /// Write the trace to this file, in ITF; with `--walks` and no violation, the walk with the most actions
    #[arg(long, value_name = "FILE")]
    pub itf: Option<PathBuf>,
    /// Write test cases to this folder, in ITF: walks that cover the actions, and the pairs of consecutive
    /// actions
    #[arg(long, value_name = "DIR", requires = "walks")]
    pub tests: Option<PathBuf>,
    /// Draw the trace, state by state, to this SVG file
    #[arg(long, value_name = "FILE.svg")]
    pub picture: Option<PathBuf>,
    /// Draw the value of this operator in each state, instead of the variables; a record gets one panel per
    /// field
    #[arg(long, value_name = "NAME", requires = "picture")]
    pub draw: Option<String>,
}

/// The values of `--deadlock`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum DeadlockPolicy {
    /// It is a violation, as in TLC.
    Error,
    /// It is not reported.
    Allow,
}

/// The values of `--dot-style`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum DotStyle {
    /// The arguments of the action.
    Arguments,
    /// A color for each action.
    Colors,
}

fn learning(text: &str) -> Result<Learning, &'static str> {
    match text {
        "adaptive" | "" => Ok(Learning::Adaptive),
        "never" => Ok(Learning::Never),
        "always" => Ok(Learning::Always),
        _ => Err("expected `adaptive`, `never` or `always`"),
    }
}
