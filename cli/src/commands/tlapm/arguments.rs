//! The command line of `tlapm`, and the options of the prover that it stands for.

use std::ffi::OsString;
use std::ops::RangeInclusive;
use std::path::PathBuf;

use anyhow::Result;
use cache::Cache;
use clap::{Args, Parser};
use engine::options::Options;

use crate::args::{CacheOptions, Color, Global, ProgressMode};

/// Check written proofs with the command line, the messages and the exit codes of TLAPS
#[derive(Debug, Parser)]
#[command(
    name = "tlapm",
    bin_name = "paxprove tlapm",
    version = crate::args::version(),
    args_override_self = true,
    after_help = "The options that choose or tune a backend, such as `--method`, `--solver` and `-C`, are accepted \
                  without effect.\n\
                  Exit codes: 0 every obligation is proved; 3 one is not, or a module has an error; 2 usage. With \
                  `--strict`: 10 an obligation is not proved; 11 a proof is missing or omitted; 12 the lines have no \
                  obligation."
)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent flags")]
pub(super) struct Arguments {
    /// The modules whose proofs are checked
    #[arg(required = true, value_name = "FILE")]
    pub(super) files: Vec<PathBuf>,
    /// Add DIR to the module search path
    #[arg(short = 'I', value_name = "DIR")]
    pub(super) include: Vec<PathBuf>,
    /// Check only the proofs in these lines, and print the Toolbox's messages; 0 stands for either end
    #[arg(long, num_args = 2, value_names = ["FROM", "TO"], action = clap::ArgAction::Set)]
    toolbox: Vec<usize>,
    /// Check only the proof in this line, and print the Toolbox's messages
    #[arg(long, value_name = "N")]
    line: Option<usize>,
    /// Fail if a proof is missing or omitted, or if the lines have no obligation
    #[arg(long)]
    pub(super) strict: bool,
    /// List the missing and omitted proofs, and prove nothing
    #[arg(long)]
    pub(super) summary: bool,
    /// Prove nothing
    #[arg(short = 'N', long = "noproving")]
    no_proving: bool,
    /// Number of solver processes; default: all cores
    #[arg(long, value_name = "N")]
    threads: Option<u16>,
    /// Do not use the results of earlier runs
    #[arg(long = "nofp", visible_alias = "cleanfp")]
    no_fingerprints: bool,
    /// The cache directory; default: in the user's cache directory
    #[arg(long, value_name = "DIR", env = "TLAPM_CACHE_DIR", hide_env_values = true)]
    cache_dir: Option<PathBuf>,
    #[command(flatten)]
    _ignored: Ignored,
}

/// The options about backends, fingerprint files and debugging, which have no counterpart here.
#[derive(Debug, Args)]
struct Ignored {
    #[arg(
        short = 'k',
        short_aliases = ['C', 'v'],
        long = "verbose",
        aliases = [
            "timing", "fast-isabelle", "noflatten", "nonormal", "paranoid", "isaprove", "prefer-stdlib",
            "printallobs", "safefp", "fpp",
        ],
        action = clap::ArgAction::Count,
        hide = true
    )]
    _flags: u8,
    #[arg(
        short = 'd',
        long = "method",
        aliases = ["solver", "smt-logic", "stretch", "debug", "toolbox-vsn", "wait", "fpdir", "usefp"],
        allow_hyphen_values = true,
        hide = true
    )]
    _values: Vec<String>,
    #[arg(long = "nofpl", num_args = 2, hide = true)]
    _lines: Vec<usize>,
}

/// The cache options of an empty command line, which the environment may set.
#[derive(Parser)]
struct DefaultCache {
    #[command(flatten)]
    options: CacheOptions,
}

impl Arguments {
    /// Prints a message and exits if the arguments are invalid or ask for help.
    pub(super) fn parse_or_exit(words: &[OsString]) -> Self {
        let words = words.iter().map(|word| if word == "-help" { "--help".into() } else { word.clone() });
        Self::parse_from([OsString::from("tlapm")].into_iter().chain(words))
    }

    pub(super) fn global(&self) -> Global {
        Global {
            color: Color::Never,
            verbose: 0,
            allow_env: Vec::new(),
            allow_read: Vec::new(),
            quiet: self.is_toolbox(),
            progress: ProgressMode::None,
            time_limit: None,
        }
    }

    pub(super) fn options(&self) -> Options {
        Options { jobs: self.threads.filter(|count| *count > 0), ..Options::default() }
    }

    pub(super) fn cache(&self) -> Result<Option<Cache>> {
        if self.no_fingerprints || !self.wants_proofs() {
            return Ok(None);
        }
        let default = DefaultCache::try_parse_from(["tlapm"])?.options;
        CacheOptions { folder: self.cache_dir.clone().or(default.folder.clone()), ..default }.open()
    }

    pub(super) fn is_toolbox(&self) -> bool {
        self.line.is_some() || !self.toolbox.is_empty()
    }

    pub(super) fn wants_proofs(&self) -> bool {
        !self.summary && !self.no_proving
    }

    /// The lines whose proofs are checked.
    pub(super) fn lines(&self) -> RangeInclusive<usize> {
        let (first, last) = match (self.line, &self.toolbox[..]) {
            (Some(line), _) => (line, line),
            (None, [first, last]) => (*first, *last),
            (None, _) => (0, 0),
        };
        first..=if last == 0 { usize::MAX } else { last }
    }

    /// Whether only a part of a module is selected.
    pub(super) fn has_target(&self) -> bool {
        self.lines() != (0..=usize::MAX)
    }
}
