//! Reads TLC's command line, and turns it into that of `model-check`.
//!
//! Invariant: an option is honored, cannot change the result, or is named in a warning or an error.

use std::hash::{BuildHasher as _, RandomState};
use std::num::NonZero;
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicBool;

use anyhow::{Context as _, Result, anyhow, bail, ensure};
use clap::Parser as _;

use super::messages::{Console, now};
use super::properties::Properties;
use super::trace_files::TraceFormat;
use crate::args::{Cli, Command, Global, ModelCheck};
use crate::java_tools::asks_for_help;
use crate::java_tools::jvm_options::JvmOptions;

pub(super) const USAGE: &str = "\
Model check with the command line, the output and the exit codes of TLC

Usage: paxprove tlc [OPTIONS] MODULE

  -config FILE            The configuration; default: MODULE.cfg
  -workers N|auto         The number of threads; default: 1
  -deadlock               Allow deadlocks
  -simulate [num=N,file=PREFIX]
                          Take N random walks for each worker, and write them; default: no end
  -generate [...]         The same, but each step generates only one successor
  -depth N                The steps of each walk; default: 100
  -seed N                 The seed of walks and random draws; default: a new one
  -fp N                   The fingerprint function; default: 0
  -inv FORMULA            Check this invariant too
  -invlevel N             Report the first trace of N states
  -postCondition M!NAME   Check this postcondition too
  -continue               Go on after a violation of an invariant or an action property
  -coverage MINUTES       Print the counts of each action at the end
  -difftrace              Print only the variables that each step changes
  -dump [dot] FILE        Write every state, or the state graph; also dot,actionlabels,colorize
  -dumpTrace FORMAT FILE  Write the trace of a violation: json, tla, tlcplain, tlcTESpec, tlcaction or dot
  -nowarning              Print no warnings
  -suppressMessages CODES Do not print the messages with these codes, such as 2200,2185
  -messagesAsErrors CODES Fail on a warning with one of these codes; all our warnings have the code 1000
  -userFile FILE          Write the lines of Print there
  -metadir DIR            The parent of this run's folder for states; default: states
  -checkpoint MINUTES     The time between checkpoints; default: 30; 0 for none
  -recover DIR            Go on from the checkpoint in the folder of a run
  -tool                   Mark each message with its code, for editors
  -allowWrites            Let the module write files
  -XmxSIZE                The memory, such as 4g; default: half of the machine's
  -DTLA-Library=DIRS      Folders with further modules; so are those of -cp
  -Dtlc2.TLC.stopAfter=SECONDS
                          End the search after this time
  -Dtlc2.tool.queue.IStateQueue=StateDeque
                          Search depth-first

Options that only tune Java or the storage of TLC are accepted.";

/// The options that change no result here: those without a value, and those with one.
const IGNORED_FLAGS: [&str; 10] = [
    "-modelcheck",
    "-cleanup",
    "-gzip",
    "-terse",
    "-view",
    "-debug",
    "-nogeneratespecte",
    "-note",
    "-nogeneratespectebin",
    "-notebin",
];
const IGNORED_VALUES: [&str; 6] = ["-lncheck", "-fpmem", "-fpbits", "-maxsetsize", "-aril", "-tespecoutdir"];
/// The memory for a search if that of the machine is unknown, in megabytes.
const DEFAULT_MEMORY_MB: u64 = 4096;
const CHECKPOINT_MINUTES: u32 = 30;
/// Precedes the seed in the name of the folder of a run, from which `-recover` takes it.
const SEED_MARK: &str = "-seed";

/// What a command line asks for.
pub(super) struct Invocation {
    pub(super) args: ModelCheck,
    pub(super) global: Global,
    pub(super) jvm: JvmOptions,
    /// The texts of further formulas to check.
    pub(super) invariants: Vec<String>,
    pub(super) postconditions: Vec<String>,
    pub(super) console: Console,
    pub(super) has_coverage: bool,
    pub(super) shows_changes_only: bool,
    pub(super) trace_files: Vec<(TraceFormat, PathBuf)>,
    pub(super) user_file: Option<PathBuf>,
    /// The options that are accepted, although a file that TLC would write is missing.
    pub(super) warnings: Vec<String>,
}

/// The words that are not read yet, and what the others have said.
#[derive(Default)]
struct Reader<'w> {
    words: &'w [String],
    /// The options of `model-check`.
    options: Vec<String>,
    module: Option<&'w str>,
    flags: Vec<String>,
    workers: Option<NonZero<usize>>,
    n_walks: Option<u64>,
    depth: Option<&'w str>,
    seed: Option<i64>,
    fingerprint_function: u64,
    invariants: Vec<String>,
    postconditions: Vec<String>,
    suppressed_codes: Vec<u16>,
    fatal_codes: Vec<u16>,
    folders: Folders<'w>,
    trace_files: Vec<(TraceFormat, PathBuf)>,
    user_file: Option<PathBuf>,
    warnings: Vec<String>,
}

/// The options on states and checkpoints.
#[derive(Default)]
struct Folders<'w> {
    parent: Option<&'w str>,
    recovered: Option<&'w str>,
    checkpoint_minutes: Option<u32>,
}

impl Folders<'_> {
    /// As in TLC, each run has a folder that is named by its time.
    fn options(&self, module: &str, seed: i64, can_save: bool) -> Vec<String> {
        let parent = self.parent.map_or_else(|| Path::new(module).with_file_name("states"), PathBuf::from);
        let name = format!("{}-{}{SEED_MARK}{seed}", now().replace([' ', ':'], "-"), std::process::id());
        let folder = self.recovered.map_or_else(|| parent.join(name), PathBuf::from);
        let minutes = u64::from(self.checkpoint_minutes.unwrap_or(CHECKPOINT_MINUTES));

        let mut options = vec![format!("--state-dir={}", folder.display())];
        options.extend((can_save && minutes > 0).then(|| format!("--checkpoint={}", 60 * minutes)));
        options.extend(self.recovered.map(|_| "--resume".to_owned()));
        options
    }
}

impl Invocation {
    /// `None` if the words ask for help. Of an option that is repeated, the last counts.
    pub(super) fn parse(jvm: &JvmOptions, words: &[String]) -> Result<Option<Self>> {
        if asks_for_help(words) {
            return Ok(None);
        }
        let mut reader = Reader { words, ..Reader::default() };
        while let Some(word) = reader.next_if(|_| true) {
            reader.read(word)?;
        }
        let properties = Properties::read(jvm, &mut reader.warnings)?;

        let parsed = Cli::try_parse_from(reader.command_line(jvm, &properties)?).map_err(|error| {
            anyhow!("{}", error.to_string().lines().next().unwrap_or_default().trim_start_matches("error: "))
        })?;
        let Some(Command::ModelCheck(args)) = parsed.command else {
            unreachable!("the command is `model-check`")
        };
        Ok(Some(Self {
            args: ModelCheck { is_timeout_planned: properties.stop_after_seconds.is_some(), ..args },
            jvm: jvm.clone(),
            global: parsed.global,
            console: Console {
                is_tool: reader.has("-tool"),
                hides_warnings: reader.has("-nowarning"),
                suppressed_codes: reader.suppressed_codes.clone(),
                fatal_codes: reader.fatal_codes.clone(),
                has_fatal_warning: AtomicBool::new(false),
            },
            has_coverage: reader.has("-coverage"),
            shows_changes_only: reader.has("-difftrace"),
            invariants: reader.invariants,
            postconditions: reader.postconditions,
            trace_files: reader.trace_files,
            user_file: reader.user_file,
            warnings: reader.warnings,
        }))
    }
}

impl<'w> Reader<'w> {
    fn has(&self, flag: &str) -> bool {
        self.flags.iter().any(|it| it == flag)
    }

    fn next_if(&mut self, is_wanted: impl Fn(&str) -> bool) -> Option<&'w str> {
        let (word, rest) = self.words.split_first().filter(|(word, _)| is_wanted(word))?;
        self.words = rest;
        Some(word)
    }

    fn value(&mut self, option: &str) -> Result<&'w str> {
        self.next_if(|_| true).with_context(|| format!("{option} needs a value."))
    }

    fn codes(&mut self, option: &str) -> Result<Vec<u16>> {
        let codes =
            self.value(option)?.split(',').map(|it| it.trim().parse::<u16>()).collect::<Result<_, _>>();
        codes.with_context(|| format!("{option} needs codes of messages, as in 2200,2185"))
    }

    fn set(&mut self, option: &str, value: &str) {
        self.options.retain(|it| it.split('=').next() != Some(option));
        self.options.push(format!("{option}={value}"));
    }

    fn read(&mut self, word: &'w str) -> Result<()> {
        let name = word.to_lowercase();
        match name.as_str() {
            "-deadlock" | "-continue" | "-difftrace" | "-tool" | "-nowarning" | "-allowwrites" => {}
            "-config" => self.value(word).map(|file| self.set("--config", file))?,
            "-workers" => {
                self.workers = match self.value(word)? {
                    "auto" => std::thread::available_parallelism().ok(),
                    number => Some(number.parse().context("-workers needs a positive number, or auto")?),
                };
            }
            "-inv" => self.value(word).map(|text| self.invariants.push(text.to_owned()))?,
            "-invlevel" => {
                let level: u32 = self.value(word)?.parse().context("-invlevel needs a number")?;
                self.invariants
                    .push(format!("LET _T == INSTANCE TLC IN _T!TLCGet(\"level\") # {}", level.max(1)));
            }
            "-postcondition" => self.value(word).map(|name| self.postconditions.push(name.to_owned()))?,
            "-depth" => self.depth = Some(self.value(word)?),
            "-seed" => self.seed = Some(self.value(word)?.parse().context("-seed needs an integer")?),
            "-fp" => {
                self.fingerprint_function =
                    self.value(word)?.parse().context("-fp needs a natural number")?;
            }
            "-userfile" => self.user_file = Some(self.value(word)?.into()),
            "-coverage" => drop(self.value(word)?),
            "-simulate" | "-generate" => self.read_simulation()?,
            "-dump" => self.read_dump()?,
            "-dumptrace" => {
                let format = TraceFormat::named(self.value(word)?)?;
                let file = self.value(word)?;
                self.trace_files.push((format, file.into()));
            }
            "-suppressmessages" => self.codes(word).map(|codes| self.suppressed_codes.extend(codes))?,
            "-messagesaserrors" => self.codes(word).map(|codes| self.fatal_codes.extend(codes))?,
            "-checkpoint" => {
                let minutes = self.value(word)?.parse();
                self.folders.checkpoint_minutes =
                    Some(minutes.context("-checkpoint needs a number of minutes")?);
            }
            "-metadir" => self.folders.parent = Some(self.value(word)?),
            "-recover" => self.folders.recovered = Some(self.value(word)?),
            "-generatespecte" => {
                self.next_if(|it| it == "nomonolith");
                self.warnings.push("No trace exploration module is written.".to_owned());
            }
            _ if IGNORED_VALUES.contains(&name.as_str()) => drop(self.value(word)?),
            _ if IGNORED_FLAGS.contains(&name.as_str()) => {}
            _ if word.starts_with('-') => {
                bail!("The option {word} is not supported; -help lists those that are.")
            }
            _ => ensure!(self.module.replace(word).is_none(), "More than one module is given: {word}."),
        }
        self.flags.push(name);
        Ok(())
    }

    fn read_simulation(&mut self) -> Result<()> {
        let settings = self.next_if(|it| !it.starts_with('-') && it.contains('='));
        let mut has_files = false;
        for setting in settings.into_iter().flat_map(|it| it.split(',')) {
            match setting.split_once('=') {
                Some(("num", count)) => self.n_walks = Some(count.parse().context("num needs a number")?),
                Some(("file", prefix)) => {
                    self.set("--walk-files", prefix);
                    has_files = true;
                }
                _ => bail!("-simulate {setting} is not supported."),
            }
        }

        ensure!(!has_files || self.n_walks.is_some(), "-simulate file= needs num=, as in num=5,file=walk.");
        Ok(())
    }

    /// As TLC does, it adds the extension of the format.
    fn read_dump(&mut self) -> Result<()> {
        let graph = self.next_if(|it| it.split(',').any(|part| part == "dot")).map(str::to_lowercase);
        for setting in graph.iter().flat_map(|it| it.split(',')) {
            match setting {
                "dot" => {}
                "actionlabels" => self.options.push("--dot-style=arguments".to_owned()),
                "colorize" => self.options.push("--dot-style=colors".to_owned()),
                _ => self.warnings.push(format!("-dump dot,{setting} is not supported, and is ignored.")),
            }
        }

        let (option, extension) = if graph.is_some() { ("--dot", ".dot") } else { ("--dump", ".dump") };
        let file = self.value("-dump")?;
        self.set(option, &format!("{}{extension}", file.trim_suffix(extension)));
        Ok(())
    }

    /// A recovered run keeps its seed, which is 0 if the name of its folder has none.
    fn seed(&self) -> i64 {
        let of_folder =
            |folder: &str| Path::new(folder).file_name()?.to_str()?.rsplit_once(SEED_MARK)?.1.parse().ok();
        let recovered = self.folders.recovered.map(|it| of_folder(it).unwrap_or(0));
        self.seed.or(recovered).unwrap_or_else(|| RandomState::new().hash_one(0).cast_signed())
    }

    /// The equivalent command, which has no limit on states.
    fn command_line(&self, jvm: &JvmOptions, properties: &Properties) -> Result<Vec<String>> {
        let module = self.module.context("Missing input TLA+ module.")?;
        let (seed, n_workers) = (self.seed(), self.workers.map_or(1, NonZero::get));
        let is_simulation = self.has("-simulate") || self.has("-generate");

        let mut words = ["paxprove", "model-check", "--progress=none"].map(str::to_owned).to_vec();
        words.extend([
            format!("--timeout={}", properties.stop_after_seconds.unwrap_or(u32::MAX)),
            format!("--max-states={}", usize::MAX),
            format!("--memory={}", jvm.memory_mb.unwrap_or_else(default_memory_mb)),
            format!("--seed={}", seed.cast_unsigned()),
            format!("--jobs={n_workers}"),
            format!("--deadlock={}", if self.has("-deadlock") { "allow" } else { "error" }),
        ]);
        let flags = [
            ("--continue", self.has("-continue")),
            ("--allow-writes", self.has("-allowwrites")),
            ("--no-symmetry", properties.ignores_symmetry),
            ("--depth-first", properties.is_depth_first && !is_simulation),
            ("--breadth-first", !properties.is_depth_first && !is_simulation),
            ("--sample-steps", is_simulation && (properties.samples_steps || self.has("-generate"))),
        ];
        words.extend(flags.into_iter().filter(|it| it.1).map(|it| it.0.to_owned()));

        if is_simulation {
            words.push(format!(
                "--walks={}",
                self.n_walks.unwrap_or(u64::MAX).saturating_mul(n_workers as u64)
            ));
            // TLC ignores the depth of other searches, and takes -1 for no limit.
            words.extend(self.depth.map(|it| {
                if it == "-1" { format!("--depth={}", usize::MAX) } else { format!("--depth={it}") }
            }));
        } else {
            words.push(format!("--fingerprint-seed={}", self.fingerprint_function));
            words.extend(self.folders.options(module, seed, !properties.is_depth_first));
        }
        Ok([&words[..], &self.options, &["--".to_owned(), module.to_owned()]].concat())
    }
}

/// Half of the memory of the machine or the container. The rest caches the states on disk.
fn default_memory_mb() -> u64 {
    platform::memory::total_mb().map_or(DEFAULT_MEMORY_MB, |it| it / 2)
}
